package broadcast

import (
	"math/bits"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// HandlePushes copies and queues the pushes in e. It is the Shards.Listen callback, and also
// receives pushes and relays from other nodes. It is safe for concurrent use.
func (f *FanOut) HandlePushes(e *grid.Effects) {
	defer f.wake()
	// If replies are waiting, the batches start at once, so that a client's reply and pushes share
	// one socket write. Replies from another shard have that effect too, which is harmless.
	replies := f.anyUnwoken()
	for lanes := f.gather(e); lanes != 0; lanes &= lanes - 1 {
		ln := f.lanes[bits.TrailingZeros64(lanes)]
		if replies {
			ln.startNow()
		} else {
			ln.start()
		}
	}
}

// gather copies the pushes in e, and returns a bitmap of the lanes that have got some.
func (f *FanOut) gather(e *grid.Effects) (lanes uint64) {
	var held laneLock
	defer held.release()
	for i := range e.Pushes {
		p := &e.Pushes[i]
		key := e.Of(p.Stream)
		if len(key) == 0 {
			f.queuePush(&held, p, e.Of(p.Body))
			continue
		}
		// Subscriptions are indexed by their key's hash, which for a status is not p.Slot.
		slot := grid.SlotOf(key)
		held.moveTo(f.laneOf(slot))
		held.lane.receive(slot, e, p)
		lanes |= 1 << f.laneNumber(slot)
	}
	return lanes
}

// laneLock holds one lane's lock at a time. It keeps the lock from one push to the next, so that
// loops see a command's pushes together, such as a join's confirmation and its event.
type laneLock struct{ lane *lane }

func (h *laneLock) moveTo(ln *lane) {
	if h.lane != ln {
		h.release()
		h.lane = ln
		ln.mu.Lock()
	}
}

func (h *laneLock) release() {
	if h.lane != nil {
		h.lane.mu.Unlock()
	}
}

// receive copies a push for a stream whose key hashes to slot. The caller holds mu.
func (ln *lane) receive(slot grid.Slot, e *grid.Effects, p *grid.Push) {
	if ln.fan.closed.Load() {
		return
	}
	key, to, body := e.Of(p.Stream), e.Of(p.Audience), e.Of(p.Body)
	if p.Kind == presence.KindStatusChange {
		ln.fan.statusChanges[slot].Add(1)
	}
	if follows := ln.fan.Follows; follows != nil {
		follows.HandlePush(key, to, p.Kind, body)
	}
	switch {
	case p.Kind == presence.KindChange:
		ln.change(slot, key, to, body)
	case !p.Kind.ForGateways() && ln.admit(key, p.Kind, body):
		ln.pushChangesOf(key)
		ln.push(p.Slot, key, to, p.Kind, body)
	}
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
	after     uint64        // number of result batches queued before this push
	removal   *removal      // set if the push removes the session from a match or party
	follow    *queuedFollow // set if the push adds the session to a status stream
}

// queuePush queues a push for a single connection.
func (f *FanOut) queuePush(held *laneLock, p *grid.Push, body []byte) {
	if p.To.Origin != f.origin || f.closed.Load() {
		return
	}
	r := removalIn(p.Kind, body)
	if r != nil {
		held.moveTo(f.laneOfKey(r.key))
		held.lane.mark(r)
	} else if p.Kind == presence.KindEntered {
		if e, err := presence.DecodeEnteredEvent(new(pack.NewCursor(body))); err == nil {
			held.moveTo(f.laneOfKey(e.Key))
		}
	}
	l := f.loops[conns.LoopOfNumber(p.To.Conn)].Load()
	if l != nil && l.enqueuePush(p, body, r) {
		f.wakeLater(l.Number())
	}
}

// handleNextPush handles the next of the loop's queued pushes.
func (l *Loop) handleNextPush() {
	p := &l.pushes[l.pushesHandled]
	l.pushesHandled++
	l.pushesDone++
	if p.removal != nil {
		l.remove(p.to, p.removal)
	}
	if redirect := l.handovers.redirects[p.to.Conn]; redirect != nil {
		redirect(p.kind, l.pushBytes[p.from:p.end])
	} else if k := l.Find(p.to.Conn); k == nil {
		l.Late.Add(1)
	} else {
		l.handler.Pushed(k, p.to, p.kind, l.pushBytes[p.from:p.end])
		if p.follow != nil && k.State == conns.Open {
			l.catchUpIfOvertaken(memberOf(k), p.follow)
		}
	}
	if l.pushesHandled == len(l.pushes) {
		l.pushes, l.pushesHandled, l.pushBytes = keep(l.pushes), 0, l.pushBytes[:0]
		if cap(l.pushBytes) > pushBytesKept {
			l.pushBytes = nil
		}
	}
}
