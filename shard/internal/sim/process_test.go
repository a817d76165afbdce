package sim

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"
)

var (
	inProcess = flag.Bool("sim.inprocess", false,
		"do not start a process for the run, so that it can be profiled or debugged; needs GOMAXPROCS=1")
	wantedBug = flag.String("sim.bug", "", "the bug of bench/mutant that go tool sim plants")
	// plantedBug is the bug that this binary has. The linker sets it.
	plantedBug string
)

// hungAfter is the real time after which a run's process is stopped, and prints its goroutines.
const hungAfter = time.Hour

func TestMain(m *testing.M) {
	flag.Parse()
	if *wantedBug != plantedBug {
		fmt.Fprintf(os.Stderr, "this build does not have the bug %q: use go tool sim\n", *wantedBug)
		os.Exit(2)
	}
	if replayable {
		time.Local = time.UTC
	} else {
		fmt.Println("this is Go's ordinary runtime, so seeds do not replay; see go tool sim -h")
	}
	if *disturbed && *inProcess {
		go disturb()
	}
	m.Run()
}

// inBubble runs f on a simulated clock, as a parallel subtest that the seed determines. f may run in another process,
// so it must make all its checks itself.
func inBubble(t *testing.T, seed uint64, f func(*testing.T)) {
	withSeed(t, seed, func(t *testing.T) { synctest.Test(t, f) })
}

// withSeed is like inBubble, but leaves it to f to start the bubble.
func withSeed(t *testing.T, seed uint64, f func(*testing.T)) {
	t.Run(seedName(seed), func(t *testing.T) {
		parallel(t)
		if !delegates() {
			begin(t, seed)
			f(t)
			return
		}
		output, err := runProcess(t, t.Name())
		report(t, output, err)
	})
}

func seedName(seed uint64) string { return fmt.Sprintf("seed=%d", seed) }

// delegates reports whether each run gets a process of its own. Earlier runs then leave no state behind, and a panic
// ends only one run.
func delegates() bool { return replayable && !*inProcess }

// parallel is t.Parallel, except in the process of a single run, which replaces crypto/rand.
func parallel(t *testing.T) {
	if !*inProcess {
		t.Parallel()
	}
}

// begin prepares this process for a run.
func begin(t *testing.T, seed uint64) {
	if replayable {
		seedRuntime(seed)
		cryptotest.SetGlobalRandom(t, seed)
		return
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("a run on Go's ordinary runtime cannot be replayed; this tries its seed with another schedule:\n%s",
				replayCommand(t.Name()))
		}
	})
}

// runProcess runs the named test in a new process, and returns its messages.
func runProcess(t *testing.T, name string, flags ...string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), hungAfter)
	defer cancel()
	args := append(simFlags(), "-sim.inprocess", "-test.v", "-test.run="+exactly(name))
	cmd := exec.CommandContext(ctx, os.Args[0], append(args, flags...)...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOMEMLIMIT=off", "GODEBUG=")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	out, err := cmd.CombinedOutput()
	if err == nil && !strings.Contains(string(out), "--- PASS: "+name+" (") {
		err = fmt.Errorf("the process did not run %s", name)
	}
	return framing.ReplaceAllString(string(out), ""), err
}

// framing matches the lines that package testing adds to a test's messages.
var framing = regexp.MustCompile(`(?m)^ *(=== |--- |PASS$|FAIL$).*\n`)

// report passes on the result of a run's process.
func report(t *testing.T, output string, err error) {
	t.Helper()
	fmt.Fprint(t.Output(), output)
	if err != nil {
		t.Errorf("%v\nrerun: %s", err, replayCommand(t.Name()))
	}
}

// replayCommand returns the shell command that repeats a run.
func replayCommand(name string) string {
	quoted := "'" + strings.ReplaceAll(exactly(name), "'", `'\''`) + "'"
	return strings.Join(append([]string{"go tool sim -run", quoted}, simFlags()...), " ")
}

// exactly returns the value of -run that selects only the named test.
func exactly(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

// simFlags returns the given flags that affect a single run.
func simFlags() (given []string) {
	flag.Visit(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "sim.") && f.Name != "sim.until" {
			given = append(given, "-"+f.Name+"="+f.Value.String())
		}
	})
	return given
}
