package turn

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// View is what one player is shown of a match: [match, game, turn, [user, …], [user, …], deadline,
// data]. Of two views that with the higher turn is the later one.
type View struct {
	Match   grid.ID
	Game    string
	Turn    uint64    // what the next move has to name
	Players []grid.ID // in the order in which the match was created; also who has left
	Next    []grid.ID // whose turn it is; nobody's: the match has ended
	// Deadline is when the turn times out, or a match that has ended is deleted: µs since 1970.
	Deadline int64
	Data     string // what the rules show this player: JSON
}

func (m *Match) viewOf(p *Player) View {
	v := View{Match: m.ID, Game: m.Game, Turn: m.Turn, Next: m.Next(), Deadline: m.Deadline,
		Data: p.view}
	for _, p := range m.Players {
		v.Players = append(v.Players, p.User)
	}
	return v
}

func appendView(b []byte, v View) []byte {
	b = pack.AppendString(pack.AppendBytes(pack.AppendArray(b, 7), v.Match[:]), v.Game)
	b = grid.AppendIDs(grid.AppendIDs(pack.AppendUint(b, v.Turn), v.Players), v.Next)
	return pack.AppendString(pack.AppendInt(b, v.Deadline), v.Data)
}

// DecodeView reads one: a reply, or what is pushed as KindChanged.
func DecodeView(in *pack.Cursor) (v View, err error) {
	more := in.Fields(7)
	if v.Match, err = grid.ReadID(in); err != nil {
		return v, err
	}
	v.Game, v.Turn = string(in.String()), in.Uint()
	if v.Players, err = grid.ReadIDs(in, PlayersMax); err != nil {
		return v, err
	}
	if v.Next, err = grid.ReadIDs(in, PlayersMax); err != nil {
		return v, err
	}
	v.Deadline, v.Data = in.Int(), string(in.String())
	return v, in.End(more)
}

// push pushes each player's view to that player's sessions on the match's stream, at some nodes.
func (m *Match) push(t *grid.Turn, nodes []uint32) {
	e, key := t.Effects, match.Key(m.ID)
	for i := range m.Players {
		if p := &m.Players[i]; p.present() {
			e.PushNodes(t, nodes, key, KindChanged, appendView(e.Begin(), m.viewOf(p)))
			e.Select(grid.OfUser(nil, p.User))
		}
	}
}

// Announce implements grid.AnnouncedState: a view that was lost with a leader comes again.
func (s *Matches) Announce(t *grid.Turn, key []byte, to []uint32) {
	if match.SortOfKey(key) != match.TurnBased {
		return
	}
	if m := s.find(grid.ID(key[1:])); m != nil {
		m.push(t, to)
	}
}
