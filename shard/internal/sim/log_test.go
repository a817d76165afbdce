package sim

import (
	"cmp"
	"crypto/sha256"
	"flag"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// excerptLines is how much of the log a failed test prints, for when only its output is kept.
const excerptLines = 40

var (
	keepLogs = flag.Bool("sim.log", false, "keep the logs of runs that pass, too")
	logDir   = flag.String("sim.dir", os.TempDir(), "the directory for logs")
	// logsOpened numbers this process's logs. os.CreateTemp would draw from the run's random numbers, more often if a
	// name is taken.
	logsOpened atomic.Int64
)

// openLog starts the run's log. It goes straight to a file, which then also survives a panic or a timeout.
func (w *world) openLog(t *testing.T) {
	name := fmt.Sprintf("throng-sim-%d-%d-%d-%d.log", w.seed, os.Getppid(), os.Getpid(), logsOpened.Add(1))
	w.logFile = filepath.Join(*logDir, name)
	f, err := os.Create(w.logFile)
	if err != nil {
		t.Fatal(err)
	}
	w.log = slog.New(slog.NewTextHandler(f, &slog.HandlerOptions{Level: slog.LevelDebug}))
	t.Cleanup(func() {
		_ = f.Close()
		if t.Failed() || *keepLogs {
			w.keepLog(t)
		} else if !*inProcess { // a test may still fail; see tidyLogs
			_ = os.Remove(w.logFile)
		}
		w = nil // the parent test keeps this function alive until all seeds have run
	})
}

// keepLog completes the log's file. The stacks get their own, because their addresses differ from run to run.
func (w *world) keepLog(t *testing.T) {
	lines, err := w.timeline()
	text := strings.Join(lines, "")
	if err == nil {
		err = os.WriteFile(w.logFile, []byte(text), 0o600)
	}
	if err == nil && w.stacks != "" {
		err = os.WriteFile(w.logFile+".stacks", []byte(w.stacks), 0o600)
	}
	if err != nil {
		t.Errorf("complete the log: %v", err)
	}
	fmt.Fprint(t.Output(), excerpt(lines))
	t.Logf("the log of the run is in %s, and has the hash %s", w.logFile, logHash(text))
}

// tidyLogs handles the logs of a run's process, which has ended. After a failure, it returns lines that name those
// missing from the output, as happens after a panic.
func tidyLogs(seed uint64, pid int, output string, failure error) (lines string) {
	paths, _ := filepath.Glob(filepath.Join(*logDir, fmt.Sprintf("throng-sim-%d-%d-%d-*.log", seed, os.Getpid(), pid)))
	for _, path := range paths {
		switch {
		case strings.Contains(output, path): // keepLog has kept it
		case failure == nil:
			_ = os.Remove(path)
		default:
			lines += "the nodes' logs are in " + path + "\n"
		}
	}
	return lines
}

// logHash returns the start of what sha256sum prints for a log.
func logHash(log string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(log))) }

// excerpt returns the lines that lead up to the violation, if there was one.
func excerpt(lines []string) string {
	end := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "msg=violation") }) + 1
	return strings.Join(lines[max(0, end-excerptLines):end], "")
}

// logReplicas logs the topology and the Raft state of every running replica.
func (w *world) logReplicas() {
	topology := *w.topology()
	topology.Table = nil // its address differs from run to run
	w.log.Info("final topology", "topology", fmt.Sprintf("%+v", topology))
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

// timeline returns the nodes' logs and the clients' operations, ordered by simulated time.
func (w *world) timeline() ([]string, error) {
	const format = "2006-01-02T15:04:05.000Z07:00" // the time format of package slog
	text, err := os.ReadFile(w.logFile)
	if err != nil {
		return nil, err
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
	return lines, nil
}

func TestFailedRunLeavesEvidence(t *testing.T) {
	parallel(t)
	inBubble(t, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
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

		lines, err := w.timeline()
		last := excerpt(lines)
		if err != nil || !strings.HasSuffix(last, "planted failure\"\n") || strings.Count(last, "\n") != excerptLines {
			t.Errorf("the excerpt does not lead up to the failure (%v):\n%s", err, last)
		}
		text := strings.Join(lines, "") + w.stacks
		for _, want := range []string{"msg=operation", "final topology", "machine=machine-2 shard=0", "Serves:true",
			"TestFailedRunLeavesEvidence", "raft.(*Raft).runLeader"} {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing from the log and the stacks", want)
			}
		}
	})
}
