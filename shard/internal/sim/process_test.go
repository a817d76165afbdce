package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/cryptotest"
	"time"
)

var (
	inProcess = flag.Bool("sim.inprocess", false,
		"do not start a process for the run, so that it can be profiled or debugged; needs GOMAXPROCS=1")
	wantedBug = flag.String("sim.bug", "", "the bug of bench/mutant that go tool sim plants")
	// plantedBug is the bug that this binary has. The linker sets it.
	plantedBug string

	until   *regexp.Regexp // the flag -sim.until
	stopped atomic.Bool    // a run has failed, and no more should start
)

// hungAfter is the real time after which a run's process is stopped, and prints its goroutines.
const hungAfter = time.Hour

func TestMain(m *testing.M) {
	flag.Func("sim.until", "stop after a failure that matches this `regular expression`", func(s string) (err error) {
		until, err = regexp.Compile(s)
		return err
	})
	flag.Parse()
	if err := checkFlags(); err != nil {
		fmt.Fprintln(os.Stderr, err)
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

func checkFlags() error {
	if *seeds < 0 {
		return fmt.Errorf("-sim.seeds is %d: it must not be negative", *seeds)
	}
	if *wantedBug != plantedBug {
		return fmt.Errorf("this build does not have the bug %q: use go tool sim", *wantedBug)
	}
	if *inProcess && runtime.GOMAXPROCS(0) != 1 {
		return errors.New("-sim.inprocess needs GOMAXPROCS=1")
	}
	if !filepath.IsAbs(*logDir) {
		return fmt.Errorf("-sim.dir is %q: it must be an absolute path", *logDir)
	}
	return os.MkdirAll(*logDir, 0o755)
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
func runProcess(t *testing.T, name string, seed uint64, flags ...string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), hungAfter)
	defer cancel()
	args := append(simFlags(), "-sim.inprocess", "-test.v", "-test.run="+exactly(name))
	cmd := exec.CommandContext(ctx, os.Args[0], append(args, flags...)...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOMEMLIMIT=off", "GODEBUG=")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return "", err
	}
	if ctx.Err() != nil {
		stopped.Store(true) // other runs might hang just as long
		err = fmt.Errorf("the run did not end within %v", hungAfter)
	}
	if err == nil && !strings.Contains(string(out), "--- PASS: "+name+" (") {
		err = fmt.Errorf("the process did not run %s", name)
	}
	output := framing.ReplaceAllString(string(out), "")
	return output + tidyLogs(seed, cmd.ProcessState.Pid(), output, err), err
}

// framing matches the lines that package testing adds to a test's messages.
var framing = regexp.MustCompile(`(?m)^ *(=== |--- |PASS$|FAIL$).*\n`)

// report passes on the result of a run's process.
func report(t *testing.T, output string, err error) {
	t.Helper()
	fmt.Fprint(t.Output(), output)
	if err != nil {
		t.Errorf("%v\nrerun: %s", err, replayCommand(t.Name()))
		stopIfWanted(output)
	}
}

func stopIfWanted(failure string) {
	if until != nil && until.MatchString(failure) {
		stopped.Store(true)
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
