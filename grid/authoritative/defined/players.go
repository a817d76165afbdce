package defined

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
)

// Player is a user as the game sees one.
type Player struct {
	User, Name string
	Party      string `json:",omitempty"` // the id of the party that the player was in on joining
	Away       bool
}

// player is what the game has been told about a user. The match's roster has the seat.
type player struct {
	Player
	id grid.ID
	// isKicked lets Game.Leave run even if the user has a new seat before the next tick.
	isKicked bool
}

// Presence is one session of a user.
type Presence struct {
	User, Name string
	Session    grid.SessionID
}

// SavedPlayer is a player in a State.
type SavedPlayer struct {
	Player
	// Format 7 keeps the seat here instead of in the roster, and a match can go back to it until
	// the upgrade is finalised.
	Session grid.SessionID
	// LeavesAt is the match's time at which a player without a session leaves, or kicked, or 0.
	LeavesAt int64
}

// kicked takes the place of SavedPlayer.LeavesAt.
const kicked = -1

func (m *Match) savePlayers() (all []SavedPlayer) {
	for _, p := range m.players {
		saved := SavedPlayer{Player: p.Player, Session: m.roster.SessionOf(p.id)}
		if p.isKicked {
			saved.LeavesAt = kicked
		} else if !m.roster.Plays(p.id) {
			saved.LeavesAt = m.Time + roster.ReturnWait.Milliseconds()
		}
		all = append(all, saved)
	}
	return all
}

func (m *Match) restorePlayers(all []SavedPlayer) {
	for _, saved := range all {
		p := m.remember(saved.Player)
		p.isKicked = saved.LeavesAt == kicked
		if saved.LeavesAt > 0 {
			m.host.HoldSavedSeat(p.id, saved.Session)
		}
	}
}

func (m *Match) remember(known Player) *player {
	id, _ := grid.ParseID(known.User) // an invalid one has no seat, and so leaves
	p := &player{Player: known, id: id}
	m.players = append(m.players, p)
	m.byUser[p.User] = p
	return p
}

func (m *Match) forget(p *player) {
	delete(m.byUser, p.User)
	m.players = slices.DeleteFunc(m.players, func(other *player) bool { return other == p })
}

// Players iterates over the players, in the order in which they have joined.
func (m *Match) Players(yield func(Player) bool) {
	for _, p := range m.players {
		if !yield(p.Player) {
			return
		}
	}
}

// SessionOf returns the session that has a player's seat, if the user is a player.
func (m *Match) SessionOf(user string) (_ grid.SessionID, found bool) {
	p := m.byUser[user]
	if p == nil {
		return 0, false
	}
	return m.roster.SessionOf(p.id), true
}

func (m *Match) newPlayer(p Presence) Player {
	known := Player{User: p.User, Name: p.Name}
	if party := m.host.PartyOf(p.Session); party != (grid.ID{}) {
		known.Party = party.String()
	}
	return known
}

// Attempt decides whether a session may join. A user who is a player already always may.
func (m *Match) Attempt(p Presence) (accepted bool, reason string) {
	if m.byUser[p.User] != nil {
		return true, ""
	}
	m.beforeRefusable(p.User)
	accepted, reason, failure := m.game.Accept(m.newPlayer(p))
	if failure != nil {
		m.failures.note("accept", "", failure)
		m.undoRefused(p.User)
		return false, failure.Text
	}
	return accepted, reason
}

// Join tells the game about sessions that have joined.
func (m *Match) Join(all []Presence) {
	m.removeLeavers()
	for _, p := range all {
		if !m.roster.IsPlaying(p.Session) { // another session of its user has just joined
			continue
		}
		m.host.KeepOnly(p.Session)
		m.noteChange()
		if known := m.byUser[p.User]; known != nil {
			known.Name = p.Name
			m.game.PutPlayer(known.Player)
			m.setAway(known, false)
		} else {
			m.add(p)
		}
	}
}

func (m *Match) add(p Presence) {
	m.game.PutPlayer(m.remember(m.newPlayer(p)).Player)
	if m.Ended {
		return
	}
	m.beforeRefusable(p.User)
	if failure := m.game.Join(p.User); failure != nil {
		m.FailJoin(p.User, failure)
	}
}

// FailJoin removes a player whose callback has failed, without Game.Leave.
func (m *Match) FailJoin(user string, failure *Failure) {
	m.failures.note("join", "", failure)
	p := m.byUser[user]
	if p == nil {
		return
	}
	m.undoRefused(user)
	m.noteChange()
	session := m.roster.SessionOf(p.id)
	m.reject(session, "join", failure.Text) // Nakama's SDKs get no reason for a kick
	m.host.FailJoin(session, failure.Text)
	m.forget(p)
	m.game.DropPlayer(user)
}

// SetAway records that a session has lost its connection, or has it again.
func (m *Match) SetAway(who Presence, away bool) {
	if p := m.byUser[who.User]; p != nil && m.roster.SessionOf(p.id) == who.Session {
		m.setAway(p, away)
	}
}

func (m *Match) setAway(p *player, away bool) {
	if p.Away == away {
		return
	}
	p.Away = away
	m.noteChange()
	m.game.PutPlayer(p.Player)
	switch {
	case m.Ended:
	case away:
		m.game.Away(p.User)
	default:
		m.game.Back(p.User)
	}
}

// Leave handles a session that has left the match. Its player is away while the seat is held.
func (m *Match) Leave(user string) {
	switch p := m.byUser[user]; {
	case p == nil:
	case m.isLeaving(p):
		m.remove(p)
	case !m.roster.Plays(p.id):
		m.setAway(p, true)
	}
}

// Kick makes a player leave after the current callback.
func (m *Match) Kick(user string) {
	if p := m.byUser[user]; p != nil && !m.ignoresChanges() {
		p.isKicked = true
		m.host.KickUser(p.id)
	}
}

func (m *Match) isLeaving(p *player) bool { return p.isKicked || !m.roster.KeepsSeat(p.id) }

// removeLeavers removes the players who have lost their seats.
func (m *Match) removeLeavers() {
	for m.checked != m.roster.Version() { // the game's callback may kick another player
		i := slices.IndexFunc(m.players, m.isLeaving)
		if i < 0 {
			m.checked = m.roster.Version()
			return
		}
		m.remove(m.players[i])
	}
}

func (m *Match) remove(p *player) {
	m.noteChange()
	m.forget(p)
	if m.Ended {
		m.game.DropPlayer(p.User)
	} else {
		m.game.Leave(p.User)
	}
}
