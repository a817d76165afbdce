package chat

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// This file defines the bodies of commands and queries. A body contains the client's request, the
// caller's identity, and whether the cluster has an archive, so the state machine needs no other
// input. Decoded values alias the body.

// sendCommand is the command that adds a message to a channel. Encoding: [key, content, user,
// session, server, archive, channelLimit, keep, names, shadowed]. The server flag is set if a
// backend is the sender, and the archive flag if the cluster has an archive. The last four fields
// are optional, and trailing ones are omitted if they have their defaults.
type sendCommand struct {
	key          []byte
	content      []byte
	user         grid.ID
	session      grid.SessionID
	server       bool
	archive      bool
	channelLimit int // the node's channel limit if that limit is reached, otherwise 0
	keep         int // bytes of recent messages to keep in memory; 0 means TailBytes
	names        grid.Names
	note         Note // if not 0, a group event to store instead of text content
	// shadowed is set if the sender is shadow-banned.
	shadowed bool
}

func (c *sendCommand) append(b []byte) []byte {
	n := 6
	switch {
	case c.shadowed:
		n = 10
	case c.names.Fields() > 0:
		n = 8 + c.names.Fields()
	case c.keep != 0 && c.keep != TailBytes:
		n = 8
	case c.channelLimit > 0:
		n = 7
	}
	b = pack.AppendBytes(pack.AppendArray(b, n), c.key)
	if c.note > 0 {
		b = pack.AppendUint(b, uint64(c.note))
	} else {
		b = pack.AppendString(b, c.content)
	}
	b = pack.AppendBytes(b, c.user[:])
	b = grid.AppendSession(b, c.session)
	b = pack.AppendBool(b, c.server)
	b = pack.AppendBool(b, c.archive)
	if n > 6 {
		b = pack.AppendUint(b, uint64(c.channelLimit))
	}
	if n > 7 {
		b = pack.AppendUint(b, uint64(cmp.Or(c.keep, TailBytes)))
	}
	if c.shadowed {
		return pack.AppendBool(c.names.Append(b), true)
	}
	return c.names.AppendLast(b)
}

func (c *sendCommand) decode(in *pack.Cursor, n int) (err error) {
	if err = grid.CheckFields(n, 6); err != nil {
		return err
	}
	c.key = in.Bytes()
	c.content, c.note = readText(in)
	if c.user, err = grid.ReadUser(in); err != nil {
		return err
	}
	if c.session, err = grid.ReadSession(in); err != nil {
		return err
	}
	c.server, c.archive = in.Bool(), in.Bool()
	if n > 6 {
		c.channelLimit = int(in.Uint())
	}
	if c.keep = TailBytes; n > 7 {
		c.keep = int(in.Uint())
	}
	var more int
	if c.names, more = grid.ReadLastNames(in, max(0, n-8)); more > 0 {
		c.shadowed = in.Bool()
	}
	if in.Err() != nil {
		return in.Err()
	}
	if err = c.names.Check(); err != nil {
		return err
	}
	if err = checkKeep(c.keep); err != nil || c.note > 0 {
		return err
	}
	return checkContent(pack.View(c.content))
}

// checkKeep validates the number of bytes of messages that a channel keeps in memory.
func checkKeep(bytes int) error {
	if bytes < KeepBytesMin || bytes > KeepBytesMax {
		return fault.New(fault.InvalidArgument, "a tail of %d bytes: use %d to %d",
			bytes, KeepBytesMin, KeepBytesMax)
	}
	return nil
}

// changeCommand updates or removes a message. Encoding: [key, seq, content or nil, user, server,
// archive, shadowed, keep, imported id]. The server flag is set if a backend makes the change, and
// the archive flag if the cluster has an archive. The last three fields are omitted if zero.
//
//codec:generate append=.append
type changeCommand struct {
	key      []byte
	seq      uint64
	content  []byte `codec:"edit,with=removed"`
	removed  bool   // true for a removal, which is encoded as nil content
	user     grid.ID
	server   bool
	archive  bool
	shadowed bool `codec:"omitempty"` // the user is shadow-banned
	keep     int  `codec:"omitempty"` // bytes to load for an evicted channel; 0 means TailBytes

	importedID grid.ID `codec:"omitempty"` // see UpdateRequest.ImportedID
}

