package golang

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/named"
)

// Player is a user who has a seat. It stays the same object through a reload or a new tab, but
// not through a restore, so keep the ID in the state.
type Player struct {
	ID, Name string
	Away     bool   // the player is disconnected, and may still return
	Party    string // the ID of the party that the player was in on joining, or ""
}

// Match is a running match, as the callbacks of a Definition see it. Use it only during a callback.
//
// A method panics if its arguments are invalid, as a script's would throw. In a message, Accept or
// Join, that fails only for one player. Anywhere else, it ends the match.
type Match[State any] struct {
	ID    string
	State *State

	Context Context
	Log     Logger
	DB      *sql.DB
	Nakama  Nakama
	// Rand gives the same numbers again if a callback is repeated after a crash.
	Rand *rand.Rand

	run *definedMatch[State]
}

// Players returns the players in the order in which they joined.
func (m *Match[State]) Players() []*Player {
	all := make([]*Player, 0, len(m.run.players))
	for p := range m.run.rules.Players {
		all = append(all, m.run.players[p.User])
	}
	return all
}

// Player returns the player with a user ID, or nil.
func (m *Match[State]) Player(id string) *Player { return m.run.players[id] }

// Code returns the code with which players find the match, in upper case, or "".
func (m *Match[State]) Code() string { return m.run.host().Code() }

// Elapsed returns how long the match has run. It does not count the time that a failover takes.
func (m *Match[State]) Elapsed() time.Duration {
	return time.Duration(m.run.rules.Time) * time.Millisecond
}

// Send sends a named message to all players. A struct's fields are named by their msgpack tags, or
// else by their json tags.
func (m *Match[State]) Send(name string, data any) { m.send(name, data, nil) }

// SendTo is like Send, for the given players only. It skips nil, and players who have left.
func (m *Match[State]) SendTo(name string, data any, to ...*Player) {
	sessions := []runtime.Presence{}
	for _, p := range to {
		if p == nil {
			continue
		}
		if session, found := m.run.rules.SessionOf(p.ID); found {
			sessions = append(sessions, presenceOfSession(session))
		}
	}
	m.send(name, data, sessions)
}

func (m *Match[State]) send(name string, value any, to []runtime.Presence) {
	data, err := named.Encode(name, value)
	must(err)
	must(m.run.dispatcher.BroadcastMessage(named.OpCode, data, to, nil, true))
}

// Answer sets the result of the running message, which is encoded like Send's data once the
// message's function has returned. It has no effect unless the player has used call.
func (m *Match[State]) Answer(result any) { m.run.answer = result }

// After runs one of the timers later. The data is encoded like a message's.
func (m *Match[State]) After(delay time.Duration, timer string, data any) {
	if delay < 0 {
		panic(fmt.Errorf("the delay of the timer %q is negative", timer))
	}
	if m.run.definition.Timers[timer] == nil {
		panic(fmt.Errorf("the match has no timer %q", timer))
	}
	encoded, err := named.Encode(timer, data)
	must(err)
	m.run.timerData[m.run.rules.After(delay.Seconds(), timer)] = encoded
}

// Cancel cancels all pending runs of a timer.
func (m *Match[State]) Cancel(timer string) {
	for _, id := range m.run.rules.Cancel(timer) {
		delete(m.run.timerData, id)
	}
}

// Task runs one of the tasks once, outside the tick, as soon as the current state has been saved.
// The data is encoded like a message's.
func (m *Match[State]) Task(task string, data any) {
	if m.run.definition.Tasks[task] == nil {
		panic(fmt.Errorf("the match has no task %q", task))
	}
	encoded, err := named.Encode(task, data)
	must(err)
	message, err := named.Parse(encoded)
	must(err)
	must(m.run.rules.Task(task, message.JSON()))
}

// Lock admits no new players, or admits them again.
func (m *Match[State]) Lock(locked bool) { must(m.run.dispatcher.MatchLock(locked)) }

// Kick makes a player leave. It does nothing for nil.
func (m *Match[State]) Kick(p *Player) {
	if p != nil {
		m.run.rules.Kick(p.ID)
	}
}

// SetLabel sets the label by which the match can be listed. Anything but a string becomes JSON.
func (m *Match[State]) SetLabel(label any) {
	must(m.run.dispatcher.MatchLabelUpdate(toText(label)))
}

// End ends the match after this callback. Players get the result, unless it is nil. Anything but a
// string becomes JSON.
func (m *Match[State]) End(result any) {
	if m.run.rules.Ended {
		return
	}
	if result != nil {
		must(m.run.dispatcher.MatchResult(toText(result)))
	}
	m.run.rules.End()
}

func toText(value any) string {
	if text, is := value.(string); is {
		return text
	}
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// presenceOfSession returns a presence that is enough to select a recipient.
func presenceOfSession(s grid.SessionID) runtime.Presence {
	return &player{known: authoritative.Player{Session: s}}
}
