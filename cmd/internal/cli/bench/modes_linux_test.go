package bench_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/netio/listen"
)

// A mode is a row of the table of benchmarks: one command line at its smallest size, and what its report must show.
// TestEveryModeHasARow keeps the table complete.
type mode struct {
	name string
	// args follows "throng bench". $DIR is an empty directory, $THRONG is the program, and setUp may add variables.
	args    string
	env     string // space-separated variables for --env
	sockets int    // if not zero, the open file limit allows only this many connections
	setUp   []func(*trial)

	// timed names the checks that depend on the wall clock. They must be in the report, but may fail, because a
	// starved machine fails them. The benchmark's package tests their verdicts with synthetic samples.
	timed    []string
	measured []string // metrics that must be positive
	checks   int      // if not zero, the number of checks
	targets  int      // if not zero, the number of targets
	verify   func(*trial)

	then *mode // optional; runs afterwards with the same variables and servers
}

func allModes() []mode {
	return slices.Concat(speedModes(), populationModes(), peerModes(), faultModes(), operationModes(),
		[]mode{smallCrash(), smallNemesis(), overload(), socialOnADatabase()})
}

func TestSpeedBenchmarks(t *testing.T) { runModes(t, speedModes(), populationModes(), peerModes()) }
func TestFaultBenchmarks(t *testing.T) { runModes(t, faultModes(), operationModes()) }

// TestSmallCrash and TestSmallNemesis can be selected without the rest of the table.
func TestSmallCrash(t *testing.T)   { runInParallel(t, smallCrash()) }
func TestSmallNemesis(t *testing.T) { runInParallel(t, smallNemesis()) }

// TestSocialOnADatabase is separate, so that make test-database does not run the rest of the table.
func TestSocialOnADatabase(t *testing.T) { runInParallel(t, socialOnADatabase()) }

// TestOverloadBenchmark is not parallel, because the benchmark first measures the machine's capacity.
func TestOverloadBenchmark(t *testing.T) { runMode(t, overload()) }

// turns limits the benchmarks that run at once. Some mostly wait, but others keep all cores busy.
var turns = make(chan struct{}, 4)

func runModes(t *testing.T, lists ...[]mode) {
	t.Parallel()
	for _, m := range slices.Concat(lists...) {
		t.Run(m.name, func(t *testing.T) { runInParallel(t, m) })
	}
}

func runInParallel(t *testing.T, m mode) {
	t.Parallel()
	turns <- struct{}{}
	t.Cleanup(func() { <-turns })
	runMode(t, m)
}

func runMode(t *testing.T, m mode) {
	if testing.Short() {
		t.Skip("starts real servers")
	}
	x := &trial{T: t, mode: m, vars: map[string]string{"DIR": t.TempDir(), "THRONG": program.Path(t)}}
	for _, step := range m.setUp {
		step(x)
	}
	for {
		x.run()
		if x.mode.verify != nil {
			x.mode.verify(x)
		}
		if t.Failed() {
			t.Fatalf("metrics: %v\ntargets: %+v\nnotes: %q", x.metrics, x.report.Targets, x.report.Notes)
		}
		if x.mode.then == nil {
			return
		}
		x.mode = *x.mode.then
	}
}

// A trial is the run of one mode.
type trial struct {
	*testing.T
	mode    mode
	vars    map[string]string
	report  report.Report
	metrics map[string]float64
}

func (x *trial) expand(text string) []string {
	words := strings.Fields(text)
	for i := range words {
		words[i] = os.Expand(words[i], func(name string) string { return x.vars[name] })
	}
	return words
}

// execute runs the mode's command line, which must leave no files behind.
func (x *trial) execute() (stdout []byte, stderr string, _ error) {
	dir := x.TempDir()
	args := slices.Concat([]string{"throng", "bench"}, x.expand(x.mode.args), []string{"--dir", dir, "-o", "json"})
	for _, variable := range x.expand(x.mode.env) {
		args = append(args, "--env", variable)
	}
	if x.mode.sockets > 0 {
		limit := fmt.Sprintf(`ulimit -n %d && exec "$@"`, x.mode.sockets+listen.FilesReserve)
		args = append([]string{"sh", "-c", limit, "sh"}, args...)
	}
	var out, progress bytes.Buffer
	cmd := exec.Command(args[0], args[1:]...)
	// BuildEnv suits a benchmark that compiles a server, but the servers need the usual garbage collector.
	cmd.Env = append(program.BuildEnv(), "GOGC=", "GOMEMLIMIT=")
	cmd.Stdout = &out
	cmd.Stderr = &progress
	wait, err := program.StartChild(cmd)
	program.Must(x, err)
	err = wait()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		x.Errorf("left behind: %v, %v", left, err)
	}
	return out.Bytes(), progress.String(), err
}

