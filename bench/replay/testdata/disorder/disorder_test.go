//go:build replay

// Package disorder prints a hash of everything that Go leaves to chance.
package disorder

import (
	"context"
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

var seed = flag.Uint64("seed", 1, "the seed")

func TestDisorder(t *testing.T) {
	runtime.SeedBubbles(*seed, 200)
	go func() { // a goroutine outside the bubble must have no influence
		for range time.Tick(time.Millisecond) {
			rand.Int()
		}
	}()
	for _, source := range []struct {
		name string
		run  func(w io.Writer, worker int)
	}{{"rand", draw}, {"maps", iterate}, {"select", choose}, {"timers", sleep}, {"mutex", contend}, {"pool", reuse}} {
		hash := fnv.New64()
		synctest.Test(t, func(*testing.T) {
			var all sync.WaitGroup
			for worker := range 300 { // more than an ordinary run queue holds
				all.Go(func() { source.run(hash, worker) })
			}
			all.Wait()
		})
		fmt.Println(source.name, hash.Sum64(), runtime.BubbleSteps())
	}
}

func draw(w io.Writer, _ int) { fmt.Fprint(w, rand.Int()) }

func iterate(w io.Writer, _ int) {
	type pair struct {
		string
		*int
	}
	iterateBy(w, func(i int) string { return fmt.Sprint(i) })
	iterateBy(w, func(i int) *int { return &i })
	iterateBy(w, func(i int) pair { return pair{"", &i} })
	ctx, cancel := context.WithCancel(context.Background())
	for i := range 20 {
		context.AfterFunc(ctx, func() { fmt.Fprint(w, i) })
	}
	cancel()
}

func iterateBy[K comparable](w io.Writer, key func(int) K) {
	m := map[K]int{}
	for i := range 50 {
		m[key(i)] = i
	}
	for _, i := range m {
		fmt.Fprint(w, i)
	}
}

func choose(w io.Writer, _ int) {
	c := make(chan int, 1)
	select {
	case c <- 1:
	case c <- 2:
	}
	fmt.Fprint(w, <-c)
}

func sleep(w io.Writer, worker int) {
	time.Sleep(time.Second)
	fmt.Fprint(w, worker)
}

var mu sync.Mutex

// contend takes enough real time for preemption and for starvation mode.
func contend(w io.Writer, worker int) {
	for range 3 {
		mu.Lock()
		runtime.Gosched()
		fmt.Fprint(w, worker)
		mu.Unlock()
		_ = syscall.Getppid()
		for range 10_000 {
			rand.Int()
		}
	}
}

var pool = sync.Pool{New: func() any { return new([1 << 16]byte) }}

// reuse shows when the garbage collector empties a pool.
func reuse(w io.Writer, _ int) {
	for range 5 {
		b := pool.Get().(*[1 << 16]byte)
		b[0]++
		fmt.Fprint(w, b[0])
		time.Sleep(rand.N(time.Second))
		pool.Put(b)
		time.Sleep(rand.N(time.Minute))
	}
}
