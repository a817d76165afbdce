package turn

import (
	"encoding/binary"
	"math"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script/job"
)

// Matches holds one slot's turn-based matches, and the match lists of the slot's users.
type Matches struct {
	byID  btree.Map[string, *Match]
	wakes btree.Set[string] // one timer per match; see wakeKey
	seats btree.Set[string] // the match lists of this slot's users; see seatKey
	bytes int64             // total size of the matches
}

// New returns the state of a slot without matches.
func New() *Matches { return &Matches{} }

// Clone returns an immutable copy of the slot's matches and match lists.
func (s *Matches) Clone() *Matches {
	return &Matches{*s.byID.Copy(), *s.wakes.Copy(), *s.seats.Copy(), s.bytes}
}

// Sizes returns the count and memory use of the matches, and of the entries in users' match lists.
func (s *Matches) Sizes() (matches, seats grid.Size) {
	n := int64(s.seats.Len())
	return grid.Size{Count: int64(s.byID.Len()), Bytes: s.bytes}, grid.Size{Count: n, Bytes: 80 * n}
}

// find returns the match with the given id, or nil.
func (s *Matches) find(id grid.ID) *Match {
	m, _ := s.byID.Get(string(id[:]))
	return m
}

// wakeKey returns the key of the match's timer in Matches.wakes. The keys sort by expiry time.
func wakeKey(m *Match) string {
	return string(append(binary.BigEndian.AppendUint64(nil, uint64(m.wake())), m.ID[:]...))
}

func (s *Matches) put(m *Match) {
	if was, found := s.byID.Set(string(m.ID[:]), m); found {
		s.bytes -= was.size()
		s.wakes.Delete(wakeKey(was))
	}
	s.bytes += m.size()
	s.wakes.Insert(wakeKey(m))
}

// store saves a changed match. If a timeout, deleted account or notification still has to be
// handled, it sets the match's retry timer.
func (s *Matches) store(t *grid.Turn, m *Match) {
	if len(m.due()) == 0 && len(m.unnotified()) == 0 {
		m.retry, m.tries = 0, 0
	} else if m.retry == 0 {
		m.retry = t.Stamp + retryFirst.Microseconds()
	}
	s.put(m)
}

func (s *Matches) remove(t *grid.Turn, m *Match) {
	s.byID.Delete(string(m.ID[:]))
	s.wakes.Delete(wakeKey(m))
	s.bytes -= m.size()
	for _, p := range m.Players {
		if !p.Left && !p.dismissed {
			m.seat(t, p.User, false)
		}
	}
}

// first returns the match whose timer expires first, or nil.
func (s *Matches) first() *Match {
	key, found := s.wakes.Min()
	if !found {
		return nil
	}
	m, _ := s.byID.Get(key[8:])
	return m
}

// Due returns the time of the next match deadline or retry. It implements grid.TimedState.
func (s *Matches) Due() int64 {
	if m := s.first(); m != nil {
		return m.wake()
	}
	return math.MaxInt64
}

// Tick implements grid.TimedState. It deletes expired matches and schedules jobs for pending work.
func (s *Matches) Tick(t *grid.Turn) {
	for n := 0; n < dueAtOnce && s.Due() <= t.Stamp; n++ {
		m := s.first().clone()
		if m.Deadline <= t.Stamp && (m.ended() || m.late && m.tries >= triesMax) {
			s.remove(t, m)
			continue
		}
		if m.Deadline <= t.Stamp && !m.late {
			m.late, m.tries = true, 0
		}
		pause := min(retryFirst<<min(m.tries, 16), retryMax)
		m.retry, m.tries = t.Stamp+pause.Microseconds(), m.tries+1
		job.Add(t, job.Job{Handler: JobDue, Subject: m.ID.String(), At: t.Stamp / 1e6})
		s.put(m)
	}
}
