package authoritative

import (
	"bytes"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// A durable match holds back its messages, frames and replies while its checkpoint is out of date.
// After each round of work, the loop stores a checkpoint, waits for that, and then sends them. Its
// callbacks run as steps (journal.go).

// stepsLevel is the feature level that introduced Rules.Durable and Rules.Ends.
const stepsLevel = 7

// output is a message or a reply that waits for a checkpoint. It gets an error if none follows.
type output func(error)

var errUnsaved = &fault.Error{Code: fault.Unavailable, Unknown: true, Retry: retryDelay,
	Message: "the match has moved or failed before it could save the request's effects"}

func (l *loop) holdsOutput() bool { return l.rules.Durable && l.unsaved }

// send sends data to some sessions, or to all if the list is nil. It retains neither argument.
func (l *loop) send(e match.DataEvent, to []grid.SessionID) {
	if l.holdsOutput() {
		l.hold(e, to)
	} else {
		l.push(e, to)
	}
}

func (l *loop) hold(e match.DataEvent, to []grid.SessionID) {
	e.Data = bytes.Clone(e.Data)
	recipients := slices.Clone(to)
	l.held = append(l.held, func(err error) {
		if err == nil {
			l.push(e, recipients)
		}
	})
}

// answer runs a request and replies to it.
func (l *loop) answer(r request) {
	reply, err := r.do(l)
	if err == nil && !r.reads { // a refusal changes nothing, unless the handler has run
		l.unsaved = true
	}
	if r.handsOver || !l.holdsOutput() {
		r.done(reply, err)
		return
	}
	l.held = append(l.held, func(unsaved error) {
		if unsaved != nil {
			r.done(nil, unsaved)
		} else {
			r.done(reply, err)
		}
	})
}

// commit stores a durable match's changes, and then shows them.
func (l *loop) commit() {
	if !l.holdsOutput() || l.endErr != nil {
		return
	}
	saved, err := l.save()
	if err == nil {
		err = l.storeNow(saved)
	}
	if err != nil {
		l.endErr = err
		return
	}
	// Only now may players see the changes, because a crash can no longer take them back.
	l.unsaved = false
	l.releaseHeld(nil)
}

// releaseHeld sends the held output. Given an error, it drops the messages and fails the requests.
func (l *loop) releaseHeld(err error) {
	for _, release := range l.held {
		release(err)
	}
	l.held = nil
}
