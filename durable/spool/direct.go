package spool

import (
	"context"
	"math"
	"slices"
)

// anywhere is a spool position beyond all others.
const anywhere = math.MaxInt64

// direct is a call of Send that waits for its turn.
type direct struct {
	ctx    context.Context
	lines  []byte
	after  int64 // the spool position up to which earlier lines were written
	result chan error
}

// Send makes one attempt to deliver lines that the caller has stored elsewhere. They never enter
// the spool, so its limits do not apply. Send retains the lines.
//
// The lines that Take has accepted so far go first. Otherwise a receiver could get a player's
// messages after the event that tells it to delete them. While the receiver is unavailable, Send
// returns the error of their next attempt. It overtakes only lines that the receiver keeps
// rejecting.
func (s *Spool) Send(ctx context.Context, lines []byte) error {
	call := &direct{ctx: ctx, lines: lines, result: make(chan error, 1)}
	s.in.Lock()
	s.in.direct = append(s.in.direct, call)
	s.in.Unlock()
	wake(s.came)
	select {
	case err := <-call.result:
		return err
	case <-s.delivered:
		return errClosing
	case <-ctx.Done():
		return ctx.Err()
	}
}

// passDirect hands calls of Send to the deliverer, once the earlier lines have been written.
func (w *writer) passDirect(calls []*direct) {
	if len(calls) == 0 {
		return
	}
	w.disk.Lock()
	for _, call := range calls {
		call.after = w.disk.end
	}
	w.disk.direct = append(w.disk.direct, calls...)
	w.disk.Unlock()
	wake(w.wrote)
}

// takeDirect returns the calls of Send that wait for no line beyond a spool position.
func (d *deliverer) takeDirect(upTo int64) []*direct {
	d.disk.Lock()
	defer d.disk.Unlock()
	all, n := d.disk.direct, 0
	for n < len(all) && all[n].after <= upTo {
		n++
	}
	d.disk.direct = slices.Clone(all[n:]) // a copy, so that the answered calls' lines are freed
	return all[:n]
}

// sendDirect serves the calls of Send that wait for no line beyond a spool position.
func (d *deliverer) sendDirect(ctx context.Context, upTo int64) {
	for _, call := range d.takeDirect(upTo) {
		err := call.ctx.Err()
		if err == nil {
			err = d.send(ctx, call.lines)
		}
		if err == nil {
			d.emitted.Add(count(call.lines))
		}
		call.result <- err
	}
}

// delayed is the error of a Send whose lines were not tried. It hides the methods of its cause,
// which are about other lines.
type delayed struct{ cause error }

func (e delayed) Error() string { return "earlier events are waiting: " + e.cause.Error() }

// delayDirect fails all calls of Send, because earlier lines could not be delivered.
func (d *deliverer) delayDirect(cause error) {
	for _, call := range d.takeDirect(anywhere) {
		call.result <- delayed{cause}
	}
}
