// Package server_test tests the throng command and a single node as real processes.
package server_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/root"
)

// TestMain makes the test binary act as the throng command. Other tests run the binary at program.Path, but that is
// built with a simulated future feature level, and writes data that the code in this test binary cannot read.
func TestMain(m *testing.M) {
	if err := program.RaiseParallelism(); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){"throng": func() {
		os.Exit(root.Run("", os.Args[1:], os.Stdout, os.Stderr))
	}})
}

// TestScripts runs the command lines in testdata/*.txtar and checks their output.
func TestScripts(t *testing.T) {
	dir := filepath.Dir(program.Path(t))
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata",
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"wrong": wrong},
	})
}

// wrong runs a command line that must fail with a usage error.
func wrong(ts *testscript.TestScript, _ bool, args []string) {
	err := ts.Exec("throng", args...)
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != exitUsage {
		ts.Fatalf("throng %q: %v, want exit code %d", args, err, exitUsage)
	}
	if out := ts.ReadFile("stdout"); out != "" {
		ts.Fatalf("throng %q wrote to stdout: %s", args, out)
	}
}
