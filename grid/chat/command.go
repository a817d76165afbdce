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

// sendCommand is the command that adds a message to a channel.
//
//codec:generate command append=.append
type sendCommand struct {
	key     []byte  `codec:"view"`
	content []byte  `codec:"text,with=note"`
	user    grid.ID `codec:"user"`
	session grid.SessionID
	server  bool // a backend is the sender
	archive bool // the cluster has an archive
	// channelLimit is the node's channel limit if that limit is reached, otherwise 0.
	channelLimit int        `codec:"uint,omitempty"`
	keep         int        `codec:"keep,uint,omitempty"` // see keepOf
	names        grid.Names `codec:"view,omitempty"`
	note         Note       // if not 0, a group event to store instead of text content
	shadowed     bool       `codec:"omitempty"` // the sender is shadow-banned
}

func appendKeep(b []byte, keep int) []byte {
	return pack.AppendUint(b, uint64(cmp.Or(keep, TailBytes)))
}

func (c *sendCommand) validate() error {
	err := cmp.Or(c.names.Check(), checkKeep(cmp.Or(c.keep, TailBytes)))
	if err != nil || c.note > 0 {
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

// changeCommand updates or removes a message.
//
//codec:generate command append=.append
type changeCommand struct {
	key      []byte `codec:"view"`
	seq      uint64
	content  []byte  `codec:"edit,with=removed"`
	removed  bool    // true for a removal, which is encoded as nil content
	user     grid.ID `codec:"user"`
	server   bool    // a backend makes the change
	archive  bool    // the cluster has an archive
	shadowed bool    `codec:"omitempty"` // the user is shadow-banned
	keep     int     `codec:"omitempty"` // bytes to load for an evicted channel; 0 means TailBytes

	importedID grid.ID `codec:"omitempty"` // see UpdateRequest.ImportedID
}

func appendEdit(b, content []byte, removed bool) []byte {
	if removed {
		return pack.AppendNil(b)
	}
	return pack.AppendString(b, content)
}

func readEdit(in *pack.Cursor) (content []byte, removed bool) {
	if in.Nil() {
		return nil, true
	}
	return in.String(), false
}

func (c *changeCommand) validate() error {
	if c.removed {
		return nil
	}
	return checkContent(pack.View(c.content))
}

// historyQuery asks a slot for a page of a channel's messages.
//
//codec:generate command append=.append required=5
type historyQuery struct {
	key        []byte `codec:"view"`
	from       uint64
	limit      int `codec:"limit"`
	backward   bool
	archive    bool // the cluster has an archive
	viewer     `codec:"viewer"`
	asksChange `codec:"inline"`
}

// changeLevel is the feature level from which replies have a channel's latest revision.
const changeLevel = 8

// asksChange is the part of a query that says whether its reply has that revision.
type asksChange struct {
	withChange bool `codec:"omitempty"`
}

// change returns the value for the reply's field Change.
func (a asksChange) change(latest uint64) uint64 {
	if a.withChange {
		return latest
	}
	return 0
}

// infoQuery asks a slot for a channel's oldest and latest message numbers.
//
//codec:generate command append=.append
type infoQuery struct {
	key        []byte `codec:"view"`
	archive    bool   // the cluster has an archive
	asksChange `codec:"inline"`
}

// ArchivedRequest tells a slot how many of a channel's messages and edits are durable in the
// archive. The archiver sends it after storing a batch. The reply is empty.
//
//codec:generate request command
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
