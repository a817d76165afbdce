package presence

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/pack"
)

// Streams is the state of all streams of one slot.
type Streams struct {
	members packed.Table // one row per presence; see member.go
	// counts has a row for each stream with several presences. Its key is the length of the
	// stream's key (a uvarint) and that key. Its value is the numbers of all and of visible
	// presences (4 bytes each), and the shares.
	counts  packed.Table
	streams int
	keys    int // total size of the streams' keys
}

var _ grid.Members = (*Streams)(nil)

// sharesAt is the offset of the shares in a value of Streams.counts.
const sharesAt = 8

// stream summarises a stream's members. Its shares are valid until the stream changes.
type stream struct {
	len    int    // number of presences
	seen   int    // number of presences that are not hidden
	shares shares // set if there are several presences
	one    member // set if there is one
}

// New returns the state of a slot without streams.
func New() *Streams { return &Streams{} }

// Len returns the number of streams and the total number of presences on them.
func (s *Streams) Len() (streams, members int) { return s.streams, s.members.Len() }

// Clone returns an immutable copy of the streams in O(1). The copy can be encoded on any goroutine,
// because the original copies shared data before modifying it. Like Apply, Clone needs exclusive
// access to s.
func (s *Streams) Clone() *Streams {
	return &Streams{s.members.Clone(), s.counts.Clone(), s.streams, s.keys}
}

// Present reports whether a session is on the stream, even if hidden. It is read-only.
func (s *Streams) Present(key []byte, session grid.SessionID) bool {
	return s.lookUp(key, shownPart, session).session != 0 ||
		s.lookUp(key, hiddenPart, session).session != 0
}

// EachOfKind visits the presences on all streams of one kind. It is read-only.
func (s *Streams) EachOfKind(kind grid.StreamKind, each func(key string, user grid.ID)) {
	var room [keyRoom]byte
	for row := s.members.Seek(string([]byte{byte(kind)})); row != "" && row[0] == byte(kind); {
		key, m := streamOf(row), memberOf(row)
		each(key, m.user)
		row = s.members.Seek(memberKey(room[:0], []byte(key), m.part(), m.session+1))
	}
}

// countsKey starts with the length, because no key of a packed.Table may be a prefix of another.
func countsKey(b, key []byte) string {
	return pack.View(append(binary.AppendUvarint(b, uint64(len(key))), key...))
}

// several returns a stream that has more than one presence, or else the zero stream.
func (s *Streams) several(key []byte) (x stream) {
	var room [keyRoom]byte
	if v, found := s.counts.Get(countsKey(room[:0], key)); found {
		x.len, x.seen, x.shares = uint32At(v), uint32At(v[4:]), shares(v[sharesAt:])
	}
	return x
}

// get returns the stream with the given key, or the zero stream if it has no presences.
func (s *Streams) get(key []byte) stream {
	if x := s.several(key); x.len > 0 {
		return x
	}
	var room [keyRoom]byte
	if row := s.members.Seek(memberKey(room[:0], key, shownPart, 0)); isOn(row, key) {
		m := memberOf(row)
		return stream{len: 1, seen: m.text.seen(), one: m}
	}
	return stream{}
}

// lookUp returns a session's presence in one part of a stream, or the zero member.
func (s *Streams) lookUp(key []byte, in part, session grid.SessionID) member {
	var room [keyRoom]byte
	if row := s.members.Seek(memberKey(room[:0], key, in, session)); isOn(row, key) {
		if m := memberOf(row); m.session == session {
			return m
		}
	}
	return member{}
}

// find returns a session's presence on x, the stream with the given key, or the zero member.
func (s *Streams) find(key []byte, x stream, session grid.SessionID) (m member) {
	if x.len <= 1 {
		if x.one.session == session {
			m = x.one
		}
		return m
	}
	if m = s.lookUp(key, shownPart, session); m.session == 0 && x.seen < x.len {
		m = s.lookUp(key, hiddenPart, session)
	}
	return m
}

// replace replaces a presence on x, the stream with the given key. For a join, old is the zero
// member. For a leave, m is.
func (s *Streams) replace(key []byte, x stream, old, m member) {
	var keys [keyRoom]byte
	var values [valueRoom]byte
	if old.session != 0 && (m.session == 0 || m.part() != old.part()) {
		s.members.Delete(memberKey(keys[:0], key, old.part(), old.session))
	}
	if m.session != 0 {
		s.members.Set(memberKey(keys[:0], key, m.part(), m.session), m.value(values[:0], key))
	}
	if old.session == m.session && old.origin == m.origin && old.part() == m.part() {
		return
	}
	now := stream{len: x.len, seen: x.seen}
	counts := append(values[:sharesAt], x.shares...)
	if x.len == 1 {
		counts = addShare(counts, x.one.origin, 1)
	}
	if old.session != 0 {
		now.len, now.seen = now.len-1, now.seen-old.text.seen()
		counts = addShare(counts, old.origin, -1)
	}
	if m.session != 0 {
		now.len, now.seen = now.len+1, now.seen+m.text.seen()
		counts = addShare(counts, m.origin, 1)
	}
	added := min(now.len, 1) - min(x.len, 1)
	s.streams, s.keys = s.streams+added, s.keys+added*len(key)
	switch {
	case now.len > 1:
		s.setCounts(key, now, counts)
	case x.len > 1:
		s.counts.Delete(countsKey(keys[:0], key))
	}
}

// setCounts stores the counts of a stream with several presences. The buffer b holds the shares,
// after room for the other numbers.
func (s *Streams) setCounts(key []byte, x stream, b []byte) {
	var room [keyRoom]byte
	binary.BigEndian.PutUint32(b, uint32(x.len))
	binary.BigEndian.PutUint32(b[4:], uint32(x.seen))
	s.counts.Overwrite(countsKey(room[:0], key), pack.View(b))
}

// Sizes returns the count and memory use of streams and presences in O(1). It is read-only.
func (s *Streams) Sizes() (streams, presences grid.Size) {
	keys := int64(s.keys) // one copy of each key counts for its stream
	return grid.Size{Count: int64(s.streams), Bytes: s.counts.Memory() + keys},
		grid.Size{Count: int64(s.members.Len()), Bytes: s.members.Memory() - keys}
}
