package sim

import (
	"cmp"
	"fmt"
	"log/slog"
	"math"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// excerptLines is how much of the log a failed test prints, for when only its output is kept.
const excerptLines = 40

// openLog starts the run's log. A seed does not replay exactly (see the package comment), so the log is the evidence of
// a failure. It goes straight to a file, which then also survives a panic or a timeout.
func (w *world) openLog(t *testing.T) {
	f, err := os.CreateTemp("", fmt.Sprintf("throng-sim-%d-*.log", w.seed))
	if err != nil {
		t.Fatal(err)
	}
	w.logFile, w.log = f.Name(), slog.New(slog.NewTextHandler(f, &slog.HandlerOptions{Level: slog.LevelDebug}))
	t.Cleanup(func() {
		_ = f.Close()
		if !t.Failed() && !*keepLogs {
			_ = os.Remove(f.Name())
		} else if excerpt, err := w.completeLog(); err != nil {
			t.Logf("the log in %s is incomplete: %v", f.Name(), err)
		} else {
			t.Logf("the log of the run is in %s\n%s", f.Name(), excerpt)
		}
		w = nil // the parent test keeps this function alive until all seeds have run
	})
}

// logReplicas logs the topology and the Raft state of every running replica.
func (w *world) logReplicas() {
	topology := w.topology()
	w.log.Info("final topology", "topology", fmt.Sprintf("%+v", *topology))
	for _, n := range w.nodes {
		at, _ := n.running()
		for i := 0; at != nil && i < len(topology.Shards); i++ {
			if s, ok := at.Shards.Status(i); ok {
				w.log.Info("final replica", "machine", n.addr, "shard", i, "status", fmt.Sprintf("%+v", s))
			}
		}
	}
}

// bubbleStacks returns the stacks of the goroutines in the caller's synctest bubble. Other seeds run in other bubbles.
func bubbleStacks() string {
	all := make([]byte, 16<<20)
	stacks := strings.Split(string(all[:runtime.Stack(all, true)]), "\n\n")
	bubble := regexp.MustCompile(`synctest bubble \d+\b`)
	own := bubble.FindString(stacks[0])
	return strings.Join(slices.DeleteFunc(stacks, func(s string) bool { return bubble.FindString(s) != own }), "\n\n")
}

// completeLog merges the clients' operations into the log by simulated time, and appends the goroutines' stacks. It
// returns the lines that lead up to the violation, if there was one.
func (w *world) completeLog() (excerpt string, _ error) {
	const format = "2006-01-02T15:04:05.000Z07:00" // the time format of package slog
	text, err := os.ReadFile(w.logFile)
	if err != nil {
		return "", err
	}
	lines := slices.Collect(strings.Lines(string(text)))
	for _, o := range w.history {
		until := "never" // an operation with an unknown outcome has no end time
		if o.Return < math.MaxInt64 {
			until = time.Unix(0, o.Return).Format(format)
		}
		lines = append(lines, fmt.Sprintf("time=%s msg=operation client=%d until=%s %s\n",
			time.Unix(0, o.Call).Format(format), o.ClientId, until, describe(o.Input, o.Output)))
	}
	at := len("time=2006-01-02T15:04:05.000")
	slices.SortStableFunc(lines, func(a, b string) int {
		return cmp.Compare(a[:min(at, len(a))], b[:min(at, len(b))])
	})
	end := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "msg=violation") }) + 1
	return strings.Join(lines[max(0, end-excerptLines):end], ""),
		os.WriteFile(w.logFile, []byte(strings.Join(lines, "")+w.stacks), 0o600)
}

func TestFailedRunLeavesEvidence(t *testing.T) {
	var w *world
	synctest.Test(t, func(*testing.T) {
		w = newWorld(t, 1, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		c := w.newClient(1, newNumbers(1))
		c.create()
		w.await(settleWithin, w.unsettled)
		for range 2 * excerptLines {
			c.operate()
		}
		time.Sleep(time.Second)
		w.failIf(true, "planted failure")
		w.close()
	})
	excerpt, err := w.completeLog()
	if err != nil || !strings.HasSuffix(excerpt, "planted failure\"\n") ||
		strings.Count(excerpt, "\n") != excerptLines {
		t.Errorf("the excerpt does not lead up to the failure (%v):\n%s", err, excerpt)
	}
	text, _ := os.ReadFile(w.logFile)
	for _, want := range []string{"msg=operation", "final topology", "machine=machine-2 shard=0", "Serves:true",
		"TestFailedRunLeavesEvidence", "raft.(*Raft).runLeader"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the log lacks %q", want)
		}
	}
}
