package router

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// task is a failed request that the router is retrying.
type task struct {
	client   *client
	ref      grid.Ref
	level    byte // a read's consistency level, or 0xff for a write
	hasID    bool
	request  []byte // an encoded slot.Command
	unknown  bool   // an earlier attempt may have been executed
	inFlight bool   // an attempt is in progress
	to       uint32 // the node that was tried last
	until    int64  // the request's deadline, in µs
	next     int64  // time of the next attempt, in µs; a new leader triggers it sooner
	pause    time.Duration
}

// size returns the memory that a request awaiting a retry counts toward HeldBytesMax.
func (t *task) size() int { return taskBytes + len(t.request) }

// taskBytes is an upper bound on the memory that a queued request uses in addition to its encoded
// bytes.
const taskBytes = 512

// deadline returns the deadline, in µs, of a request that starts now.
func (r *Router) deadline() int64 { return r.Clock.Micros() + r.Timeout.Microseconds() }

// outcome returns the error to report when the router stops retrying the request.
func (t *task) outcome() error {
	if t.unknown {
		return errUnknown
	}
	return errNoLeader
}

// hold queues a failed request for retry, or fails it if retrying is unsafe or too late. It takes
// ownership of request.
func (r *Router) hold(
	c *client, ref grid.Ref, level byte, hasID bool, request []byte, unknown bool, until int64,
) {
	now := r.Clock.Micros()
	if c == r.retries {
		r.holdAgain(ref.Conn, unknown, now)
		return
	}
	t := &task{client: c, ref: ref, level: level, hasID: hasID, request: request,
		unknown: unknown, until: until, next: now}
	r.mu.Lock()
	over := r.mu.closed || r.mu.cut && !c.internal
	keep := now < until && !over && r.mayRepeat(t) && r.mu.bytes+t.size() <= HeldBytesMax
	if keep {
		r.mu.serial++
		r.mu.tasks[r.mu.serial] = t
		r.mu.bytes += t.size()
	}
	r.mu.Unlock()
	if !keep {
		c.fail(ref, t.outcome())
		return
	}
	if r.canTry(t) {
		r.kick()
	} else {
		r.arm()
	}
}

// mayRepeat reports whether a request can be retried without the risk of taking effect twice.
func (r *Router) mayRepeat(t *task) bool {
	return !t.unknown || t.hasID || t.level != command ||
		r.Repeatable != nil && r.Repeatable(t.ref.Kind)
}

// holdAgain schedules another attempt after a request's retry has failed. If retrying is unsafe, it
// fails the request instead.
func (r *Router) holdAgain(serial uint64, unknown bool, now int64) {
	r.mu.Lock()
	t := r.mu.tasks[serial]
	if t == nil {
		r.mu.Unlock()
		return
	}
	t.unknown = t.unknown || unknown
	t.pause = min(max(2*t.pause, pauseMin), pause)
	t.inFlight, t.next = false, now+t.pause.Microseconds()
	soon := t.pause
	other := r.leader(t.ref.Slot, t.ref.Kind)
	if other == t.to {
		other = 0
	}
	if other != 0 {
		t.next = now
	}
	give := !r.mayRepeat(t)
	if give {
		r.drop(serial, t)
	}
	r.mu.Unlock()
	if give {
		t.client.fail(t.ref, t.outcome())
		return
	}
	if other != 0 {
		r.kick()
		return
	}
	r.kickAfter(soon, &r.soon)
	r.arm()
}

// drop removes a request from the retry queue. The caller holds mu.
func (r *Router) drop(serial uint64, t *task) {
	delete(r.mu.tasks, serial)
	r.mu.bytes -= t.size()
}

// retried passes the results of retried requests to the clients that first sent them. It is the
// delivery callback of r.retries.
func (r *Router) retried(o *grid.Outcomes) {
	for i, ref := range o.Refs {
		if o.Confirmed {
			continue // the retry client never calls Confirm
		}
		r.mu.Lock()
		t := r.mu.tasks[ref.Conn]
		if t != nil {
			r.drop(ref.Conn, t)
		}
		r.mu.Unlock()
		if t == nil {
			continue
		}
		if o.Err != nil {
			t.fail(o.Err)
			continue
		}
		status, body := o.Body(i)
		t.answer(status, body)
	}
	o.Release()
}

// fail reports that a retry was refused, which says nothing about the earlier attempts.
func (t *task) fail(err error) {
	if t.unknown {
		e := *fault.Of(err)
		e.Unknown, err = true, &e
	}
	t.client.fail(t.ref, err)
}

func (t *task) answer(status byte, body []byte) {
	if t.unknown && status == byte(fault.ResourceExhausted) { // another node may have refused it
		in := pack.NewCursor(body)
		t.fail(fault.Read(&in))
		return
	}
	b := append(append(make([]byte, 0, 1+len(body)), status), body...)
	ends := []uint32{uint32(len(b))}
	t.client.deliver(&grid.Outcomes{Refs: []grid.Ref{t.ref}, Ends: ends, Bytes: b})
}

// run retries waiting requests and enforces deadlines until the router stops.
func (r *Router) run() {
	for {
		select {
		case <-r.wake:
		case <-r.stop:
			return
		}
		moved := r.moved.Swap(false)
		busy := r.sweep(moved)
		waiting := r.tryAll(moved)
		if waiting > 0 || busy {
			r.arm()
		}
		// Each iteration scans all waiting requests, and every failed request triggers another
		// iteration. Sleep in between to avoid quadratic work when thousands of requests fail
		// during an election.
		if rest := min(time.Duration(waiting)*restPerRequest, pause); rest >= pauseMin {
			clock.Wait(r.Clock, rest, r.stop)
		}
	}
}

