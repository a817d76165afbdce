package turn

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// View is one player's view of a match. A higher turn means a newer view. It is sent in replies and
// in the KindChanged push.
//
//codec:generate reply decode=DecodeView
type View struct {
	Match grid.ID
	Game  string
	Turn  uint64 // the turn number to send with the next move
	// Players lists all players in their original order, including any who have left.
	Players []grid.ID `codec:"ids=PlayersMax"`
	// the players to move next; empty if the match has ended
	Next []grid.ID `codec:"ids=PlayersMax"`
	// Deadline is when the turn times out or the ended match is deleted, in µs since 1970.
	Deadline int64
	Data     string // the JSON that the rules show to this player
}

func (m *Match) viewOf(p *Player) View {
	v := View{Match: m.ID, Game: m.Game, Turn: m.Turn, Next: m.Next(), Deadline: m.Deadline,
		Data: p.view}
	for _, p := range m.Players {
		v.Players = append(v.Players, p.User)
	}
	return v
}

// push sends each player's view of the match to that player's sessions. It reaches only sessions
// that are on the match's stream and connected to the given nodes.
func (m *Match) push(t *grid.Turn, nodes []uint32) {
	e, key := t.Effects, match.Key(m.ID)
	for i := range m.Players {
		if p := &m.Players[i]; p.present() {
			e.PushNodes(t, nodes, key, KindChanged, appendView(e.Begin(), m.viewOf(p)))
			e.Select(grid.OfUser(nil, p.User))
		}
	}
}

// Announce resends each player's view of a match, because a leader change may have lost earlier
// pushes. It implements grid.AnnouncedState.
func (s *Matches) Announce(t *grid.Turn, key []byte, to []uint32) {
	if match.SortOfKey(key) != match.TurnBased {
		return
	}
	if m := s.find(grid.ID(key[1:])); m != nil {
		s.shown(m).push(t, to)
	}
}
