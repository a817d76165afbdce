// Package deadline lets calls that start at about the same time share a timeout, because a timer
// per call would cost as much as serving a read request.
package deadline

import (
	"context"
	"sync/atomic"
	"time"
)

// RequestTimeMax is the time limit for a request's blocking work, unless scripts may run longer.
const RequestTimeMax = 10 * time.Second

// ForRequests returns the time limit for a request's blocking work. It is longer than a script's
// own limit, because a script that is stopped early may leave its work half done.
func ForRequests(scriptTimeout time.Duration) time.Duration {
	return max(RequestTimeMax, scriptTimeout+time.Second)
}

// grains is how many contexts are created at most during one timeout.
const grains = 100

// Shared supplies contexts with a timeout. The zero value is ready, and safe for concurrent use.
type Shared struct {
	latest atomic.Pointer[period]
}

type period struct {
	ctx    context.Context
	cancel context.CancelFunc // never called; the timer ends the context
	begun  time.Time
}

// Context returns a context that expires after the timeout, or up to 1% later. Every call must pass
// the same arguments.
func (s *Shared) Context(parent context.Context, timeout time.Duration) context.Context {
	p, grain := s.latest.Load(), timeout/grains
	if p == nil || time.Since(p.begun) > grain {
		p = &period{begun: time.Now()}
		p.ctx, p.cancel = context.WithTimeout(parent, timeout+grain)
		s.latest.Store(p)
	}
	return p.ctx
}
