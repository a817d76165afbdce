package call

import (
	"fmt"
	"runtime/debug"
	"sync"
)

const (
	// eachAtOnce is the concurrency of Each. It is low so that a few large requests cannot use up
	// the node's limit on concurrent calls.
	eachAtOnce = 4
	// slotsAtOnce is the concurrency of work on many slots. Asking them one by one takes
	// Slots/slotsAtOnce round trips, which must fit within a timeout even if nodes are far apart.
	slotsAtOnce = 32
)

// Each calls f for each index from 0 to n-1, with limited concurrency. After an error it starts no
// more calls and returns the error. A panic in f is raised again in the caller's goroutine.
func Each(n int, f func(i int) error) error { return each(n, eachAtOnce, f) }

func each(n, atOnce int, f func(i int) error) error {
	switch n {
	case 0:
		return nil
	case 1:
		return f(0)
	}
	var all sync.WaitGroup
	var state struct {
		sync.Mutex
		next  int
		err   error
		panic any
	}
	take := func() (i int, is bool) {
		state.Lock()
		defer state.Unlock()
		state.next++
		return state.next - 1, state.next <= n && state.err == nil && state.panic == nil
	}
	one := func(i int) {
		defer func() {
			if cause := recover(); cause != nil {
				state.Lock()
				defer state.Unlock()
				state.panic = fmt.Sprintf("%v\n%s", cause, debug.Stack())
			}
		}()
		if err := f(i); err != nil {
			state.Lock()
			defer state.Unlock()
			state.err = err
		}
	}
	for range min(n, atOnce) {
		all.Go(func() {
			for i, is := take(); is; i, is = take() {
				one(i)
			}
		})
	}
	all.Wait()
	if state.panic != nil {
		panic(state.panic)
	}
	return state.err
}
