package defined

import (
	"log/slog"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script/job"
)

// idleMax stands for ever, without overflowing when it is added to a time.
const idleMax = 100 * 365 * 24 * time.Hour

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
	Time    int64         // how long the match has run, in milliseconds
	Players []SavedPlayer `json:"Seats"` // in the order in which they joined
	Timers  []Timer       // the next one first
	Ended   bool
	Empty   bool // it has ended because it had no players; only format 7 sets this
}

// Match applies the rules to one match.
type Match struct {
	Time  int64 // how long the match has run, in milliseconds
	Ended bool

	game     Game
	host     authoritative.Dispatcher
	failures failureLog
	room     *job.Room

	inputs    Inputs // of the running tick
	nextInput int
	isPaused  bool

	undoable  Undoable
	changes   int    // how many calls may have changed the game
	saved     []byte // the game's current state, if that is known
	undo      undoPoint
	isUndoing bool

	roster  *roster.Roster
	players []*player // in the order in which they joined
	byUser  map[string]*player
	checked uint64 // the roster's version in which all players had seats

	timers    []Timer // the next one first
	lastTimer int     // the highest Timer.ID

	wasEmpty  bool // it had ended for lack of players before it was restored
	hasCalled bool // the handler has been called since it was restored
}

// Options configures a Match.
type Options struct {
	Game Game
	Host authoritative.Dispatcher
	Log  *slog.Logger
	Room *job.Room // may be nil
	// Undoable is the game of a durable match, and nil for a plain one.
	Undoable Undoable
}

// New returns a match that continues from a state, which is zero for a new match.
func New(o Options, s State) *Match {
	m := &Match{Time: s.Time, Ended: s.Ended, game: o.Game, host: o.Host,
		room: o.Room, undoable: o.Undoable,
		failures: failureLog{log: o.Log}, roster: o.Host.Roster(), byUser: map[string]*player{},
		checked: math.MaxUint64, timers: s.Timers, wasEmpty: s.Empty}
	m.restorePlayers(s.Players)
	for _, t := range s.Timers {
		m.lastTimer = max(m.lastTimer, t.ID)
	}
	o.Host.SetIdle(m.idle)
	return m
}

// Save returns the state from which New continues the match.
func (m *Match) Save() State {
	return State{Time: m.Time, Players: m.savePlayers(), Timers: m.timers, Ended: m.Ended,
		Empty: m.wasEmpty}
}

// End ends the match after the current callback.
func (m *Match) End() {
	if !m.ignoresChanges() {
		m.Ended = true
	}
}

// ignoresChanges reports whether the game's restore is running only to rebuild what was not saved.
// Its timers, tasks, kicks and end are ignored then. Before an unfinished callback, they would
// change what that does, or miss its payments, so the match is restored again afterwards.
func (m *Match) ignoresChanges() bool {
	if !m.hasCalled && m.host.HasUnfinishedStep() {
		m.host.RestoreAgain()
		return true
	}
	return m.isUndoing
}

// Conclude prepares the game's callback for the end. It turns the server's reason into the game's.
func (m *Match) Conclude(reason string) string {
	m.Advance()
	endedByGame := m.Ended && !m.wasEmpty
	if reason == "finished" && !endedByGame { // so the loop has ended it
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
	m.hasCalled = true
	m.undo = undoPoint{}
	m.saved = m.host.SavedState()
}

// idle returns how long nothing is due, unless a player acts or loses a seat.
func (m *Match) idle() time.Duration {
	switch {
	case m.Ended:
		return 0
	case len(m.timers) == 0:
		return idleMax
	}
	due := min(m.timers[0].At, m.Time+idleMax.Milliseconds())
	return time.Duration(max(due-m.Time, 0)) * time.Millisecond
}

// Tick runs the messages, the timers that are due, and then the game's own tick.
func (m *Match) Tick(inputs Inputs) {
	m.inputs = inputs
	m.nextInput = 0
	m.removeLeavers()
	m.Resume()
}

// Resume continues a tick after Pause.
func (m *Match) Resume() {
	m.isPaused = false
	for m.nextInput < m.inputs.Len() {
		m.nextInput++
		m.receive(m.nextInput - 1)
		if m.isPaused {
			return
		}
	}
	m.runTimers()
	if !m.Ended {
		m.noteChange()
		m.game.Tick()
	}
}

func (m *Match) receive(i int) {
	user, session := m.inputs.Sender(i)
	switch {
	case m.Ended:
		m.refuse(i, "the match has ended")
	case m.byUser[user] == nil || !m.roster.IsPlaying(session):
		m.refuse(i, "the player has no seat in the match")
	default:
		m.beforeRefusable(user)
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
	m.undoRefused(user)
	if call != NoCall {
		m.host.Answer(call, named.Failure(f.Text))
	} else if session, found := m.SessionOf(user); found {
		m.reject(session, name, f.Text)
	}
}

func (m *Match) reject(to grid.SessionID, name, text string) {
	e := match.DataEvent{OpCode: named.OpCode, Data: named.Rejection(name, text), Reliable: true}
	m.host.Broadcast(e, []grid.SessionID{to})
}
