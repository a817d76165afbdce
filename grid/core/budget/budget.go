package budget

import (
	"container/list"
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// Options configures a Budget. Name, Running, Wait and Stall are required.
type Options struct {
	Name    string        // identifies the dependency in errors and metrics
	Running int           // how many calls may run at once
	Wait    time.Duration // a call is refused if its estimated wait is longer
	// Stall is the threshold for detecting a hung dependency. The dependency counts as hung if no
	// call finishes for Stall plus twice the typical duration of a call.
	Stall time.Duration
	// Typical is the expected duration of a call, until one has been measured.
	Typical time.Duration
	// Adaptive lets the budget run fewer than Running calls at once, if more concurrency only makes
	// them slower.
	Adaptive bool
	// FailFast refuses calls while the dependency hangs, even below the concurrency limit. A few
	// calls still run, to detect recovery. It suits dependencies whose calls are all short.
	FailFast bool
}

// Budget limits the concurrent calls to one dependency, such as the database. Create it with
// Set.Get.
type Budget struct {
	options Options
	clock   clock.Clock

	mu     sync.Mutex
	stats  Stats
	limit  limit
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
	turn    *list.Element // the owner's entry in Budget.turns; nil if none of its calls waits
}

// Place is the right to run one call. Release it with Leave.
type Place struct {
	budget *Budget
	owner  grid.ID
	began  time.Duration
	load   int // calls that were running when this one began, including itself
}

func newBudget(o Options, c clock.Clock) *Budget {
	return &Budget{options: o, clock: c, shares: make(map[grid.ID]share), typical: o.Typical,
		limit: limit{most: o.Running, current: o.Running}}
}

// now returns the time since the clock's epoch.
func (b *Budget) now() time.Duration { return time.Duration(b.clock.Micros()) * time.Microsecond }

// Enter waits until a call may run. The caller must release the returned Place with Leave. If the
// call is refused, the error is a retryable UNAVAILABLE (see Refusal).
func (b *Budget) Enter(ctx context.Context) (Place, error) {
	var owner grid.ID
	if r := requestOf(ctx); r != nil {
		owner = r.owner
	}
	now := b.now()
	b.mu.Lock()
	if b.hasRoom(owner, now) {
		defer b.mu.Unlock()
		return b.start(owner, now), nil
	}
	w, err := b.enqueue(ctx, owner, now)
	b.mu.Unlock()
	if err != nil {
		return Place{}, err
	}
	return b.await(ctx, w)
}

// Do runs a call between Enter and Leave. An UNAVAILABLE error or an expired context counts as a
// timeout.
func (b *Budget) Do(ctx context.Context, call func() error) error {
	p, err := b.Enter(ctx)
	if err != nil {
		return err
	}
	defer func() {
		p.Leave(err != nil &&
			(fault.CodeOf(err) == fault.Unavailable || ctx.Err() == context.DeadlineExceeded))
	}()
	err = call()
	return err
}

// Check returns an error if Enter would refuse a new request from the owner now. It does not block,
// and reserves nothing.
func (b *Budget) Check(owner grid.ID) error {
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hasRoom(owner, now) || b.mayWait(owner, b.patience(owner, now), now) {
		return nil
	}
	return b.refuse(now)
}

// hasRoom reports whether a call of the owner can start without waiting.
func (b *Budget) hasRoom(owner grid.ID, now time.Duration) bool {
	running := b.stats.Running
	if b.stats.Waiting == 0 {
		b.limit.expire(now)
	}
	if b.options.FailFast && running >= limitMin && b.hangs(now) {
		return false
	}
	if running < b.limit.current {
		return true
	}
	// The limit is reached, perhaps by a few busy owners. An owner that uses less than half of its
	// fair share may exceed the limit.
	s := b.shares[owner]
	modest := s.turn == nil && (s.running+1)*len(b.shares) < b.limit.current/2
	return modest && owner != grid.ID{} && running < b.limit.most+b.limit.most/8
}

// hangs reports whether no call has finished for much longer than usual.
func (b *Budget) hangs(now time.Duration) bool {
	return now-b.progress >= b.options.Stall+2*b.typical
}

func (b *Budget) start(owner grid.ID, now time.Duration) Place {
	// Restart hang detection if few calls are running, but not while calls are timing out.
	// Otherwise a hung dependency would seem to recover after each timeout.
	if b.stats.Running < limitMin && (!b.limit.timingOut || b.stats.Running == 0) {
		b.progress = now
	}
	s := b.shares[owner]
	s.running++
	b.shares[owner] = s
	b.stats.Running++
	b.stats.Admitted++
	return Place{budget: b, owner: owner, began: now, load: b.stats.Running}
}

// Leave ends a call. It must be called exactly once. Set timedOut if the call gave up waiting for
// the dependency.
func (p Place) Leave(timedOut bool) {
	b := p.budget
	now := b.now()
	took := max(0, now-p.began)
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.shares[p.owner]
	s.running--
	b.setShare(p.owner, s)
	b.stats.Running--
	b.stats.Micros += uint64(took.Microseconds())
	if !timedOut {
		if b.progress = now; b.typical == 0 {
			b.typical = took
		}
		b.typical += (took - b.typical) / 8
	}
	if b.options.Adaptive {
		b.limit.observe(p.load, took, timedOut, now)
	}
	b.startWaiters(now)
}

func (b *Budget) setShare(owner grid.ID, s share) {
	if s == (share{}) {
		delete(b.shares, owner)
	} else {
		b.shares[owner] = s
	}
}

func (b *Budget) refuse(now time.Duration) error {
	b.stats.Refused++
	b.shedding = now + time.Second
	return Refusal(b.options.Name, b.stats.Refused)
}

// Refusal returns the error for the nth call that the named budget has refused. The retry delays of
// successive refusals vary from 0.5 to 2 seconds, so that the clients do not all return together.
func Refusal(name string, n uint64) error {
	return &fault.Error{Code: fault.Unavailable,
		Retry:   time.Duration(5+n%15) * 100 * time.Millisecond,
		Message: "the server is overloaded (" + name + "); retry later"}
}

// Stats returns the budget's metrics.
func (b *Budget) Stats() Stats {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.stats
	s.Name, s.Limit = b.options.Name, b.limit.current
	return s
}
