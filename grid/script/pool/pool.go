// Package pool lends VMs to script calls, for a language in which each concurrent call needs its
// own copy of the program. A Pool is safe for concurrent use.
//
// The number of shared VMs is BytesMax divided by the size of a new VM. One script function can use
// at most half that many. Each function also has a few reserved VMs, so slow functions cannot
// starve the others.
package pool

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

const (
	// BytesMax limits the total memory of a pool's idle VMs. It also sets the number of shared VMs,
	// which is how many new VMs fit in this size.
	BytesMax = 512 << 20

	fewestShared = 16          // minimum number of shared VMs, however large the program
	reserved     = 2           // the VMs that a function can use even if all shared ones are busy
	openers      = 2           // how many VMs are created at once
	idleTime     = time.Minute // how long an unused VM is kept while others serve the calls
)

// VM is a virtual machine that has loaded the program.
type VM interface {
	Bytes() int    // its approximate memory use
	Spoiled() bool // whether it must not be used again
}

// Pool holds the VMs of one program.
type Pool[V VM] struct {
	clock           clock.Clock
	open            func() (V, error)
	functions       map[nk.Key]quota
	shared, opening semaphore

	mu              sync.Mutex
	idle            []idleVM[V] // least recently used first
	idleBytes, busy int
}

type semaphore chan struct{}

// A quota limits one function's calls.
type quota struct{ running, reserve, opening semaphore }

type idleVM[V VM] struct {
	vm    V
	bytes int
	since int64 // in microseconds
}

// Loan is a borrowed VM.
type Loan[V VM] struct {
	VM             V
	running, place semaphore
}

// New returns a pool for the given functions. It starts with one VM, and calls open for more.
func New[V VM](c clock.Clock, functions []nk.Key, first V, open func() (V, error)) *Pool[V] {
	size := max(BytesMax/max(first.Bytes(), 1), fewestShared)
	p := &Pool[V]{clock: c, open: open, functions: make(map[nk.Key]quota),
		shared: make(semaphore, size), opening: make(semaphore, openers),
		idle: []idleVM[V]{{vm: first}}}
	for _, k := range functions {
		p.functions[k] = quota{make(semaphore, size/2), make(semaphore, reserved),
			make(semaphore, openers)}
	}
	return p
}

// Take borrows a VM for a call of the function k. It returns a retryable error if none becomes
// available within the given time.
func (p *Pool[V]) Take(ctx context.Context, k nk.Key, wait time.Duration) (l Loan[V], err error) {
	q, deadline := p.functions[k], p.clock.Micros()+wait.Microseconds()
	if l.running, err = p.acquire(ctx, deadline, q.running, nil); err != nil {
		return l, err
	}
	if l.place, err = p.acquire(ctx, deadline, q.reserve, p.shared); err == nil {
		if l.VM, err = p.find(ctx, q, deadline); err == nil {
			return l, nil
		}
		<-l.place
	}
	<-l.running
	return l, err
}

// acquire takes a permit from whichever of a and b has one first, and returns that semaphore. b may
// be nil.
func (p *Pool[V]) acquire(ctx context.Context, deadline int64, a, b semaphore) (semaphore, error) {
	for _, s := range [...]semaphore{a, b} {
		select {
		case s <- struct{}{}:
			return s, nil
		default:
		}
	}
	left := time.Duration(deadline-p.clock.Micros()) * time.Microsecond
	ctx, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	select {
	case a <- struct{}{}:
		return a, nil
	case b <- struct{}{}:
		return b, nil
	case <-ctx.Done():
		return nil, &fault.Error{Code: fault.Unavailable, Retry: time.Second,
			Message: "all VMs that this function may use are busy; retry later"}
	}
}

// find returns an idle VM or a new one. New ones are created a few at a time, so that most of a
// burst of calls is served by VMs that become idle meanwhile. The burst waits in its function's own
// queue, so that a call of another function does not wait for all of it.
func (p *Pool[V]) find(ctx context.Context, q quota, deadline int64) (vm V, err error) {
	if vm, ok := p.pop(); ok {
		return vm, nil
	}
	if _, err := p.acquire(ctx, deadline, q.opening, nil); err != nil {
		return vm, err
	}
	defer func() { <-q.opening }()
	if _, err := p.acquire(ctx, deadline, p.opening, nil); err != nil {
		return vm, err
	}
	defer func() { <-p.opening }()
	if vm, ok := p.pop(); ok {
		return vm, nil
	}
	if vm, err = p.open(); err == nil {
		p.mu.Lock()
		p.busy++
		p.mu.Unlock()
	}
	return vm, err
}

func (p *Pool[V]) pop() (vm V, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return vm, false
	}
	vm, p.idleBytes, p.busy = p.idle[last].vm, p.idleBytes-p.idle[last].bytes, p.busy+1
	p.idle[last], p.idle = idleVM[V]{}, p.idle[:last]
	return vm, true
}

// Return gives a VM back, and drops idle VMs that are unused or exceed the memory limit.
func (p *Pool[V]) Return(l Loan[V]) {
	now, bytes := p.clock.Micros(), l.VM.Bytes()
	p.mu.Lock()
	if p.busy--; !l.VM.Spoiled() {
		p.idle, p.idleBytes = append(p.idle, idleVM[V]{l.VM, bytes, now}), p.idleBytes+bytes
	}
	for len(p.idle) > 1 &&
		(p.idleBytes > BytesMax || now-p.idle[0].since > idleTime.Microseconds()) {
		p.idleBytes -= p.idle[0].bytes
		p.idle[0], p.idle = idleVM[V]{}, p.idle[1:]
	}
	p.mu.Unlock()
	<-l.place
	<-l.running
}

// Count returns the number of idle and borrowed VMs.
func (p *Pool[V]) Count() (idle, busy int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.idle), p.busy
}
