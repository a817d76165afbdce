package nk

import (
	"crypto/sha256"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/turn"
)

// mustWithCode calls an operation with backend permissions. It raises any error with its status
// code, so that the code can reach the client.
func mustWithCode[Q grid.Request, R any](c Call, op grid.Operation[Q, R], q Q) R {
	r, err := try(c, op, q)
	if err != nil {
		c.Throw(fault.Of(err))
	}
	return r
}

func (c Call) turnMatchID() grid.ID {
	id, ok := match.ParseName(c.CheckString(1))
	c.expect(ok, 1, "expects a valid match id")
	return id
}

// nk.turn_match_create(game: string, userIds: string[], params?: Data, key?: string): string -
// Starts a turn-based match and returns its ID.
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func turnCreate(c Call) {
	r := turn.CreateRequest{Game: c.CheckString(1), Players: c.ids(2, "user_id")}
	if params := c.optionalTable(3); !params.isEmpty() {
		r.Params = c.encode(params)
	}
	if key := c.OptString(4, ""); key != "" {
		sum := sha256.Sum256([]byte(r.Game + "\x00" + key))
		copy(r.Key[:], sum[:])
	} else {
		c.api.Replayable(c.CallContext()).Random(r.Key[:])
	}
	mustWithCode(c, turn.Create, &r)
	c.ReturnString(match.Name(match.NewID(match.TurnBased, r.Key)))
}

// nk.turn_match_play(id: string, userId: string, turn: number, data: string): TurnView - Makes a
// move for a player.
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func turnPlay(c Call) {
	r := turn.PlayRequest{Match: c.turnMatchID(), User: c.id(2, "user_id"),
		Turn: uint64(max(c.CheckInt64(3), 0)), Data: []byte(c.CheckString(4))}
	c.Return(viewRecord(new(mustWithCode(c, turn.Play, &r))))
}

// nk.turn_match_leave(id: string, userId: string): void - Resigns for a player.
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func turnLeave(c Call) {
	mustWithCode(c, turn.Leave, &turn.Request{Match: c.turnMatchID(), User: c.id(2, "user_id")})
}

// turnGet returns nil if the match does not exist.
// nk.turn_match_get<U extends string | void = void>(id: string, userId?: U): (U extends string ?
// TurnView : TurnMatch) | null - Returns a player's view of a match, or the whole match.
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func turnGet(c Call) {
	const failure = "failed to get match"
	r := turn.Request{Match: c.turnMatchID(), User: c.optionalID(2, "user_id")}
	var out any
	if r.User == (grid.ID{}) {
		m, err := turn.Read(c.CallContext(), c.api.Calls, r.Match)
		if err == nil {
			out, err = TurnMatch(c.VM, m)
		}
		if fault.CodeOf(err) != fault.NotFound {
			c.check(failure, err)
		}
	} else if v, ok := find(c, failure, turn.Get, &r); ok {
		out = viewRecord(&v)
	}
	c.Return(out)
}

// nk.turn_match_list(userId: string, limit?: number, cursor?: string): TurnMatchList - Lists a
// player's matches, newest first.
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func turnList(c Call) {
	page := mustWithCode(c, turn.List,
		&turn.ListRequest{User: c.id(1, "user_id"), Limit: c.OptInt(2, 0), Cursor: c.cursor(3)})
	c.returnPage("matches", list(page.Matches, viewRecord), page.Next)
}

// UserIDs converts IDs to a list of strings.
func UserIDs(users []grid.ID) (out []any) {
	for _, user := range users {
		out = append(out, user.String())
	}
	return out
}

func viewRecord(v *turn.View) Record {
	return Record{{"deadline", seconds(v.Deadline)}, {"ended", len(v.Next) == 0}, {"game", v.Game},
		{"match_id", match.Name(v.Match)}, {"next", UserIDs(v.Next)},
		{"players", UserIDs(v.Players)}, {"turn", int64(v.Turn)}, {"view", JSON(v.Data)}}
}

// TurnMatch converts a turn-based match to the table that the game's rule functions receive.
func TurnMatch(vm VM, m *turn.Match) (_ Record, err error) {
	var state Value
	if m.Turn > 0 {
		state, err = vm.Restore(m.State)
	}
	var players []any
	var left Dictionary
	for _, p := range m.Players {
		if players = append(players, p.User.String()); p.Left {
			left = append(left, Field{p.User.String(), true})
		}
	}
	return Record{{"deadline", seconds(m.Deadline)}, {"game", m.Game}, {"left", left},
		{"match_id", match.Name(m.ID)}, {"next", UserIDs(m.Next())}, {"players", players},
		{"state", state.Native}, {"turn", int64(m.Turn)}}, err
}
