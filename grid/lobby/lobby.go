package lobby

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// Level is the feature level that introduced lobbies.
const Level = 6

// NodesLevel is the feature level that introduced Request.Node and Report.Node.
const NodesLevel = 7

const (
	// CodeBytesMax is the maximum length of a code.
	CodeBytesMax = 64
	// SeatsPerSlotMax limits the taken seats of one slot's lobbies.
	SeatsPerSlotMax = 4 << 20
	// CodeTries is how many new codes may be in use before a request gives up.
	CodeTries = 8
	// ReportEvery is how often a match must report, even if nothing has changed.
	ReportEvery = 3 * time.Minute

	// othersMax limits the players whose blocks count when a match is chosen.
	othersMax = 100
	// equalsCompared is how many equally full matches are searched for one on the players' node.
	equalsCompared = 32
	// reportLife is how long a match stays after its last report. That matters only if its record
	// was lost, as in a restore.
	reportLife = 10 * time.Minute
	// pendingLife is how long an assigned seat waits for the match to confirm it.
	pendingLife = 20 * time.Second
)

const (
	kindAssign  grid.Kind = 0x2481
	kindRelease grid.Kind = 0x2482
	kindReport  grid.Kind = 0x2483
	kindHasOpen grid.Kind = 0x2491 // a query
	kindSeated  grid.Kind = 0x2492 // a query
)

const unknownCommand = "lobbies have no command"

// Feature registers lobbies with a node. Clients reach them through package authoritative.
var Feature = grid.Feature{
	Kinds: 0x2400,
	Since: Level,
	Lacks: unknownCommand,
	Ops:   func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{
		{Kind: kindAssign, Name: "lobby.assign", Write: true, Idempotent: true, Since: Level},
		{Kind: kindRelease, Name: "lobby.release", Write: true, Idempotent: true, Frees: true},
		{Kind: kindReport, Name: "lobby.report", Write: true, Idempotent: true},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"lobby_matches", "lobby_seats"},
}

// The errors of Assign.
var (
	ErrFull = fault.Define(fault.FailedPrecondition, "match.full",
		"the match is full, or admits no more players")
	ErrApart = fault.Define(fault.FailedPrecondition, "match.apart",
		"one of the players has a seat in a match that has no room for the others, and must leave "+
			"it first")
	errSeats = fault.New(fault.ResourceExhausted,
		"the lobbies of one slot may have %d players", SeatsPerSlotMax)
)

// The errors of requests that name a code.
var (
	ErrUnknownCode = fault.Define(fault.NotFound, "match.unknown_code", "no match has this code")
	ErrCodeTaken   = fault.Define(fault.AlreadyExists, "match.code_taken",
		"another match has this code")
)

func slotOf(key string) grid.Slot {
	family, _ := splitKey(key)
	return grid.SlotOf(family)
}

// Request asks for seats in one match.
//
//codec:generate command
type Request struct {
	Lobby string    `codec:"bytes"`
	Users []grid.ID // sorted, without duplicates
	Skip  []grid.ID // matches not to choose
	Fresh bool      // choose no open match, only one in which the users have seats
	// The match to add if there is no other. Without it, the reply then has no match.
	Candidate grid.ID
	Size      int `codec:"size"`
	// Among equally full matches, one that this node hosts comes first.
	Node uint32 `codec:"omitempty"`
}

// Assignment names the match in which the users have seats.
//
//codec:generate reply
type Assignment struct {
	Match   grid.ID
	Started bool      // if false, the match may have to be created
	Others  []grid.ID // up to othersMax other users who have seats in it
	// The match's lobby, if that is not the requested one; see options.go.
	Lobby string `codec:"bytes,omitempty"`
}

// Assign gives seats to some users.
func Assign(ctx context.Context, calls grid.Calls, r Request) (Assignment, error) {
	body := r.Codec().Append(nil, r)
	return call.Reply[Assignment](calls.Repeat(ctx, slotOf(r.Lobby), kindAssign, body))
}

// Find returns the match that has a lobby's code, or ErrUnknownCode.
func Find(ctx context.Context, calls grid.Calls, key string) (grid.ID, error) {
	a, err := Assign(ctx, calls, Request{Lobby: key, Size: 1}) // without users, it seats nobody
	if err == nil && a.Match == (grid.ID{}) {
		err = ErrUnknownCode
	}
	return a.Match, err
}

// HasOpen reports whether Assign would now seat the users with other players. It changes nothing.
func HasOpen(ctx context.Context, calls grid.Calls, r Request) (bool, error) {
	has, err := call.Query[call.BoolReply](ctx, calls, slotOf(r.Lobby), kindHasOpen, r)
	return has.Yes, err
}

// seatedLevel is the feature level from which lobbies answer kindSeated.
const seatedLevel = 8

// Seated returns a running match in which all of the users have seats, or else no match. It changes
// nothing.
func Seated(ctx context.Context, calls grid.Calls, r Request) (Assignment, error) {
	if !calls.AtLevel(seatedLevel) {
		return Assignment{}, nil
	}
	return call.Query[Assignment](ctx, calls, slotOf(r.Lobby), kindSeated, r)
}

// Refusal describes an assignment that has failed.
//
//codec:generate command
type Refusal struct {
	Lobby string `codec:"bytes"`
	Match grid.ID
	Users []grid.ID
	Ended bool // the match no longer exists
}

// Release takes back the seats of a failed assignment.
func Release(ctx context.Context, calls grid.Calls, r Refusal) error {
	_, err := calls.Repeat(ctx, slotOf(r.Lobby), kindRelease, r.Codec().Append(nil, r))
	return err
}

// Report lists the seats that are taken in a match.
//
//codec:generate command
type Report struct {
	Lobby  string `codec:"bytes"`
	Match  grid.ID
	Size   int `codec:"size"` // 0 if the match has ended
	Locked bool
	Users  []grid.ID
	Node   uint32 `codec:"omitempty"` // its host
}

// Send sends the report from the match's slot.
func (r Report) Send(t *grid.Turn) {
	t.Scratch = r.Codec().Append(t.Scratch[:0], r)
	t.Outbox.Send(slotOf(r.Lobby), kindReport, t.Scratch)
}
