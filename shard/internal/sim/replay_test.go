package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

var (
	replays   = flag.Int("sim.replays", len(sizes), "how many seeds TestReplay runs twice")
	disturbed = flag.Bool("sim.disturb", false, "take the CPU from the run at random moments")
)

// TestReplay checks that two runs of a seed have one log. The second keeps losing its CPU, as on a busy machine.
func TestReplay(t *testing.T) {
	if !delegates() {
		t.Skip("seeds replay only with go tool sim")
	}
	t.Parallel()
	for i := range uint64(*replays) {
		seed := *first + i
		t.Run(seedName(seed), func(t *testing.T) {
			t.Parallel()
			idle := logOf(t, seed)
			busy := logOf(t, seed, "-sim.disturb")
			if difference := firstDifference(idle, busy); difference != "" {
				t.Fatalf("two runs differ %s\nrerun: %s", difference, replayCommand(t.Name()))
			}
			t.Logf("both logs have %d bytes and the hash %s", len(idle), logHash(idle))
		})
	}
}

// logOf runs a seed and returns its log. A seed that fails must replay too.
func logOf(t *testing.T, seed uint64, flags ...string) string {
	dir := t.TempDir()
	output, runErr := runSeedProcess(t, seed, append(flags, "-sim.log", "-sim.dir="+dir)...)
	path := regexp.MustCompile(`the log of the run is in (.*\.log)`).FindStringSubmatch(output)
	if path == nil {
		t.Fatalf("the run left no log: %v\n%s", runErr, output)
	}
	log, err := os.ReadFile(path[1])
	if err != nil {
		t.Fatal(err)
	}
	return string(log)
}

func firstDifference(a, b string) string {
	linesA := append(strings.SplitAfter(a, "\n"), "the end")
	linesB := append(strings.SplitAfter(b, "\n"), "the end")
	for i := range min(len(linesA), len(linesB)) {
		if linesA[i] != linesB[i] {
			return fmt.Sprintf("from line %d:\n%s%s", i+1, linesA[i], linesB[i])
		}
	}
	return ""
}

// disturb competes with the bubble for the process's only CPU, for longer than a time slice of Go's scheduler.
func disturb() {
	for {
		time.Sleep(rand.N(300 * time.Millisecond))
		for began := time.Now(); time.Since(began) < 25*time.Millisecond; {
			_ = fmt.Sprint(rand.Int())
		}
	}
}
