package server_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

// TestNobodyReadsTheLog checks that a node serves and stops normally after its log reader exits, and counts the lost
// lines.
func TestNobodyReadsTheLog(t *testing.T) {
	t.Parallel()
	read, write, err := os.Pipe()
	program.Must(t, err)
	read.Close()
	defer write.Close()
	both, server := program.StartTo(t, write, t.TempDir(), "--http-addr", "127.0.0.1:0")
	_, http, _ := strings.Cut(both, " http=")
	program.Eventually(t, "lost lines are counted", func() bool {
		return program.Scrape(t, http).Values["throng_logging_lines_lost_total"] > 0
	})
	if err := server.Signal(syscall.SIGHUP); err != nil { // makes the node write to its log
		t.Error(err)
	}
}

// fullPipe returns the write end of a full pipe that is never read.
func fullPipe(t *testing.T) *os.File {
	t.Helper()
	read, write, err := os.Pipe()
	program.Must(t, err)
	t.Cleanup(func() { read.Close(); write.Close() })
	raw, err := write.SyscallConn()
	program.Must(t, err)
	var full error
	program.Must(t, raw.Write(func(fd uintptr) bool {
		for some := make([]byte, 1<<16); full == nil; {
			_, full = unix.Write(int(fd), some)
		}
		return true
	}))
	if !errors.Is(full, unix.EAGAIN) {
		t.Fatal(full)
	}
	return write
}

// startUnread starts a node whose log nobody reads, and waits until it is ready.
func startUnread(t *testing.T, log *os.File, system *syscall.SysProcAttr) (_ *os.Process, wait func() int) {
	t.Helper()
	cmd := exec.Command("throng", program.ServeArgs(t.TempDir())...)
	cmd.Stderr, cmd.SysProcAttr = log, system
	stdout, err := cmd.StdoutPipe()
	program.Must(t, err)
	ended, err := program.StartChild(cmd)
	if system != nil && err != nil {
		needs.Met(t, fmt.Errorf("a process in a namespace of its own: %w", err))
	}
	program.Must(t, err)
	if _, err := stdout.Read(make([]byte, 99)); err != nil {
		t.Errorf("it did not become ready: %v", err)
	}
	return cmd.Process, func() int {
		var exit *exec.ExitError
		if err := ended(); !errors.As(err, &exit) {
			t.Errorf("it ended with %v", err)
			return 0
		}
		status := exit.Sys().(syscall.WaitStatus)
		if status.Signaled() {
			return -int(status.Signal())
		}
		return status.ExitStatus()
	}
}

// TestBlockedLog checks that a node keeps serving while its log pipe is full. It must also exit on a crash, instead of
// hanging while it writes the stack trace to that pipe.
func TestBlockedLog(t *testing.T) {
	t.Parallel()
	log := fullPipe(t)
	fd := log.Fd() // Fd makes the pipe blocking
	server, wait := startUnread(t, log, nil)
	program.Eventually(t, "the node notices that nobody reads its log", func() bool {
		flags, err := unix.FcntlInt(fd, unix.F_GETFL, 0)
		program.Must(t, err)
		return flags&unix.O_NONBLOCK != 0
	})
	_ = server.Signal(syscall.SIGABRT)
	if code := wait(); code != -int(syscall.SIGABRT) {
		t.Errorf("it ended with %d", code)
	}
}

// TestTheSecondSignalOfAContainer runs a node as PID 1, as in a container. A second SIGTERM must end the node
// immediately, with exit code 128 plus the signal's number.
func TestTheSecondSignalOfAContainer(t *testing.T) {
	t.Parallel()
	first := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	if os.Getuid() != 0 {
		first.Cloneflags |= syscall.CLONE_NEWUSER
		first.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		first.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
	server, wait := startUnread(t, fullPipe(t), first)
	ended := make(chan int, 1)
	go func() { ended <- wait() }()
	program.Eventually(t, "it ends", func() bool { // the blocked log delays shutdown, so a second signal arrives
		select {
		case code := <-ended:
			if want := 128 + int(syscall.SIGTERM); code != want {
				t.Errorf("it ended with %d, want %d", code, want)
			}
			return true
		default:
			_ = server.Signal(syscall.SIGTERM)
			return false
		}
	})
}
