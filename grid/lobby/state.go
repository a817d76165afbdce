package lobby

import (
	"fmt"
	"math"
	"slices"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Lobbies holds the lobbies of one slot.
type Lobbies struct {
	matches btree.Map[string, *entry]

	// These indexes are derived from the matches.
	seats btree.Set[string]
	open  btree.Set[string] // the fullest match of each lobby comes first
	due   btree.Map[string, *entry]
}

// New returns an empty Lobbies.
func New() *Lobbies { return new(Lobbies) }

// Clone returns an immutable copy for Encode.
func (s *Lobbies) Clone() *Lobbies { return &Lobbies{matches: *s.matches.Copy()} }

// Sizes returns the number of matches and of their taken seats.
func (s *Lobbies) Sizes() (matches, seats grid.Size) {
	const matchBytes, seatBytes = 350, 110
	m := int64(s.matches.Len())
	n := int64(s.seats.Len())
	return grid.Size{Count: m, Bytes: m * matchBytes}, grid.Size{Count: n, Bytes: n * seatBytes}
}

func (s *Lobbies) get(lobby string, id grid.ID) *entry {
	e, _ := s.matches.Get(matchKey(lobby, id))
	return e
}

// put stores an entry, which must not change afterwards.
func (s *Lobbies) put(e *entry) {
	old, found := s.matches.Set(e.key(), e)
	if !found {
		old = new(entry)
	} else {
		s.unindex(old, e)
	}
	for _, seat := range e.seats {
		if !old.has(seat.user) {
			s.seats.Insert(e.seatKey(seat.user))
		}
	}
	if e.free() > 0 {
		s.open.Insert(e.openKey())
	}
	s.due.Set(e.dueKey(), e)
}

func (s *Lobbies) remove(e *entry) {
	s.matches.Delete(e.key())
	s.unindex(e, new(entry))
}

// unindex removes an entry from the indexes, except for the seats that its successor has too.
func (s *Lobbies) unindex(e, successor *entry) {
	for _, seat := range e.seats {
		if !successor.has(seat.user) {
			s.seats.Delete(e.seatKey(seat.user))
		}
	}
	s.open.Delete(e.openKey())
	s.due.Delete(e.dueKey())
}

// dropSeats removes the pending seats that a function selects. A match that was never started goes
// with its last seat.
func (s *Lobbies) dropSeats(old *entry, selected func(seat) bool) {
	e := old.clone()
	e.seats = slices.DeleteFunc(e.seats, func(x seat) bool { return x.isPending() && selected(x) })
	if len(e.seats) == 0 && !e.started {
		s.remove(old)
		return
	}
	s.put(e)
}

// Due implements grid.TimedState.
func (s *Lobbies) Due() int64 {
	_, e, found := s.due.Min()
	if !found {
		return math.MaxInt64
	}
	return e.due()
}

// Tick implements grid.TimedState.
func (s *Lobbies) Tick(t *grid.Turn) {
	const batch = 256
	for i := 0; i < batch && s.Due() <= t.Stamp; i++ {
		_, e, _ := s.due.Min()
		if e.expires <= t.Stamp {
			s.remove(e)
		} else {
			s.dropSeats(e, func(x seat) bool { return x.until <= t.Stamp })
		}
	}
}

// Rewind implements grid.RewoundState.
func (s *Lobbies) Rewind(t *grid.Turn, _ int64) {
	for _, old := range s.matches.Values() {
		e := old.clone()
		e.expires = min(e.expires, t.Stamp+reportLife.Microseconds())
		for i := range e.seats {
			e.seats[i].until = min(e.seats[i].until, t.Stamp+pendingLife.Microseconds())
		}
		s.put(e)
	}
}

// Encode writes a snapshot: [count], and then each entry in the order of its key.
func (s *Lobbies) Encode(out *pack.Encoder) {
	out.End(pack.AppendUint(pack.AppendArray(out.Begin(), 1), uint64(s.matches.Len())))
	s.matches.Scan(func(_ string, e *entry) bool {
		out.End(e.append(out.Begin()))
		return out.Err() == nil
	})
}

// Decode reads a snapshot that Encode wrote.
func Decode(d *pack.Decoder) (*Lobbies, error) {
	head := d.Next()
	more := head.Fields(1)
	count := head.Uint()
	if err := head.End(more); err != nil {
		return nil, fmt.Errorf("decode the number of matches in lobbies: %w", err)
	}
	s := New()
	for i := range count {
		e := new(entry)
		if err := e.decode(d.Next()); err != nil {
			return nil, fmt.Errorf("decode match %d of %d in lobbies: %w", i+1, count, err)
		}
		s.put(e)
	}
	return s, nil
}

func (e *entry) validate() error {
	for i := 1; i < len(e.seats); i++ {
		if slices.Compare(e.seats[i-1].user[:], e.seats[i].user[:]) >= 0 {
			return fmt.Errorf("the seats of %v are out of order", e.id)
		}
	}
	return nil
}
