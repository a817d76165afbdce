package chat

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	server = grid.Caller{User: person(1 << 40), Server: true, Session: 999}
	player = caller(1)
)

// person returns the id of test user i.
func person(i int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(i+1)*0x9e3779b97f4a7c15)
	binary.BigEndian.PutUint64(id[8:], uint64(i))
	return id
}

// caller returns test player i, whose session id is also i.
func caller(i int) grid.Caller {
	return grid.Caller{User: person(i), Session: grid.SessionID(i)}
}

func roomKey(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }

// everyone is a fake grid.Members in which all sessions except session 13 are on every stream.
type everyone struct{}

func (everyone) Present(_ []byte, s grid.SessionID) bool { return s != 13 }

func (everyone) Nodes(_ []byte, out []uint32) []uint32 { return append(out, 1) }

// request is implemented by all request types.
type request interface {
	Append(b []byte) []byte
	Fields() int
}

// ops returns the chat operations, indexed by kind. The archive may be nil.
func ops(archive grid.Archive) map[grid.Kind]grid.Op {
	byKind := map[grid.Kind]grid.Op{}
	for _, op := range Ops(archive) {
		byKind[op.Kind] = op
	}
	return byKind
}

// prepare converts a client's request to a routing key and a command body, as a gateway does.
func prepare(a grid.Archive, c *grid.Caller, kind grid.Kind, r request) (key, body []byte, err error) {
	in := pack.NewCursor(r.Append(nil))
	return ops(a)[kind].Prepare(c, &in, r.Fields(), nil)
}

// do prepares and applies a command, and decodes the reply.
func do[R any](c *Channels, a grid.Archive, who *grid.Caller, kind grid.Kind, stamp int64, r request,
	decode func(*pack.Cursor) (R, error)) (reply R, err error) {
	_, body, err := prepare(a, who, kind, r)
	if err != nil {
		return reply, err
	}
	out, err := c.Apply(&grid.Turn{Stamp: stamp, Members: everyone{}, FeatureLevel: 3}, kind, body, nil)
	if err != nil {
		return reply, err
	}
	return gridtest.Whole(out, decode), nil
}

// read is a chat query that the slot has answered from memory. The reply may still need older messages from the
// archive.
type read struct {
	op        grid.Op
	body, out []byte
	err       error
}

// begin runs a query against the slot's in-memory messages, without reading the archive yet.
func begin(c *Channels, a grid.Archive, kind grid.Kind, r request) *read {
	return beginAs(&player, c, a, kind, r)
}

func beginAs(who *grid.Caller, c *Channels, a grid.Archive, kind grid.Kind, r request) *read {
	x := &read{op: ops(a)[kind]}
	if _, x.body, x.err = prepare(a, who, kind, r); x.err == nil {
		x.out, x.err = c.Query(kind, x.body, nil)
	}
	return x
}

// end completes a query from the archive if necessary, and decodes the reply.
func end[R any](x *read, decode func(*pack.Cursor) (R, error)) (reply R, err error) {
	if errors.Is(x.err, grid.ErrPartial) {
		x.out, x.err = x.op.Complete(x.body, x.out, nil)
	}
	if x.err != nil {
		return reply, x.err
	}
	return gridtest.Whole(x.out, decode), nil
}

func ask[R any](c *Channels, a grid.Archive, kind grid.Kind, r request,
	decode func(*pack.Cursor) (R, error)) (R, error) {
	return end(begin(c, a, kind, r), decode)
}

// memArchive is a simple in-memory grid.Archive.
type memArchive struct {
	rows   map[string]map[uint64][]byte
	broken error // if not nil, all calls fail with this error
}

func newMemArchive() *memArchive { return &memArchive{rows: map[string]map[uint64][]byte{}} }

func (s *memArchive) Store(rows []grid.ArchiveRow) error {
	if s.broken != nil {
		return s.broken
	}
	for _, r := range rows {
		m, err := parse(r.Message)
		if err != nil || m.Seq != r.Seq || m.Revision != r.Revision {
			return errors.New("a row that is not its message")
		}
		at := s.rows[r.Key]
		if at == nil {
			at = map[uint64][]byte{}
			s.rows[r.Key] = at
		}
		merged, changed, err := Merge(at[r.Seq], r.Message)
		if err != nil {
			return err
		}
		if changed {
			at[r.Seq] = bytes.Clone(merged)
		}
	}
	return nil
}

func (s *memArchive) Read(key string, r grid.ArchiveRange, each func(uint64, []byte) bool) error {
	if s.broken != nil {
		return s.broken
	}
	var found []uint64
	for seq := range s.rows[key] {
		if r.From <= seq && seq <= r.To {
			found = append(found, seq)
		}
	}
	slices.Sort(found)
	if r.Backward {
		slices.Reverse(found)
	}
	for _, seq := range found[:min(r.Limit, len(found))] {
		view := bytes.Clone(s.rows[key][seq])
		more := each(seq, view)
		clear(view) // zero the bytes to catch a callback that retains them
		if !more {
			break
		}
	}
	return nil
}

// Sent returns all of the user's messages in one page.
func (s *memArchive) Sent(_ context.Context, user grid.ID, _ []byte) (rows []grid.ArchiveRow, _ []byte, err error) {
	for key, at := range s.rows {
		for seq, m := range at {
			if SenderOf(m) == user {
				rows = append(rows, grid.ArchiveRow{Key: key, Seq: seq, Message: bytes.Clone(m)})
			}
		}
	}
	return rows, nil, s.broken
}

func (s *memArchive) DeleteUser(ctx context.Context, user grid.ID) error {
	rows, _, err := s.Sent(ctx, user, nil)
	for _, r := range rows {
		left, err := DeleteSender(r.Message, func(sender grid.ID) bool { return sender == user })
		if err != nil {
			return err
		}
		s.rows[r.Key][r.Seq] = left
	}
	return err
}

// acknowledge tells the channels that an archiver has stored their messages.
func acknowledge(c *Channels, done []ArchivedRequest) error {
	for _, r := range done {
		body := r.Append(pack.AppendArray(nil, r.Fields()))
		if _, err := c.Apply(&grid.Turn{Stamp: 1, Members: everyone{}}, KindArchived, body, nil); err != nil {
			return err
		}
	}
	return nil
}

// archiveAll stores and acknowledges batches of messages until everything is archived.
func archiveAll(t rapid.TB, c *Channels, a grid.Archive, bytesMax int) {
	t.Helper()
	for c.Pending() {
		rows, done := c.Backlog(bytesMax)
		if err := a.Store(rows); err != nil {
			t.Fatal(err)
		}
		if len(done) == 0 {
			t.Fatal("something is pending, and nothing can be acknowledged")
		}
		if err := acknowledge(c, done); err != nil {
			t.Fatal(err)
		}
	}
}
