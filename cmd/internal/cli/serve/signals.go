package serve

import (
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/logging"
)

// queueOutput puts non-blocking queues in front of stdout and stderr and ignores SIGPIPE, so that a
// stalled or closed reader cannot stop the server.
func queueOutput(cmd *cobra.Command) (stdout, stderr *logging.Queue) {
	signal.Ignore(syscall.SIGPIPE)
	stdout = logging.NewQueue(cmd.OutOrStdout())
	stderr = logging.NewQueue(cmd.ErrOrStderr())
	cmd.SetOut(stdout)
	cmd.SetErr(stderr)
	return stdout, stderr
}

// watchSignals returns a context that is cancelled by the first SIGINT or SIGTERM. A second such
// signal terminates the process. SIGHUP goes to the returned channel, which buffers it until the
// node has started. A SIGHUP caused by closing the terminal cancels the context instead.
func watchSignals(
	parent context.Context,
) (_ context.Context, reloads <-chan os.Signal, stop func()) {
	parent, closed := context.WithCancel(parent)
	ctx, forget := signal.NotifyContext(parent, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() {
		if os.Getpid() == 1 {
			exitOnNextSignal()
		}
		forget()
	})
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	toReload := make(chan os.Signal, 1)
	go forwardHangups(ctx, hangups, toReload, closed)
	return ctx, toReload, func() { closed(); forget() }
}

// forwardHangups forwards SIGHUP to toReload until ctx is done. If the signal means that the
// terminal was closed, it calls closed instead.
func forwardHangups(
	ctx context.Context, hangups <-chan os.Signal, toReload chan<- os.Signal, closed func(),
) {
	terminal := func() bool { return term.IsTerminal(int(os.Stdin.Fd())) }
	for started := terminal(); ; {
		select {
		case s := <-hangups:
			if started && !terminal() {
				closed()
				return
			}
			select {
			case toReload <- s:
			default: // a reload is already pending
			}
		case <-ctx.Done():
			return
		}
	}
}

// exitOnNextSignal waits for SIGINT or SIGTERM, and exits with code 128 plus the signal's number.
// It is needed in containers, where signals do not kill PID 1. Without it, Go would exit with 2,
// which is our code for a usage error.
func exitOnNextSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	os.Exit(exit.Code(exit.BySignal(<-signals)))
}

// abortOnPanic makes a panic abort the process with SIGABRT. By default Go exits with 2, our code
// for a usage error, and supervisors would not restart the node.
func abortOnPanic() { debug.SetTraceback("crash") }
