package lua

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// statesPerCore is how many calls may run at a time: most of them wait for the grid.
const statesPerCore = 64

// pool has states that have run the modules.
type pool struct {
	open func() (*state, error)
	busy tokens // one for each call

	mu   sync.Mutex
	idle []*state
}

// tokens bound how many do something at a time.
type tokens chan struct{}

var errBusy = &fault.Error{Code: fault.Unavailable, Retry: time.Second,
	Message: "as many scripts run as may: nothing was done; ask again"}

func (t tokens) take(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		return nil
	default: // so the context's channel, which is made when it is asked for, mostly is not
	}
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return errBusy
	}
}

func (t tokens) give() { <-t }

func statesMax() int { return statesPerCore * runtime.GOMAXPROCS(0) }

// take returns an idle state, or a new one, as soon as one more may run.
func (p *pool) take(ctx context.Context) (s *state, err error) {
	if err := p.busy.take(ctx); err != nil {
		return nil, err
	}
	p.mu.Lock()
	if n := len(p.idle); n > 0 {
		s, p.idle = p.idle[n-1], p.idle[:n-1]
	}
	p.mu.Unlock()
	if s == nil {
		if s, err = p.open(); err != nil {
			p.busy.give()
		}
	}
	return s, err
}

// put takes back the state of a call that has ended.
func (p *pool) put(s *state) {
	p.keep(s)
	p.busy.give()
}

// keep leaves a state to the next call. One of which nobody knows what it is like is replaced now:
// else another call than the one that has spoiled it would wait for the modules to run.
func (p *pool) keep(s *state) {
	if s.Spoiled() {
		var err error
		if s, err = p.open(); err != nil {
			return
		}
	}
	p.mu.Lock()
	p.idle = append(p.idle, s)
	p.mu.Unlock()
}

// count returns how many states wait for a call, and how many have one.
func (p *pool) count() (idle, busy int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.idle), len(p.busy)
}