// run runs the benchmark, and checks its report against the row.
func (x *trial) run() {
	stdout, stderr, err := x.execute()
	x.report = report.Report{}
	if wrong := json.Unmarshal(stdout, &x.report); wrong != nil {
		x.Fatalf("no report: %v\n%s", errors.Join(err, wrong), stderr)
	}
	if x.report.OK != (err == nil) {
		x.Errorf("the report has ok=%t, but the command ended with %v", x.report.OK, err)
	}
	x.judgeChecks()
	x.judgeMetrics()
	if n := len(x.report.Targets); x.mode.targets > 0 && n != x.mode.targets {
		x.Errorf("%d targets, want %d", n, x.mode.targets)
	}
	if x.Failed() {
		x.Logf("progress:\n%s", stderr)
	}
}

func (x *trial) judgeChecks() {
	checks := x.report.Checks
	if len(checks) == 0 {
		x.Error("the benchmark checked nothing")
	} else if x.mode.checks > 0 && len(checks) != x.mode.checks {
		x.Errorf("want %d checks, got %+v", x.mode.checks, checks)
	}
	for _, name := range x.mode.timed {
		if !slices.ContainsFunc(checks, func(c report.Check) bool { return c.Name == name }) {
			x.Errorf("the check %q is missing", name)
		}
	}
	for _, check := range checks {
		if !check.OK && slices.Contains(x.mode.timed, check.Name) {
			x.Logf("not required: %s: %s", check.Name, check.Detail)
		} else if !check.OK {
			x.Errorf("%s: %s", check.Name, check.Detail)
		}
	}
}

func (x *trial) judgeMetrics() {
	external := strings.Contains(x.mode.args, onRunningServer)
	x.metrics = map[string]float64{}
	for _, m := range x.report.Metrics {
		x.metrics[m.Name] = m.Value
		switch {
		case m.Value >= 0:
		case m.Unit == "B": // a process may shrink while its memory growth is measured
		case m.Name == "throughput lost": // the difference of two noisy rates
		case strings.Contains(m.Name, "server CPU") && external: // unknown, so it is -1
		default:
			x.Errorf("%s is %g %s", m.Name, m.Value, m.Unit)
		}
	}
	for _, name := range x.mode.measured {
		x.want(x.metrics[name] > 0, "a measurement of "+name)
	}
}

// want fails the test unless the described condition holds.
func (x *trial) want(holds bool, what string) {
	x.Helper()
	if !holds {
		x.Error("want " + what)
	}
}

func (x *trial) wantMetric(name string, want float64) {
	x.Helper()
	if got := x.metrics[name]; got != want {
		x.Errorf("%s is %g, want %g", name, got, want)
	}
}

// target returns a target that the report must have.
func (x *trial) target(id string) report.Target {
	x.Helper()
	i := slices.IndexFunc(x.report.Targets, func(t report.Target) bool { return t.ID == id })
	if i < 0 {
		x.Fatalf("the target %s is missing from %+v; notes: %q", id, x.report.Targets, x.report.Notes)
	}
	return x.report.Targets[i]
}

// file returns the content of a file in $DIR, which must not be empty.
func (x *trial) file(name string) string {
	x.Helper()
	data, err := os.ReadFile(x.vars["DIR"] + "/" + name)
	if len(data) == 0 {
		x.Errorf("%s is empty: %v", name, err)
	}
	return string(data)
}

// product returns every prefix followed by every suffix.
func product(prefixes []string, suffixes ...string) (all []string) {
	for _, prefix := range prefixes {
		for _, suffix := range suffixes {
			all = append(all, prefix+suffix)
		}
	}
	return all
}
