package sim

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
)

// arena tracks the simulation's authoritative matches.
type arena struct {
	mu     sync.Mutex
	bouts  map[grid.ID]*bout
	played []*bout     // matches whose creation was acknowledged
	saves  []boutState // every saved match state; a checkpoint holds an index into this list
	acked  []int       // indexes of saves committed as checkpoints
}

// bout is one authoritative match, which may run on several nodes in succession.
type bout struct {
	id    grid.ID
	plain bool     // the match saves no checkpoints
	last  *referee // the handler that ticked last; guarded by arena.mu
}

// boutState is the state of a simulated authoritative match.
type boutState struct {
	bout    *bout
	tick    int64
	saves   []int // indexes in arena.saves of this state's earlier checkpoints
	inputs  map[string]bool
	players map[grid.SessionID]bool // true while in the match, false after leaving
	away    map[grid.SessionID]bool
	// unseated holds the sessions that gave their seats to their players' next sessions. Only they may join again.
	unseated map[grid.SessionID]bool
}

func (s boutState) clone() boutState {
	s.saves = slices.Clone(s.saves)
	s.inputs = maps.Clone(s.inputs)
	s.players = maps.Clone(s.players)
	s.unseated = maps.Clone(s.unseated)
	s.away = maps.Clone(s.away)
	return s
}

func (a *arena) bout(id grid.ID) *bout {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.bouts[id] == nil {
		a.bouts[id] = &bout{id: id}
	}
	return a.bouts[id]
}

// saveMark is the prefix that identifies a saved state inside a command.
const saveMark = "saved state "

// committed records the match checkpoint in an acknowledged command, if the command has one.
func (a *arena) committed(body []byte) {
	var n int
	_, name, _ := bytes.Cut(body, []byte(saveMark))
	if _, err := fmt.Sscanf(string(name), "%d;", &n); err == nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.acked = append(a.acked, n)
	}
}

// referee is an authoritative.Handler that echoes inputs and fails the run on impossible events.
type referee struct {
	authoritative.Dispatcher
	w     *world
	bout  *bout
	alive func(func()) // runs its argument unless the node has lost power
	state boutState
	ran   bool
	heard map[int64]int // the number of the last input, by connection
	// justLeft holds the away players that were reported as disconnected since the last call other than Leave.
	justLeft []authoritative.Player
}

func (r *referee) Init(params []byte) (authoritative.Settings, error) {
	r.state = boutState{bout: r.bout, inputs: map[string]bool{}, players: map[grid.SessionID]bool{},
		away: map[grid.SessionID]bool{}, unseated: map[grid.SessionID]bool{}}
	r.heard = map[int64]int{}
	if string(params) == plainParams {
		return authoritative.Settings{Rate: 2}, nil
	}
	return authoritative.Settings{Rate: 4, Checkpoint: time.Second}, nil
}

func (r *referee) Save() ([]byte, error) {
	a := &r.w.arena
	a.mu.Lock()
	defer a.mu.Unlock()
	n := len(a.saves)
	r.state.saves = append(r.state.saves, n)
	a.saves = append(a.saves, r.state.clone())
	return fmt.Appendf(nil, "%s%d;", saveMark, n), nil
}

func (r *referee) Restore(tick int64, _ authoritative.Settings, saved []byte) error {
	var n int
	if _, err := fmt.Sscanf(string(saved), saveMark+"%d;", &n); err != nil {
		return err
	}
	a := &r.w.arena
	a.mu.Lock()
	r.state, r.heard = a.saves[n].clone(), map[int64]int{}
	how := "matches handed over"
	if slices.Contains(a.acked, n) {
		how = "matches resumed from a checkpoint"
	}
	a.mu.Unlock()
	r.w.count(how, 1)
	r.w.log.Info("restore", "match", r.bout.id, "tick", tick, "state", n, "how", how)
	return nil
}

