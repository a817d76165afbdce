package netio

import (
	"context"
	"sync"
	"testing"
	"time"
)

// servePaused starts a server whose timeouts wait for runClock, so that a login does not have to beat them.
func servePaused(t *testing.T, change func(*Options)) *serving {
	return serve(t, func(o *Options) {
		// PingAfter is long enough that runClock does not disconnect idle clients.
		o.HelloTimeout, o.PingAfter = 10*time.Minute, 8*time.Hour
		if change != nil {
			change(o)
		}
	})
}

// runClock ticks all loops until pause is called or the test ends. A hello timeout then takes half a second.
func (s *serving) runClock() (pause func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(5 * time.Millisecond); ctx.Err() == nil; <-ticks {
			s.Server.mu.Lock()
			for _, l := range s.Server.mu.loops {
				l.Tick()
			}
			s.Server.mu.Unlock()
		}
	})
	s.t.Cleanup(running.Wait)
	return func() {
		cancel()
		running.Wait()
		s.laps(1) // ticks that a loop has not handled yet would count against the next login
	}
}
