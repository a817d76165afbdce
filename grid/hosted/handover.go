package hosted

import (
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/session"
)

// update stores a changed copy of a match, after it has applied the rules that depend on the seats
// and the time. Every change of the seats passes through here.
func (s *Matches) update(t *grid.Turn, m *record) {
	old := s.get(m.key())
	m.expireSeats(t)
	m.followGuestWait()
	m.trimKeptSeats()
	needsHost := m.needsHost(t.Stamp)
	isOrphaned := needsHost && !m.hasHeir()
	if len(m.seats) == 0 || isOrphaned {
		s.end(t, m, session.HostLeft)
		return
	}
	if needsHost {
		m.chooseHost()
	}
	s.put(m)
	updateDirectory(t, old, m)
	hasNews := old != nil && (old.term != m.term || old.revision != m.revision)
	if hasNews && t.Effects != nil {
		t.Effects.Broadcast(t, m.key(), KindChanged, appendHost(t.Effects.Begin(), m.hostState()))
	}
}

// expireSeats drops unused reservations and held seats. It also marks the sessions of dead gateways
// as away, since their users' slots report them one by one, and none of them may become the host
// meanwhile.
func (m *record) expireSeats(t *grid.Turn) {
	m.seats = slices.DeleteFunc(m.seats,
		func(s seat) bool { return s.expires() && s.until <= t.Stamp })
	for i, s := range m.seats {
		if s.isPresent() && t.Fences.Dead(s.origin) {
			m.markAway(t, &m.seats[i])
		}
	}
}

// needsHost reports whether the host has gone, or has been away for the whole wait. While all
// players are away, the server is the more likely cause, so the host is not given up.
func (m *record) needsHost(now int64) bool {
	host := m.seatOf(m.host)
	if host == nil || host.state == removed {
		return true
	}
	return host.state == away && host.until <= now && m.isAnyonePresent()
}

// chooseHost passes the role to a present heir. If there is none, an absent host keeps it for now.
func (m *record) chooseHost() {
	var next grid.SessionID
	guest := m.presentHeir()
	host := m.seatOf(m.host)
	if guest != nil {
		next = guest.session
	} else if host != nil && host.state == away {
		next = m.host
	}
	if next != m.host {
		m.host = next
		m.term++
		m.settings.awaitsGuest = false // only the creator has a code to send
	}
}

// end deletes a match, which frees its code, and removes its players from the stream.
func (s *Matches) end(t *grid.Turn, m *record, why session.Cause) {
	key := m.key()
	updateDirectory(t, s.get(key), nil)
	s.delete(key)
	for _, seat := range m.seats {
		if seat.isOnStream() {
			session.Dismiss(t, seat.user, seat.session, key, session.Ending{Cause: why})
		}
	}
}

// updateDirectory reports a change to the listings. old is nil for a new match, and m for one that
// has ended.
func updateDirectory(t *grid.Turn, old, m *record) {
	wasListed := old != nil && old.isListed()
	isListed := m != nil && m.isListed()
	switch {
	case wasListed && !isListed:
		directory.Remove(t, listedKey(old.id))
	case isListed && (!wasListed || old.entry() != m.entry()):
		directory.Put(t, listedKey(m.id), m.entry())
	}
}

// entry returns what a search needs. It omits the number of players, which changes more often.
func (m *record) entry() directory.Entry {
	return directory.Entry{Open: m.listing().isOpen(), Label: m.settings.label}
}

// Announce implements grid.AnnouncedState. It repeats who the host is, in case the push was lost.
func (s *Matches) Announce(t *grid.Turn, key []byte, to []uint32) {
	if m := s.get(key); m != nil {
		t.Effects.PushNodes(t, to, key, KindChanged, appendHost(t.Effects.Begin(), m.hostState()))
	}
}

// Due implements grid.TimedState.
func (s *Matches) Due() int64 {
	_, m, found := s.due.Min()
	if !found {
		return math.MaxInt64
	}
	return m.due()
}

// Tick implements grid.TimedState.
func (s *Matches) Tick(t *grid.Turn) {
	const batch = 16 // each match can send a message for each of its players
	for i := 0; i < batch && s.Due() <= t.Stamp; i++ {
		_, m, _ := s.due.Min()
		s.update(t, m.clone())
	}
}

// Rewind implements grid.RewoundState.
func (s *Matches) Rewind(t *grid.Turn, _ int64) {
	for _, old := range s.byKey.Values() {
		m := old.clone()
		for i, seat := range m.seats {
			longest := m.waitFor(seat.session)
			if seat.state == reserved {
				longest = reservationLife.Microseconds()
			}
			m.seats[i].until = min(seat.until, t.Stamp+longest)
		}
		s.put(m)
	}
}
