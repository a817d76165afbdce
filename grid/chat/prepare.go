package chat

import (
	"bytes"
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Ops returns the chat operations. The archive is nil if the cluster keeps messages only in memory.
// All nodes must agree on whether there is an archive, because each node copies its own archive
// setting into the commands that it creates.
func Ops(archive grid.Archive) []grid.Op { return opsOf(&grid.Services{Archive: archive}) }

// opsOf returns the chat operations. If s has a clock, reading an evicted channel from the archive
// has a timeout.
func opsOf(s *grid.Services) []grid.Op {
	p := preparer{archive: s.Archive != nil, services: s}
	history, info := History.PreparedBy(p.history), Info.PreparedBy(p.info)
	if p.archive {
		from := completer{s.Archive, s.Clock}
		history.Complete, info.Complete = from.history, from.info
	}
	return []grid.Op{
		Send.PreparedBy(p.send),
		Update.PreparedBy(p.update),
		Remove.PreparedBy(p.remove),
		Signal.PreparedBy(p.signal),
		history,
		info,
	}
}

// preparer validates requests and encodes the bodies of commands and queries. It reads requests by
// hand, because a generated decoder would allocate the stream key.
type preparer struct {
	archive  bool // the cluster has an archive
	services *grid.Services
}

func (p preparer) send(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var buf grid.KeyBuffer
	r := sendCommand{user: c.User, session: c.Session, server: c.Server, archive: p.archive,
		channelLimit: c.Limits.Of(grid.ChannelsBound), keep: keepOf(c.Limits), names: c.Names,
		shadowed: c.Shadowed}
	if r.key, err = p.readKeyAsSender(c, in, n, 2, buf[:0]); err == nil {
		r.content, err = readContent(c, in)
	}
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, r.append(out))
}

func (p preparer) update(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	return p.change(c, in, n, out, false)
}

func (p preparer) remove(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	return p.change(c, in, n, out, true)
}

// change builds the command that edits a message. If the removed argument is true, the command
// removes the message instead.
func (p preparer) change(
	c *grid.Caller, in *pack.Cursor, n int, out []byte, removed bool,
) (key, body []byte, err error) {
	want := 3
	if removed {
		want = 2
	}
	var buf grid.KeyBuffer
	r := changeCommand{removed: removed, user: c.User, server: c.Server, archive: p.archive,
		shadowed: c.Shadowed, keep: keepOf(c.Limits)}
	if r.key, err = p.readKeyAsSender(c, in, n, want, buf[:0]); err == nil {
		r.seq, err = in.Uint(), in.Err()
	}
	if err == nil && !removed {
		r.content, err = readContent(c, in)
	}
	if err == nil && c.Server && n > want && in.Kind() == pack.KindBytes {
		copy(r.importedID[:], in.Bytes())
	}
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, r.append(out))
}

// editsMax is the highest timestamp that a client may use to refer to an earlier signal: the year
// 2112, in microseconds. A signal's message id is derived from its sender and timestamp. Without
// this limit, a player could choose a timestamp that produces the id of another player's message.
const editsMax = 1 << 52

// signal validates a request to send an unstored message, and encodes the SignalEvent that the
// stream's members will receive.
func (p preparer) signal(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var buf grid.KeyBuffer
	var content []byte
	stream, err := p.readKeyAsSender(c, in, n, 2, buf[:0])
	if err == nil {
		content, err = readContent(c, in)
	}
	e := SignalBy(c, pack.View(stream), pack.View(content), 0)
	if err == nil && n > 2 {
		e.Time, err = in.Int(), in.Err()
	}
	if err == nil && n > 4 {
		e.Edits, e.Removes, err = in.Int(), in.Bool(), in.Err()
	}
	if err == nil && (e.Edits < 0 || e.Edits > editsMax) {
		err = fault.New(fault.InvalidArgument, "edits must be the time of an earlier signal")
	}
	if err != nil {
		return nil, out, err
	}
	body = e.Append(out)
	// Return a copy of the stream key. The key cannot be sliced out of the body, because the body
	// stores the stream's kind and name as separate fields.
	return bytes.Clone(stream), body, nil
}

func (p preparer) history(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var buf grid.KeyBuffer
	q := historyQuery{archive: p.archive, viewer: viewer{c.User, c.Server},
		withChange: p.services.AtLevel(changeLevel)}
	if q.key, err = readChannelKey(in, n, 3, buf[:0]); err == nil {
		q.from = in.Uint()
		q.limit, err = readLimit(in)
		err = cmp.Or(err, checkDirect(c, q.key))
	}
	if err == nil && n > 3 {
		q.backward, err = in.Bool(), in.Err()
	}
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, q.append(out))
}

func (p preparer) info(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var buf grid.KeyBuffer
	q := infoQuery{archive: p.archive, withChange: p.services.AtLevel(changeLevel)}
	if q.key, err = readChannelKey(in, n, 1, buf[:0]); err != nil {
		return nil, out, err
	}
	return grid.Routed(out, q.append(out))
}

// checkDirect lets only its two players read a direct chat. They need not be able to join it, so a
// block or a deletion does not take away the history.
func checkDirect(c *grid.Caller, key []byte) error {
	if grid.StreamKind(key[0]) == grid.StreamDirect && !c.Server &&
		grid.ID(key[1:]) != c.User && grid.ID(key[1+len(c.User):]) != c.User {
		return grid.ErrOutside
	}
	return nil
}

// readKeyAsSender reads the channel's key from a request that sends or changes a message. The
// caller must have a session, because every message stores its sender's session id.
func (p preparer) readKeyAsSender(
	c *grid.Caller, in *pack.Cursor, n, want int, buf []byte,
) ([]byte, error) {
	if err := c.CheckSession(); err != nil {
		return nil, err
	}
	return readChannelKey(in, n, want, buf)
}

// readChannelKey checks a request's field count, reads the stream from the first field, and appends
// the stream's key to buf.
func readChannelKey(in *pack.Cursor, n, want int, buf []byte) ([]byte, error) {
	if err := grid.CheckFields(n, want); err != nil {
		return nil, err
	}
	key, err := grid.ReadStream(in, buf)
	if err != nil {
		return nil, err
	}
	return key, checkKind(key) // ReadStream has already validated the rest of the key
}

// keepOf returns how many bytes of messages a channel should keep in memory: the configured value,
// clamped to the valid range. It returns 0 for the default, TailBytes, which commands can omit.
func keepOf(l *grid.Limits) int {
	if keep := l.Of(grid.TailBytesBound); keep > 0 && keep != TailBytes {
		return min(max(keep, KeepBytesMin), KeepBytesMax)
	}
	return 0
}

// readContent reads the text of a message, an edit or a signal, which a muted player cannot send.
func readContent(c *grid.Caller, in *pack.Cursor) ([]byte, error) {
	content := in.String()
	if err := cmp.Or(in.Err(), c.CheckMute()); err != nil {
		return nil, err
	}
	if err := c.Limits.CheckOr(grid.ContentBytesBound, len(content), ContentBytesMax); err != nil {
		return nil, err
	}
	return content, checkContent(pack.View(content))
}
