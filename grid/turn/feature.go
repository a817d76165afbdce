package turn

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/job"
)

// The kinds of requests and pushes.
const (
	KindCreate  grid.Kind = 0x2101
	KindPlay    grid.Kind = 0x2102
	KindLeave   grid.Kind = 0x2103
	KindGet     grid.Kind = 0x2104
	KindList    grid.Kind = 0x2105
	KindSettle  grid.Kind = 0x2106
	KindChanged grid.Kind = 0x21E1 // pushes a player's new View to that player's sessions
)

// The kinds of internal messages.
const (
	kindStep     grid.Kind = 0x2181 // commits the outcome of a turn
	kindNotified grid.Kind = 0x2182 // a turn's notifications were sent
	kindDeleted  grid.Kind = 0x2183 // a player's account was deleted
	kindSeat     grid.Kind = 0x2184 // adds a match to a user's list, or removes it
	kindDismiss  grid.Kind = 0x2185 // removes an ended match from a user's list
	kindPause    grid.Kind = 0x2186 // stops or restarts the clocks of a slot's matches
	kindDiscard  grid.Kind = 0x2187 // deletes a match whose timeout keeps failing
	kindRead     grid.Kind = 0x2191 // a query for the complete Match
	kindSeats    grid.Kind = 0x2192 // a query for a user's match list
	kindKeys     grid.Kind = 0x2193 // a query for walk.Keys
)

// The handler names of the jobs that slots schedule. A job's subject is the match id.
const (
	JobDue   = job.TurnDue   // a match has pending work; the handler must call Settle
	JobEnded = job.TurnEnded // scheduled once, when the match ends
)

// The client operations on turn-based matches. All are safe to retry.
var (
	Create = grid.Operation[*CreateRequest, CreateReply]{
		Kind: KindCreate, Name: "turn.create", Changes: true, ServerOnly: true,
		Decode: decodeCreateReply}
	Play = grid.Operation[*PlayRequest, View]{
		Kind: KindPlay, Name: "turn.play", Changes: true, Priority: grid.Essential,
		Decode: DecodeView}
	// Leave removes a player from a match.
	Leave = grid.Operation[*Request, struct{}]{
		Kind: KindLeave, Name: "turn.leave", Changes: true, Decode: grid.DecodeNothing}
	// Get returns a player's view of a match.
	Get = grid.Operation[*Request, View]{
		Kind: KindGet, Name: "turn.get", Decode: DecodeView}
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "turn.list", Decode: decodeListReply}
	// Settle handles a match's timeouts, deleted accounts and unsent notifications. A job calls it
	// automatically. The request's User may be omitted.
	Settle = grid.Operation[*Request, struct{}]{
		Kind: KindSettle, Name: "turn.settle", Changes: true, ServerOnly: true,
		Decode: grid.DecodeNothing}
)

// unknownCommandPrefix is the prefix of the error for an unknown command.
const unknownCommandPrefix = "turn-based matches have no command"

// The event types. They omit moves and state, which a game may want to keep secret.
var (
	turnCreated = event.NewType("turn.created", "match game", "a turn-based match was created")
	turnPlayed  = event.NewType("turn.played", "match turn user", "a player made a move")
	turnMissed  = event.NewType("turn.timed_out", "match turn", "a turn's deadline passed")
	turnLeft    = event.NewType("turn.left", "match turn user",
		"a player has resigned, or the account was deleted")
	turnEnded = event.NewType("turn.ended", "match game", "a turn-based match ended")
)

// Feature registers turn-based matches with a node.
var Feature = grid.Feature{
	Kinds: 0x2100,
	Pushes: []grid.PushType{
		grid.PushOf[View](KindChanged, "turn.changed",
			"one player's sessions on the match's stream"),
	},
	Scopes: "matches",
	Since:  2,
	Lacks:  unknownCommandPrefix,
	Events: []*event.Type{turnCreated, turnPlayed, turnMissed, turnLeft, turnEnded},
	Ops: func(s grid.Services) []grid.Op {
		r := referee{&s}
		return []grid.Op{
			Create.ServedBy(readCreate, r.create, appendCreateReply),
			Play.ServedBy(readPlay, r.play, appendView),
			Leave.ServedBy(readRequest, r.leave, grid.AppendNothing),
			Get.PreparedBy(prepareGet),
			List.ServedBy(readList, r.list, appendListReply),
			Settle.ServedBy(readRequest, r.settle, grid.AppendNothing),
		}
	},
	Internal: []grid.Op{
		{Kind: kindStep, Name: "turn.step", Write: true},
		{Kind: kindNotified, Name: "turn.told", Write: true, Idempotent: true, Frees: true},
		{Kind: kindDeleted, Name: "turn.deleted", Write: true, Idempotent: true, Frees: true},
		{Kind: kindDismiss, Name: "turn.dismiss", Write: true, Idempotent: true, Frees: true},
		{Kind: kindSeat, Name: "turn.seat", Write: true, Idempotent: true},
		{Kind: kindPause, Name: "turn.pause", Write: true, Idempotent: true, Frees: true,
			Since: PauseLevel},
		{Kind: kindDiscard, Name: "turn.discard", Write: true, Idempotent: true, Frees: true,
			Since: keepLevel},
	},
	Closed: []grid.StreamKind{grid.StreamMatch},
	Owns:   func(key []byte) bool { return match.SortOfKey(key) == match.TurnBased },
	Admit:  admit,
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"turn_matches", "turn_seats"},
}

// admit allows only a match's players to join its stream.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	_, err := s.Calls.Query(ctx, grid.SlotOf(key), KindGet, playerBody(grid.ID(key[1:]), c.User))
	return err
}
