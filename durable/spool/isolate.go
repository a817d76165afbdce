package spool

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"
)

// A delivery error does not show whether an event is bad or the receiver is misconfigured. An event
// is therefore dead-lettered only after all of these have happened:
//
//   1. The receiver rejects the event when it is sent alone.
//   2. The receiver accepts a different event.
//   3. The receiver keeps rejecting the original event.

const (
	// confirmations is how many more times a suspect event must be rejected before it is
	// dead-lettered.
	confirmations = 5
	// isolatePause is the delay between requests while a batch is bisected, to limit the load on
	// the receiver.
	isolatePause = 2 * time.Millisecond
)

// isolation is the state of the search for events that the receiver rejects.
type isolation struct {
	rejections int  // consecutive rejections of this batch
	split      bool // every remaining line of this batch was rejected individually
	found      bool // an event of this batch was dead-lettered
	expected   bool // the previous batch had a bad event, so split immediately

	end int64 // spool position that follows this batch
	// ahead is the spool position of the next events to send out of order. Sending events from a
	// later batch shows whether the receiver rejects everything, or only this batch's events.
	ahead int64
	// early holds lines of later batches that were delivered ahead of order, to test whether the
	// receiver works.
	early map[string]bool
}

// beginBatch resets the search for bad events when a new batch is loaded. It also removes from the
// batch any lines that were already delivered early, to test the receiver.
func (d *deliverer) beginBatch(end int64) {
	d.isolation = isolation{expected: d.found, end: end, ahead: max(d.ahead, end), early: d.early}
	if len(d.early) == 0 {
		return
	}
	var rest []byte
	for line := range bytes.Lines(d.lines) {
		if !d.early[string(line)] {
			rest = append(rest, line...)
		}
		delete(d.early, string(line))
	}
	d.lines = rest
}

// splitAfter returns how many times in a row err must occur before the batch is split to find bad
// events. It returns 0 if the batch's content cannot have caused err.
func splitAfter(err error) int {
	var e interface{ SplitAfter() int }
	if errors.As(err, &e) {
		return e.SplitAfter()
	}
	return 0
}

// suspects counts a failed delivery, and reports whether it is time to search the batch for bad
// events.
func (d *deliverer) suspects(err error) bool {
	after := splitAfter(err)
	if after == 0 {
		d.rejections = 0
		return false
	}
	d.rejections++
	return d.expected || d.rejections >= after
}

// isolate searches a rejected batch for bad events. It removes from d.lines every event that it
// delivers or dead-letters.
func (d *deliverer) isolate(ctx context.Context) {
	lines, proven := slices.Collect(bytes.Lines(d.lines)), 0
	if !d.split {
		var b bisection
		d.bisect(ctx, &b, lines)
		lines, proven, d.split = b.left, b.proven, !b.interrupted
	}
	if d.split && proven < len(lines) && d.probe(ctx) {
		proven = len(lines)
	}
	d.lines = bytes.Join(slices.Concat(d.confirm(ctx, lines[:proven]), lines[proven:]), nil)
}

// bisection holds the outcome of resending a rejected batch of events in ever smaller parts, to
// find the bad events.
type bisection struct {
	left        [][]byte // lines that were not accepted
	proven      int      // number of lines that were rejected before the last successful send
	interrupted bool     // the receiver became unavailable, or the spool was closed
}

// bisect splits rejected lines in two, sends each half, and recurses into any half that is
// rejected.
func (d *deliverer) bisect(ctx context.Context, b *bisection, lines [][]byte) {
	if len(lines) == 1 {
		b.left = append(b.left, lines...)
		return
	}
	for half := range slices.Chunk(lines, (len(lines)+1)/2) {
		if !b.interrupted {
			err := d.send(ctx, bytes.Join(half, nil))
			if err == nil {
				b.proven = len(b.left)
				continue
			}
			b.interrupted = splitAfter(err) == 0 || !d.pause(isolatePause)
		}
		d.bisect(ctx, b, half)
	}
}

// confirm resends suspect lines, and dead-letters them if the receiver keeps rejecting all of them.
// It returns the lines that still need to be delivered.
func (d *deliverer) confirm(ctx context.Context, lines [][]byte) (left [][]byte) {
	if len(lines) == 0 {
		return nil
	}
	var cause error
	for range confirmations {
		for i, line := range lines {
			if cause = d.send(ctx, line); cause == nil { // the failures were temporary
				d.rejections, d.split, d.expected = 0, false, false
				return slices.Concat(lines[:i], lines[i+1:])
			}
			if splitAfter(cause) == 0 || ctx.Err() != nil {
				return lines
			}
		}
		if !d.expected && !d.pause(pauseFirst) {
			return lines
		}
	}
	for {
		err := d.o.DeadLetter(bytes.Join(lines, nil), cause)
		if err == nil {
			d.rejected.Add(uint64(len(lines)))
			d.found = true
			return nil
		}
		d.o.Logger.Error("rejected events cannot be set aside, so later ones wait", "error", err)
		d.sendDirect(ctx, anywhere)
		if !d.pause(pauseLongest) {
			return lines
		}
	}
}

// probesMax is the maximum number of events sent ahead of order in one test of whether the receiver
// works.
const probesMax = 4

// probe tests whether the receiver works by sending it events from a later batch, and reports
// whether one was accepted. Successive calls advance through the whole backlog, so they get past
// any run of bad events.
func (d *deliverer) probe(ctx context.Context) bool {
	lines, next := d.peek(d.ahead)
	if len(lines) == 0 {
		d.ahead = next
		lines, next = d.peek(next)
	}
	for try := range min(probesMax, len(lines)) {
		i := len(lines) - 1 // start with the newest line, which is least likely to have been tried
		if try > 0 {
			i = int(d.o.Random(int64(len(lines))))
		}
		err := d.send(ctx, lines[i])
		if err == nil {
			d.early[string(lines[i])] = true
			return true
		}
		if splitAfter(err) == 0 {
			return false
		}
		lines = slices.Delete(lines, i, i+1)
	}
	d.ahead = next
	return false
}

// peek returns the undelivered lines of the batch at a spool position, without consuming them. It
// also returns the position for the next call.
func (d *deliverer) peek(at int64) (lines [][]byte, next int64) {
	d.disk.Lock()
	i := slices.IndexFunc(d.disk.segments, func(s segment) bool { return s.to > at })
	if i < 0 {
		d.disk.Unlock()
		return nil, d.end
	}
	in := d.disk.segments[i]
	d.disk.Unlock()
	// Ignore the error. Damage is reported when this batch is read for delivery.
	batch, _, next, _ := d.readBatch(nil, in, max(at, in.from))
	lines = slices.Collect(bytes.Lines(batch))
	return slices.DeleteFunc(lines, func(l []byte) bool { return d.early[string(l)] }), next
}
