package budget

import (
	"container/list"
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// averagedCalls is the length of the moving averages. They forget an overload within a few dozen
// calls.
const averagedCalls = 8

// stripe is an independent part of a Budget, with its share of the places.
type stripe struct {
	options Options
	clock   clock.Clock

	mu     sync.Mutex
	stats  Stats
	limit  limit
	cpu    cpuLimit
	shares map[grid.ID]share
	turns  list.List // round-robin order of the owners' queues, each a *list.List of waiters
	// anonymous is a counter that gives each queued call without an owner a unique owner id.
	anonymous uint64

	typical  time.Duration // moving average of the duration of calls that did not time out
	progress time.Duration // when the dependency last seemed responsive; used to detect a hang
	shedding time.Duration // the dependency counts as overloaded until this time
}

// share tracks the running and queued calls of one owner (a player or a network address).
type share struct {
	running int
	turn    *list.Element // the owner's entry in stripe.turns; nil if none of its calls waits
}

// Place is the right to run one call. Release it with Leave.
type Place struct {
	stripe *stripe
	owner  grid.ID
	began  time.Duration
	load   int // calls that were running when this one began, including itself
}

func newStripe(o Options, c clock.Clock, stripes int) *stripe {
	running := o.Running / stripes
	return &stripe{options: o, clock: c, shares: make(map[grid.ID]share), typical: o.Typical,
		cpu:   cpuLimit{cores: (o.Cores + stripes - 1) / stripes},
		limit: limit{least: max(1, limitMin/stripes), most: running, current: running}}
}

// now returns the time since the clock's epoch.
func (b *stripe) now() time.Duration { return time.Duration(b.clock.Micros()) * time.Microsecond }

func (b *stripe) enter(ctx context.Context) (Place, error) {
	var owner grid.ID
	if r := requestOf(ctx); r != nil {
		owner = r.owner
	}
	now := b.now()
	b.mu.Lock()
	b.expireLimit(now)
	if b.hasRoom(owner, b.places(), now) {
		defer b.mu.Unlock()
		return b.start(owner, now), nil
	}
	w, err := b.enqueue(ctx, owner, now)
	b.mu.Unlock()
	if err != nil {
		return Place{}, err
	}
	p, err := b.await(ctx, w)
	if err == nil {
		countWait(ctx, p.began-now)
	}
	return p, err
}

func (b *stripe) check(owner grid.ID) error {
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expireLimit(now)
	places := b.cpu.places(b.limit.current)
	if b.hasRoom(owner, places, now) || b.mayWait(owner, places, b.patience(owner, now), now) {
		return nil
	}
	return b.refuse(now)
}

// expireLimit restores a lowered limit that is no longer needed.
func (b *stripe) expireLimit(now time.Duration) {
	if b.stats.Waiting == 0 {
		b.limit.expire(now)
	}
}

// places returns how many calls may run now.
func (b *stripe) places() int {
	if b.options.Lossless {
		return b.limit.current
	}
	return b.cpu.places(b.limit.current)
}

// hasRoom reports whether a call of the owner can start without waiting.
func (b *stripe) hasRoom(owner grid.ID, places int, now time.Duration) bool {
	running := b.stats.Running
	if b.options.FailFast && running >= b.limit.least && b.hangs(now) {
		return false
	}
	if running < places {
		return true
	}
	// The limit is reached, perhaps by a few busy owners. An owner that uses less than half of its
	// fair share may exceed the limit.
	s := b.shares[owner]
	modest := s.turn == nil && (s.running+1)*len(b.shares) < places/2
	return modest && owner != grid.ID{} && running < b.limit.most+b.limit.most/8
}

// hangs reports whether no call has finished for much longer than usual.
func (b *stripe) hangs(now time.Duration) bool {
	return now-b.progress >= b.options.Stall+2*b.typical
}

func (b *stripe) start(owner grid.ID, now time.Duration) Place {
	// Restart hang detection if few calls are running, but not while calls are timing out.
	// Otherwise a hung dependency would seem to recover after each timeout.
	if b.stats.Running < b.limit.least && (!b.limit.timingOut || b.stats.Running == 0) {
		b.progress = now
	}
	s := b.shares[owner]
	s.running++
	b.shares[owner] = s
	b.stats.Running++
	b.stats.Admitted++
	return Place{stripe: b, owner: owner, began: now, load: b.stats.Running}
}

// Leave ends a call. It must be called exactly once. Set timedOut if the call gave up waiting for
// the dependency.
func (p Place) Leave(timedOut bool) { p.LeaveAfter(Usage{}, timedOut) }

// LeaveAfter is like Leave, for a budget with Options.Cores.
func (p Place) LeaveAfter(u Usage, timedOut bool) {
	b := p.stripe
	now := b.now()
	took := max(0, now-p.began)
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.shares[p.owner]
	s.running--
	b.setShare(p.owner, s)
	b.stats.Running--
	b.stats.Micros += uint64(took.Microseconds())
	// Estimates that included the time in a queue would go on refusing calls after an overload.
	took = max(0, took-u.Queued)
	// A call that was stopped before it computed does not show what calls cost.
	if u.Computing > 0 || u.Queued == 0 {
		b.cpu.observe(u, now)
	}
	if !timedOut {
		b.progress = now
		if b.typical == 0 {
			b.typical = took
		}
		b.typical += (took - b.typical) / averagedCalls
	}
	if b.options.Adaptive {
		b.limit.observe(p.load, took, timedOut, now)
	}
	b.startWaiters(now)
}

// Refuse counts the call as refused after all, and returns the error for its client. The call must
// have had no effect, and must still Leave.
func (p Place) Refuse() error {
	b := p.stripe
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.refuse(now)
}

func (b *stripe) setShare(owner grid.ID, s share) {
	if s == (share{}) {
		delete(b.shares, owner)
	} else {
		b.shares[owner] = s
	}
}

func (b *stripe) refuse(now time.Duration) error {
	b.stats.Refused++
	b.shedding = now + time.Second
	return Refusal(b.options.Name, b.stats.Refused)
}

func (b *stripe) readStats() Stats {
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expireLimit(now)
	s := b.stats
	s.Limit = b.limit.current
	if s.Waiting > 0 {
		s.Limit = b.places()
	}
	return s
}
