package sim

import (
	"testing"
	"testing/synctest"
	"time"
)

// withCluster runs f for each seed, on a healthy cluster that takes no snapshots, has no latency, and whose leaders are
// balanced.
func withCluster(t *testing.T, of size, f func(*world), setUp ...func(*world)) {
	inBubble(t, func(t *testing.T, seed uint64) { runCluster(t, seed, of, f, setUp...) })
}

// runCluster is one run of withCluster. Call it in a bubble.
func runCluster(t *testing.T, seed uint64, of size, f func(*world), setUp ...func(*world)) {
	w := newWorld(t, seed, of)
	w.calm = true
	for _, f := range setUp {
		f(w)
	}
	go w.net.run()
	for _, n := range w.nodes {
		n.start()
	}
	time.Sleep(10 * time.Second)
	w.await(settleWithin, w.unsettled)
	time.Sleep(20 * time.Second) // the leaders are balanced in rounds of two seconds
	w.net.setWeather(0, 1)
	if w.failed() == nil {
		f(w)
	}
	w.close()
	time.Sleep(time.Minute) // idle workers exit
	if err := w.failed(); err != nil {
		t.Error(err)
	}
}

// inBubble runs f on a simulated clock, for each seed. f may run in another process, so it must make all its checks
// itself.
func inBubble(t *testing.T, f func(t *testing.T, seed uint64)) { inBubbles(t, 1, f) }

// inBubbles is like inBubble, for a scenario that usually needs several seeds.
func inBubbles(t *testing.T, usual int, f func(t *testing.T, seed uint64)) {
	withSeeds(t, usual, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { f(t, seed) })
	})
}

// withSeeds is like inBubbles, but leaves it to f to start the bubble. Each seed is a parallel subtest.
func withSeeds(t *testing.T, usual int, f func(t *testing.T, seed uint64)) {
	for _, seed := range chosenSeeds(usual) {
		t.Run(seedName(seed), func(t *testing.T) {
			parallel(t)
			if stopped.Load() {
				t.Skip("an earlier failure has stopped the tests")
			}
			if !delegates() {
				begin(t, seed)
				f(t, seed)
				return
			}
			output, err := runProcess(t, t.Name(), seed)
			report(t, output, err)
		})
	}
}
