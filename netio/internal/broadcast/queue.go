package broadcast

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// queue holds a loop's input from the shards. The Inbox mutex guards it.
type queue struct {
	outcomes   []*grid.Outcomes
	enqueued   uint64       // number of result batches ever queued
	pushes     []queuedPush // pushes addressed to single connections
	pushBytes  []byte       // the bodies of those pushes
	pushed     uint64       // total number of pushes ever queued
	lastMove   uint64       // position of the latest push that changed a session's streams
	broadcasts []*batch     // batches to write
	deliveries []*delivery  // output of the follow.Tracker
	joining    bool         // a queued command result or push may add a subscription

	missed map[uint64]bool // connections whose pushes were dropped because the queue was full
}

// Deliver queues command results for the loop, or releases them if the loop has stopped. It is a
// grid.Deliver.
func (l *Loop) Deliver(o *grid.Outcomes) {
	l.Inbox.Lock()
	open := !l.Inbox.Closed
	if open {
		if joins(o) {
			l.join()
		}
		l.queue.outcomes = append(l.queue.outcomes, o)
		l.queue.enqueued++
		if o.PushesFollow {
			l.fan.wakeLater(l.Number())
		} else {
			l.PostTurn()
		}
	}
	l.Inbox.Unlock()
	if !open {
		o.Release()
	}
}

// join makes the loop receive the pushes of all streams, until the loop has handled the stream
// joins in its queue. A new member therefore misses no push. The caller holds the Inbox lock.
func (l *Loop) join() {
	if !l.queue.joining {
		l.queue.joining = true
		l.fan.interest.joining.Or(bit(l.Number()))
	}
}

// joins reports whether any of the results in o may subscribe a connection to a stream.
func joins(o *grid.Outcomes) bool {
	if o.Err != nil || o.Confirmed {
		return false
	}
	for i := range o.Refs {
		switch o.Refs[i].Kind {
		case session.KindTrack, session.KindResume, session.KindOpen:
			return true
		}
	}
	return false
}

// enqueueBroadcast queues a batch. It returns false if the loop has stopped.
func (l *Loop) enqueueBroadcast(b *batch) bool {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if l.Inbox.Closed {
		return false
	}
	l.queue.broadcasts = append(l.queue.broadcasts, b)
	l.PostTurn()
	return true
}

// enqueuePush queues a push for one connection, and reports whether the caller must wake the loop.
// If the queue is full, the push is dropped, unless it ends a session or changes a session's
// streams. Such pushes are rare.
func (l *Loop) enqueuePush(p *grid.Push, body []byte, r *removal) bool {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if l.Inbox.Closed {
		return false
	}
	from := uint32(len(l.queue.pushBytes))
	if p.Kind == presence.KindFirstPage && int(from) > PendingBytesMax/4 {
		return false // the gateway can ask for the page, so leave the room to other pushes
	}
	full := len(l.queue.pushes) >= QueuedPushesMax || int(from)+len(body) > PendingBytesMax
	if full && !movesSession(p.Kind) {
		if l.queue.missed == nil {
			l.queue.missed = make(map[uint64]bool)
		}
		l.queue.missed[p.To.Conn] = true
		return true
	}
	l.queue.pushed++
	if p.Kind == session.KindMoved || r != nil {
		l.queue.lastMove = l.queue.pushed
	}
	var follow *queuedFollow
	if p.Kind == session.KindMoved {
		l.join()
		follow = l.fan.followIn(body)
	}
	l.queue.pushBytes = append(l.queue.pushBytes, body...)
	end := uint32(len(l.queue.pushBytes))
	queued := queuedPush{p.To, p.Kind, from, end, l.queue.enqueued, r, follow}
	l.queue.pushes = append(l.queue.pushes, queued)
	return true
}

// movesSession reports whether this kind of push ends a session or changes its streams.
func movesSession(kind grid.Kind) bool {
	return kind == session.KindEnded || kind == session.KindRefused || kind == session.KindMoved ||
		kind == session.KindTakenOver
}

