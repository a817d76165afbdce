package authoritative

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// A match with Rules.Ends is settled before its record is deleted:
//
//  1. Its last state is stored, so that no crash can continue the game or end it differently.
//  2. Ended runs as a step (journal.go), on whichever node hosts the match.
//  3. The match is closed: its players are dismissed, and only its record remains.
//  4. If Ended has failed, it runs again from the last state. After EndedAttemptsMax failures, the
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

// EndedAttemptsMax is how often Ended runs before an operator must decide.
const EndedAttemptsMax = 6

const (
	// endedDelay is the pause after the first failure of Ended. It doubles with each further one.
	// The attempts thus span 31 seconds. Longer pauses would outlast a longer outage, but an
	// operator would learn of a bug later.
	endedDelay = time.Second
	// closeAfter is how long the players' dismissal waits for Ended. That is usually enough for a
	// game to find the prize in the wallet when the match closes.
	closeAfter = time.Second
	// failureBytes cuts off the error that is stored with an unsettled match.
	failureBytes = 1000
)

// storeEnding stores the last state of a match that has steps, and sends the held output. It
// reports whether this node still owns the match.
func (l *loop) storeEnding() bool {
	isCurrent := l.saveLastState()
	if l.rules.Ends && l.step == nil {
		l.step = l.newEndedStep()
	}
	final := l.encodeWithHistory()
	// Before storeNow, which can block: a node that takes over meanwhile gets the ending at once.
	l.inbox.setFinal(final)
	if l.storeNow(final) != nil {
		l.inbox.close(errElsewhere)
		l.awaitHandOver()
		return false
	}
	l.inbox.beginSettling()
	l.unsaved = false
	if isCurrent {
		l.releaseHeld(nil)
	} else {
		l.releaseHeld(errUnsaved)
	}
	return true
}

func (l *loop) endReason() string { return endReasons[l.ending().Cause] }

func (l *loop) newEndedStep() *step {
	return l.newStep(callback{kind: endedCallback, text: l.endReason()})
}

// saveLastState reports whether l.state is current. If not, the handler's state cannot be saved,
// and an earlier one has to do if Ended must run again.
func (l *loop) saveLastState() bool {
	if l.handler == nil {
		return true
	}
	err := guard(func() error {
		_, err := l.handlerState()
		return err
	})
	if err != nil {
		l.log().Error("cannot save the last state of a match", "error", err)
	}
	return err == nil
}

func (l *loop) encodeWithHistory() []byte {
	if l.step == nil {
		return l.encode()
	}
	return slices.Concat(l.encode(), l.step.history)
}

// settle closes the match and runs Ended, until the record is deleted or another node continues.
func (l *loop) settle() {
	s := l.step
	closeNow := l.closeSoon()
	defer closeNow()
	for s.attempts < EndedAttemptsMax {
		err := l.tryEnded(s)
		if errors.Is(err, errNotOwner) {
			return
		}
		closeNow()
		if err == nil {
			_ = l.remove(&change{record: l.record})
			return
		}
		isLast := s.attempts >= EndedAttemptsMax
		if !isLast && !l.awaitOperator(s, endedDelay<<(s.attempts-1)) {
			return
		}
	}
	closeNow()
	l.keepUnsettled(s)
}

// closeSoon closes the match after closeAfter. Its result closes it at once, and waits for that.
func (l *loop) closeSoon() (closeNow func()) {
	l.isOutOfSight.Store(true)
	if l.closed {
		return func() {}
	}
	farewell := l.farewell()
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
func (l *loop) tryEnded(s *step) error {
	err := guard(func() error { return l.runEnded(s) })
	if err == nil || errors.Is(err, errNotOwner) {
		return err
	}
	s.attempts++
	s.failure = fmt.Sprintf("%.*s", failureBytes, fault.Of(err).Message)
	l.host.endedFailures.Add(1)
	l.log().Warn("a match's ended has failed", "attempt", s.attempts, "error", err)
	l.closeHandler()
	l.step = s
	return cmp.Or(l.storeNow(l.encodeWithHistory()), err)
}

func (l *loop) runEnded(s *step) error {
	if l.handler == nil {
		if err := l.reload(); err != nil {
			return err
		}
	}
	if h, is := l.handler.(Ruled); !is || !h.Rules().Ends {
		return fault.New(fault.FailedPrecondition, "this version of the match has no ended")
	}
	if s.kind != endedCallback {
		if err := l.finishLastStep(s); err != nil {
			return err
		}
	}
	_, err := l.runStep(s)
	if errors.Is(err, ErrOver) {
		return nil
	}
	return err
}

// finishLastStep runs a step that was pending when the match failed to resume, so that Ended's
// state accounts for its writes. It then turns the step into the one for Ended.
func (l *loop) finishLastStep(s *step) error {
	_, err := l.runStep(s)
	if isUnfinished := l.step != nil; isUnfinished {
		return err
	}
	l.stateIsOld = true
	if _, err := l.handlerState(); err != nil {
		return err
	}
	attempts := s.attempts
	*s = *l.newEndedStep()
	s.attempts = attempts
	return nil
}
