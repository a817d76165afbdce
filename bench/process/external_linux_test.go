package process_test

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

func TestListener(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	defer l.Close()
	if p, err := process.Listener(l.Addr().String()); err != nil || p.PID != os.Getpid() {
		t.Errorf("got %+v, %v; want this process", p, err)
	}
}

func TestFamilyCountsExitedChild(t *testing.T) {
	// The subshell spins until its input has data.
	cmd := exec.CommandContext(t.Context(), "bash", "-c", "(until read -t 0; do :; done); echo; read; read")
	in, err := cmd.StdinPipe()
	noError(t, err)
	out, err := cmd.StdoutPipe()
	noError(t, err)
	noError(t, cmd.Start())
	defer func() { in.Close(); _ = cmd.Wait() }()
	family := process.Family{PID: cmd.Process.Pid}
	used := func() time.Duration {
		d, err := family.CPU()
		noError(t, err)
		return d
	}
	if !process.Await(t.Context(), time.Minute, func() bool { return used() > 100*time.Millisecond }) {
		t.Fatal("a running child is not counted")
	}
	running := used()
	_, err = in.Write([]byte("\n"))
	noError(t, err)
	_, err = bufio.NewReader(out).ReadString('\n')
	if noError(t, err); used() < running {
		t.Errorf("%v before the child exited, and %v after", running, used())
	}
	family = process.Family{PID: family.PID}
	if used() < 70*time.Millisecond {
		t.Errorf("only %v for a child that exited before the first reading", used())
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
