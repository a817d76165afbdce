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

// dispatcher implements Dispatcher.
type dispatcher struct{ l *loop }

func (d dispatcher) Broadcast(e match.DataEvent, to []grid.SessionID) {
	if d.l.sharing.permits(e.OpCode) {
		d.l.output.send(e, to)
	}
}

func (d dispatcher) SetLabel(label string)   { d.l.record.Label = label }
func (d dispatcher) SetResult(result string) { d.l.result = result }

func (d dispatcher) SetLocked(locked bool) {
	d.l.roster.SetLocked(locked)
	if locked {
		d.l.reseater.noteBegun()
	}
}

func (d dispatcher) Kick(s grid.SessionID) { d.kick(s, session.Ending{}) }

func (d dispatcher) FailJoin(s grid.SessionID, text string) {
	text = fmt.Sprintf("%.1000s", strings.ToValidUTF8(text, "?"))
	d.kick(s, session.Ending{Cause: session.JoinFailed, Result: text})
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
	d.l.roster.TurnAway(user)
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
			d.l.attendance.kick(m.Session, why)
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

func (d dispatcher) HasUnfinishedStep() bool {
	s := d.l.steps.current
	return s != nil && s.kind != endedCallback
}

func (d dispatcher) Answer(input int, o named.Outcome) { d.l.calls.setOutcome(input, o) }

// prepareUndo returns a function that takes back what a handler has done through its Dispatcher
// since this call.
func (l *loop) prepareUndo() (undo func()) {
	held := len(l.output.held)
	label := l.record.Label
	result := l.result
	before := l.roster.Clone()
	return func() {
		l.output.held = l.output.held[:held]
		l.record.Label = label
		l.result = result
		kicked := l.roster.Members(func(m *roster.Member) bool { return m.Kicked })
		*l.roster = *before.Clone()
		for _, m := range kicked {
			l.sharing.syncViewer(m.Session)
		}
	}
}
