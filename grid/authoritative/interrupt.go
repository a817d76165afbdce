package authoritative

import (
	"context"
	"errors"
	"sync"
)

var errInterrupted = errors.New("an operator has interrupted it")

// interrupter lets an operator's request stop a step, which may wait for a service without limit.
// The step keeps its history, and finishes once the match has closed.
type interrupter struct {
	// ctx is for the calls of the current handler. It ends when that is closed, or when its step is
	// interrupted. Only the match's goroutine replaces it.
	ctx    context.Context
	cancel context.CancelCauseFunc

	mu       sync.Mutex
	requests int  // operators' requests that have no answer yet
	isArmed  bool // the running step has called the server
}

// prepare gives a handler its context, unless it has one.
func (i *interrupter) prepare(parent context.Context) {
	if i.ctx == nil {
		i.ctx, i.cancel = context.WithCancelCause(parent)
	}
}

// release ends the context of a handler that has been closed.
func (i *interrupter) release() {
	if i.ctx != nil {
		i.cancel(nil)
		i.ctx = nil
	}
}

// isInterruptedBy reports whether a type of request must not wait for a step. Any goroutine may
// call it.
func (l *loop) isInterruptedBy(what byte) bool {
	if l.settler.isOutOfSight.Load() {
		return what == askDiscard
	}
	return what == askStop
}

// addInterrupting queues a request, and interrupts the match's steps until it is answered.
func (l *loop) addInterrupting(r request) {
	i := &l.steps.interrupter
	done := r.done
	r.done = func(reply []byte, err error) {
		i.addRequests(-1)
		done(reply, err)
	}
	i.addRequests(1)
	if err := l.inbox.addRequest(r); err != nil {
		r.done(nil, err)
	}
}

func (i *interrupter) addRequests(n int) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.requests += n
	i.check()
}

func (i *interrupter) setArmed(is bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.isArmed = is
	i.check()
}

func (i *interrupter) check() {
	if i.requests > 0 && i.isArmed {
		i.cancel(errInterrupted)
	}
}
