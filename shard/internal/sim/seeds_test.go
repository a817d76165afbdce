package sim

import (
	"encoding/json"
	"flag"
	"fmt"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

var (
	seeds = flag.Int("sim.seeds", seedsDefault, "how many seeds TestSim runs")
	first = flag.Uint64("sim.first", 1, "the first seed")
	until = flag.String("sim.until", "", "stop TestSim after a failure that matches this `regular expression`")
)

// TestSim runs the seeds in order, as many at a time as -parallel allows.
func TestSim(t *testing.T) {
	if *seeds < 1 {
		t.Fatalf("-sim.seeds is %d: it must be at least 1", *seeds)
	}
	wanted, err := regexp.Compile(*until)
	if err != nil {
		t.Fatalf("-sim.until: %v", err)
	}
	var (
		found atomic.Bool
		mu    sync.Mutex // protects the following
		total = stats{}
		ran   int
	)
	forEachSeed(func(seed uint64) {
		if found.Load() {
			return
		}
		t.Run(seedName(seed), func(t *testing.T) {
			events, failure := runSeed(t, seed)
			if t.Failed() && *until != "" && wanted.MatchString(failure) {
				found.Store(true)
			}
			mu.Lock()
			defer mu.Unlock()
			total.add(events)
			ran++
		})
	})
	switch {
	case ran == 0:
		t.Errorf("-run selects none of the %d seeds from %d: set -sim.first", *seeds, *first)
	case *inProcess:
		encoded, _ := json.Marshal(total) // numbers always encode
		fmt.Printf("events: %s\n", encoded)
	case !t.Failed():
		t.Logf("%d seeds went through %v", ran, total)
		total.exercised(t, ran)
	}
}

// forEachSeed calls f on several goroutines. Unlike t.Parallel, it starts the seeds in order.
func forEachSeed(f func(seed uint64)) {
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
	for i := range uint64(*seeds) {
		next <- *first + i
	}
	close(next)
	all.Wait()
}

// eventsLine matches the line in which a seed's process reports its event counts.
var eventsLine = regexp.MustCompile(`(?m)^events: (.*)\n`)

// runSeed runs one seed of TestSim. If it fails the test, it also returns a text that contains the cause.
func runSeed(t *testing.T, seed uint64) (events stats, failure string) {
	if !delegates() {
		begin(t, seed)
		w := simulate(t, seed, sizes[seed%uint64(len(sizes))], (*world).run)
		return w.stats, fmt.Sprint(w.failed())
	}
	output, err := runSeedProcess(t, seed)
	if line := eventsLine.FindStringSubmatch(output); err == nil {
		err = json.Unmarshal([]byte(line[1]), &events)
	}
	output = eventsLine.ReplaceAllString(output, "")
	report(t, output, err)
	return events, output
}

func runSeedProcess(t *testing.T, seed uint64, flags ...string) (string, error) {
	flags = append(flags, fmt.Sprint("-sim.first=", seed), "-sim.seeds=1")
	return runProcess(t, "TestSim/"+seedName(seed), flags...)
}

// simulate runs a new world, and checks its history. That happens outside the bubble, because the simulated clock does
// not advance during computation, and the checker's timeout would never fire.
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
