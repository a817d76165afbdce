package hosted

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/session"
)

// reserveCommand asks for a seat, or gives up its reservation.
//
//codec:generate command
type reserveCommand struct {
	key     []byte
	user    grid.ID
	session grid.SessionID
}

func newReservation(t *grid.Turn, user grid.ID, id grid.SessionID) seat {
	return seat{session: id, user: user, until: t.Stamp + reservationLife.Microseconds()}
}

func (s *Matches) reserve(t *grid.Turn, r reserveCommand) error {
	m := s.get(r.key)
	switch {
	case m == nil:
		return lobby.ErrUnknownCode
	case m.seatOf(r.session) != nil:
		return nil
	case m.hasSeatToReplace(r.user): // a returning player is not a new one
	case m.settings.isClosed:
		return ErrClosed
	case len(m.seats) >= m.settings.limit:
		return lobby.ErrFull
	}
	m = m.clone()
	added := newReservation(t, r.user, r.session)
	added.isApproved = m.isApproved(r.user) // so that a crashed host can take its match over again
	m.seats = append(m.seats, added)
	s.update(t, m)
	return nil
}

// release drops a guest's reservation. The creator keeps its own, so that it can try again.
func (s *Matches) release(t *grid.Turn, r reserveCommand) error {
	m := s.get(r.key)
	if m == nil || r.session == m.host {
		return nil
	}
	own := m.seatOf(r.session)
	if own != nil && own.state == reserved {
		s.Unseat(t, r.key, r.session)
	}
	return nil
}

// isApproved reports whether a user has an approved seat.
func (m *record) isApproved(user grid.ID) bool {
	isValid := func(s seat) bool { return s.user == user && s.isApproved && s.state != removed }
	return m.firstSeat(isValid) != nil
}

// hasSeatToReplace reports whether a user has an absent session whose seat a new one can take. The
// user's slot removes the absent session from the stream before it adds the new one.
func (m *record) hasSeatToReplace(user grid.ID) bool {
	absent := m.countSeats(func(s seat) bool { return s.user == user && s.isAbsent() })
	coming := m.countSeats(func(s seat) bool { return s.user == user && s.state == reserved })
	return absent > coming
}

// Seat implements grid.HostedMatches. It checks the settings once more, because a reservation can
// expire, and a backend adds sessions without one.
func (s *Matches) Seat(t *grid.Turn, key []byte, user grid.ID, at grid.Address, isAway bool) bool {
	m := s.get(key)
	if m == nil {
		session.Dismiss(t, user, at.Session, key, session.Ending{Cause: session.Finished})
		return false
	}
	if !m.admits(at.Session) {
		session.Dismiss(t, user, at.Session, key, session.Ending{Cause: session.NoSeat})
		return false
	}
	m = m.clone()
	if m.seatOf(at.Session) == nil {
		m.seats = append(m.seats, seat{session: at.Session, user: user})
	}
	own := m.seatOf(at.Session)
	own.origin = at.Origin
	switch {
	case own.state == removed: // a reconnect must not undo the removal
	case isAway:
		m.markAway(t, own)
	default:
		m.extendWaitIfDeserted(t)
		own.state = present
		own.until = 0
	}
	s.update(t, m)
	// The session may have missed a change while it was away, or before it joined.
	m = s.get(key)
	if m != nil && !isAway && t.Effects != nil {
		t.Effects.Push(at, KindChanged, appendHost(t.Effects.Begin(), m.hostState()))
	}
	return true
}

// admits reports whether a session may be on the match's stream.
func (m *record) admits(id grid.SessionID) bool {
	own := m.seatOf(id)
	if own == nil {
		return m.listing().isOpen()
	}
	return own.isOnStream() || m.countSeats(seat.isOnStream) < m.capacity()
}

// markAway starts the wait for a session, unless it has started.
func (m *record) markAway(t *grid.Turn, s *seat) {
	if s.state != away {
		s.state = away
		s.until = t.Stamp + m.waitFor(s.session)
	}
}

// extendWaitIfDeserted gives an absent host more time when the first player returns. After a
// restart of the server, the players reconnect seconds apart, and the fastest must not win.
func (m *record) extendWaitIfDeserted(t *grid.Turn) {
	host := m.seatOf(m.host)
	if host != nil && host.state == away && !m.isAnyonePresent() {
		extended := t.Stamp + max(m.settings.wait, defaultWait.Microseconds())
		if !m.settings.awaitsGuest || extended > host.until { // GuestWait must not get shorter
			host.until = extended
		}
	}
}

// Unseat implements grid.HostedMatches.
func (s *Matches) Unseat(t *grid.Turn, key []byte, id grid.SessionID) {
	m := s.get(key)
	if m == nil || m.seatOf(id) == nil || m.seatOf(id).state == held {
		return
	}
	m = m.clone()
	if own := m.seatOf(id); m.holdsSeatOf(t, own) {
		own.state = held
		own.until = t.Stamp + GuestWait.Microseconds()
	} else {
		m.seats = slices.DeleteFunc(m.seats, func(s seat) bool { return s.session == id })
	}
	s.update(t, m)
}
