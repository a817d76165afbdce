package host

import (
	"sync"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// goroutines tracks a replica's short-lived goroutines, so that shutdown can wait for them.
type goroutines struct {
	mu   sync.Mutex
	gone bool
	busy sync.WaitGroup
}

// start runs f on a new goroutine. It returns false without running f if shutdown has begun.
func (c *goroutines) start(f func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.gone {
		return false
	}
	c.busy.Go(f)
	return true
}

// wait prevents new goroutines from starting and waits for the running ones.
func (c *goroutines) wait() {
	c.mu.Lock()
	c.gone = true
	c.mu.Unlock()
	c.busy.Wait()
}

// worker is an on-demand goroutine that runs only while its group is led here or has work, which
// keeps idle replicas cheap.
type worker struct {
	wake chan struct{}

	mu   sync.Mutex
	here bool
}

func newWorker() worker { return worker{wake: make(chan struct{}, 1)} }

// call wakes the worker, starting it if necessary. It returns false if the replica is stopping.
func (w *worker) call(c *goroutines, work func()) bool {
	w.mu.Lock()
	if !w.here {
		w.here = c.start(work)
	}
	here := w.here
	w.mu.Unlock()
	w.kick()
	return here
}

// kick wakes the worker, if it is running, to check for work or exit.
func (w *worker) kick() { chans.Wake(w.wake) }

// leave reports whether the worker goroutine should exit, as decided by done. It calls done under
// the worker's lock, so that new work is either seen by done or starts a new goroutine.
func (w *worker) leave(done func() bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.here = !done()
	return !w.here
}
