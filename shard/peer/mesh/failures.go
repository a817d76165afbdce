package mesh

import (
	"sync"

	"github.com/thronggrid/throng/shard/peer"
)

// failures runs the callbacks of calls that could not be sent. It uses a separate goroutine,
// because the caller may hold a lock that the callback needs.
type failures struct {
	mu struct {
		sync.Mutex
		waiting []failure
		running bool
	}
	running sync.WaitGroup
}

type failure struct {
	done peer.Done
	err  error
}

func (f *failures) add(done peer.Done, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.waiting = append(f.mu.waiting, failure{done, err})
	if !f.mu.running {
		f.mu.running = true
		f.running.Go(f.run)
	}
}

func (f *failures) addAll(calls map[uint64]peer.Done, err error) {
	for _, done := range calls {
		f.add(done, err)
	}
}

func (f *failures) run() {
	for {
		f.mu.Lock()
		now := f.mu.waiting
		f.mu.waiting = nil
		f.mu.running = len(now) > 0
		f.mu.Unlock()
		if len(now) == 0 {
			return
		}
		for _, w := range now {
			w.done(nil, w.err)
		}
	}
}

// wait blocks until the callbacks of all failed calls have run.
func (f *failures) wait() { f.running.Wait() }
