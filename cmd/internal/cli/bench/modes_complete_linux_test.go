package bench_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/bench/suite"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/bench"
)

// withoutRow gives the reason for each flag, or value of a flag, that no row of the table runs.
var withoutRow = map[string]string{
	"all --full":                   fullSize,
	"all --nakama":                 fullSize,
	"all --only":                   fullSize,
	"all --redis":                  fullSize,
	"all --valkey":                 fullSize,
	"nemesis --break":              "each bug needs its own server: suite mutants-nemesis runs TestPlantedBugIsFound",
	"peer nakama --go":             realNakama,
	"peer nakama --only=echo-go":   realNakama,
	"peer nakama --only=script-go": realNakama,
	"peer nakama --write-modules":  "prints no report: runningNakama uses it",
	"scale --machine":              twoMachines,
	"scale --machines":             twoMachines,
}

const (
	fullSize    = "runs other benchmarks at their full size: TestCommandLinesOfAll checks how it calls them"
	realNakama  = "builds a Go plugin, which only a real Nakama can load"
	twoMachines = "needs two runs at once: see TestLoadMachines in bench/perf/scale"
)

// sameAs maps the commands that differ from another only in their defaults.
var sameAs = map[string]string{"peer valkey": "peer redis", "peer keydb": "peer redis"}

// TestEveryModeHasARow fails if a benchmark, a flag or a value that a flag offers is in no row of the table. A switch
// must also be off in some row, and --nodes must select both a single node and a cluster.
func TestEveryModeHasARow(t *testing.T) {
	covered := map[string]bool{}
	for _, m := range allModes() {
		for row := &m; row != nil; row = row.then {
			cover(t, covered, strings.Fields(row.args))
		}
	}
	unused := maps.Clone(withoutRow)
	for _, cmd := range benchmarks(bench.New()) {
		for _, name := range modesOf(cmd) {
			if covered[name] {
				continue
			}
			flag, _, _ := strings.Cut(name, "=")
			if withoutRow[name] == "" && withoutRow[flag] == "" {
				t.Errorf("no row runs 'throng bench %s': add one, or a reason to withoutRow", name)
			}
			delete(unused, name)
			delete(unused, flag)
		}
	}
	for name := range unused {
		t.Errorf("%q has a row or does not exist: remove it from withoutRow", name)
	}
}

// benchmarks returns the visible commands under parent that run something.
func benchmarks(parent *cobra.Command) (all []*cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.HasSubCommands() {
			all = append(all, benchmarks(cmd)...)
		} else if !cmd.Hidden {
			all = append(all, cmd)
		}
	}
	return all
}

func nameOf(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "bench ") }

// eachFlag visits a benchmark's flags, except those that every row gets. The names are like "crash --power".
func eachFlag(cmd *cobra.Command, visit func(name string, f *pflag.Flag)) {
	command := nameOf(cmd)
	if other, found := sameAs[command]; found {
		command = other
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "dir" && f.Name != "env" && f.Name != "output" {
			visit(command+" --"+f.Name, f)
		}
	})
}

// modesOf returns all that the rows of a benchmark must cover.
func modesOf(cmd *cobra.Command) []string {
	modes := []string{nameOf(cmd)}
	eachFlag(cmd, func(name string, f *pflag.Flag) {
		modes = append(modes, name)
		for _, value := range offered(cmd, f) {
			modes = append(modes, name+"="+value)
		}
	})
	return modes
}

// offered returns the values of a flag that select different code.
func offered(cmd *cobra.Command, f *pflag.Flag) []string {
	if f.Value.Type() == "bool" {
		return []string{"true", "false"}
	}
	if f.Name == "nodes" && isSingle(f.DefValue) {
		return []string{"single", "cluster"}
	}
	complete, found := cmd.GetFlagCompletionFunc(f.Name)
	if !found {
		return nil
	}
	values, _ := complete(cmd, nil, "")
	return values
}

func isSingle(nodes string) bool { return nodes == "0" || nodes == "1" }

// cover adds the modes that a row's arguments run.
func cover(t *testing.T, covered map[string]bool, args []string) {
	cmd, rest, err := bench.New().Find(args)
	program.Must(t, err)
	given := map[string]string{}
	program.Must(t, cmd.Flags().ParseAll(rest, func(f *pflag.Flag, value string) error {
		given[f.Name] = value
		return nil
	}))
	covered[nameOf(cmd)] = true
	eachFlag(cmd, func(name string, f *pflag.Flag) {
		text, isGiven := given[f.Name]
		if isGiven {
			covered[name] = true
		} else {
			text = strings.Trim(f.DefValue, "[]")
		}
		for _, value := range selected(cmd, f, text, given) {
			covered[name+"="+value] = true
		}
	})
}

// selected returns the offered values that a flag's text selects, among the given flags.
func selected(cmd *cobra.Command, f *pflag.Flag, text string, given map[string]string) []string {
	switch {
	case f.Name == "nodes" && isSingle(text):
		return []string{"single"}
	case f.Name == "nodes":
		return []string{"cluster"}
	case f.Name == "protocol" && text == "":
		return []string{"binary"}
	case f.Name == "only" && text == "": // all workloads, but those in Go only with --go
		return slices.DeleteFunc(slices.Clone(offered(cmd, f)),
			func(name string) bool { return strings.HasSuffix(name, "-go") && given["go"] == "" })
	}
	return strings.Split(text, ",")
}

// TestCommandLinesOfAll checks that the benchmarks accept the command lines that bench all gives them.
func TestCommandLinesOfAll(t *testing.T) {
	dir := t.TempDir()
	calls := filepath.Join(dir, "calls")
	var c runner.Config
	c.Program = filepath.Join(dir, "throng")
	recorder := fmt.Sprintf("#!/bin/sh\necho \"$*\" >>%q\necho {}\n", calls)
	program.Must(t, os.WriteFile(c.Program, []byte(recorder), 0o700))
	for _, o := range []suite.Options{
		{Full: true, Nakama: "nakama", Redis: "redis", Valkey: "valkey", Report: dir},
		{Only: []string{"T3", "T12"}, Baseline: c.Program},
	} {
		_, err := runner.Do(t.Context(), "all", c, o.Run)
		program.Must(t, err)
	}

	lines, err := os.ReadFile(calls)
	program.Must(t, err)
	for line := range strings.Lines(string(lines)) {
		cmd, rest, err := bench.New().Find(strings.Fields(line)[1:])
		program.Must(t, err)
		var warnings strings.Builder
		cmd.SetErr(&warnings)
		program.Must(t, cmd.ParseFlags(rest), cmd.ValidateArgs(cmd.Flags().Args()), cli.CheckFlags(cmd, rest))
		if warnings.Len() > 0 {
			t.Errorf("%s%s", line, &warnings)
		}
	}
}
