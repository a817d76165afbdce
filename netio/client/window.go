package client

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// slots is the capacity of a window's ring buffer. A frame id carries only the low 31 bits of a
// call's sequence number. The capacity must divide 1<<31, so that those bits select the same index
// as the full number.
const slots = grid.RequestsMax

// window is a sliding window of outstanding reads or writes, plus the calls queued behind it.
// Sequence numbers in [low, next) are assigned, and next-low never exceeds max.
type window struct {
	calls [slots]*call // call n is at n % slots; nil once answered
	low   uint64       // lowest unanswered sequence number; equals next if none
	next  uint64       // the next sequence number to assign
	sent  uint64       // the first sequence number not yet sent on this connection
	max   uint64       // the server's limit on outstanding calls, 1 to slots

	refused time.Time // when the server began rejecting calls; zero after a success

	queue []*call // FIFO of calls without a sequence number
	head  int     // index of the first entry in queue
}

func newWindow() window { return window{low: 1, next: 1, sent: 1, max: slots} }

// push puts calls at the end of the queue.
func (w *window) push(calls ...*call) {
	if w.head == len(w.queue) {
		w.queue, w.head = w.queue[:0], 0
	}
	w.queue = append(w.queue, calls...)
}

// pop removes and returns the first queued call that has not been abandoned, or nil.
func (w *window) pop() *call {
	for w.head < len(w.queue) {
		c := w.queue[w.head]
		w.queue[w.head] = nil
		w.head++
		if w.head >= 1024 && w.head*2 >= len(w.queue) {
			w.queue = w.queue[:copy(w.queue, w.queue[w.head:])]
			w.head = 0
		}
		if !c.abandoned {
			return c
		}
	}
	return nil
}

// take returns the next call to send, or nil. Calls left over from an earlier connection come
// first; a queued call is assigned its sequence number here.
func (w *window) take() *call {
	for w.sent < w.next {
		c := w.calls[w.sent%slots]
		w.sent++
		if c != nil {
			return c
		}
	}
	if w.next >= w.low+w.max {
		return nil
	}
	c := w.pop()
	if c == nil {
		return nil
	}
	c.seq = w.next
	w.calls[w.next%slots] = c
	w.next++
	w.sent = w.next
	return c
}

// waiting reports whether a call may be ready to send.
func (w *window) waiting() bool {
	return w.sent < w.next || w.head < len(w.queue) && w.next < w.low+w.max
}

// hasInFlight reports whether a call awaits its reply.
func (w *window) hasInFlight() bool {
	return slices.ContainsFunc(w.calls[:], func(c *call) bool { return c != nil && c.inFlight })
}

// find returns the outstanding call whose sequence number has the given low 31 bits, or nil.
func (w *window) find(number uint32) *call {
	c := w.calls[number%slots]
	if c == nil || uint32(c.seq)&(1<<31-1) != number {
		return nil
	}
	return c
}

// remove removes an answered call from the window.
func (w *window) remove(c *call) {
	w.calls[c.seq%slots] = nil
	for w.low < w.next && w.calls[w.low%slots] == nil {
		w.low++
	}
}

// reset prepares the window for a new connection. Outstanding calls will be resent unless they were
// abandoned.
func (w *window) reset(max uint64) {
	for n := w.low; n < w.next; n++ {
		c := w.calls[n%slots]
		if c == nil {
			continue
		}
		c.maybeDone = c.maybeDone || c.inFlight
		c.inFlight = false
		if c.abandoned {
			w.remove(c)
		}
	}
	w.sent, w.max = w.low, min(max, slots)
}

// expire fails every call for which the callback returns an error. Use it only while disconnected.
func (w *window) expire(over func(*call) *fault.Error) {
	for n := w.low; n < w.next; n++ {
		if c := w.calls[n%slots]; c != nil {
			if err := over(c); err != nil {
				w.remove(c) // remove first, because c may be reused once it finishes
				c.finish(nil, err)
			}
		}
	}
	w.sent = max(w.sent, w.low)
	w.queue, w.head = slices.DeleteFunc(w.queue[w.head:], func(c *call) bool {
		err := over(c)
		if err != nil {
			c.finish(nil, err)
		}
		return err != nil
	}), 0
}

// drain removes every call and passes it to the callback.
func (w *window) drain(each func(*call)) {
	for n := w.low; n < w.next; n++ {
		if c := w.calls[n%slots]; c != nil {
			w.calls[n%slots] = nil
			each(c)
		}
	}
	w.low, w.sent = w.next, w.next
	for c := w.pop(); c != nil; c = w.pop() {
		each(c)
	}
}
