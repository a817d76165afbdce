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
	// work runs on a worker goroutine. The function that it returns then runs on the loop, unless
	// the connection has closed.
	work func() (then func())
	then func()
}

// Workers is a pool of goroutines that run jobs.
type Workers struct {
	running <-chan struct{} // closed when the workers should exit
	queue   chan job
	all     sync.WaitGroup

	mu        sync.Mutex
	unstarted int // goroutines that may still be started
	free      int // idle goroutines; negative if jobs are queued
}

// idleWorkers is how many goroutines a pool keeps after a burst of jobs.
const idleWorkers = 256

// NewWorkers returns a pool of up to n goroutines, which are started as they are needed.
func (s *Server) NewWorkers(n int) *Workers {
	return &Workers{running: s.running.Done(), queue: make(chan job, JobsMax), unstarted: n}
}

// Waiting returns the number of queued jobs.
func (w *Workers) Waiting() int { return len(w.queue) }

// Wait waits for the workers, which exit when the event loops stop.
func (w *Workers) Wait() { w.all.Wait() }

func (w *Workers) run(j job) {
	for {
		j.run()
		if !w.keep() {
			return
		}
		select {
		case j = <-w.queue:
		case <-w.running:
			return
		}
	}
}

// keep reports whether a goroutine that has finished a job should wait for another.
func (w *Workers) keep() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.free >= idleWorkers {
		w.unstarted++
		return false
	}
	w.free++
	return true
}

// run executes the job on a worker and passes the result to the connection's event loop.
func (j job) run() {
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
		k.loop.enqueueResult(j)
	}()
	j.then = j.work()
}

// Submit runs the callback on a worker. The function that the callback returns then runs on k's
// loop, if k is still open. If the queue is full, Submit returns an error for the client.
func (w *Workers) Submit(k *Conn, work func() (then func())) error {
	j := job{conn: k, work: work}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.free <= 0 && w.unstarted > 0 {
		w.unstarted--
		k.Jobs++
		w.all.Go(func() { w.run(j) })
		return nil
	}
	select {
	case w.queue <- j:
		w.free--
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
		l.PostTurn()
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