// JoinAttempt accepts everyone. The server unseats an away session right before it asks about the same player's next
// one. The old session is still on the stream, and joins again if it resumes before the new one has replaced it.
func (r *referee) JoinAttempt(_ int64, who *authoritative.Applicant) (bool, string, error) {
	for _, p := range r.justLeft {
		if p.User == who.User && p.Session != who.Session {
			r.state.unseated[p.Session] = true
			r.w.count("sessions unseated", 1)
		}
	}
	r.justLeft = nil
	return true, "", nil
}

func (r *referee) Join(_ int64, who []authoritative.Player) error {
	r.justLeft = nil
	for _, p := range who {
		if _, again := r.state.players[p.Session]; again {
			r.w.failIf(!r.state.unseated[p.Session], "match %v is told again that session %v has joined",
				r.bout.id, p.Session)
			r.w.count("unseated sessions that joined again", 1)
		}
		delete(r.state.unseated, p.Session)
		r.state.players[p.Session] = true
	}
	return nil
}

func (r *referee) Leave(_ int64, who []authoritative.Leaver) error {
	for _, p := range who {
		r.w.failIf(!r.state.players[p.Session], "session %v leaves match %v, and is not in it", p.Session, r.bout.id)
		r.state.players[p.Session] = false
		if r.state.away[p.Session] && p.Disconnected {
			r.justLeft = append(r.justLeft, p.Player)
		}
		delete(r.state.away, p.Session)
	}
	return nil
}

func (*referee) HandlesAway() bool { return false }

func (r *referee) Away(_ int64, who []authoritative.Player, away bool) error {
	r.justLeft = nil
	for _, p := range who {
		r.state.away[p.Session] = away
	}
	return nil
}

func (r *referee) Loop(tick int64, inputs []authoritative.Input) error {
	w, s := r.w, &r.state
	r.justLeft = nil
	r.alive(r.runsAlone)
	w.failIf(tick != s.tick, "match %v does tick %d on the state of tick %d", r.bout.id, tick, s.tick)
	s.tick++
	for _, in := range inputs {
		var n int
		_, _ = fmt.Sscan(string(in.Data), &n)
		w.failIf(s.inputs[string(in.Data)], "match %v gets the input %q twice", r.bout.id, in.Data)
		w.failIf(n < r.heard[in.OpCode], "match %v gets the input %q out of order", r.bout.id, in.Data)
		w.failIf(!s.players[in.Session], "match %v gets the input %q of an outsider", r.bout.id, in.Data)
		s.inputs[string(in.Data)], r.heard[in.OpCode] = true, n
		r.Broadcast(match.DataEvent{OpCode: int64(in.Session), Data: in.Data}, []grid.SessionID{in.Session})
	}
	w.count("inputs of authoritative matches", len(inputs))
	return nil
}

// runsAlone fails if the match runs on two nodes, which it detects by interleaved ticks.
func (r *referee) runsAlone() {
	r.w.arena.mu.Lock()
	deposed := r.ran && r.bout.last != r
	r.ran, r.bout.last = true, r
	r.w.arena.mu.Unlock()
	r.w.failIf(deposed, "match %v runs at two nodes", r.bout.id)
}

// Signal fails the run if the match has lost a committed checkpoint by resuming from an older state. It returns the
// match's players.
func (r *referee) Signal(int64, string) (string, error) {
	a := &r.w.arena
	a.mu.Lock()
	lost := slices.IndexFunc(a.acked, func(n int) bool {
		return a.saves[n].bout == r.bout && !slices.Contains(r.state.saves, n)
	})
	a.mu.Unlock()
	r.w.failIf(lost >= 0, "match %v went back behind a checkpoint that was committed", r.bout.id)
	players := maps.Clone(r.state.players)
	maps.DeleteFunc(players, func(_ grid.SessionID, plays bool) bool { return !plays })
	return fmt.Sprint(slices.Sorted(maps.Keys(players))), nil
}

func (r *referee) Terminate(int64) error { return nil }
