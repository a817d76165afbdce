package conns

import (
	"slices"
	"sync"
)

// idleRunnersMax is how many goroutines a loop keeps for later tasks. Reusing a goroutine saves
// growing a new stack.
const idleRunnersMax = 256

// task is work that may block. It leaves its result in the loop's Inbox without waking the loop.
type task interface{ run() }

// runner runs a loop's tasks on pooled goroutines. Waking a thread costs more than most tasks, so
// it hands work over in batches, in both directions.
//
// One goroutine runs queued tasks one after another. Before it starts a task that others wait
// behind, it makes sure that a standby goroutine is runnable. If the task blocks or a core is free,
// the standby takes over the queue, so no task or result ever waits for another task.
//
// The callers limit the number of tasks.
type runner struct {
	post   func() // schedules a turn of the loop, which collects results and calls dispatch
	inTurn bool   // the loop will call dispatch without a post; only the loop uses this field

	mu       sync.Mutex
	queue    []task // the tasks from queue[next] on have not started
	next     int
	idle     []chan struct{} // one channel per idle goroutine, most recently used last
	standby  bool            // a goroutine is about to look at the queue
	finished bool            // there are results for which no turn has been requested
	closed   bool
}

// add queues a task. It starts by the end of the loop's current or next turn, together with the
// tasks from all other sockets that are ready now.
func (r *runner) add(t task) {
	r.mu.Lock()
	first := len(r.queue) == 0 && !r.standby
	r.queue = append(r.queue, t)
	r.mu.Unlock()
	if first && !r.inTurn {
		r.post()
	}
}

// dispatch starts the queued tasks.
func (r *runner) dispatch() {
	r.mu.Lock()
	r.unlockWithStandby(len(r.queue) > 0)
}

// unlockWithStandby releases r.mu, and wakes a standby goroutine if one is needed and missing.
func (r *runner) unlockWithStandby(needed bool) {
	if !needed || r.standby {
		r.mu.Unlock()
		return
	}
	r.standby = true
	last := len(r.idle) - 1
	if last < 0 {
		r.mu.Unlock()
		go r.work()
		return
	}
	wake := r.idle[last]
	r.idle = r.idle[:last]
	r.mu.Unlock()
	wake <- struct{}{}
}

// work is a pooled goroutine. It starts each round as the standby.
func (r *runner) work() {
	wake := make(chan struct{}, 1)
	for open := true; open; _, open = <-wake {
		r.mu.Lock()
		if r.finished { // the goroutine that produced the results may be blocked
			r.announce()
		}
		r.standby = false
		for len(r.queue) > 0 {
			t := r.take()
			r.unlockWithStandby(len(r.queue) > 0 || r.finished)
			t.run()
			r.mu.Lock()
			r.finished = true
		}
		if r.finished {
			r.announce()
		}
		if r.closed || len(r.idle) == idleRunnersMax {
			close(wake)
		} else {
			r.idle = append(r.idle, wake)
		}
		r.mu.Unlock()
	}
}

// take removes the oldest task from the queue. The caller holds r.mu.
func (r *runner) take() task {
	t := r.queue[r.next]
	if r.next++; 2*r.next >= len(r.queue) {
		r.queue, r.next = slices.Delete(r.queue, 0, r.next), 0
	}
	return t
}

// announce asks the loop to collect the results. The caller holds r.mu, which is released briefly.
func (r *runner) announce() {
	r.finished = false
	r.mu.Unlock()
	r.post()
	r.mu.Lock()
}

// close ends the idle goroutines. The others end once the remaining tasks have run.
func (r *runner) close() {
	r.mu.Lock()
	for _, wake := range r.idle {
		close(wake)
	}
	r.idle, r.closed = nil, true
	r.unlockWithStandby(len(r.queue) > 0)
}
