package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ListTurnMatches lists turn-based matches.
var (
	ListTurnMatches = route.New(route.Spec{Name: "match.turns", Pattern: "GET /admin/matches/turns",
		Doc: "List turn-based matches", Scope: route.MatchesRead}, listTurnMatches)

	turnRoutes = route.List(ListTurnMatches)
)

// TurnMatchesRequest asks for all turn-based matches in order of their ids, or for one player's,
// newest first.
type TurnMatchesRequest struct {
	User route.ID `json:"user_id,omitzero"`
	route.Page
}

// TurnMatch describes a turn-based match, without its state.
type TurnMatch struct {
	ID      string        `json:"match_id"`
	Game    string        `json:"game"`
	Turn    uint64        `json:"turn,string"`
	Players []Participant `json:"players"`
	Next    []route.ID    `json:"next"` // the players to move; empty if the match has ended
	Created time.Time     `json:"created"`
	// Deadline is when the turn times out, or when the ended match is deleted.
	Deadline time.Time `json:"deadline"`
}

// TurnMatchList is a page of turn-based matches.
type TurnMatchList struct {
	Matches []TurnMatch `json:"matches"`
	Cursor  string      `json:"cursor,omitempty"`
}

func listTurnMatches(c *route.Call, q *TurnMatchesRequest) (list TurnMatchList, _ error) {
	ids, cursor, err := q.ids(c)
	if err != nil {
		return list, err
	}
	all, err := fetchEach(ids, func(id grid.ID) (TurnMatch, error) {
		m, err := turn.Read(c, c.Calls, id)
		if err != nil {
			return TurnMatch{}, err
		}
		users := convert(m.Players, func(p turn.Player) grid.ID { return p.User })
		names, err := usernames(c, users)
		return TurnMatch{match.Name(id), m.Game, m.Turn,
			convert(users, func(u grid.ID) Participant {
				return Participant{route.ID(u), names[u]}
			}),
			convert(m.Next(), func(u grid.ID) route.ID { return route.ID(u) }),
			timeOf(m.Created), timeOf(m.Deadline)}, err
	})
	return TurnMatchList{all, cursor}, err
}

func (q *TurnMatchesRequest) ids(c *route.Call) (_ []grid.ID, cursor string, _ error) {
	if q.User == (route.ID{}) {
		keys, cursor, err := keyPage(q.Page, "",
			func(r walk.KeyRange) ([]string, error) { return turn.Keys(c, c.Calls, r) })
		return convert(keys, func(key string) grid.ID { return grid.ID([]byte(key)) }), cursor, err
	}
	after, err := decodeCursor(q.Cursor)
	if err != nil {
		return nil, "", err
	}
	page, err := route.Do(c, turn.List,
		&turn.ListRequest{User: grid.ID(q.User), Limit: q.Limit, Cursor: after})
	return convert(page.Matches, func(v turn.View) grid.ID { return v.Match }),
		encodeCursor(page.Next), err
}
