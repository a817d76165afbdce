package program

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
)

// Serve runs throng serve on a free port until the test ends, and returns its address.
func Serve(t testing.TB, dir string, flags ...string) (addr string) {
	t.Helper()
	addr, _ = Start(t, dir, flags...)
	return addr
}

// ServeHTTP is like Serve, but also opens the server's admin HTTP port and returns its address.
func ServeHTTP(t testing.TB, dir string, flags ...string) (client, http string) {
	t.Helper()
	both, _ := Start(t, dir, append([]string{"--http-addr", "127.0.0.1:0"}, flags...)...)
	client, http, found := strings.Cut(both, " http=")
	if !found {
		t.Fatalf("the server said %q; want client=HOST:PORT http=HOST:PORT", both)
	}
	return client, http
}

// Start runs throng serve on a free port until the test ends, and returns its address and process.
func Start(t testing.TB, dir string, flags ...string) (addr string, _ *os.Process) {
	t.Helper()
	return StartTo(t, os.Stderr, dir, flags...)
}

// StartTo is like Start, but writes the server's log to the given file.
func StartTo(t testing.TB, stderr *os.File, dir string, flags ...string) (addr string, _ *os.Process) {
	t.Helper()
	cmd := exec.Command("throng", ServeArgs(dir, flags...)...)
	cmd.Stderr = stderr
	return StartCommand(t, cmd)
}

// StartLimited is like Start, but limits the number of files that the server may open.
func StartLimited(t testing.TB, files int, dir string, flags ...string) (addr string, _ *os.Process) {
	t.Helper()
	cmd := exec.Command("sh", append([]string{
		"-c", `ulimit -n "$0" && exec throng "$@"`, strconv.Itoa(files)}, ServeArgs(dir, flags...)...)...)
	cmd.Stderr = os.Stderr
	return StartCommand(t, cmd)
}

// ServeArgs returns the arguments that Serve and Start pass to throng.
func ServeArgs(dir string, flags ...string) []string {
	args := []string{"serve", "--data-dir", dir}
	if !slices.Contains(flags, "--client-addr") {
		args = append(args, "--client-addr", "127.0.0.1:0")
	}
	if !slices.Contains(flags, "--http-addr") {
		args = append(args, "--http-addr", "")
	}
	return append(args, flags...)
}

// StartCommand is like Start, but runs a prepared command.
func StartCommand(t testing.TB, cmd *exec.Cmd) (addr string, _ *os.Process) {
	t.Helper()
	child, ready, err := launch(t, cmd)
	Must(t, err)
	t.Cleanup(func() {
		_ = child.Signal(os.Interrupt) // fails if the test has already stopped the server
		if err := child.Wait(); err != nil {
			t.Errorf("the server ended with %v", err)
		}
	})
	return strings.TrimPrefix(ready, "ready client="), cmd.Process
}

// StartChild starts a command that cannot outlive the test process. Call wait in place of
// cmd.Wait.
func StartChild(cmd *exec.Cmd) (wait func() error, err error) { return process.Spawn(cmd, nil) }

func launch(t testing.TB, cmd *exec.Cmd) (*process.Process, string, error) {
	return process.AwaitServer(t.Context(), func(line func(string)) (*process.Process, error) {
		return process.Launch(cmd, nil, line)
	})
}

// Refused runs throng serve, which must end with exit code 1, and returns
// what it wrote to stderr.
func Refused(t testing.TB, args ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command("throng", append([]string{
		"serve", "--client-addr", "127.0.0.1:0", "--http-addr", ""}, args...)...)
	cmd.Stderr = &stderr
	if child, _, err := launch(t, cmd); err == nil {
		child.Kill()
		t.Fatalf("serve %q started, want an error", args)
	} else if cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("serve %q: %v, want exit code 1", args, err)
	}
	return stderr.String()
}
