package authoritative

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/session"
)

// A match with Rules.Ends or an unfinished step is settled before its record is deleted:
//
//  1. Its last state is stored, so that no crash can continue the game or end it differently.
//  2. Ended runs as a step (steps.go), on whichever node hosts the match.
//  3. The match is closed: its players are dismissed, and only its record remains.
//  4. If Ended has failed, it runs again from the last state. After job.AttemptsMax failures, the
//     match is unsettled, and waits for an operator (unsettled.go).

// Ender is a Handler that runs once more after its match has ended.
type Ender interface {
	// Ended gets one of the reasons "finished", "failed", "stopped" and "terminated".
	Ended(tick int64, reason string) error
}

var endReasons = map[session.Cause]string{
	session.Finished:   "finished",
	session.Failed:     "failed",
	session.Stopped:    "stopped",
	session.Terminated: "terminated",
}

// closeAfter is how long the players' dismissal waits for Ended. That is usually enough for a game
// to find the prize in the wallet when the match closes.
const closeAfter = time.Second

// settler ends a match, and runs its Ended.
type settler struct {
	l *loop
	// Any goroutine may read these.
	isOutOfSight atomic.Bool               // the match has ended, and is being settled
	unsettled    atomic.Pointer[Unsettled] // nil unless it waits for an operator
}

// failureText returns an error's message without its code, short enough to keep with a match.
func failureText(err error) string { return job.FailureText(errors.New(fault.Of(err).Message)) }

// storeEnding stores the last state of a match, and sends the held output. It reports
// whether this node still owns the match.
func (x *settler) storeEnding() bool {
	l := x.l
	isCurrent := x.saveLastState()
	if l.rules.Ends && l.steps.current == nil {
		l.steps.current = x.newEndedStep()
	}
	final := l.steps.encodeWithHistory()
	// Before storeNow, which can block: a node that takes over meanwhile gets the ending at once.
	if isCurrent {
		l.inbox.setFinal(l.withMessages(final))
	} else {
		l.inbox.setFinal(final)
	}
	if l.keeper.storeNow(final) != nil {
		l.inbox.close(errElsewhere)
		l.lease.awaitHandOver()
		return false
	}
	isHandedOver := l.inbox.beginSettling()
	l.keeper.unsaved = false
	if isHandedOver && l.host.slots().AtLevel(detourLevel) {
		l.output.dropMessages() // the next host has them
	}
	if isCurrent {
		l.output.release(nil)
	} else {
		l.output.release(errUnsaved)
	}
	return true
}

func (x *settler) endReason() string { return endReasons[x.l.ending().Cause] }

func (x *settler) newEndedStep() *step {
	s := x.l.steps.newStep(callback{kind: endedCallback, text: x.endReason()})
	x.l.steps.prepareToStore(s)
	return s
}

// saveLastState reports whether the saved state is current. If not, the handler's state cannot be
// saved, and an earlier one has to do if Ended must run again.
func (x *settler) saveLastState() bool {
	l := x.l
	if l.handler == nil {
		return true
	}
	err := guard(func() error {
		_, err := l.steps.handlerState()
		return err
	})
	if err != nil {
		l.log().Error("cannot save the last state of a match", "error", err)
		l.tasks.noteSaved() // the match will never ask for them again
	}
	return err == nil
}

// settle closes the match and runs Ended, until the record is deleted or another node continues.
func (x *settler) settle() {
	s := x.l.steps.current
	x.l.past.hold(s)
	closeNow := x.closeSoon()
	defer closeNow()
	for s.attempts < job.AttemptsMax {
		err := x.tryEnded(s)
		if errors.Is(err, errNotOwner) {
			return
		}
		closeNow()
		if err == nil {
			_ = x.remove(&change{record: x.l.record})
			return
		}
		isLast := s.attempts >= job.AttemptsMax
		if !isLast && !x.awaitOperator(s, job.PauseAfter(s.attempts)) {
			return
		}
	}
	closeNow()
	x.keepUnsettled(s)
}

// closeSoon closes the match after closeAfter. Its result closes it at once, and waits for that.
func (x *settler) closeSoon() (closeNow func()) {
	l := x.l
	x.isOutOfSight.Store(true)
	if l.record.closed {
		return func() {}
	}
	farewell := x.farewell()
	hasFailed := l.hasFailed()
	waiting, stopWaiting := context.WithCancel(l.host.ctx)
	closed := make(chan struct{})
	l.host.done.Go(func() {
		defer close(closed)
		l.host.pause(waiting, closeAfter)
		_ = l.host.dismiss(kindClose, farewell, hasFailed) // after an error, the next host does it
	})
	return func() {
		stopWaiting()
		<-closed
	}
}

// tryEnded runs Ended once. A failure is counted and stored, and the next attempt gets a new
// handler. The error is errNotOwner if another node must continue.
func (x *settler) tryEnded(s *step) error {
	l := x.l
	err := guard(func() error { return x.runEnded(s) })
	if err == nil || errors.Is(err, errNotOwner) {
		return err
	}
	s.attempts++
	s.failure = failureText(err)
	l.host.endedFailures.Add(1)
	l.log().Warn("a match's ended has failed", "attempt", s.attempts, "error", err)
	l.code.closeHandler()
	l.tasks.undoAfter(l.tasks.saved)
	l.steps.current = s
	return cmp.Or(l.keeper.storeNow(l.steps.encodeWithHistory()), err)
}

func (x *settler) runEnded(s *step) error {
	l := x.l
	if l.handler == nil {
		if err := l.steps.reload(); err != nil {
			return err
		}
	}
	h, _ := l.handler.(Ruled)
	hasEnded := h != nil && h.Rules().Ends
	if l.rules.Ends && !hasEnded {
		return fault.New(fault.FailedPrecondition, "this version of the match has no ended")
	}
	if s.kind != endedCallback {
		if err := x.finishLastStep(s); err != nil || !l.rules.Ends {
			return err
		}
	}
	_, err := l.steps.run(s)
	if errors.Is(err, ErrOver) {
		return nil
	}
	return err
}

// finishLastStep runs a step that was pending when the match ended, so that its payments are whole
// and Ended's state accounts for them. It then replaces the step with the one for Ended, if any.
func (x *settler) finishLastStep(s *step) error {
	l := x.l
	_, err := l.steps.run(s)
	if isUnfinished := l.steps.current != nil; isUnfinished {
		return err
	}
	if !l.rules.Ends {
		return nil
	}
	if l.handler == nil { // the step has failed, and was undone
		if err := l.steps.reload(); err != nil {
			return err
		}
	}
	l.noteChange()
	if _, err := l.steps.handlerState(); err != nil {
		return err
	}
	ended := x.newEndedStep()
	ended.attempts = s.attempts
	ended.failure = s.failure
	*s = *ended
	// Every run of Ended must get this state, time and seed, also on another node.
	l.steps.current = s
	return l.keeper.storeNow(l.steps.encodeWithHistory())
}
