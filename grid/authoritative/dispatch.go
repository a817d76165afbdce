package authoritative

import (
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/session"
)

// dispatcher implements Dispatcher. Its changes need steps.mu.
type dispatcher struct{ l *loop }

func (d dispatcher) Broadcast(e match.DataEvent, to []grid.SessionID) {
	d.l.steps.mu.Lock()
	defer d.l.steps.mu.Unlock()
	if d.l.sharing.permits(e.OpCode) && d.l.steps.admitsMessage() {
		d.l.output.send(e, to)
	}
}

func (d dispatcher) SetLabel(label string) {
	d.l.steps.mu.Lock()
	defer d.l.steps.mu.Unlock()
	d.l.record.Label = label
}

func (d dispatcher) SetResult(result string) {
	d.l.steps.mu.Lock()
	defer d.l.steps.mu.Unlock()
	d.l.result = result
}

func (d dispatcher) AddTask(name, data string) error {
	if !d.l.host.slots().AtLevel(plainStepsLevel) {
		return errTasksNeedUpgrade
	}
	d.l.steps.mu.Lock()
	defer d.l.steps.mu.Unlock()
	if s := d.l.steps.running; s != nil && s.refusal == errPaysInAccept {
		return errPaysInAccept
	}
	return d.l.tasks.add(name, data)
}

// changeRoster runs a function that may change the roster.
func (d dispatcher) changeRoster(change func()) {
	d.l.steps.mu.Lock()
	defer d.l.steps.mu.Unlock()
	d.l.steps.keepBefore()
	change()
}

func (d dispatcher) SetLocked(locked bool) {
	if locked != d.l.roster.IsLocked() {
		d.changeRoster(func() { d.l.roster.SetLocked(locked) })
	}
	if locked {
		d.l.steps.mu.Lock()
		defer d.l.steps.mu.Unlock()
		d.l.reseater.noteBegun()
	}
}

func (d dispatcher) Kick(s grid.SessionID) {
	d.changeRoster(func() { d.kick(s, session.Ending{}) })
}

func (d dispatcher) FailJoin(s grid.SessionID, text string) {
	text = fmt.Sprintf("%.1000s", strings.ToValidUTF8(text, "?"))
	d.changeRoster(func() {
		if m := d.l.roster.Member(s); m != nil {
			d.l.roster.ForgetSecondVisitor(m.User)
		}
		d.kick(s, session.Ending{Cause: session.JoinFailed, Result: text})
	})
}

// kick removes a session that the handler knows. If that has left, it frees the held seat.
func (d dispatcher) kick(s grid.SessionID, why session.Ending) {
	r := d.l.roster
	m := r.Member(s)
	isKicked := m != nil && m.Kicked
	switch {
	case s == 0 || isKicked:
	case m != nil && m.IsSeated():
		d.l.attendance.kick(s, why)
		if !r.Plays(m.User) {
			r.TurnAway(m.User)
		}
	case m != nil && m.Replaced:
		d.l.attendance.kick(s, why)
	default:
		if user, found := r.HolderOf(s); found {
			r.TurnAway(user)
		}
	}
}

func (d dispatcher) KickUser(user grid.ID) {
	if d.l.roster.KeepsSeat(user) {
		d.l.vacancy.awaitsTick = true
	}
	d.kickOthers(user, 0, session.Ending{})
	d.changeRoster(func() { d.l.roster.TurnAway(user) })
}

func (d dispatcher) KeepOnly(s grid.SessionID) {
	if m := d.l.roster.Member(s); m != nil {
		d.kickOthers(m.User, s, session.Ending{Cause: session.Superseded})
	}
}

// kickOthers removes all sessions that have had a user's seat, except for one.
func (d dispatcher) kickOthers(user grid.ID, except grid.SessionID, why session.Ending) {
	hasHadSeat := func(m *roster.Member) bool {
		isOrWasSeated := m.IsSeated() || m.Replaced
		return m.User == user && isOrWasSeated
	}
	for _, m := range d.l.roster.Members(hasHadSeat) {
		if m.Session != except {
			d.changeRoster(func() { d.l.attendance.kick(m.Session, why) })
		}
	}
}

func (d dispatcher) HoldSavedSeat(user grid.ID, lost grid.SessionID) {
	if d.l.attendance.lacksHeldSeats {
		d.l.attendance.holdAfterDowntime(user, lost)
	}
}

func (d dispatcher) PartyOf(s grid.SessionID) grid.ID { return d.l.joins.partyOf(s) }

func (d dispatcher) Roster() *roster.Roster { return d.l.roster }
func (d dispatcher) Code() string           { return lobby.Code(d.l.record.lobby) }

func (d dispatcher) Passed() time.Duration {
	if s := d.l.steps.current; s != nil {
		return time.Duration(s.passed) * time.Microsecond
	}
	return d.l.clock.takePassed()
}

func (d dispatcher) SetIdle(idle func() time.Duration) { d.l.ticker.idle = idle }

func (d dispatcher) HasUnfinishedStep() bool { return d.l.steps.isRepeating }

func (d dispatcher) Surroundings() *Surroundings { return d.l.steps.running }

func (d dispatcher) RestoreAgain() { d.l.steps.restoresAgain = true }

func (d dispatcher) Answer(input int, o named.Outcome) { d.l.calls.setOutcome(input, o) }

func (d dispatcher) SavedState() []byte {
	if x := &d.l.steps; !x.stateIsOld {
		return x.state
	}
	return nil
}

func (d dispatcher) PrepareUndo() (undo func() bool) {
	l := d.l
	effects := l.steps.effects()
	l.steps.mu.Lock()
	defer l.steps.mu.Unlock()
	point := l.undoPoint()
	point.roster = l.roster.Clone()
	return func() bool {
		if l.steps.effects() != effects {
			return false
		}
		l.steps.mu.Lock()
		defer l.steps.mu.Unlock()
		l.undo(point)
		return true
	}
}

// undoPoint has all that a handler can change through its Dispatcher.
type undoPoint struct {
	held     int
	label    string
	result   string
	lastTask uint64
	roster   *roster.Roster // a clone; it may be nil while the roster is unchanged
}

func (l *loop) undoPoint() undoPoint {
	return undoPoint{held: len(l.output.held), label: l.record.Label, result: l.result,
		lastTask: l.tasks.lastTask}
}

// undo takes back what a handler has done since a point.
func (l *loop) undo(p undoPoint) {
	l.output.held = l.output.held[:min(p.held, len(l.output.held))]
	l.record.Label = p.label
	l.result = p.result
	l.tasks.undoAfter(p.lastTask)
	if p.roster == nil {
		return
	}
	kicked := l.roster.Members(func(m *roster.Member) bool { return m.Kicked })
	l.roster.GoBackTo(p.roster)
	for _, m := range kicked {
		l.sharing.syncViewer(m.Session)
	}
}
