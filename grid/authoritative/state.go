package authoritative

import (
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Matches holds the records of the authoritative matches in one slot.
type Matches struct {
	byKey                btree.Map[string, *record]
	matches, checkpoints grid.Size
}

// New returns an empty Matches.
func New() *Matches { return &Matches{} }

// Clone returns an immutable copy of the slot's match records.
func (s *Matches) Clone() *Matches { return &Matches{byKey: *s.byKey.Copy()} }

// Sizes returns how many matches there are, and how many of them have a checkpoint.
func (s *Matches) Sizes() (matches, checkpoints grid.Size) { return s.matches, s.checkpoints }

var errDeposed = fault.New(fault.FailedPrecondition, "another host has claimed the match")

// Apply executes a command from a host. All commands are idempotent.
func (s *Matches) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind < kindStart || kind > kindEnd {
		return out, grid.NoCommand(unknownCommandPrefix, kind)
	}
	in := pack.NewCursor(body)
	c, err := readChange(&in)
	if err != nil {
		return out, fault.Of(err)
	}
	key, id := match.Key(c.ID), event.ID(c.ID)
	was, found := s.byKey.Get(string(key))
	switch {
	case kind == kindStart && !found && s.byKey.Len() >= slotLimit(t.FeatureLevel):
		return out, fault.New(fault.ResourceExhausted,
			"this slot has %d matches, the most it may: create another", slotLimit(t.FeatureLevel))
	case kind == kindStart && !found:
		s.put(t, nil, &c.record)
		if e := t.Effects; e != nil {
			e.PushNodes(t, nil, key, kindStarted, pack.AppendArray(e.Begin(), 0))
		}
		t.Events().Add(matchCreated, id, event.Text(c.Module), event.Text(c.Label))
	case !found:
		return out, errNotFound
	case kind == kindClaim && c.epoch == was.epoch+1:
		next := *was
		next.host, next.epoch, next.version = c.host, c.epoch, 0
		s.put(t, was, &next)
		t.Events().Add(matchMoved, id, event.Int(int(c.host.Node())))
	case c.host != was.host || c.epoch != was.epoch:
		return out, errDeposed
	case kind == kindUpdate && c.version > was.version:
		if c.checkpoint == nil {
			c.checkpoint = was.checkpoint
		}
		s.put(t, was, &c.record)
		c.remove(t, key)
	case kind == kindEnd:
		s.count(was, -1)
		s.byKey.Delete(string(key))
		directory.Remove(t, key)
		c.remove(t, key)
		t.Events().Add(matchEnded, id)
	}
	if kind == kindClaim {
		return pack.AppendBytes(pack.AppendArray(out, 1), was.checkpoint), nil
	}
	return pack.AppendArray(out, 0), nil
}

// remove removes the players in c.leave from the match's stream.
func (c *change) remove(t *grid.Turn, key []byte) {
	for _, p := range c.leave {
		t.Outbox.Send(grid.SlotOf(p.User[:]), session.KindLeave,
			session.LeaveCommand(p.User, p.Session, string(key)))
	}
}

// put stores the match record r. The was argument is the record that r replaces, or nil. The
// match's directory entry is also updated, unless t is nil.
func (s *Matches) put(t *grid.Turn, was, r *record) {
	key := match.Key(r.ID)
	if was != nil {
		s.count(was, -1)
	}
	s.count(r, 1)
	s.byKey.Set(string(key), r)
	if t != nil && (was == nil || was.Entry != r.Entry) {
		directory.Put(t, key, r.Entry)
	}
}

func (s *Matches) count(r *record, by int64) {
	const recordBytes = int64(unsafe.Sizeof(record{})) + 48
	s.matches.Count += by
	s.matches.Bytes += by * (recordBytes + int64(len(r.Module)+len(r.Label)))
	if r.checkpoint != nil {
		s.checkpoints.Count += by
		s.checkpoints.Bytes += by * int64(len(r.checkpoint))
	}
}

// Query returns one match's directory entry (KindGet), or all of the slot's match records so that a
// new leader can take them over (kindList).
func (s *Matches) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	switch kind {
	case KindGet:
		in := pack.NewCursor(body)
		in.Fields(1)
		r, found := s.byKey.Get(string(in.Bytes()))
		if !found {
			return out, errNotFound
		}
		return r.Entry.Append(out), nil
	case kindList:
		out = pack.AppendArray(pack.AppendArray(out, 1), s.byKey.Len())
		s.byKey.Scan(func(_ string, r *record) bool {
			c := change{record: *r}
			c.checkpoint = nil
			out = c.append(out)
			return true
		})
		return out, nil
	}
	return out, fault.New(fault.Unimplemented,
		"unknown authoritative match query %#04x", uint16(kind))
}
