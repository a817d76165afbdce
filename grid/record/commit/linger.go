package commit

import (
	"time"
)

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
	if want := min(c.mu.writers, fullWrites); want >= busyWrites {
		c.await(want, c.options.Linger)
	}
}

// stagger spreads the starts of concurrent groups over the duration of a transaction. Otherwise the
// first few writes of a burst would each take a group, and the rest would wait for a whole
// transaction. The caller must hold c.mu, which is released during the wait.
func (c *committer) stagger() {
	if l := &c.mu.load; c.mu.groups > 0 && len(c.mu.waiting) > 0 {
		gap := min(l.typical()/time.Duration(c.options.Groups()), 2*c.options.Linger)
		c.await(fullWrites, gap-time.Duration(c.options.Clock.Micros()-l.began)*time.Microsecond)
	}
}

// await waits up to a given time until a number of writes are queued.
func (c *committer) await(writes int, limit time.Duration) {
	if limit <= 0 || len(c.mu.waiting) >= writes || c.mu.bytes >= groupBytesMax {
		return
	}
	c.mu.awaited = writes
	c.mu.Unlock()
	timer := c.options.Clock.AfterFunc(limit, func() {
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
