package hosted

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// A host often leaves the game to send its code, and a phone then cuts the connection. A match with
// CreateRequest.AwaitsGuest therefore waits GuestWait for its host, until the host and a guest have
// been present together. Guests can take seats meanwhile.

// guestWaitLevel is the feature level that introduced this wait.
const guestWaitLevel = 8

// awaitsGuest reports whether a first guest may still come.
func (m *record) awaitsGuest() bool {
	return m.settings.awaitsGuest && !m.settings.isClosed && m.settings.limit > 1
}

// waitFor returns how long an absent session is awaited, in µs.
func (m *record) waitFor(id grid.SessionID) int64 {
	if id == m.host && m.awaitsGuest() {
		return GuestWait.Microseconds()
	}
	return m.settings.wait
}

// awaitedHost returns the seat of a host who has gone before the first guest came, or nil.
func (m *record) awaitedHost() *seat {
	host := m.seatOf(m.host)
	if !m.settings.awaitsGuest || host == nil || !host.isAbsent() {
		return nil
	}
	return host
}

// holdsSeatOf reports whether a seat stays although its session is leaving the stream. A host who
// is connected has left on purpose.
func (m *record) holdsSeatOf(t *grid.Turn, s *seat) bool {
	if s.session != m.host || !m.awaitsGuest() {
		return false
	}
	hasLostGateway := s.isPresent() && t.Fences.Dead(s.origin)
	return s.state == away || hasLostGateway
}

// followGuestWait gives a held seat's role to its user's new session, and ends the wait once the
// host has a guest.
func (m *record) followGuestWait() {
	host := m.seatOf(m.host)
	if !m.settings.awaitsGuest || host == nil {
		return
	}
	if host.state == held {
		m.restoreHost(host.user)
	}
	if m.seatOf(m.host).isPresent() && m.countSeats(seat.isPresent) > 1 {
		m.settings.awaitsGuest = false
	}
}

func (m *record) restoreHost(user grid.ID) {
	returned := m.firstSeat(func(s seat) bool { return s.user == user && s.isPresent() })
	if returned == nil {
		return
	}
	returned.isApproved = true
	m.host = returned.session
	m.term++
	m.seats = slices.DeleteFunc(m.seats, func(s seat) bool { return s.state == held })
}

// isAwaiting reports whether the user is the absent host of a match that awaits its first guest.
func (m *record) isAwaiting(user grid.ID) bool {
	host := m.awaitedHost()
	return host != nil && host.user == user
}

// startAgain answers an awaited host whose restarted game creates a match with the same code.
// Replacing the match would send away the guests who are waiting in it.
func (s *Matches) startAgain(t *grid.Turn, m *record, r *startCommand) Listing {
	m = m.clone()
	m.keptSeats = m.capacity()
	m.settings = r.settings
	m.settings.awaitsGuest = true // or else the host could not take its seat
	m.revision++
	m.snapshot = nil
	s.update(t, m)
	return m.listing()
}
