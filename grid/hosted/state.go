package hosted

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Matches holds the hosted matches of one slot.
type Matches struct {
	byKey btree.Map[string, *record] // by stream key

	// The rest is derived from the matches.
	byCode        btree.Map[string, *record]
	due           btree.Map[string, *record] // see dueKey
	seats         int
	textBytes     int // codes and labels
	snapshotBytes int
}

var (
	_ grid.HostedMatches  = (*Matches)(nil)
	_ grid.AnnouncedState = (*Matches)(nil)
)

// New returns the state of a slot without hosted matches.
func New() *Matches { return new(Matches) }

// Clone returns an immutable copy for Encode.
func (s *Matches) Clone() *Matches { return &Matches{byKey: *s.byKey.Copy()} }

var commands = grid.Handlers[*Matches]{
	kindStart:   grid.Command((*Matches).start),
	kindReserve: grid.Action((*Matches).reserve),
	kindRelease: grid.Action((*Matches).release),
	KindStore:   grid.Action((*Matches).store),
	KindApprove: grid.Action((*Matches).approve),
	KindRemove:  grid.Action((*Matches).remove),
	KindClose:   grid.Action((*Matches).close),
	KindUpdate:  grid.Command((*Matches).changeSettings),
}

var queries = grid.Handlers[*Matches]{
	kindInspect: grid.Query((*Matches).inspect),
	KindGet:     grid.Query((*Matches).getHost),
	KindLoad:    grid.Query((*Matches).load),
}

// Apply implements grid.State.
func (s *Matches) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommand, t, kind, body, out)
}

// Query implements grid.State.
func (s *Matches) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "hosted matches have no query", nil, kind, body, out)
}

// get returns the match with a stream key, or nil.
func (s *Matches) get(key []byte) *record {
	m, _ := s.byKey.Get(pack.View(key))
	return m
}

// put stores a match, which must not change afterwards.
func (s *Matches) put(m *record) {
	old, found := s.byKey.Set(string(m.key()), m)
	if found {
		s.unindex(old)
	}
	s.byCode.Set(m.settings.code, m)
	if m.due() != math.MaxInt64 {
		s.due.Set(m.dueKey(), m)
	}
	s.count(m, 1)
}

func (s *Matches) delete(key []byte) {
	old, found := s.byKey.Delete(string(key))
	if found {
		s.unindex(old)
	}
}

func (s *Matches) unindex(m *record) {
	s.byCode.Delete(m.settings.code)
	s.due.Delete(m.dueKey())
	s.count(m, -1)
}

// count adds a match to the totals if by is 1, and subtracts it if by is -1.
func (s *Matches) count(m *record, by int) {
	s.seats += by * len(m.seats)
	s.textBytes += by * (len(m.settings.code) + len(m.settings.label))
	s.snapshotBytes += by * len(m.snapshot)
}

// dueKey sorts matches by the time of their next timer.
func (m *record) dueKey() string {
	return string(append(binary.BigEndian.AppendUint64(nil, uint64(m.due())), m.id[:]...))
}

// Sizes returns the number and memory use of the matches and of their seats.
func (s *Matches) Sizes() (matches, seats grid.Size) {
	const indexBytes = 150
	const matchBytes = int64(unsafe.Sizeof(record{})) + indexBytes
	matches.Count = int64(s.byKey.Len())
	matches.Bytes = matches.Count*matchBytes + int64(s.textBytes+s.snapshotBytes)
	seats.Count = int64(s.seats)
	seats.Bytes = seats.Count * int64(unsafe.Sizeof(seat{}))
	return matches, seats
}

// Encode writes a snapshot of the slot's state: [count], and then each match in key order.
func (s *Matches) Encode(out *pack.Encoder) {
	out.End(pack.AppendUint(pack.AppendArray(out.Begin(), 1), uint64(s.byKey.Len())))
	s.byKey.Scan(func(_ string, m *record) bool {
		out.End(m.append(out.Begin()))
		return out.Err() == nil
	})
}

// Decode reads what Encode wrote.
func Decode(d *pack.Decoder) (*Matches, error) {
	head := d.Next()
	more := head.Fields(1)
	count := head.Uint()
	if err := head.End(more); err != nil {
		return nil, fmt.Errorf("decode the number of hosted matches: %w", err)
	}
	s := New()
	for i := range count {
		m := new(record)
		if err := m.decode(d.Next()); err != nil {
			return nil, fmt.Errorf("decode hosted match %d of %d: %w", i+1, count, err)
		}
		_, isTaken := s.byCode.Get(m.settings.code)
		if isTaken || s.get(m.key()) != nil {
			return nil, fmt.Errorf("hosted match %d of %d repeats an id or a code", i+1, count)
		}
		s.put(m)
	}
	return s, nil
}

func (m *record) validate() error {
	if m.host != 0 && m.seatOf(m.host) == nil {
		return errors.New("the host has no seat")
	}
	if m.firstSeat(func(s seat) bool { return s.state > held }) != nil {
		return errors.New("a seat has an unknown state")
	}
	return nil
}
