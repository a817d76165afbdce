package sim

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"regexp"
	"sync"
	"testing"
	"testing/synctest"
)

var (
	seeds = flag.Int("sim.seeds", 0, "how many seeds each test runs; 0 for its usual number")
	first = flag.Uint64("sim.first", 1, "the first seed")
)

// chosenSeeds returns the seeds that the flags select for a test. Without -sim.seeds, it runs its usual number.
func chosenSeeds(usual int) (chosen []uint64) {
	for i := range cmp.Or(*seeds, usual) {
		chosen = append(chosen, *first+uint64(i))
	}
	return chosen
}

// TestSim runs the seeds in order, as many at a time as -parallel allows.
func TestSim(t *testing.T) {
	chosen := chosenSeeds(seedsDefault)
	var (
		mu    sync.Mutex // protects the following
		total = stats{}
		ran   int
	)
	forEachSeed(chosen, func(seed uint64) {
		if stopped.Load() {
			return
		}
		t.Run(seedName(seed), func(t *testing.T) {
			events := runSeed(t, seed)
			mu.Lock()
			defer mu.Unlock()
			total.add(events)
			ran++
		})
	})
	switch {
	case stopped.Load():
	case ran == 0:
		t.Errorf("-run selects none of the %d seeds from %d: set -sim.first", len(chosen), *first)
	case *inProcess:
		encoded, _ := json.Marshal(total) // numbers always encode
		fmt.Printf("events: %s\n", encoded)
	case !t.Failed():
		t.Logf("%d seeds went through %v", ran, total)
		total.exercised(t, ran)
	}
}

// forEachSeed calls f on several goroutines. Unlike t.Parallel, it starts the seeds in order.
func forEachSeed(chosen []uint64, f func(seed uint64)) {
	workers := flag.Lookup("test.parallel").Value.(flag.Getter).Get().(int)
	next := make(chan uint64)
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for seed := range next {
				f(seed)
			}
		})
	}
	for _, seed := range chosen {
		next <- seed
	}
	close(next)
	all.Wait()
}

// eventsLine matches the line in which a seed's process reports its event counts.
var eventsLine = regexp.MustCompile(`(?m)^events: (.*)\n`)

// runSeed runs one seed of TestSim, and returns its event counts.
func runSeed(t *testing.T, seed uint64) (events stats) {
	if !delegates() {
		begin(t, seed)
		w := simulate(t, seed, sizes[seed%uint64(len(sizes))], (*world).run)
		if err := w.failed(); err != nil {
			stopIfWanted(err.Error())
		}
		return w.stats
	}
	output, err := runSeedProcess(t, seed)
	if err == nil {
		counts := eventsLine.FindStringSubmatch(output)[1]
		err = json.Unmarshal([]byte(counts), &events)
	}
	report(t, eventsLine.ReplaceAllString(output, ""), err)
	return events
}

func runSeedProcess(t *testing.T, seed uint64, flags ...string) (string, error) {
	flags = append(flags, fmt.Sprint("-sim.first=", seed), "-sim.seeds=1")
	return runProcess(t, "TestSim/"+seedName(seed), seed, flags...)
}

// simulate runs a new world, and then checks its history.
func simulate(t *testing.T, seed uint64, of size, run func(*world)) (w *world) {
	synctest.Test(t, func(*testing.T) {
		w = newWorld(t, seed, of)
		run(w)
	})
	w.linearizable()
	if err := w.failed(); err != nil {
		t.Error(err)
	}
	return w
}