// takeQueue moves input from the shared queue to the loop's own lists, in order. It takes new
// pushes only after the loop has handled all the pushes that it took before.
func (l *Loop) takeQueue() {
	l.Inbox.Lock()
	l.backlog = append(l.backlog, l.queue.outcomes...)
	l.received += uint64(len(l.queue.outcomes))
	clear(l.queue.outcomes)
	l.queue.outcomes = l.queue.outcomes[:0]
	if l.queue.joining && len(l.backlog)+len(l.pushes)+len(l.queue.pushes) == 0 {
		l.queue.joining = false
		l.fan.interest.joined(l.Number())
	}
	if len(l.pushes) == 0 && len(l.queue.pushes) > 0 {
		l.pushes, l.queue.pushes = l.queue.pushes, l.pushes
		l.pushBytes, l.queue.pushBytes = l.queue.pushBytes, l.pushBytes[:0]
	}
	l.pushesAfter = never
	if len(l.queue.pushes) > 0 {
		l.pushesAfter = l.queue.pushes[0].after
	}
	for _, b := range l.queue.broadcasts {
		l.parts = append(l.parts, part{broadcast: b, after: l.received,
			afterPushes: l.queue.lastMove, targets: l.takeTargets()})
	}
	l.queue.broadcasts = l.queue.broadcasts[:0]
	l.deliveries, l.queue.deliveries = append(l.deliveries, l.queue.deliveries...), nil
	if len(l.missed) == 0 {
		l.missed, l.queue.missed = l.queue.missed, nil
	}
	l.Inbox.Unlock()
}

// missSome notifies some of the connections whose pushes did not fit into the queue.
func (l *Loop) missSome() {
	left := pushesTurn
	for number := range l.missed {
		if k := l.Find(number); k != nil && k.State == conns.Greeting {
			k.MissEarly()
		} else if k != nil {
			k.Miss()
		}
		delete(l.missed, number)
		if left--; left == 0 {
			return
		}
	}
}

// ReleaseOutcomes recycles the command results that are still queued after the loop has stopped.
func (l *Loop) ReleaseOutcomes() {
	l.Inbox.Lock()
	left := l.queue.outcomes
	l.queue.outcomes = nil
	l.Inbox.Unlock()
	for _, o := range left {
		o.Release()
	}
}

// never is the value of Loop.pushesAfter when no push is queued.
const never = math.MaxUint64

// handleQueue handles up to the given numbers of command results and pushes. It keeps them in
// arrival order. Otherwise a push that rejects a join could be handled after a later, successful
// join and cancel that subscription.
func (l *Loop) handleQueue(outcomes, pushes int) {
	for {
		until := l.pushesAfter
		if l.pushesHandled < len(l.pushes) {
			until = l.pushes[l.pushesHandled].after
		}
		outcomes = l.settleSome(outcomes, until)
		if l.pushesHandled == len(l.pushes) || l.released < until || pushes == 0 {
			return
		}
		pushes--
		l.handleNextPush()
	}
}

// settleSome handles up to n command results, and returns n minus the number handled. It stops
// early if l.released, the count of finished result batches, reaches until. Each result is dequeued
// first, so one that causes a panic is not handled again.
func (l *Loop) settleSome(n int, until uint64) int {
	for l.first < len(l.backlog) && l.released < until {
		o := l.backlog[l.first]
		for ; l.settled < len(o.Refs) && n > 0; n-- {
			i := l.settled
			l.settled++
			l.handler.Settle(o, i)
		}
		if l.settled < len(o.Refs) {
			return n
		}
		l.backlog[l.first] = nil
		l.first++
		l.settled = 0
		l.released++
		o.Release()
	}
	if l.first == len(l.backlog) {
		l.backlog, l.first = l.backlog[:0], 0
	}
	return n
}
