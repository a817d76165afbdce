package conns

import (
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
)

type taskFunc func()

func (f taskFunc) run() { f() }

// TestRunnerNeverWaitsForBlockedTasks mixes quick and blocking tasks. Every task must start, and the loop must be woken
// for every result, while the blocking ones still wait. No goroutine may remain afterwards.
func TestRunnerNeverWaitsForBlockedTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var r runner
		var finished, collected, quick, all int
		r.post = func() {
			mu.Lock()
			collected = finished
			mu.Unlock()
			go r.dispatch()
		}
		expect := func(want int) {
			if synctest.Wait(); collected != want {
				t.Fatalf("the loop has collected %d results, want %d", collected, want)
			}
		}
		release, random := make(chan struct{}), rand.New(rand.NewPCG(1, 2))
		for range 500 {
			for range random.IntN(8) {
				blocks := random.IntN(3) == 0
				if all++; !blocks {
					quick++
				}
				r.add(taskFunc(func() {
					if blocks {
						<-release
					}
					mu.Lock()
					finished++
					mu.Unlock()
				}))
			}
			expect(quick)
		}
		close(release)
		if expect(all); len(r.idle) != idleRunnersMax {
			t.Errorf("%d goroutines are kept", len(r.idle))
		}
		r.close()
	})
}

// TestRunnerBatches checks that queued tasks share one turn, and still run if that turn never comes.
func TestRunnerBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := make(chan bool, 100)
		r := runner{post: func() { turns <- true }}
		var all sync.WaitGroup
		for range 10 {
			all.Add(1)
			r.add(taskFunc(all.Done))
		}
		if synctest.Wait(); len(turns) != 1 {
			t.Errorf("%d turns were requested", len(turns))
		}
		r.close()
		all.Wait()
	})
}
