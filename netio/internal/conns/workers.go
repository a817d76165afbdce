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
}

// Workers limits how many jobs of one kind run at once. The goroutines belong to the loops.
type Workers struct {
	server *Server
	queue  chan *job
	all    sync.WaitGroup
	size   int64 // how many jobs may run at once
	// jobs counts the running and queued jobs. A job is counted just before it enters the queue,
	// and its place passes on just before the next job leaves the queue.
	jobs atomic.Int64
}

// NewWorkers returns a pool that runs up to n jobs at once.
func (s *Server) NewWorkers(n int) *Workers {
	return &Workers{server: s, queue: make(chan *job, JobsMax+n), size: int64(n)}
}

// Waiting returns the number of queued jobs.
func (w *Workers) Waiting() int { return len(w.queue) }

// Wait waits for the running jobs. Call it after the event loops have stopped.
func (w *Workers) Wait() { w.all.Wait() }

// next returns the queued job that takes the place of a finished one, or nil.
func (w *Workers) next() *job {
	if w.jobs.Add(-1) >= w.size && w.server.running.Err() == nil {
		return <-w.queue
	}
	w.server.working.Add(-1)
	w.all.Done()
	return nil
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
		e := fault.New(fault.ResourceExhausted, "the server's worker queue is full: retry later")
		e.Retry = 100 * time.Millisecond
		return e
	}
	k.Jobs++
	j := &job{conn: k, pool: w, work: work}
	if jobs > w.size {
		w.queue <- j // never blocks
		return nil
	}
	w.server.working.Add(1)
	w.all.Add(1)
	k.loop.runner.add(j)
	if jobs == w.size {
		k.loop.runner.dispatch() // the batch cannot grow
	}
	return nil
}

// count adds a job to w.jobs unless the queue is full, and returns the new number.
func (w *Workers) count() (jobs int64, counted bool) {
	for {
		before := w.jobs.Load()
		if before >= int64(cap(w.queue)) {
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
		}
	}
	if l.resultsHandled == len(l.results) {
		l.results, l.resultsHandled = l.results[:0], 0
	}
}
