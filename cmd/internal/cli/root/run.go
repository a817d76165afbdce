// Package root assembles the throng command from its subcommands and runs it. Every command writes
// its results to stdout, and logs and progress to stderr.
package root

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/logging"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/manual"
)

// Run executes a command line and returns the exit code. If version is empty, it is taken from the
// build information.
func Run(version string, args []string, stdout, stderr io.Writer) int {
	return RunWith(nil, version, args, stdout, stderr)
}

// RunWith is Run for a program that has a game's Go module.
func RunWith(init golang.InitModule, version string, args []string, stdout, stderr io.Writer) int {
	build := readVersion(version)
	manual.SetVersion(build.Version)
	root := newRoot(build, init)
	setArgs(root, args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteC()
	stderr = cmd.ErrOrStderr()
	defer flush(stderr)
	defer flush(cmd.OutOrStdout())
	if err != nil {
		message := redactArgs(err.Error(), args)
		fmt.Fprintf(stderr, "throng: %s\n", jsonscan.Printable([]byte(message)))
	}
	if exit.IsUsage(err) {
		fmt.Fprintf(stderr, "See '%s --help'.\n", cmd.CommandPath())
	}
	return exit.Code(err)
}

// setArgs sets the command line, and makes every command check its flags before it runs.
func setArgs(root *cobra.Command, args []string) {
	root.SetArgs(args)
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		return cli.CheckFlags(cmd, args)
	}
}

// redactArgs finds any command-line arguments quoted in an error message, and hides the passwords
// in them.
func redactArgs(message string, args []string) string {
	for _, arg := range args {
		if _, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(arg, "-") {
			arg = value
		}
		if shown := config.Redact(arg); shown != arg {
			message = strings.ReplaceAll(message, strconv.Quote(arg), strconv.Quote(shown))
			message = strings.ReplaceAll(message, arg, shown)
		}
	}
	return message
}

// flush waits briefly for pending output if w is a logging.Queue.
func flush(w io.Writer) {
	if q, ok := w.(*logging.Queue); ok {
		q.Flush(logging.ExitTimeout)
	}
}
