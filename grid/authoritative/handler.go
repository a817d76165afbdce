package authoritative

import (
	"cmp"
	"errors"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/session"
)

// Handler is the game logic of one match. Init or Restore is called first. The tick argument is the
// number of the next Loop call, starting at 0. Any error ends the match. A Handler that is an
// io.Closer is closed once the match has ended or moved.
type Handler interface {
	// Init sets up a new match. params comes from the CreateRequest that started the match.
	Init(params []byte) (Settings, error)
	// Restore resumes a match from a state that Save returned, possibly on another node.
	Restore(tick int64, s Settings, state []byte) error
	// Save serialises the match state into at most StateBytesMax bytes.
	Save() ([]byte, error)
	// JoinAttempt decides whether a session may join. Only accepted sessions are passed to Join.
	JoinAttempt(tick int64, who *Applicant) (accepted bool, reason string, err error)
	Join(tick int64, who []Player) error
	Leave(tick int64, who []Leaver) error
	// Loop runs one tick with the inputs received since the previous tick. It must not retain the
	// inputs.
	Loop(tick int64, inputs []Input) error
	Signal(tick int64, data string) (answer string, err error)
	// Terminate is called when the match must end because its node is stopping, or because it
	// cannot move to another node.
	Terminate(tick int64) error
}

// Rules are the fixed properties of a handler.
type Rules struct {
	MaxPlayers int  // how many users a match admits; 0 means PlayersMax
	Offered    bool // players may find and create its matches with Play
	// Answers means that inputs with named.OpCall are calls, which reach Loop only once (calls.go).
	Answers bool
	// Sleeps means that Loop runs only for inputs, and when SetIdle's function asks (ticker.go).
	Sleeps bool
	// Durable means that the state is saved before players see its effects (output.go).
	Durable bool
	// Ends means that the handler is an Ender (settle.go).
	Ends bool
	// Defined means that the handler follows package defined. Its callbacks are then steps
	// (steps.go), a player keeps the seat without a session for a while, and the match ends with
	// its last player (vacancy.go).
	Defined bool

	// EmptyTime is how long a match stays open without players, if HasEmptyTime is set.
	EmptyTime    time.Duration
	HasEmptyTime bool
	// MatchBy names the params in which the players of a public match agree.
	MatchBy []string
	// MaxSpectators is how many sessions may watch a match (watch.go).
	MaxSpectators int
	// TakesDeploys means that a running match continues under each new version (code.go).
	TakesDeploys bool
}

func (r Rules) size() int { return cmp.Or(r.MaxPlayers, PlayersMax) }

// Ruled is a Handler that has Rules.
type Ruled interface{ Rules() Rules }

// ErrOver is returned by a handler to end its match normally.
var ErrOver = errors.New("the match is over")

// Open creates a match handler from the named module. It returns NOT_FOUND if the module does not
// exist.
type Open func(module string, id grid.ID, d Dispatcher) (Handler, error)

