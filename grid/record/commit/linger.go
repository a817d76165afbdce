package commit

import "time"

// DefaultLinger is the value of Options.Linger on a node. Three times as much raised the 99th
// percentile of latency.
const DefaultLinger = time.Millisecond

const (
	busyWrites = 4  // with fewer concurrent writes, the next group starts at once
	fullWrites = 64 // a larger group saves little more per write
)

// linger delays the next group on a busy node, because a transaction costs as much CPU time as
// dozens of the writes in it. It waits until as many writes are queued as were in progress when the
// last transaction ended, so clients that wait for each reply are not delayed once all have written
// again. The caller must hold c.mu, which is released during the wait.
func (c *committer) linger() {
	q, want := &c.mu.waiting, min(c.mu.writers, fullWrites)
	if c.options.Linger == 0 || want < busyWrites || len(q.requests) >= want ||
		len(q.bodies) >= groupBytesMax {
		return
	}
	c.mu.awaited = want
	c.mu.Unlock()
	timer := c.options.Clock.AfterFunc(c.options.Linger, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.endLinger()
	})
	<-c.filled
	timer.Stop()
	c.mu.Lock()
}

// endLinger ends the wait for a fuller group, if there is one. The caller must hold c.mu.
func (c *committer) endLinger() {
	if c.mu.awaited > 0 {
		c.mu.awaited = 0
		c.filled <- struct{}{}
	}
}