// sweep stops waiting for forwarded requests that have timed out, or whose node has disconnected or
// lost leadership. It reports whether any requests were in flight at all.
func (r *Router) sweep(moved bool) (busy bool) {
	now := r.Clock.Micros()
	r.mu.Lock()
	lost := r.mu.lost
	r.mu.lost = nil
	clients := *r.clients.Load()
	r.mu.Unlock()
	for _, c := range clients {
		c.inFlight.Lock()
		n := len(c.inFlight.batches)
		c.inFlight.Unlock()
		if n == 0 {
			continue
		}
		busy = true
		c.giveUp(func(b *batch, t *item) bool {
			switch {
			case now >= b.until, slices.Contains(lost, b.node):
				return true
			case !moved:
				return false
			}
			to := r.leader(t.ref.Slot, t.ref.Kind)
			// If the leader has changed, abandon only the requests that are safe to retry. The rest
			// keep waiting for the old leader's reply.
			return to != 0 && to != b.node &&
				(t.level != command || t.hasID || r.Repeatable != nil && r.Repeatable(t.ref.Kind))
		}, true)
	}
	return busy
}

// tryAll retries the requests that are due and have a known leader, and returns how many remain
// in the retry queue. If moved is set, a leader has changed or a slot has migrated, and requests
// skip their backoff.
func (r *Router) tryAll(moved bool) int {
	type try struct {
		serial uint64
		*task
	}
	var over, ready []try
	now := r.Clock.Micros()
	r.mu.Lock()
	for serial, t := range r.mu.tasks {
		switch {
		case now >= t.until:
			t.unknown = t.unknown || t.inFlight && t.level == command
			r.drop(serial, t)
			over = append(over, try{serial, t})
		case t.inFlight:
		case now >= t.next && r.canTry(t) || moved && r.leader(t.ref.Slot, t.ref.Kind) != 0:
			t.inFlight = true
			if moved {
				t.pause = 0
			}
			ready = append(ready, try{serial, t})
		}
	}
	waits := len(r.mu.tasks)
	r.mu.Unlock()
	for _, t := range over {
		t.client.fail(t.ref, t.outcome())
	}
	slices.SortFunc(ready, func(a, b try) int { return cmp.Compare(a.serial, b.serial) })
	for _, t := range ready {
		r.try(t.serial, t.task)
	}
	r.retries.Flush()
	return waits
}

// canTry reports whether a request is worth retrying now: its shard has a known leader, or it is a
// stale read.
func (r *Router) canTry(t *task) bool {
	at := r.shardOf(t.ref.Slot, t.ref.Kind)
	return t.level == byte(grid.Stale) || at >= 0 && r.Leader(at) != 0
}

// target chooses the node for a retry. It prefers the announced leader, then the leader known to
// the local replica. A stale read falls back to any replica.
func (r *Router) target(t *task) uint32 {
	if n := r.leader(t.ref.Slot, t.ref.Kind); n != 0 {
		return n
	}
	at := r.shardOf(t.ref.Slot, t.ref.Kind)
	if at < 0 {
		return 0
	}
	if n := r.Host.Leader(at); n != 0 || t.level != byte(grid.Stale) {
		return n
	}
	return r.replica(at)
}

// replica returns a connected node that has a replica of the shard, or 0 if there is none.
// Successive calls rotate through such nodes.
func (r *Router) replica(number int) uint32 {
	if r.Replicas == nil || number < 0 {
		return 0
	}
	var room [16]uint32
	nodes := r.Replicas(number, room[:0])
	from := int(r.turn.Add(1))
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range nodes {
		if n := nodes[(from+i)%len(nodes)]; r.mu.up[n] {
			return n
		}
	}
	return 0
}

// try retries a request on its shard's current leader.
func (r *Router) try(serial uint64, t *task) {
	in := pack.NewCursor(t.request)
	var cmd slot.Command
	to := r.target(t)
	r.mu.Lock()
	t.to = to
	r.mu.Unlock()
	if err := cmd.Decode(&in); err != nil || to == 0 {
		r.holdAgain(serial, t.unknown, r.Clock.Micros())
		return
	}
	ref := grid.Ref{Conn: serial, Kind: t.ref.Kind, Slot: t.ref.Slot}
	switch {
	case to != r.self():
		if r.retries.stage(to, &cmd, t.level, ref) != nil {
			r.holdAgain(serial, false, r.Clock.Micros())
		}
	case t.level == command:
		if err := r.retries.local.Write(cmd.Slot, cmd.Kind, cmd.ID, cmd.Body, ref); err != nil {
			r.refuseTask(serial, ref, err)
		}
	default:
		err := r.reads.add(query{serial: serial, level: grid.Level(t.level), request: t.request})
		if err != nil {
			r.refuseTask(serial, ref, err)
		}
		r.reads.start()
	}
}

// refuseTask handles a retry that failed on this node. It schedules another attempt if the shard
// had no leader, and otherwise passes err to the client.
func (r *Router) refuseTask(serial uint64, ref grid.Ref, err error) {
	if leaderless(err) {
		r.holdAgain(serial, false, r.Clock.Micros())
		return
	}
	r.retried(&grid.Outcomes{Refs: []grid.Ref{ref}, Err: err})
}
