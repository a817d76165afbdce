package conns

import (
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// JobsMax is how many jobs may wait for each pool of workers.
const JobsMax = 1024

// job is work that is too slow to run on the event loop.
type job struct {
	conn *Conn
	pool *Workers
	// work runs on a worker goroutine. The function that it returns then runs on the loop, unless
	// the connection has closed.
	work func() (then func())
	then func()
	owed bool // see SubmitOwed
}

// Workers limits how many jobs of one kind run at once. The goroutines belong to the loops.
type Workers struct {
	server *Server
	all    sync.WaitGroup
	size   int64 // how many jobs may run at once
	// jobs counts the running and queued jobs. A job is counted just before it enters the queue,
	// and its place passes on just before the next job leaves the queue.
	jobs atomic.Int64

	mu     sync.Mutex
	queue  []*job
	queued sync.Cond // signals a new job in the queue
}

// NewWorkers returns a pool that runs up to n jobs at once.
func (s *Server) NewWorkers(n int) *Workers {
	w := &Workers{server: s, size: int64(n)}
	w.queued.L = &w.mu
	return w
}

// Waiting returns the number of queued jobs.
func (w *Workers) Waiting() int { return int(max(0, w.jobs.Load()-w.size)) }

// Wait waits for the running jobs. Call it after the event loops have stopped.
func (w *Workers) Wait() { w.all.Wait() }

// next returns the queued job that takes the place of a finished one, or nil.
func (w *Workers) next() *job {
	if w.jobs.Add(-1) >= w.size && w.server.running.Err() == nil {
		return w.dequeue()
	}
	w.server.working.Add(-1)
	w.all.Done()
	return nil
}

func (w *Workers) enqueue(j *job) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = append(w.queue, j)
	w.queued.Signal()
}

// dequeue removes the oldest job. It waits if that job is counted, but not queued yet.
func (w *Workers) dequeue() *job {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.queue) == 0 {
		w.queued.Wait()
	}
	j := w.queue[0]
	w.queue[0] = nil
	w.queue = w.queue[1:]
	return j
}

// run implements task. It continues with the pool's queued jobs, which may belong to other loops.
func (j *job) run() {
	j.execute()
	for queued := j.pool.next(); queued != nil; queued = j.pool.next() {
		j.conn.loop.Post()
		j = queued
		j.execute()
		j.conn.loop.Post()
	}
}

// execute runs the job on a worker and passes the result to the connection's event loop.
func (j *job) execute() {
	k := j.conn
	defer func() {
		if cause := recover(); cause != nil {
			s := k.loop.server
			s.Counts.Panics.Add(1)
			s.options.Logger.Error("panic in a worker; closing the connection",
				"fault", cause, "stack", string(debug.Stack()))
			j.then = func() {
				if k.State < Leaving {
					k.Goodbye(wire.InternalFail)
				}
			}
		}
		k.loop.enqueueResult(*j)
	}()
	j.then = j.work()
}

// Submit runs the callback on a worker. The function that the callback returns then runs on k's
// loop, if k is still open. If the queue is full, Submit returns an error for the client.
func (w *Workers) Submit(k *Conn, work func() (then func())) error {
	jobs, counted := w.count()
	if !counted {
		return errWorkersFull
	}
	w.start(&job{conn: k, pool: w, work: work}, jobs)
	return nil
}

var errWorkersFull = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
	Message: "the server's worker queue is full: retry later"}

// Admit returns the error of Submit if the queue is full.
func (w *Workers) Admit() error {
	if w.Waiting() >= JobsMax {
		return errWorkersFull
	}
	return nil
}

// SubmitOwed is like Submit, for the rest of a request that has been admitted. Each connection has
// a place for such a job beyond JobsMax. The returned function runs even if k has closed.
func (w *Workers) SubmitOwed(k *Conn, work func() (then func())) {
	w.start(&job{conn: k, pool: w, work: work, owed: true}, w.jobs.Add(1))
}

// start runs or queues a job. The second argument is the number of jobs, including this one.
func (w *Workers) start(j *job, jobs int64) {
	k := j.conn
	k.Jobs++
	if jobs > w.size {
		w.enqueue(j)
		return
	}
	w.server.working.Add(1)
	w.all.Add(1)
	k.loop.runner.add(j)
	if jobs == w.size {
		k.loop.runner.dispatch() // the batch cannot grow
	}
}

// count adds a job to w.jobs unless the queue is full, and returns the new number.
func (w *Workers) count() (jobs int64, counted bool) {
	for {
		before := w.jobs.Load()
		if before >= w.size+JobsMax {
			return before, false
		}
		if w.jobs.CompareAndSwap(before, before+1) {
			return before + 1, true
		}
	}
}

// enqueueResult passes a finished job back to the loop.
func (l *Loop) enqueueResult(j job) {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if !l.Inbox.Closed {
		l.Inbox.results = append(l.Inbox.results, j)
	}
}

// handleResults runs the completion callbacks of finished worker jobs, at most resultsTurn per
// call.
func (l *Loop) handleResults() {
	for range min(resultsTurn, len(l.results)-l.resultsHandled) {
		j := l.results[l.resultsHandled]
		l.results[l.resultsHandled] = job{}
		l.resultsHandled++
		if k := j.conn; k.State != Gone {
			l.now = k
			k.Jobs--
			j.then()
		} else if j.owed {
			j.then()
		}
	}
	if l.resultsHandled == len(l.results) {
		l.results, l.resultsHandled = l.results[:0], 0
	}
}
