package commit

import (
	"runtime"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// request is one queued write: an operation of a shard client, or a function.
type request struct {
	client *client
	op     *grid.Op
	id     grid.RequestID
	ref    grid.Ref
	body   []byte

	function *function

	plan   record.Plan
	owners []record.Owner // writes with a common owner run in order
	came   int64          // arrival time in microseconds
}

// bytes returns a write's share of the queue. A very large write counts as a quarter, so that it is
// admitted and leaves room for others.
func (r *request) bytes() int {
	n := len(r.body) + requestBytes + rowBytes*(len(r.plan.Rows)+len(r.plan.Ranges))
	return min(n, QueueBytesMax/4)
}

// enqueue adds a write to the queue. It does not start a transaction.
func (c *committer) enqueue(r *request) error {
	r.came = c.options.Clock.Micros()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.bytes+r.bytes() > QueueBytesMax {
		return errQueueFull
	}
	if err := c.mu.load.admit(r.id.Client, r.came, c.saturated()); err != nil {
		return err
	}
	c.mu.waiting = append(c.mu.waiting, r)
	c.mu.bytes += r.bytes()
	return nil
}

// saturated reports whether no further group may start. Once the queue would fill a group, waiting
// saves no more CPU time, and only leaves cores idle. The caller must hold c.mu.
func (c *committer) saturated() bool {
	long := len(c.mu.waiting) >= fullWrites || c.mu.bytes >= groupBytesMax
	if long && !c.mu.blocked {
		return c.mu.groups >= c.groupsMax()
	}
	return c.mu.groups >= min(c.options.Groups(), c.groupsMax())
}

// groupsMax returns this queue's share of Options.GroupsMax.
func (c *committer) groupsMax() int { return max(1, c.options.GroupsMax()/c.options.Queues) }

// wake lets the queued writes start.
func (c *committer) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.collect() {
		go c.run()
	}
	if len(c.mu.waiting) >= c.mu.awaited {
		c.endLinger()
	}
}

// collect reports whether another group may start, and nobody is collecting it yet. The caller must
// then run it. The caller must hold c.mu.
func (c *committer) collect() bool {
	if c.mu.collecting || len(c.mu.waiting) == 0 || c.saturated() {
		return false
	}
	c.mu.collecting = true
	return true
}

// run executes groups of writes, until none can start or another goroutine collects the next one.
func (c *committer) run() {
	g := &group{committer: c}
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		c.stagger()
		c.mu.Unlock()
		runtime.Gosched() // let runnable goroutines add their writes to this group
		c.mu.Lock()
		requests := c.take()
		c.mu.collecting = false
		c.mu.blocked = len(requests) == 0 && len(c.mu.waiting) > 0
		if len(requests) == 0 {
			return
		}
		c.mu.groups++
		if c.collect() {
			go c.run()
		}
		patience := abandonAfter + 2*c.mu.load.typical()
		c.mu.Unlock()
		watchdog := c.options.Clock.AfterFunc(patience, c.abandon)
		g.began, g.left = c.options.Clock.Micros(), len(requests)
		g.serve(requests)
		watchdog.Stop()
		c.mu.Lock()
		c.mu.groups--
		if c.mu.collecting || c.saturated() {
			return
		}
		c.mu.collecting = true
		c.linger()
	}
}

// take removes the next group from the queue. It leaves a write that has a common owner with a
// running or an earlier waiting write, because the whole group would wait for that owner's lock.
// The caller must hold c.mu.
func (c *committer) take() (taken []*request) {
	waiting, busy, passed := c.mu.waiting, c.mu.busy, map[record.Owner]bool{}
	blocked := func(o record.Owner) bool { return busy[o] > 0 || passed[o] }
	var left []*request
	n, size, owners, full := 0, 0, 0, false
	for ; n < min(len(waiting), examinedMax); n++ {
		r := waiting[n]
		if slices.ContainsFunc(r.owners, blocked) {
			left = append(left, r)
			for _, o := range r.owners {
				passed[o] = true
			}
			continue
		}
		size, owners = size+len(r.body), owners+len(r.owners)
		full = len(taken) == groupWritesMax || size > groupBytesMax || owners > groupOwnersMax
		if full && len(taken) > 0 || c.mu.groups > 0 && len(busy)+owners > runningOwnersMax {
			break
		}
		taken = append(taken, r)
	}
	if len(taken) == 0 {
		return nil
	}
	clear(waiting[:n])
	c.mu.waiting = waiting[n-len(left):]
	copy(c.mu.waiting, left)
	for _, r := range taken {
		c.mu.bytes -= r.bytes()
		for _, o := range r.owners {
			busy[o]++
		}
	}
	c.mu.load.begin(len(taken), full, c.options.Clock.Micros())
	return taken
}

// release ends the claim of finished writes on their owners. The caller must hold c.mu.
func (c *committer) release(requests []*request) {
	for _, r := range requests {
		for _, o := range r.owners {
			if c.mu.busy[o]--; c.mu.busy[o] == 0 {
				delete(c.mu.busy, o)
			}
		}
	}
}
