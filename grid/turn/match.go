package turn

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Match is all that there is of one. Players get a View.
type Match struct {
	ID      grid.ID
	Game    string // names its rules
	Turn    uint64 // 1 at first, and one more with each move, timeout and player who leaves
	Players []Player
	State   []byte // as the rules have it
	// Created and Deadline are µs since 1970. At its deadline a match that has ended is deleted.
	Created, Deadline int64

	late  bool   // the deadline has passed
	told  uint64 // the last turn whose notifications were sent
	retry int64  // when a job is left for what is due; 0: nothing is
	tries uint64 // how many were
}

// Player is one of a match.
type Player struct {
	User grid.ID
	Left bool // before the end: has resigned, or the account was deleted

	view  string
	since uint64 // the turn from which on the player may move; 0: it is not the player's turn
	named uint64 // the turn that the player's last move has named,
	mark  uint64 // and a hash of that move
	gone  bool   // the account is deleted, and the rules have not heard of it
	// dismissed: the match was taken off the list after its end, which changes no result.
	dismissed bool
}

// present says whether the player is still shown the match, and told of it.
func (p *Player) present() bool { return !p.Left && !p.gone && !p.dismissed }

// Next returns whose turn it is; nobody's: the match has ended.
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

// player returns one who has neither left nor dismissed the match; nil: there is none such.
func (m *Match) player(user grid.ID) *Player {
	for i := range m.Players {
		if p := &m.Players[i]; p.User == user && !p.Left && !p.dismissed {
			return p
		}
	}
	return nil
}

// untold returns who is still to be notified: that it is their turn, or that the match has ended.
func (m *Match) untold() (users []grid.ID) {
	over := m.ended() && m.told < m.Turn
	for _, p := range m.Players {
		if p.present() && (over || p.since > m.told) {
			users = append(users, p.User)
		}
	}
	return users
}

// due returns what the rules have to hear of, though no player asks.
func (m *Match) due() (events []Event) {
	if i := slices.IndexFunc(m.Players, func(p Player) bool { return p.gone }); i >= 0 {
		events = append(events, Event{Cause: Left, User: m.Players[i].User})
	}
	if m.late {
		events = append(events, Event{Cause: TimedOut})
	}
	return events
}

// wake returns when the slot has to see to the match.
func (m *Match) wake() int64 {
	if m.late {
		return m.retry
	}
	return min(m.Deadline, cmp.Or(m.retry, m.Deadline))
}

// edited returns a copy that may be changed.
func (m *Match) edited() *Match {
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

// append appends [id, game, turn, state, created, deadline, late, told, retry, tries, [[user, left,
// view, since, named, mark, gone, dismissed], …]].
func (m *Match) append(b []byte) []byte {
	b = pack.AppendString(pack.AppendBytes(pack.AppendArray(b, 11), m.ID[:]), m.Game)
	b = pack.AppendBytes(pack.AppendUint(b, m.Turn), m.State)
	b = pack.AppendBool(pack.AppendInt(pack.AppendInt(b, m.Created), m.Deadline), m.late)
	b = pack.AppendUint(pack.AppendInt(pack.AppendUint(b, m.told), m.retry), m.tries)
	b = pack.AppendArray(b, len(m.Players))
	for _, p := range m.Players {
		b = pack.AppendBool(pack.AppendBytes(pack.AppendArray(b, 8), p.User[:]), p.Left)
		b = pack.AppendUint(pack.AppendUint(pack.AppendString(b, p.view), p.since), p.named)
		b = pack.AppendBool(pack.AppendBool(pack.AppendUint(b, p.mark), p.gone), p.dismissed)
	}
	return b
}

func readMatch(in *pack.Cursor) (_ *Match, err error) {
	m, more := new(Match), in.Fields(11)
	if m.ID, err = grid.ReadID(in); err != nil {
		return nil, err
	}
	m.Game, m.Turn, m.State = string(in.String()), in.Uint(), slices.Clone(in.Bytes())
	m.Created, m.Deadline, m.late = in.Int(), in.Int(), in.Bool()
	m.told, m.retry, m.tries = in.Uint(), in.Int(), in.Uint()
	n := in.Array()
	if n > PlayersMax {
		return nil, fault.New(fault.InvalidArgument, "a match of %d players", n)
	}
	m.Players = make([]Player, n)
	for i := range m.Players {
		p, more := &m.Players[i], in.Fields(8)
		if p.User, err = grid.ReadUser(in); err != nil {
			return nil, err
		}
		p.Left, p.view, p.since = in.Bool(), string(in.String()), in.Uint()
		p.named, p.mark, p.gone, p.dismissed = in.Uint(), in.Uint(), in.Bool(), in.Bool()
		_ = in.End(more) // the error stays
	}
	return m, in.End(more)
}
