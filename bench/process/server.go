package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// ReadyWait is how long a starting server may take to become ready.
const ReadyWait = 2 * time.Minute

// StartServer runs a child and waits until it prints its client address, as throng serve does.
func StartServer(ctx context.Context, c Command) (child *Process, addr string, err error) {
	wait := cmp.Or(c.StartWait, ReadyWait)
	child, line, err := awaitServer(ctx, wait, func(line func(string)) (*Process, error) {
		c.Line = line
		return Start(c)
	})
	addr, _ = readyAddr(line)
	return child, addr, err
}

// readyAddr finds the address in "ready client=127.0.0.1:7400 …".
func readyAddr(line string) (string, bool) {
	words := strings.Fields(line)
	if len(words) == 0 || words[0] != "ready" {
		return "", false
	}
	for _, w := range words[1:] {
		if addr, ok := strings.CutPrefix(w, "client="); ok {
			return addr, true
		}
	}
	return "", false
}

// programOr returns name, or the running executable if name is "".
func programOr(name string) (string, error) {
	if name != "" {
		return name, nil
	}
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find this program's executable: %w", err)
	}
	return self, nil
}

// AwaitServer starts a server, waits for its "ready" line, and returns the process and that line.
// It kills a server that is not ready within ReadyWait. The start function must launch the process
// and pass each line of output to the callback that it receives.
func AwaitServer(
	ctx context.Context, start func(line func(string)) (*Process, error),
) (*Process, string, error) {
	return awaitServer(ctx, ReadyWait, start)
}

func awaitServer(
	ctx context.Context, wait time.Duration, start func(line func(string)) (*Process, error),
) (*Process, string, error) {
	ready := make(chan string, 1)
	child, err := start(func(line string) {
		if _, ok := readyAddr(line); ok && len(ready) == 0 {
			ready <- line
		}
	})
	if err != nil {
		return nil, "", err
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	select {
	case line := <-ready:
		return child, line, nil
	case <-child.Done():
		return nil, "", fmt.Errorf("start the server: %w", child.Ended())
	case <-ctx.Done():
		child.Kill()
		return nil, "", fmt.Errorf("start the server: no \"ready\" line: %w; %w", ctx.Err(),
			child.Ended())
	}
}

// output runs a throng command to completion and returns its standard output.
func output(ctx context.Context, program string, args ...string) ([]byte, error) {
	program, err := programOr(program)
	if err != nil {
		return nil, err
	}
	out, err := exec.CommandContext(ctx, program, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("throng %s: %w: %s", strings.Join(args, " "), err, exit.Stderr)
	}
	return out, err
}

// HasFlag reports whether a throng program's serve command has a flag, such as "--zone".
func HasFlag(ctx context.Context, program, flag string) (bool, error) {
	help, err := output(ctx, program, "serve", "--help")
	return slices.Contains(strings.Fields(string(help)), flag), err
}
