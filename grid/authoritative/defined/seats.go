package defined

import (
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
)

// returnWait is how long a player whose session has ended may take to return with a new one.
// A longer wait would help slow logins, but keep the seat from other players.
const returnWait = 10 * time.Second

// kicked takes the place of Seat.LeavesAt, and is before any time. Saved matches have this value.
const kicked = -1

// Player is a user as the game sees one.
type Player struct {
	User, Name string
	Away       bool
}

// Presence is one session of a user.
type Presence struct {
	User, Name string
	Session    grid.SessionID
}

// Seat is a player's place in the match.
type Seat struct {
	Presence
	Away bool
	// LeavesAt is the match's time at which the player leaves, or 0 while the session is present.
	LeavesAt int64
}

func (s *Seat) player() Player { return Player{User: s.User, Name: s.Name, Away: s.Away} }

func (s *Seat) isLeaving() bool { return s.LeavesAt != 0 }

// Reason is the reason field of a presence that has left.
type Reason int

// The reasons with which a player may return.
const (
	Disconnected Reason = 4 // the session has ended
	Replaced     Reason = 5 // the user is joining with a new session
)

// seatOf returns a user's seat if it belongs to the session, and otherwise nil.
func (m *Match) seatOf(user string, session grid.SessionID) *Seat {
	seat := m.byUser[user]
	if seat == nil || seat.Session != session {
		return nil
	}
	return seat
}

// SessionOf returns the session that has a user's seat, if the user has one.
func (m *Match) SessionOf(user string) (_ grid.SessionID, found bool) {
	seat := m.byUser[user]
	if seat == nil {
		return 0, false
	}
	return seat.Session, true
}

// Attempt decides whether a session may join. A user who has a seat always may.
func (m *Match) Attempt(p Presence) (accepted bool, reason string) {
	if m.byUser[p.User] != nil {
		return true, ""
	}
	accepted, reason, failure := m.game.Accept(Player{User: p.User, Name: p.Name})
	if failure != nil {
		m.failures.note("accept", "", failure)
		return false, failure.Text
	}
	return accepted, reason
}

// Join gives seats to sessions that were accepted.
func (m *Match) Join(all []Presence) {
	for _, p := range all {
		if seat := m.byUser[p.User]; seat != nil && seat.LeavesAt == kicked {
			m.remove(seat)
		}
		if seat := m.byUser[p.User]; seat != nil {
			m.reseat(seat, p)
		} else {
			m.add(p)
		}
	}
	m.endIfEmpty()
}

// reseat gives a user's seat to the newest session.
func (m *Match) reseat(seat *Seat, p Presence) {
	old := seat.Session
	seat.Presence = p
	seat.LeavesAt = 0
	if old != p.Session {
		m.host.Replace(old)
	}
	m.game.PutPlayer(seat.player())
	m.setAway(seat, false)
}

func (m *Match) add(p Presence) {
	if m.maxPlayers > 0 && len(m.Seats) >= m.maxPlayers {
		m.removeLeavers(math.MaxInt64) // the server has freed one of their seats
	}
	seat := &Seat{Presence: p}
	m.Seats = append(m.Seats, seat)
	m.byUser[p.User] = seat
	m.Used = true
	m.game.PutPlayer(seat.player())
	if m.Ended {
		return
	}
	if failure := m.game.Join(p.User); failure != nil {
		m.FailJoin(p.User, failure)
	}
}

// FailJoin removes a player whose callback has failed, without Game.Leave.
func (m *Match) FailJoin(user string, failure *Failure) {
	m.failures.note("join", "", failure)
	seat := m.byUser[user]
	if seat == nil {
		return
	}
	m.reject(seat.Session, "join", failure.Text) // Nakama's SDKs get no reason for a kick
	m.host.FailJoin(seat.Session, failure.Text)
	m.free(seat)
	m.game.DropPlayer(user)
}

// SetAway records that a session has lost its connection, or has it again.
func (m *Match) SetAway(p Presence, away bool) {
	if seat := m.seatOf(p.User, p.Session); seat != nil {
		m.setAway(seat, away)
	}
}

func (m *Match) setAway(seat *Seat, away bool) {
	if seat.Away == away {
		return
	}
	seat.Away = away
	m.game.PutPlayer(seat.player())
	switch {
	case m.Ended:
	case away:
		m.game.Away(seat.User)
	default:
		m.game.Back(seat.User)
	}
}

// Leave handles a session that has left the match. Its seat waits if the player may return.
func (m *Match) Leave(p Presence, why Reason) {
	seat := m.seatOf(p.User, p.Session)
	if seat == nil {
		return
	}
	// A session that ends while its player is connected was closed on purpose.
	endedWhileAway := why == Disconnected && seat.Away
	mayReturn := why == Replaced || endedWhileAway
	if mayReturn && seat.LeavesAt != kicked {
		seat.LeavesAt = m.Time + returnWait.Milliseconds()
		m.setAway(seat, true)
		return
	}
	m.remove(seat)
	m.endIfEmpty()
}

// Kick makes a player leave after the current callback.
func (m *Match) Kick(user string) {
	if seat := m.byUser[user]; seat != nil {
		seat.LeavesAt = kicked
		m.host.Kick(seat.Session)
	}
}

// removeLeavers removes the players who leave by the given time of the match.
func (m *Match) removeLeavers(by int64) {
	isDue := func(s *Seat) bool { return s.isLeaving() && s.LeavesAt <= by }
	for {
		i := slices.IndexFunc(m.Seats, isDue) // the game's callback may kick another player
		if i < 0 {
			return
		}
		seat := m.Seats[i]
		m.host.Kick(seat.Session) // frees the seat that the server holds
		m.remove(seat)
	}
}

func (m *Match) remove(seat *Seat) {
	m.free(seat)
	if m.Ended {
		m.game.DropPlayer(seat.User)
	} else {
		m.game.Leave(seat.User)
	}
}

func (m *Match) free(seat *Seat) {
	delete(m.byUser, seat.User)
	m.Seats = slices.DeleteFunc(m.Seats, func(s *Seat) bool { return s == seat })
}
