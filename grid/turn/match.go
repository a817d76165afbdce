package turn

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Match is the complete state of a turn-based match. Players see only a View.
//
//codec:generate reply append=.append decode=.decode
//codec:generate order=ID,Game,Turn,State,Created,Deadline,late,notified,retry,tries
type Match struct {
	ID      grid.ID
	Game    string   // the name under which the rules are registered
	Turn    uint64   // starts at 1; incremented by each move, timeout and resignation
	Players []Player `codec:"cap=PlayersMax"`
	State   []byte   // opaque state defined by the rules
	// Created and Deadline are in µs since 1970. An ended match is deleted at its deadline. Inside
	// the slot, Deadline and retry are in the time of its gameClock.
	Created, Deadline int64

	late     bool   // the deadline has passed
	notified uint64 // the last turn whose notifications were sent
	retry    int64  // when to schedule a job for pending work, or 0 if there is none
	tries    uint64 // number of jobs scheduled for the pending work so far
}

// Player is a participant in a match.
type Player struct {
	User grid.ID `codec:"user"`
	Left bool    // resigned, or the account was deleted, before the match ended

	view     string
	since    uint64 // turn number at which it became this player's move; 0 if it is not
	moveTurn uint64 // the turn number sent with the player's last move
	moveHash uint64 // hash of the last move's data
	deleted  bool   // the account is deleted, but the rules have not been informed yet
	// dismissed is set if the player left after the match ended. Leaving at that point does not
	// affect the result.
	dismissed bool
}

// present reports whether the player still receives views and notifications.
func (p *Player) present() bool { return !p.Left && !p.deleted && !p.dismissed }

// Next returns the players whose turn it is. The result is empty if the match has ended.
func (m *Match) Next() (users []grid.ID) {
	for _, p := range m.Players {
		if p.since > 0 {
			users = append(users, p.User)
		}
	}
	return users
}

func (m *Match) ended() bool {
	return !slices.ContainsFunc(m.Players, func(p Player) bool { return p.since > 0 })
}

// player returns a user's Player, or nil if the user is not in the match or has left or dismissed
// it.
func (m *Match) player(user grid.ID) *Player {
	for i := range m.Players {
		if p := &m.Players[i]; p.User == user && !p.Left && !p.dismissed {
			return p
		}
	}
	return nil
}

// unnotified returns the players who still need a "your turn" or "match ended" notification.
func (m *Match) unnotified() (users []grid.ID) {
	over := m.ended() && m.notified < m.Turn
	for _, p := range m.Players {
		if p.present() && (over || p.since > m.notified) {
			users = append(users, p.User)
		}
	}
	return users
}

// due returns the events that are waiting to be passed to the Rules: a deleted account, a timeout,
// or both.
func (m *Match) due() (events []Event) {
	if i := slices.IndexFunc(m.Players, func(p Player) bool { return p.deleted }); i >= 0 {
		events = append(events, Event{Cause: Left, User: m.Players[i].User})
	}
	if m.late {
		events = append(events, Event{Cause: TimedOut})
	}
	return events
}

// wake returns the time of the match's next timer: its deadline, or the next retry of pending work.
func (m *Match) wake() int64 {
	if m.late {
		return m.retry
	}
	return min(m.Deadline, cmp.Or(m.retry, m.Deadline))
}

// clone returns a copy that may be changed.
func (m *Match) clone() *Match {
	c := *m
	c.Players = slices.Clone(m.Players)
	return &c
}

func (m *Match) size() int64 {
	n := 256 + len(m.Game) + len(m.State)
	for _, p := range m.Players {
		n += 72 + len(p.view)
	}
	return int64(n)
}

func slotOf(id grid.ID) grid.Slot { return grid.SlotOf(match.Key(id)) }

func (m *Match) validate() error {
	if len(m.Players) > PlayersMax {
		return fault.New(fault.InvalidArgument, "a match of %d players", len(m.Players))
	}
	return nil
}

func readMatch(in *pack.Cursor) (*Match, error) {
	m := new(Match)
	return m, m.decode(in)
}
