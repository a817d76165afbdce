package server_test

import (
	"bufio"
	"os/exec"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

// The exit codes that tests expect.
const (
	exitOK       = exit.OK
	exitFailed   = exit.Failed
	exitUsage    = exit.Usage
	exitDegraded = exit.Degraded
	exitDisk     = exit.Disk
)

// TestCrashEndsWithSignal checks that a crashing node is terminated by a signal. By default Go would exit with code 2,
// which we use for usage errors, so supervisors would not restart the node. The test sends SIGQUIT, which the runtime
// treats like a panic.
func TestCrashEndsWithSignal(t *testing.T) {
	t.Parallel()
	cmd := exec.Command("sh", append([]string{"-c", `ulimit -c 0 && exec throng "$@"`, "sh"},
		program.ServeArgs(t.TempDir())...)...)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	wait, err := program.StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
		t.Errorf("the server said %q, %v", line, err)
	}
	if err := cmd.Process.Signal(syscall.SIGQUIT); err != nil {
		t.Error(err)
	}
	_ = wait()
	// Accept any signal: with the race detector, the runtime sometimes gets a SIGSEGV while printing stacks.
	if how, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); !ok || !how.Signaled() {
		t.Errorf("a crash ends with %v, want a signal", cmd.ProcessState)
	}
}
