package presence

import (
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Streams is the state of all streams of one slot.
type Streams struct {
	gen     uint64 // copy-on-write generation; Clone increments it
	byKey   btree.Map[string, stream]
	members int // number of presences across all streams
	keys    int // total size of the stream keys, in bytes
	texts   int // total bytes of the members' usernames, display names and statuses
}

var _ grid.Members = (*Streams)(nil)

// stream holds a stream's members. A sole member is stored directly. The group field is allocated
// only when a second member joins.
type stream struct {
	one   *member
	group *group
}

// member is one presence. It is immutable.
type member struct {
	session grid.SessionID
	user    grid.ID
	origin  grid.Origin
	text    text
}

// New returns the state of a slot without streams.
func New() *Streams { return &Streams{gen: 1} }

// Len returns the number of streams and the total number of presences on them.
func (s *Streams) Len() (streams, members int) { return s.byKey.Len(), s.members }

// Clone returns an immutable copy of the streams in O(1). The copy can be encoded on any goroutine,
// because the original copies shared data before modifying it. Like Apply, Clone needs exclusive
// access to s.
func (s *Streams) Clone() *Streams {
	c := &Streams{gen: s.gen, byKey: *s.byKey.Copy(), members: s.members}
	s.gen++
	return c
}

// Present reports whether a session is on the stream, even if hidden. It is read-only.
func (s *Streams) Present(key []byte, session grid.SessionID) bool {
	x, _ := s.byKey.Get(pack.View(key))
	return x.find(session) != nil
}

// add adds a new member to x, the stream with the given key.
func (s *Streams) add(key []byte, x stream, m *member) {
	switch {
	case x.group != nil:
		s.writable(key, x.group).set(m)
	case x.one != nil:
		g := &group{gen: s.gen}
		g.set(x.one)
		g.set(m)
		s.byKey.Set(string(key), stream{group: g})
	default:
		s.byKey.Set(string(key), stream{one: m})
		s.keys += len(key)
	}
	s.members++
	s.texts += len(m.text)
}

// replace swaps an existing member of a stream for its updated version, m.
func (s *Streams) replace(key []byte, x stream, old, m *member) {
	s.texts += len(m.text) - len(old.text)
	if x.group != nil {
		s.writable(key, x.group).set(m)
		return
	}
	s.byKey.Set(string(key), stream{one: m})
}

// remove removes an existing member from a stream.
func (s *Streams) remove(key []byte, x stream, m *member) {
	if x.len() == 1 {
		s.byKey.Delete(pack.View(key))
		s.keys -= len(key)
	} else {
		s.writable(key, x.group).delete(m.session)
	}
	s.members--
	s.texts -= len(m.text)
}

// writable returns a version of a stream's member group that is safe to modify. If g is shared with
// a clone, writable copies g and stores the copy under key.
func (s *Streams) writable(key []byte, g *group) *group {
	if g.gen == s.gen {
		return g
	}
	c := g.fork(s.gen)
	s.byKey.Set(string(key), stream{group: c})
	return c
}

func (x stream) len() int {
	switch {
	case x.group != nil:
		return x.group.len()
	case x.one != nil:
		return 1
	}
	return 0
}

// seen returns how many presences are not hidden.
func (x stream) seen() int {
	switch {
	case x.group != nil:
		return x.group.shown.len()
	case x.one != nil:
		return x.one.text.seen()
	}
	return 0
}

// find returns the presence of a session, or nil.
func (x stream) find(session grid.SessionID) *member {
	switch {
	case x.group != nil:
		return x.group.find(session)
	case x.one != nil && x.one.session == session:
		return x.one
	}
	return nil
}

// each calls f for the visible presences in session order, starting at the given session id, until
// f returns false.
func (x stream) each(from grid.SessionID, f func(*member) bool) {
	switch {
	case x.group != nil:
		x.group.shown.each(from, f)
	case x.one != nil && x.one.session >= from && x.one.text != unseen:
		f(x.one)
	}
}

// all calls f for every presence, hidden ones last, for as long as f returns true.
func (x stream) all(f func(*member) bool) {
	if x.group == nil {
		f(x.one)
		return
	}
	x.group.shown.each(0, f)
	x.group.hidden.each(0, f)
}

// Approximate memory overhead of one stream and one presence, excluding their strings.
const (
	streamBytes   = 48
	presenceBytes = 72
)

// Sizes returns the count and memory use of streams and presences in O(1). It is read-only.
func (s *Streams) Sizes() (streams, presences grid.Size) {
	n, members := int64(s.byKey.Len()), int64(s.members)
	return grid.Size{Count: n, Bytes: n*streamBytes + int64(s.keys)},
		grid.Size{Count: members, Bytes: members*presenceBytes + int64(s.texts)}
}
