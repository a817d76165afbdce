package defined

import (
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
)

const (
	// firstPlayerWait is how long a new match waits for a player.
	firstPlayerWait = 30 * time.Second
	// stepMax is the most that the match's time advances in one tick, so that timers skip a longer
	// pause, such as a failover.
	stepMax = time.Second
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

// Host is the server's side of a match.
type Host interface {
	authoritative.ReasonDispatcher
	Kick(grid.SessionID)
	// Reject tells a session why its message with the given name has failed.
	Reject(to grid.SessionID, name, text string)
}

// Inputs holds the players' messages for one tick.
type Inputs interface {
	Len() int
	Sender(i int) (user string, _ grid.SessionID)
	// Deliver runs the game's function for a message. It returns the message's name, if it has one.
	Deliver(i int, user string) (name string, _ *Failure)
}

// State is what a binding must save of a Match.
type State struct {
	Time   int64   // how long the match has run, in milliseconds
	Seats  []*Seat // in the order in which the players joined
	Timers []Timer // the next one first
	Used   bool    // a player has joined
	Ended  bool
}

// Match applies the rules to one match.
type Match struct {
	State
	game       Game
	host       Host
	maxPlayers int
	byUser     map[string]*Seat
	tickedAt   time.Time
	lastTimer  int // the highest Timer.ID
	failures   failureLog
}

// Options configures a Match.
type Options struct {
	Game       Game
	Host       Host
	Log        *slog.Logger
	MaxPlayers int // 0 means no limit
}

// New returns a match that continues from a state, which is zero for a new match.
func New(o Options, s State, now time.Time) *Match {
	m := &Match{State: s, game: o.Game, host: o.Host, maxPlayers: o.MaxPlayers,
		byUser: map[string]*Seat{}, tickedAt: now, failures: failureLog{log: o.Log}}
	for _, seat := range s.Seats {
		m.byUser[seat.User] = seat
	}
	for _, t := range s.Timers {
		m.lastTimer = max(m.lastTimer, t.ID)
	}
	return m
}

// End ends the match after the current callback.
func (m *Match) End() { m.Ended = true }

// Tick runs the messages, the timers that are due, and then the game's own tick.
func (m *Match) Tick(now time.Time, inputs Inputs) {
	m.advance(now)
	m.removeLeavers(m.Time)
	for i := 0; i < inputs.Len() && !m.Ended; i++ {
		m.receive(inputs, i)
	}
	m.runTimers()
	if !m.Ended {
		m.game.Tick()
	}
	m.endIfEmpty()
}

func (m *Match) advance(now time.Time) {
	passed := now.UnixMilli() - m.tickedAt.UnixMilli() // negative if the clock was set back
	m.Time += min(max(passed, 0), stepMax.Milliseconds())
	m.tickedAt = now
	m.game.SetTime(m.Time)
}

func (m *Match) receive(inputs Inputs, i int) {
	user, session := inputs.Sender(i)
	seat := m.seatOf(user, session)
	if seat == nil || seat.isLeaving() {
		return
	}
	name, failure := inputs.Deliver(i, user)
	if failure != nil {
		m.Reject(user, name, failure)
	}
}

// Reject tells a player that a message has failed.
func (m *Match) Reject(user, name string, f *Failure) {
	m.failures.note("a message", name, f)
	if seat := m.byUser[user]; seat != nil {
		m.host.Reject(seat.Session, name, f.Text)
	}
}

func (m *Match) endIfEmpty() {
	stillWaits := !m.Used && m.Time <= firstPlayerWait.Milliseconds()
	if len(m.Seats) == 0 && !stillWaits {
		m.End()
	}
}