// Dispatcher lets a handler act on its match. It may only be used during a call to the handler.
type Dispatcher interface {
	// Broadcast sends e to the listed sessions, or to all players if the list is nil. It fills in
	// e.Kind and e.ID. The caller limits the size of the data.
	Broadcast(e match.DataEvent, to []grid.SessionID)
	// Kick takes a session out of the match.
	Kick(grid.SessionID)
	// SetLabel sets the label shown in match listings, which may have up to LabelBytesMax bytes.
	SetLabel(string)
	// SetLocked sets whether the match admits only the users who have a seat already.
	SetLocked(bool)
	// SetResult sets the text that players receive when the match ends. It must pass CheckResult.
	SetResult(string)

	// The other methods serve package defined.

	// Surroundings returns the running callback's context, or nil if it needs none.
	Surroundings() *Surroundings
	// Roster returns who is in the match. The handler must not change it.
	Roster() *roster.Roster
	// PartyOf returns the party with which a session is joining or has joined, or zero.
	PartyOf(grid.SessionID) grid.ID
	// KickUser takes a user's seat away, and all of the sessions that have had it.
	KickUser(grid.ID)
	// KeepOnly removes the other sessions that have had the seat of a session's user.
	KeepOnly(grid.SessionID)
	// HoldSavedSeat reports a seat that waited for its player when the handler's state was saved.
	// Checkpoints of format 7 have those only there.
	HoldSavedSeat(user grid.ID, lost grid.SessionID)
	// FailJoin removes a session that the handler could not add. The player's error has the text.
	FailJoin(s grid.SessionID, text string)
	// Code returns the code with which players find the match, in upper case, or "" if it has none.
	Code() string
	// Passed returns how long the match has run since the handler's previous call, in whole
	// milliseconds. The handler must use it at most once in each call.
	Passed() time.Duration
	// SetIdle gives a match with Rules.Sleeps the function that returns when it next needs a tick,
	// counted from the latest use of Passed.
	SetIdle(func() time.Duration)
	// HasUnfinishedStep reports whether a callback that may have written is being repeated, or
	// must be before any other.
	HasUnfinishedStep() bool
	// RestoreAgain has the match saved and restored once that callback has finished.
	RestoreAgain()
	// Answer sets the outcome of a call, given its index among the inputs of the running Loop.
	Answer(input int, o named.Outcome)
	// AddTask has the job queue run a task, once the state that asks for it has been stored.
	AddTask(name, data string) error
	// PrepareUndo returns a function that takes back all later uses of the Dispatcher. That does
	// nothing and returns false if the callback has written since. The match must be durable.
	PrepareUndo() (undo func() bool)
	// SavedState returns the result of the handler's Save at the start of the running callback, or
	// nil if there is none.
	SavedState() []byte
}

// CheckResult returns an error if a text cannot be a match's result.
func CheckResult(text string) error {
	if !utf8.ValidString(text) {
		return fault.New(fault.InvalidArgument, "the result is not UTF-8: use text, such as JSON")
	}
	return checkSize("a result", len(text), session.ResultBytesMax)
}

// AwayHandler is a Handler that can learn when players lose their connections and return.
type AwayHandler interface {
	// HandlesAway reports whether the game decides what happens to the seats of away players.
	// Otherwise such a player leaves when the handler rejects another, and joins on returning.
	HandlesAway() bool
	// Away reports players who have lost their connections, or who are back if away is false.
	Away(tick int64, who []Player, away bool) error
}

// Settings configures a match.
type Settings struct {
	Rate  int // ticks per second, from 1 to RateMax
	Label string
	// Checkpoint is the interval at which the state is saved in the slot. Zero disables
	// checkpoints.
	Checkpoint time.Duration
}

// Player is a session in a match.
//
//codec:generate append=.append decode=readPlayer
type Player struct {
	Session  grid.SessionID
	User     grid.ID `codec:"user"`
	Username string
}

// Leaver is a player who has left a match.
type Leaver struct {
	Player       `codec:"inline"`
	Disconnected bool // the session ended, as opposed to leaving or being kicked
	// Replaced means that the same user is joining with a new session. It is set only for a handler
	// that handles away players, because others expect one of Nakama's reasons.
	Replaced bool
}

// Applicant is a player who asks to join a match.
type Applicant struct {
	Player
	Peer     grid.Peer // the client's connection details; Header is not set
	Metadata map[string]string
	party    grid.ID
	paced    bool // see JoinRequest
	movable  bool // see JoinRequest
}

// Input is data that a player has sent.
type Input struct {
	match.DataEvent
	Came int64 // arrival time at the match's node, in µs since 1970
}

// OpResumed is the op code of the message that the server sends to all players when a match resumes
// from a checkpoint. The data is {"reason":"resumed","tick":N}, with the checkpoint's tick.
const OpResumed = -1
