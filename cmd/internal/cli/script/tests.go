package script

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/source"
	jstests "github.com/thronggrid/throng/js/tests"
	luatests "github.com/thronggrid/throng/lua/tests"
)

const testHelp = `Run the tests in a module directory, or one test file. PATH defaults to
script_dir. Tests are the .ts and .js files that import "throng/test", and the
files named *_test.lua.

Each case gets an empty in-memory server and its own clock. It can call RPCs and
hooks, advance the clock, run the matchmaker, and play matches tick by tick. A
failure shows the file, line and function. Logs go to standard error. The exit
code is 1 if a case fails or if there are no tests.`

func newTest() *cobra.Command {
	t := new(target)
	var only string
	cmd := &cobra.Command{
		Use: "test", Short: "Run the tests of the modules in a directory", Long: testHelp,
		Example: "  throng script test\n  throng script test modules --run weekly -o json",
	}
	t.declare(cmd)
	cmd.Flags().StringVar(&only, "run", "",
		"run only the cases whose file or name matches this `regexp`")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		filter, err := regexp.Compile(only)
		if err != nil {
			return exit.Usagef("--run: %v", err)
		}
		if err := errors.Join(cli.CheckOutput(t.output), t.find(args)); err != nil {
			return err
		}
		return t.report(cmd, filter)
	}
	return cmd
}

// report runs the tests and prints their results.
func (t *target) report(cmd *cobra.Command, filter *regexp.Regexp) error {
	all, failed, w := []harness.Result{}, 0, cmd.OutOrStdout()
	err := t.test(cmd, filter, func(r harness.Result) {
		all = append(all, r)
		line := fmt.Sprintf("ok   %v", r)
		if r.Error != "" {
			failed, line = failed+1, fmt.Sprintf("FAIL %v\n     %s", r, r.Error)
		}
		for _, call := range r.Trace {
			line += "\n       at " + call
		}
		if t.output != "json" {
			fmt.Fprintln(w, line)
		}
	})
	if err != nil {
		return fmt.Errorf("run the modules in %s: %w", t.dir.Path, err)
	}
	if t.output == "json" {
		err = cli.PrintJSON(w, all)
	} else if failed == 0 && len(all) > 0 {
		_, err = fmt.Fprintf(w, "%d passed\n", len(all))
	}
	switch {
	case len(all) == 0:
		return fmt.Errorf(`%s has no matching tests: test files import "throng/test", or end `+
			"with _test.lua; for Go code, run 'go test'", filepath.Join(t.dir.Path, t.dir.File))
	case failed > 0:
		return fmt.Errorf("%d of %d failed", failed, len(all))
	}
	return err
}

func (t *target) test(cmd *cobra.Command, filter *regexp.Regexp, each func(harness.Result)) error {
	whole := t.dir
	whole.File = ""
	modules, err := node.Languages().Read(whole)
	if err != nil {
		return err
	}
	o := t.options(cmd, modules, slog.NewTextHandler(cmd.ErrOrStderr(), nil))
	o.File, o.Only = t.dir.File, filter
	o.Compile = func(file string) (harness.Binding, error) {
		if isLua(file) {
			return luatests.Compile(whole.FS, file)
		}
		return jstests.Compile(whole.FS, file)
	}
	script.LogWarnings(o.Scripts.Log,
		slices.Concat(modules.Skipped(), modules.Warnings(nil), foreignTests(whole, modules)))
	return harness.Run(cmd.Context(), o, each)
}

var testName = regexp.MustCompile(`[._](test|spec)\.[cm]?[jt]s$`)

// foreignTests returns a warning for each file that is named like a test but is not run.
func foreignTests(d script.Directory, m *script.Modules) (warnings []string) {
	list, _ := source.List(d.FS) // any error was already reported when the modules were read
	for _, file := range list.Other {
		if testName.MatchString(file) && !source.IsDependency(file) &&
			!slices.Contains(m.Tests(), file) {
			warnings = append(warnings, file+`: not run, because it does not import "throng/test"`)
		}
	}
	return warnings
}
