package turn

import (
	"encoding/binary"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/script/job"
)

// Matches holds one slot's turn-based matches, and the match lists of the slot's users.
type Matches struct {
	rows           paged.Map[*Match, rowCodec] // matches, seats and timers; see matchRow
	next           string                      // the key of the earliest timer, or ""
	matches, seats int
	bytes          int64 // total size of the matches
	clock          gameClock
}

// New returns the state of a slot without matches.
func New() *Matches { return &Matches{} }

// Clone returns an immutable copy of the slot's matches and match lists.
func (s *Matches) Clone() *Matches {
	return &Matches{s.rows.Clone(), s.next, s.matches, s.seats, s.bytes, s.clock}
}

// Sizes returns the count and memory use of the matches, and of the entries in users' match lists.
// The counts include the rows on disk.
func (s *Matches) Sizes() (matches, seats grid.Size) {
	rows, swapped := int64(s.rows.Len()), s.rows.Swapped()
	total := s.bytes + keyRowBytes*int64(s.matches+s.seats) - swapped.Freed
	ofSeats := keyRowBytes * int64(s.seats) * (rows - swapped.Count) / max(1, rows)
	return grid.Size{Count: int64(s.matches), Bytes: total - ofSeats + swapped.Index},
		grid.Size{Count: int64(s.seats), Bytes: ofSeats}
}

// DiskBytes returns the size of the idle matches and seats, which Sizes omits.
func (s *Matches) DiskBytes() int64 { return s.rows.Swapped().Freed }

func matchKey(id grid.ID) string { return matchRow + string(id[:]) }

// find returns the match with the given id, or nil.
func (s *Matches) find(id grid.ID) *Match {
	m, _ := s.rows.Get(matchKey(id))
	return m
}

// wakeKey returns the key of the match's timer. The keys sort by expiry time.
func wakeKey(m *Match) string {
	key := binary.BigEndian.AppendUint64([]byte(timerRow), uint64(m.wake()))
	return string(append(key, m.ID[:]...))
}

func (s *Matches) put(m *Match) {
	if was := s.find(m.ID); was != nil {
		s.unlink(was)
	}
	s.matches, s.bytes = s.matches+1, s.bytes+m.size()
	s.rows.Set(matchKey(m.ID), m)
	timer := wakeKey(m)
	if s.rows.Set(timer, nil); s.next == "" || timer < s.next {
		s.next = timer
	}
}

// unlink removes a match's timer, and subtracts the match from the totals.
func (s *Matches) unlink(m *Match) {
	s.matches, s.bytes = s.matches-1, s.bytes-m.size()
	timer := wakeKey(m)
	if s.rows.Delete(timer); timer == s.next {
		s.next = ""
		s.rows.Ascend(timer, paged.Any, func(r row) bool { // timer keys sort after all other keys
			s.next = strings.Clone(r.Key)
			return false
		})
	}
}

// store saves a changed match. If a timeout, deleted account or notification still has to be
// handled, it sets the match's retry timer.
func (s *Matches) store(t *grid.Turn, m *Match) {
	if len(m.due()) == 0 && len(m.unnotified()) == 0 {
		m.retry, m.tries = 0, 0
	} else if m.retry == 0 {
		m.retry = s.clock.at(t.Stamp) + retryFirst.Microseconds()
	}
	s.put(m)
}

func (s *Matches) remove(t *grid.Turn, m *Match) {
	s.rows.Delete(matchKey(m.ID))
	s.unlink(m)
	for _, p := range m.Players {
		if !p.Left && !p.dismissed {
			m.seat(t, p.User, false)
		}
	}
}

// Due returns the time of the next match deadline or retry. It implements grid.TimedState.
func (s *Matches) Due() int64 {
	if s.next != "" {
		return s.clock.reaches(int64(binary.BigEndian.Uint64([]byte(s.next[len(timerRow):]))))
	}
	return math.MaxInt64
}

// Tick implements grid.TimedState. It deletes expired matches and schedules jobs for pending work.
func (s *Matches) Tick(t *grid.Turn) {
	now := s.clock.at(t.Stamp)
	for n := 0; n < dueAtOnce && s.Due() <= t.Stamp; n++ {
		m := s.find(grid.ID([]byte(s.next[len(s.next)-idBytes:]))).clone()
		isGivenUp := t.FeatureLevel < keepLevel && m.late && m.tries >= triesMax
		isOver := m.ended() || isGivenUp
		if m.Deadline <= now && isOver {
			s.remove(t, m)
			continue
		}
		if m.Deadline <= now && !m.late {
			m.late, m.tries = true, 0
		}
		pause := min(retryFirst<<min(m.tries, 16), retryMax)
		m.retry, m.tries = now+pause.Microseconds(), m.tries+1
		job.Add(t, job.Job{Handler: JobDue, Subject: m.ID.String(), At: t.Stamp / 1e6})
		s.put(m)
	}
}

// Rewind implements grid.RewoundState. A turn keeps the time that it had left.
func (s *Matches) Rewind(t *grid.Turn, by int64) {
	now := s.clock.at(t.Stamp)
	by = s.clock.at(t.Stamp+by) - now
	var ids []grid.ID
	s.rows.Ascend(timerRow, paged.Any, func(r row) bool {
		ids = append(ids, grid.ID([]byte(r.Key[len(r.Key)-idBytes:])))
		return true
	})
	for _, id := range ids {
		s.rows.Maintain(t.Swap, matchKey(id), func() {
			m := s.find(id).clone()
			if m.Deadline > now+by {
				m.Deadline -= by
			} else if m.late && m.Deadline > now {
				m.late, m.Deadline = false, min(m.Deadline, now+TimeDefault.Microseconds())
			}
			m.retry = min(m.retry, now)
			s.store(t, m) // stops the retries of a timeout that is no longer due
		})
	}
}