func appendEdit(b, content []byte, removed bool) []byte {
	if removed {
		return pack.AppendNil(b)
	}
	return pack.AppendString(b, content)
}

func (c *changeCommand) decode(in *pack.Cursor, n int) (err error) {
	if err = grid.CheckFields(n, 6); err != nil {
		return err
	}
	c.key, c.seq = in.Bytes(), in.Uint()
	if c.removed = in.Nil(); !c.removed {
		c.content = in.String()
	}
	if c.user, err = grid.ReadUser(in); err != nil {
		return err
	}
	c.server, c.archive = in.Bool(), in.Bool()
	c.shadowed = n > 6 && in.Bool()
	if n > 7 {
		c.keep = int(in.Int())
	}
	if n > 8 && in.Kind() == pack.KindBytes {
		copy(c.importedID[:], in.Bytes())
	}
	if in.Err() != nil || c.removed {
		return in.Err()
	}
	return checkContent(pack.View(c.content))
}

// historyQuery asks a slot for a page of a channel's messages. Encoding: [stream key, first message
// number, limit, backward, whether the cluster has an archive, reader's user id]. The user id is
// nil if the reader is a backend.
type historyQuery struct {
	key      []byte
	from     uint64
	limit    int
	backward bool
	archive  bool
	viewer
}

func (q *historyQuery) append(b []byte) []byte {
	b = pack.AppendBytes(pack.AppendArray(b, 6), q.key)
	b = pack.AppendUint(b, q.from)
	b = pack.AppendUint(b, uint64(q.limit))
	b = pack.AppendBool(b, q.backward)
	b = pack.AppendBool(b, q.archive)
	if q.all {
		return pack.AppendNil(b)
	}
	return pack.AppendBytes(b, q.user[:])
}

func (q *historyQuery) decode(in *pack.Cursor, n int) (err error) {
	if err = grid.CheckFields(n, 5); err != nil {
		return err
	}
	q.key, q.from = in.Bytes(), in.Uint()
	if q.limit, err = readLimit(in); err != nil {
		return err
	}
	q.backward, q.archive = in.Bool(), in.Bool()
	// Nodes at feature level 1 omit the reader's user id. The id is needed only for shadow bans,
	// which do not exist at that level.
	if n == 5 {
		return in.Err()
	}
	if q.all = in.Nil(); !q.all {
		q.user, err = grid.ReadUser(in)
	}
	return cmp.Or(in.Err(), err)
}

// infoQuery asks a slot for a channel's oldest and latest message numbers. Encoding: [stream key,
// whether the cluster has an archive].
//
//codec:generate append=.append read=.decode
type infoQuery struct {
	key     []byte `codec:"view"`
	archive bool
}

// ArchivedRequest tells a slot how many of a channel's messages and edits are durable in the
// archive. Encoding: [key, seq, change]. The archiver sends it after storing a batch. The reply is
// empty.
//
//codec:generate request read=.decode
type ArchivedRequest struct {
	Key    string `codec:"bytes,view"` // the stream's key
	Seq    uint64 // all messages up to this number are stored
	Change uint64 // edits and removals up to this change number are stored
}

func readLimit(in *pack.Cursor) (int, error) {
	n := in.Int()
	if in.Err() == nil && (n < 1 || n > HistoryMessagesMax) {
		return 0, fault.New(fault.InvalidArgument,
			"invalid limit of %d messages: use 1 to %d", n, HistoryMessagesMax)
	}
	return int(n), in.Err()
}

// checkKey validates a channel's key.
func checkKey(key []byte) error {
	if err := grid.CheckKey(key); err != nil {
		return err
	}
	return checkKind(key)
}

// checkKind returns an error unless the key names a room, a direct chat or a group. Other streams
// do not support chat.
func checkKind(key []byte) error {
	switch kind := grid.StreamKind(key[0]); kind {
	case grid.StreamRoom, grid.StreamDirect, grid.StreamGroup:
	default:
		return fault.New(fault.InvalidArgument,
			"there is no chat on streams of kind %d: use rooms, which are of kind %d",
			kind, grid.StreamRoom)
	}
	return nil
}
