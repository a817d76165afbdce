package authoritative

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// savedMatch is everything that another loop needs to resume a match. If it has a step, the step's
// history follows it.
//
//codec:generate append=.append decode=.decode
type savedMatch struct {
	tick                      int64
	label                     string
	interval                  int64 // between checkpoints, in µs
	present, accepted, kicked []Player
	state                     []byte         `codec:"view"`
	away, expired             []Player       `codec:"omitempty"`
	ending                    session.Ending `codec:"inline"` // has a cause if the match has ended
	attempts                  string         `codec:"omitempty"`
	paced                     []Player       `codec:"omitempty"`
	seats                     *savedSeats    `codec:"omitempty"`
	code                      Code           `codec:"inline"`
	callers                   []caller       `codec:"omitempty"`
	// A sleeping match has matchClock's fields. clockAt is 0 if the match has not run since.
	passed, clockAt int64 `codec:"omitempty"`
	ends            bool  `codec:"omitempty"` // see Rules
	step            *step `codec:"omitempty"`
}

// save encodes the match as a savedMatch.
func (l *loop) save() ([]byte, error) {
	state, err := l.handlerState()
	if err != nil {
		return nil, err
	}
	m := l.describe(state)
	return m.append(nil), nil
}

// encode is like save for a match that has steps, but takes the handler's latest saved state.
func (l *loop) encode() []byte {
	m := l.describe(l.state)
	return m.append(nil)
}

// handlerState returns the result of the handler's Save.
func (l *loop) handlerState() ([]byte, error) {
	if l.state != nil && !l.stateIsOld {
		return l.state, nil
	}
	state, err := l.handler.Save()
	err = cmp.Or(err, checkSize("a state", len(state), StateBytesMax))
	if err == nil && l.hasSteps() {
		l.state = state
		l.stateIsOld = false
	}
	return state, err
}

func (l *loop) describe(state []byte) savedMatch {
	m := savedMatch{tick: l.tick, label: l.Label, interval: l.interval.Microseconds(),
		present: sorted(l.present), accepted: sorted(l.accepted()), kicked: sorted(l.kicked),
		state: state, away: l.awayPlayers(), expired: l.expired,
		ending: session.Ending{Result: l.result}, attempts: string(l.saveAttempts()),
		paced: l.pacedPlayers(), seats: l.saveSeats(), code: l.code(), callers: l.callers,
		ends: l.rules.Ends, step: l.step}
	if l.isOver() {
		m.ending = l.ending()
	}
	if l.rules.Sleeps {
		m.passed = l.passed
	}
	keepsRunning := l.endErr == nil && !l.stopping
	if l.rules.Sleeps && keepsRunning {
		m.clockAt = l.clockAt
	}
	return m
}

// encodeFailure returns a savedMatch that ends the match, for one whose state cannot be saved.
func (l *loop) encodeFailure() []byte {
	m := savedMatch{ending: session.Ending{Cause: session.Failed}}
	if l.rules.Ends {
		m.state = l.state
		m.code = l.code()
		m.ends = true
	}
	return m.append(nil)
}

// accepted returns the players who were accepted but have not joined yet.
func (l *loop) accepted() map[grid.SessionID]Player {
	all := make(map[grid.SessionID]Player)
	for session, a := range l.expected {
		if a.accepted {
			all[session] = a.Player
		}
	}
	return all
}

// restore rebuilds the match's players and handler from a savedMatch.
func (l *loop) restore(saved []byte) error {
	var m savedMatch
	in := pack.NewCursor(saved)
	if err := m.decode(&in); err != nil {
		return fmt.Errorf("decode saved match: %w", err)
	}
	l.tick = m.tick
	l.Label = m.label
	l.interval = time.Duration(m.interval) * time.Microsecond
	l.result = m.ending.Result
	l.savedBy = m.code
	l.matchClock = matchClock{cmp.Or(m.clockAt, l.host.Clock.Micros()), m.passed}
	l.restorePlayers(&m)
	l.restoreCallers(m.callers)
	// Before the check below, because a match that has ended needs its state and step to settle.
	l.restoreSteps(&m, in.Rest())
	if err := cmp.Or(endErrors[m.ending.Cause], l.restoreAttempts([]byte(m.attempts))); err != nil {
		return err
	}
	if err := l.restoreHandler(&m); err != nil {
		return err
	}
	// The step comes first, because it may set the timer at which catchUp must stop.
	l.repeatStep()
	l.catchUp(m.clockAt)
	return nil
}

func (l *loop) restorePlayers(m *savedMatch) {
	for _, p := range m.present {
		l.present[p.Session] = p
	}
	for _, p := range m.kicked {
		l.kicked[p.Session] = p
	}
	for _, p := range m.paced {
		l.paced[p.Session] = true
	}
	for _, p := range m.accepted {
		l.expect(Applicant{Player: p}, true)
	}
	for _, p := range m.away {
		l.awaySince[p.Session] = l.host.Clock.Micros()
	}
	l.kicks = len(l.kicked) > 0
	l.expired = m.expired
}

// restoreSteps needs no handler, so that a match whose code is missing stays unsettled.
func (l *loop) restoreSteps(m *savedMatch, history []byte) {
	l.rules.Ends = m.ends
	l.step = m.step
	if m.step != nil {
		m.step.history = history
	}
	mayRunStep := m.ends || m.step != nil
	if mayRunStep && len(m.state) > 0 {
		l.state = m.state
	}
}

// restoreHandler leaves no handler after a failure, because it might have a part of the state.
func (l *loop) restoreHandler(m *savedMatch) error {
	l.noteChange() // the handler may send messages, which a durable match must hold
	err := l.open()
	if err == nil {
		l.restoreSeats(m.seats)
		err = l.handler.Restore(l.tick, l.settings(), m.state)
	}
	if err != nil && !errors.Is(err, ErrOver) {
		l.closeHandler()
	}
	return err
}
