// Package pool lends VMs to script calls, for a language in which each concurrent call needs its
// own copy of the program. A Pool is safe for concurrent use.
//
// The number of shared VMs is BytesMax divided by the size of a new VM. One script function can use
// at most half that many. Each function also has a few reserved VMs, so slow functions cannot
// starve the others. On a node with many cores, the VMs are divided into stripes, which take the
// calls in turn.
package pool

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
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
type Pool[V VM] struct{ stripes *striped.Set[stripe[V]] }

// stripe is an independent part of a Pool.
type stripe[V VM] struct {
	bytesMax        int // its share of BytesMax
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
	stripe         *stripe[V]
	running, place semaphore
}

// New returns a pool for the given functions on a node with the given number of cores. It starts
// with one VM, and calls open for more.
func New[V VM](
	c clock.Clock, cores int, functions []nk.Key, first V, open func() (V, error),
) *Pool[V] {
	vms := max(BytesMax/max(first.Bytes(), 1), fewestShared)
	count := min(striped.Count(cores), vms/fewestShared)
	size := vms / count
	stripes := striped.New(count, func(int) *stripe[V] {
		s := &stripe[V]{bytesMax: BytesMax / count, clock: c, open: open,
			functions: make(map[nk.Key]quota),
			shared:    make(semaphore, size), opening: make(semaphore, openers)}
		for _, k := range functions {
			s.functions[k] = quota{make(semaphore, size/2), make(semaphore, reserved),
				make(semaphore, openers)}
		}
		return s
	})
	stripes.At(0).idle = []idleVM[V]{{vm: first}}
	return &Pool[V]{stripes}
}

// Take borrows a VM for a call of the function k. It returns a retryable error if none becomes
// available within the given time.
func (p *Pool[V]) Take(ctx context.Context, k nk.Key, wait time.Duration) (l Loan[V], err error) {
	s := p.stripes.Next()
	q := s.functions[k]
	deadline := s.clock.Micros() + wait.Microseconds()
	l.stripe = s
	l.running, err = s.acquire(ctx, deadline, q.running, nil)
	if err != nil {
		return l, err
	}
	l.place, err = s.acquire(ctx, deadline, q.reserve, s.shared)
	if err != nil {
		<-l.running
		return l, err
	}
	l.VM, err = s.find(ctx, q, deadline)
	if err != nil {
		<-l.place
		<-l.running
	}
	return l, err
}

// acquire takes a permit from whichever of a and b has one first, and returns that semaphore. b may
// be nil.
func (p *stripe[V]) acquire(
	ctx context.Context, deadline int64, a, b semaphore,
) (semaphore, error) {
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
func (p *stripe[V]) find(ctx context.Context, q quota, deadline int64) (vm V, err error) {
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

func (p *stripe[V]) pop() (vm V, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return vm, false
	}
	vm = p.idle[last].vm
	p.idleBytes -= p.idle[last].bytes
	p.busy++
	p.idle[last] = idleVM[V]{}
	p.idle = p.idle[:last]
	return vm, true
}

// push takes a VM back, and drops idle VMs that are unused or exceed the memory limit.
func (p *stripe[V]) push(vm V) {
	now := p.clock.Micros()
	bytes := vm.Bytes()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy--
	if !vm.Spoiled() {
		p.idle = append(p.idle, idleVM[V]{vm, bytes, now})
		p.idleBytes += bytes
	}
	for len(p.idle) > 1 &&
		(p.idleBytes > p.bytesMax || now-p.idle[0].since > idleTime.Microseconds()) {
		p.idleBytes -= p.idle[0].bytes
		p.idle[0] = idleVM[V]{}
		p.idle = p.idle[1:]
	}
}

// Return gives a VM back.
func (p *Pool[V]) Return(l Loan[V]) {
	l.stripe.push(l.VM)
	<-l.place
	<-l.running
}

// Count returns the number of idle and borrowed VMs.
func (p *Pool[V]) Count() (idle, busy int) {
	for _, s := range p.stripes.All() {
		s.mu.Lock()
		idle += len(s.idle)
		busy += s.busy
		s.mu.Unlock()
	}
	return idle, busy
}
