package budget

import (
	"container/list"
	"context"
	"encoding/binary"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// WaitingMax is how many calls may wait for one budget, for every eight cores. One owner may queue
// half as many.
const WaitingMax = 4096

// waiter is a queued call. stripe.mu guards its fields until done is closed.
type waiter struct {
	owner grid.ID
	until time.Duration // the latest time at which the call may start
	entry *list.Element // the call's position in its owner's queue; nil once it has left
	timer clock.Timer   // nil if the call is owed
	done  chan struct{} // closed once place or err is set
	place Place
	err   error
}

// queue returns the owner's waiting calls. It must have some.
func (s share) queue() *list.List { return s.turn.Value.(*list.List) }

// patience returns how long a new request from the owner may wait in the queue. The time is shorter
// during overload.
func (b *stripe) patience(owner grid.ID, now time.Duration) time.Duration {
	if now >= b.shedding {
		return b.options.Wait
	}
	if _, present := b.shares[owner]; present || owner == (grid.ID{}) {
		return b.options.Wait / 8
	}
	return b.options.Wait / 4 // prefer owners who are not being served yet
}

// mayWait reports whether the queue has room for a call of the owner, and would probably start it
// within the given time.
func (b *stripe) mayWait(owner grid.ID, places int, within, now time.Duration) bool {
	rounds, room := 1, WaitingMax
	if s := b.shares[owner]; s.turn != nil {
		rounds += s.queue().Len()
	}
	if rounds > 1 || owner == (grid.ID{}) {
		room -= WaitingMax / 8 // keep room for other owners
	}
	ahead := min(b.stats.Waiting, rounds*b.turns.Len()) + max(0, b.stats.Running-places)
	wait := time.Duration(ahead) * b.typical / time.Duration(b.limit.current)
	wait = max(wait, time.Duration(ahead)*b.cpu.interval())
	return b.stats.Waiting < room && rounds <= WaitingMax/2 && wait <= within && !b.hangs(now)
}

// enqueue queues a call, or refuses it if it would wait too long.
func (b *stripe) enqueue(ctx context.Context, owner grid.ID, now time.Duration) (*waiter, error) {
	if ctx.Err() != nil {
		return nil, Refusal(b.options.Name, 0) // the caller gave up, which does not show overload
	}
	b.limit.needed = now
	longest := min(2*b.options.Wait, clock.Left(ctx)-b.typical) // doubled, as estimates can be low
	within := longest
	if Unchanged(ctx) {
		within = min(within, b.patience(owner, now))
	}
	if !b.options.Owed && !b.mayWait(owner, b.places(), within, now) {
		return nil, b.refuse(now)
	}
	if owner == (grid.ID{}) {
		// Backends and matches act for many players, so each of their calls gets its own turn.
		b.anonymous++
		binary.LittleEndian.PutUint64(owner[:], b.anonymous)
	}
	s := b.shares[owner]
	if s.turn == nil {
		s.turn = b.turns.PushBack(list.New())
		b.shares[owner] = s
	}
	w := &waiter{owner: owner, until: now + longest, done: make(chan struct{})}
	w.entry = s.queue().PushBack(w)
	if !b.options.Owed {
		w.timer = b.clock.AfterFunc(b.nextReview(w, now), func() { b.review(w) })
	}
	b.stats.Waiting++
	return w, nil
}

// nextReview returns the time until a queued call must be refused, unless some call finishes first.
func (b *stripe) nextReview(w *waiter, now time.Duration) time.Duration {
	return min(w.until, b.progress+b.options.Stall+2*b.typical) - now + time.Microsecond
}

// review refuses a queued call if it has waited too long or the dependency hangs.
func (b *stripe) review(w *waiter) {
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case w.entry == nil:
	case now >= w.until || b.hangs(now):
		b.dequeue(w, Place{}, b.refuse(now))
	default:
		w.timer.Reset(b.nextReview(w, now))
	}
}

// await blocks until a queued call starts or is refused.
func (b *stripe) await(ctx context.Context, w *waiter) (Place, error) {
	select {
	case <-w.done:
	case <-ctx.Done():
		b.mu.Lock()
		defer b.mu.Unlock()
		if w.entry != nil {
			b.dequeue(w, Place{}, Refusal(b.options.Name, 0))
		}
	}
	return w.place, w.err
}

// startWaiters gives the free places to queued calls, taking one from each owner in turn.
func (b *stripe) startWaiters(now time.Duration) {
	for b.stats.Waiting > 0 && b.stats.Running < b.places() {
		turn := b.turns.Front()
		b.turns.MoveToBack(turn)
		w := turn.Value.(*list.List).Front().Value.(*waiter)
		b.dequeue(w, b.start(w.owner, now), nil)
	}
}

// dequeue removes a call from the queue and wakes it with a place or an error.
func (b *stripe) dequeue(w *waiter, p Place, err error) {
	s := b.shares[w.owner]
	if s.queue().Remove(w.entry); s.queue().Len() == 0 {
		b.turns.Remove(s.turn)
		s.turn = nil
		b.setShare(w.owner, s)
	}
	b.stats.Waiting--
	w.entry, w.place, w.err = nil, p, err
	if w.timer != nil {
		w.timer.Stop()
	}
	close(w.done)
}
