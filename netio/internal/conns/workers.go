package conns

import (
	"runtime/debug"
	"sync"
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

	mu   sync.Mutex
	free int // how many more jobs may run
}

// NewWorkers returns a pool that runs up to n jobs at once.
func (s *Server) NewWorkers(n int) *Workers {
	return &Workers{server: s, queue: make(chan *job, JobsMax), free: n}
}

// Waiting returns the number of queued jobs.
func (w *Workers) Waiting() int { return len(w.queue) }

// Wait waits for the running jobs. Call it after the event loops have stopped.
func (w *Workers) Wait() { w.all.Wait() }

// next returns the queued job that takes the place of a finished one, or nil.
func (w *Workers) next() *job {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.queue) > 0 && w.server.running.Err() == nil {
		return <-w.queue
	}
	w.free++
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
	j := &job{conn: k, pool: w, work: work}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.free > 0 {
		w.free--
		k.Jobs++
		w.server.working.Add(1)
		w.all.Add(1)
		if k.loop.runner.add(j); w.free == 0 {
			k.loop.runner.dispatch() // the batch cannot grow
		}
		return nil
	}
	select {
	case w.queue <- j:
		k.Jobs++
		return nil
	default:
		e := fault.New(fault.ResourceExhausted,
			"the server's worker queue is full: retry later")
		e.Retry = 100 * time.Millisecond
		return e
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
