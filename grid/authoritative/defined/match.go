package defined

import (
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
)

const (
	// firstPlayerWait is how long a new match waits for a player. It outlasts the 15 seconds
	// for which Play reserves a seat.
	firstPlayerWait = 30 * time.Second
	// idleMax stands for ever, without overflowing when it is added to a time.
	idleMax = 100 * 365 * 24 * time.Hour
)

// Game is a game's definition, with the match object that its callbacks receive.
type Game interface {
	// SetTime sets how long the match has run, in milliseconds.
	SetTime(int64)
	// PutPlayer adds a player to the match object, or updates the player.
	PutPlayer(Player)
	// DropPlayer removes a player from the match object.
	DropPlayer(user string)

	// Accept decides on a new player.
	Accept(Player) (accepted bool, reason string, _ *Failure)
	Join(user string) *Failure
	// Leave is like DropPlayer, and then runs the callback.
	Leave(user string)
	Away(user string)
	Back(user string)
	Timer(Timer)
	Tick()
}

// Inputs holds the players' messages for one tick.
type Inputs interface {
	Len() int
	Sender(i int) (user string, _ grid.SessionID)
	IsCall(i int) bool
	// Deliver runs the game's function for a message. It returns the message's name, if it has one.
	// Unless it fails, the binding must pass a call's result to Match.Answer within the tick.
	Deliver(i int, user string) (name string, _ *Failure)
}

// State is what a binding must save of a Match. For scripts, a new field must be added to
// grid/script/nk/defined_match.go and to lua/throng.lua.
type State struct {
	Time   int64   // how long the match has run, in milliseconds
	Seats  []*Seat // in the order in which the players joined
	Timers []Timer // the next one first
	Used   bool    // a player has joined
	Ended  bool
	Empty  bool // it has ended because it had no players
}

// Match applies the rules to one match.
type Match struct {
	State
	game       Game
	host       authoritative.Dispatcher
	maxPlayers int
	byUser     map[string]*Seat
	inputs     Inputs // of the running tick
	lastTimer  int    // the highest Timer.ID
	failures   failureLog
	hadEnded   bool // before it was restored
	endsSoon   bool // see Restored
	hasCalled  bool // the handler has been called since it was restored
}

// Options configures a Match.
type Options struct {
	Game       Game
	Host       authoritative.Dispatcher
	Log        *slog.Logger
	MaxPlayers int // 0 means no limit
}

// New returns a match that continues from a state, which is zero for a new match.
func New(o Options, s State) *Match {
	m := &Match{State: s, game: o.Game, host: o.Host, maxPlayers: o.MaxPlayers,
		byUser: map[string]*Seat{}, failures: failureLog{log: o.Log}, hadEnded: s.Ended}
	for _, seat := range s.Seats {
		m.byUser[seat.User] = seat
	}
	for _, t := range s.Timers {
		m.lastTimer = max(m.lastTimer, t.ID)
	}
	o.Host.SetIdle(m.idle)
	return m
}

// End ends the match after the current callback.
func (m *Match) End() { m.Ended = true }

// Restored must follow the game's callback for a restored match. If that has ended the match, the
// end waits for an unfinished callback, whose payments the state does not show yet.
func (m *Match) Restored() {
	hasJustEnded := m.Ended && !m.hadEnded
	if hasJustEnded && m.host.HasUnfinishedStep() {
		m.Ended = false
		m.endsSoon = true
	}
}

// Conclude prepares the game's callback for the end. It turns the server's reason into the game's.
func (m *Match) Conclude(reason string) string {
	m.Advance()
	// If Ended is not set, the loop has ended the match, at its own limit for empty matches.
	endedByGame := m.Ended && !m.Empty
	if reason == "finished" && !endedByGame {
		reason = "empty"
	}
	m.End()
	return reason
}

// Advance updates the match's time. A binding calls it once in each call of its handler, before any
// of the methods that run the game's callbacks.
func (m *Match) Advance() {
	m.Time += m.host.Passed().Milliseconds()
	m.game.SetTime(m.Time)
	if m.endsSoon && m.hasCalled { // the first call was the unfinished one
		m.End()
	}
	m.hasCalled = true
}

// idle returns how long nothing is due, unless a player acts. It must list each deadline that Tick
// checks, and no other: a deadline that Tick does not remove makes the match tick for ever.
func (m *Match) idle() time.Duration {
	if m.Ended || m.endsSoon {
		return 0
	}
	due := m.Time + idleMax.Milliseconds()
	if len(m.Timers) > 0 {
		due = min(due, m.Timers[0].At)
	}
	for _, seat := range m.Seats {
		if seat.isLeaving() {
			due = min(due, seat.LeavesAt)
		}
	}
	if len(m.Seats) == 0 {
		due = min(due, m.emptyEndsAt())
	}
	return time.Duration(max(due-m.Time, 0)) * time.Millisecond
}

// Tick runs the messages, the timers that are due, and then the game's own tick.
func (m *Match) Tick(inputs Inputs) {
	m.inputs = inputs
	m.removeLeavers(m.Time)
	for i := range inputs.Len() {
		m.receive(i)
	}
	m.runTimers()
	if !m.Ended {
		m.game.Tick()
	}
	m.endIfEmpty()
}

func (m *Match) receive(i int) {
	user, session := m.inputs.Sender(i)
	seat := m.seatOf(user, session)
	switch {
	case m.Ended:
		m.refuse(i, "the match has ended")
	case seat == nil || seat.isLeaving():
		m.refuse(i, "the player has no seat in the match")
	default:
		name, failure := m.inputs.Deliver(i, user)
		if failure != nil {
			m.Fail(user, name, m.callOf(i), failure)
		}
	}
}

// NoCall takes the place of an input's index if that input is not a call.
const NoCall = -1

func (m *Match) callOf(input int) int {
	if m.inputs.IsCall(input) {
		return input
	}
	return NoCall
}

// refuse fails an input that will not run, if it is a call.
func (m *Match) refuse(input int, text string) {
	if m.inputs.IsCall(input) {
		m.host.Answer(input, named.Failure(text))
	}
}

// Answer sets the result of a call of the running tick, given as a named message.
func (m *Match) Answer(call int, message []byte) { m.host.Answer(call, named.Success(message)) }

// Fail tells a player that a message or a call has failed.
func (m *Match) Fail(user, name string, call int, f *Failure) {
	m.failures.note("a message", name, f)
	if call != NoCall {
		m.host.Answer(call, named.Failure(f.Text))
	} else if seat := m.byUser[user]; seat != nil {
		m.reject(seat.Session, name, f.Text)
	}
}

func (m *Match) reject(to grid.SessionID, name, text string) {
	e := match.DataEvent{OpCode: named.OpCode, Data: named.Rejection(name, text), Reliable: true}
	m.host.Broadcast(e, []grid.SessionID{to})
}

// emptyEndsAt returns the time from which the match ends if it has no players. The loop has a
// second, longer limit for all matches.
func (m *Match) emptyEndsAt() int64 {
	if m.Used {
		return 0
	}
	return firstPlayerWait.Milliseconds() + 1
}

func (m *Match) endIfEmpty() {
	isAbandoned := len(m.Seats) == 0 && m.Time >= m.emptyEndsAt()
	if isAbandoned && !m.Ended {
		m.Empty = true
		m.End()
	}
}
