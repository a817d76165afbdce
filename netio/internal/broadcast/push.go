package broadcast

import (
	"math/bits"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// HandlePushes copies and queues the pushes in e. It is the Shards.Listen callback, and also
// receives pushes and relays from other nodes. It is safe for concurrent use.
func (f *FanOut) HandlePushes(e *grid.Effects) {
	defer f.wake()
	f.launch(f.gather(e))
}

// gather copies the pushes in e and returns the batch to start now, if any. If replies are waiting,
// the batch starts immediately, so that a client's reply and pushes share one socket write.
// Unrelated replies from another shard can also start the batch early, which is harmless.
func (f *FanOut) gather(e *grid.Effects) *batch {
	replies := f.anyUnwoken()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.closed {
		return nil
	}
	for i := range e.Pushes {
		p := &e.Pushes[i]
		key := e.Of(p.Stream)
		if len(key) > 0 && f.Follows != nil {
			f.Follows.HandlePush(key, e.Of(p.Audience), p.Kind, e.Of(p.Body))
		}
		switch {
		case len(key) == 0:
			if n := conns.LoopOfNumber(p.To.Conn); f.queuePush(n, p, e.Of(p.Body)) {
				f.wakeLater(n)
			}
		case p.Kind == presence.KindChange:
			// Subscriptions are indexed by their key's hash, which for a status is not p.Slot.
			f.change(grid.SlotOf(key), key, e.Of(p.Body))
		case !p.Kind.ForGateways():
			if f.admit(key, p.Kind, e.Of(p.Body)) {
				f.pushChangesOf(key)
				f.push(p.Slot, key, e.Of(p.Audience), p.Kind, e.Of(p.Body))
			}
		}
	}
	if replies && f.mayBegin() {
		return f.take(time.Now())
	}
	return f.nextDue()
}

// wakeLater defers waking a loop until the next HandlePushes call.
func (f *FanOut) wakeLater(loop int) { f.unwoken[loop/64].Or(bit(loop)) }

// anyUnwoken reports whether any loop has a deferred wakeup.
func (f *FanOut) anyUnwoken() bool {
	for i := range f.unwoken {
		if f.unwoken[i].Load() != 0 {
			return true
		}
	}
	return false
}

// wake wakes the event loops whose wakeup was deferred until their pushes had been queued.
func (f *FanOut) wake() {
	for i := range f.unwoken {
		if f.unwoken[i].Load() == 0 { // the common case; a load is cheaper than a swap
			continue
		}
		for word := f.unwoken[i].Swap(0); word != 0; word &= word - 1 {
			f.loops[64*i+bits.TrailingZeros64(word)].Load().Post()
		}
	}
}

// queuedPush is a push addressed to a single connection.
type queuedPush struct {
	to        grid.Address
	kind      grid.Kind
	from, end uint32
	after     uint64   // number of result batches queued before this push
	removal   *removal // set if the push removes the session from a match or party
}

// queuePush queues a push for a single connection and reports whether its loop must be woken. The
// caller holds mu.
func (f *FanOut) queuePush(loop int, p *grid.Push, body []byte) bool {
	if p.To.Origin != f.origin {
		return false
	}
	l := f.loops[loop].Load()
	return l != nil && l.enqueuePush(p, body, f.markRemoval(p.Kind, body))
}

// handleNextPush handles the next of the loop's queued pushes.
func (l *Loop) handleNextPush() {
	p := &l.pushes[l.pushesHandled]
	l.pushesHandled++
	l.pushesDone++
	if p.removal != nil {
		l.remove(p.to, p.removal)
	}
	if k := l.Find(p.to.Conn); k == nil {
		l.Late.Add(1)
	} else {
		l.handler.Pushed(k, p.to, p.kind, l.pushBytes[p.from:p.end])
	}
	if l.pushesHandled == len(l.pushes) {
		l.pushes, l.pushesHandled, l.pushBytes = keep(l.pushes), 0, l.pushBytes[:0]
		if cap(l.pushBytes) > pushBytesKept {
			l.pushBytes = nil
		}
	}
}
