package turn

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot: the number of matches and of entries in users' match lists, followed by
// the matches and then those entries. If the game clock is in use, it follows the two numbers.
func (s *Matches) Encode(e *pack.Encoder) {
	var clock []int64
	if s.clock != (gameClock{}) {
		clock = []int64{s.clock.stopsAt, s.clock.behind}
	}
	b := pack.AppendUint(pack.AppendArray(e.Begin(), 2+len(clock)), uint64(s.matches))
	b = pack.AppendUint(b, uint64(s.seats))
	for _, n := range clock {
		b = pack.AppendInt(b, n)
	}
	e.End(b)
	s.rows.Ascend("", paged.Any, func(r row) bool {
		switch {
		case r.Key >= timerRow:
			return false
		case r.Key >= seatRow:
			e.End(pack.AppendBytes(e.Begin(), []byte(r.Key[len(seatRow):])))
		case r.Swapped:
			e.End(append(e.Begin(), r.Data...))
		default:
			e.End(r.Value().append(e.Begin()))
		}
		return e.Err() == nil
	})
}

// Decode reads and validates a snapshot written by Encode.
func Decode(d *pack.Decoder) (*Matches, error) {
	s, in := New(), d.Next()
	more := in.Fields(2)
	matches, seats := in.Uint(), in.Uint()
	if more >= 2 {
		s.clock = gameClock{stopsAt: in.Int(), behind: in.Int()}
		more -= 2
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode turn-based match count: %w", err)
	}
	for i := range matches {
		m, err := readMatch(d.Next())
		if err == nil && (m.wake() <= 0 || s.find(m.ID) != nil) {
			err = errors.New("missing deadline or duplicate id")
		}
		if err != nil {
			return nil, fmt.Errorf("turn-based match %d of %d: %w", i+1, matches, err)
		}
		s.put(m)
	}
	for i := range seats {
		key := d.Next().Bytes()
		if len(key) != seatBytes {
			return nil, fmt.Errorf("seat %d of %d in turn-based matches is damaged", i+1, seats)
		}
		s.setSeat(string(key), true)
	}
	return s, nil
}
