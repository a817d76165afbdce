//go:build unix

package suite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// program imitates throng bench. It prints a passing report, a failing report, or none.
const program = `#!/bin/sh
case "$*" in
"bench peer redis --rounds 5 --only T3 --redis r --beside v -o json")
  echo '{"checks": [{"name": "<b>", "ok": true}],
  "metrics": [{"name": "rate", "value": 3000, "unit": "1/s"}],
  "peers": [{"name": "redis", "metrics": [{"name": "rate", "value": 7}]}],
  "targets": [{"id": "T3", "value": 6, "want": "≥ 2 ×", "met": true, "limit": 2, "runs": [2, 6, 99]}]}';;
"bench boards --nodes 3 --baseline "*"/old -o json") echo '{"notes": ["a caveat"]}';;
"bench rolling -o json") echo '{"checks": [{"name": "whole", "detail": "1 lost"}]}'; exit 1;;
*) echo begun >&2; echo "no room" >&2; exit 1;;
esac`

// oldProgram imitates the baseline, which must get neither --beside nor --baseline.
const oldProgram = `#!/bin/sh
case "$*" in
"bench peer redis --rounds 5 --only T3 --redis r -o json")
  echo '{"ok": true, "metrics": [{"name": "rate", "value": 4000, "unit": "1/s"}]}';;
"bench boards --nodes 3 -o json") echo '{"ok": true}';;
"bench failover -o json") echo '{"ok": false}'; exit 1;;
*) echo "unknown command" >&2; exit 2;;
esac`

// The report and the page include every benchmark, even after one has failed.
func TestRun(t *testing.T) {
	dir := t.TempDir()
	o := Options{Only: []string{"T3", "T12", "T13", "T14"}, Redis: "r", Valkey: "v",
		Baseline: filepath.Join(dir, "old"), Report: filepath.Join(dir, "new")}
	var c runner.Config
	c.Program = filepath.Join(dir, "throng")
	if err := errors.Join(os.WriteFile(c.Program, []byte(program), 0o700),
		os.WriteFile(o.Baseline, []byte(oldProgram), 0o700)); err != nil {
		t.Fatal(err)
	}
	r, err := runner.Do(t.Context(), "all", c, o.Run)
	if err != nil || r.OK || len(r.Checks) != 4 || len(r.Targets) != 2 || r.Metrics[0].Name != "peer: rate" {
		t.Fatalf("%+v, %v", r, err)
	}
	page, err := os.ReadFile(filepath.Join(o.Report, "index.html"))
	for _, want := range []string{"A check did not hold", "throng bench peer redis --rounds", "a caveat", "&lt;b&gt;",
		`3,000<td class="n">7`, `<circle cx="150"`, "exit status 1: no room", "1 lost", `href="rolling.json"`,
		"WORSE than the baseline: peer: rate, from 4,000 to 3,000 1/s", "the baseline failed a check in failover",
		"exit status 2: unknown command"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %s: %v", want, err)
		}
	}
	if _, err := os.Stat(filepath.Join(o.Report, "rolling.json")); err != nil {
		t.Error(err)
	}
}

// interruptedProgram passes each benchmark, and echoes its arguments in a note. The benchmark that replaces %s
// never ends.
const interruptedProgram = `#!/bin/sh
case "$*" in
"bench %s"*) echo hanging >&2; exec sleep 600;;
*) echo '{"ok": true, "targets": [{"id": "T0"}], "notes": ["'"$*"'"]}';;
esac`

// interrupter cancels a run when its progress shows that interruptedProgram hangs.
type interrupter context.CancelFunc

func (cancel interrupter) Write(progress []byte) (int, error) {
	if strings.Contains(string(progress), "hanging") {
		cancel()
	}
	return len(progress), nil
}

func TestInterruptedFullRunKeepsItsResults(t *testing.T) {
	dir := t.TempDir()
	o := Options{Full: true, Nakama: "/my games/nakama", Report: filepath.Join(dir, "report")}
	var c runner.Config
	c.Program = filepath.Join(dir, "throng")
	c.Dir = dir
	long := o.longParts()
	script := fmt.Sprintf(interruptedProgram, strings.Join(long[len(long)-1].Args, " "))
	if err := os.WriteFile(c.Program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c.Progress = interrupter(interrupt)
	if _, err := runner.Do(ctx, "all", c, o.Run); err == nil {
		t.Error("an interrupted run succeeded")
	}
	page, err := os.ReadFile(filepath.Join(o.Report, "index.html"))
	all := len(parts()) + len(long)
	for _, want := range []string{fmt.Sprintf("Only %d of %d benchmarks", all-1, all),
		"all --full --nakama PATH --report", "<td>T0<", "<td>million: T0<",
		"playing: bench scale --population playing --nakama /my games/nakama --dir " + dir,
		"--report " + filepath.Join(o.Report, "nakama")} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %s: %v", want, err)
		}
	}
}

// The HTML report plots a result that beats its target to the right of the target, whether the target is an upper or a
// lower bound.
func TestBetterIsRight(t *testing.T) {
	r := report.New("")
	r.AtLeast("", 9, 3, "")
	r.AtLeast("", 0, 3, "")
	r.AtMost("", 1, 3, "")
	r.AtMost("", 3, 3, "")
	r.AtMost("", 0, 0, "")
	r.AtMost("", 1, 0, "")
	r.AtMost("", -1, 3, "")
	for i, want := range []float64{300, 0, 300, 150, 150, 0, 0} {
		if x := r.Targets[i]; place(x, x.Value) != want {
			t.Errorf("%+v is at %g, want %g", x, place(x, x.Value), want)
		}
	}
}
