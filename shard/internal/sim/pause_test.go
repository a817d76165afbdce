package sim

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// pausedProcess simulates SIGSTOP by blocking a process's syncs, timers and replies to clients. The network blocks the
// rest (setPaused). Raft's own timers keep running but have no visible effect. If the whole machine sleeps, its
// monotonic clock also stops.
type pausedProcess struct {
	mu    sync.Mutex
	over  chan struct{} // closed when the process resumes; nil while it runs
	said  []func()      // replies to clients, deferred during the pause
	sleep sleep
}

// sleep tracks how long a machine has been suspended. Its mutex is last in the lock order, because a goroutine that
// reads the clock may hold any other lock.
type sleep struct {
	mu     sync.Mutex
	since  time.Time // start of the current suspension, or zero
	before time.Duration
}

func (s *sleep) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.since = time.Now()
}

func (s *sleep) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.since.IsZero() {
		s.before += time.Since(s.since)
		s.since = time.Time{}
	}
}

func (s *sleep) lasted() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.since.IsZero() {
		return s.before
	}
	return s.before + time.Since(s.since)
}

func (s *pausedProcess) begin(asleep bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.over == nil {
		s.over = make(chan struct{})
		if asleep {
			s.sleep.begin()
		}
	}
}

// uncounted returns the time that the monotonic clock missed while the machine was suspended.
func (s *pausedProcess) uncounted() time.Duration { return s.sleep.lasted() }

// end resumes the process. It returns false if it was not paused.
func (s *pausedProcess) end() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.over == nil {
		return false
	}
	s.sleep.end()
	for _, f := range s.said {
		f()
	}
	close(s.over)
	s.over, s.said = nil, nil
	return true
}

// say calls f immediately, or queues it until a paused process resumes. Calls run in order, and f must not block.
func (s *pausedProcess) say(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.over != nil {
		s.said = append(s.said, f)
		return
	}
	f()
}

func (s *pausedProcess) held() chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.over
}

// wait blocks while the process is paused.
func (s *pausedProcess) wait() {
	for over := s.held(); over != nil; over = s.held() {
		<-over
	}
}

// runs waits up to the given time for the process to resume, and reports whether it is running.
func (s *pausedProcess) runs(within time.Duration) bool {
	over := s.held()
	if over == nil {
		return true
	}
	late := time.NewTimer(within)
	defer late.Stop()
	select {
	case <-over:
		return true
	case <-late.C:
		return false
	}
}

// AfterFunc implements clock.Clock.
func (c driftingClock) AfterFunc(d time.Duration, f func()) clock.Timer {
	return c.Clock.AfterFunc(d, func() {
		c.still.wait()
		f()
	})
}

// pause suspends a process for d. If asleep is set, its monotonic clock also stops.
func (w *world) pause(n *node, d time.Duration, asleep bool) bool {
	l := n.gateway()
	if l == nil {
		return false
	}
	l.stopServing() // the cluster may declare the paused node dead and end its sessions
	w.net.setPaused(n.addr, true)
	l.still.begin(asleep)
	w.later(d, func() { n.unpause(l) })
	return true
}

// unpause resumes a paused process.
func (n *node) unpause(l *life) {
	if l.still.end() {
		n.w.net.setPaused(n.addr, false)
	}
}

// process returns the node's process even if it is still starting, or nil if the node is down.
func (n *node) process() *life {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.now
}

// mayBeAsleep reports whether the node is paused, or its time has not yet made up for a sleep.
func (n *node) mayBeAsleep() bool {
	l := n.process()
	return l != nil && (l.still.held() != nil || clock.Step(l.clock) > clock.OffsetMax)
}

// say calls f, which sends replies to clients. If the given process is paused, the call is deferred until it resumes.
// If the process has died, f is not called.
func (n *node) say(life int, f func()) {
	if l := n.process(); l != nil && l.number == life {
		l.still.say(func() { n.whileAlive(life, f) })
	}
}

// reaches waits up to the client's timeout for a paused node to resume. It returns false if the node is still paused.
func (c *client) reaches(n *node) bool {
	l := n.process()
	return l == nil || l.still.runs(c.timeout())
}

// leave simulates a command that waits in a paused node's socket. The node executes the command when it resumes, even
// if the client has given up by that time.
func (c *client) leave(n *node, s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte) {
	try, life := c.tries, c.opened[n].life
	body = slices.Clone(body)
	c.note(n)
	c.w.background.Go(func() {
		l := n.process()
		if l == nil || l.number != life {
			return
		}
		l.still.wait()
		if at, now := n.running(); at != nil && now == life {
			shards := c.open(n, at, life)
			if shards.Write(s, kind, id, body, grid.Ref{ID: try, Kind: kind}) != nil {
				c.take([]answer{{try: try}}) // mark the rejected attempt as answered
			}
			shards.Flush()
			c.w.count("commands that a paused node read late", 1)
		}
	})
}
