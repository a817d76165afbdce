package process

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
)

// LogTailBytes is how many bytes of a child process's latest output are included in errors.
const LogTailBytes = 4 << 10

// StopWait is how long Stop waits for a child process to exit before killing it. It exceeds the
// default shutdown_timeout.
const StopWait = 65 * time.Second

// Process is a child process that is running or has exited.
type Process struct {
	cmd  *exec.Cmd
	name string
	out  tail
	done chan struct{} // closed when the child has exited
	err  error         // the result of cmd.Wait; valid once done is closed
}

// Command configures a child process. The child's latest output is kept for error messages.
type Command struct {
	Name      string
	Args      []string
	Dir       string         // defaults to the current directory
	Env       []string       // added to this process's environment
	Line      func(string)   // optional; receives each line of standard output, on one goroutine
	Stderr    io.Writer      // optional; receives the child's standard error
	Namespace *lan.Namespace // nil for this process's network
	StartWait time.Duration  // how long StartServer waits; defaults to ReadyWait
}

// Start runs a child in its own process group.
func Start(c Command) (*Process, error) {
	cmd := exec.Command(c.Name, c.Args...)
	cmd.Dir, cmd.Env, cmd.Stderr = c.Dir, append(os.Environ(), c.Env...), c.Stderr
	Bind(cmd)
	return Launch(cmd, c.Namespace, c.Line)
}

// PID returns the child's process id.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Done is closed when the child has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// How describes how the child exited, such as "signal: killed". Call it once the child has exited.
func (p *Process) How() string {
	if p.Wait() != nil {
		return p.err.Error()
	}
	return "with exit code 0"
}

// Ended returns an error with the child's exit status and last output. Call it once the child has
// exited.
func (p *Process) Ended() error {
	return fmt.Errorf("%s ended (%s); its last output:\n%s", p.name, p.How(), &p.out)
}

// Kill sends SIGKILL to the child's process group and waits for the child to exit.
func (p *Process) Kill() {
	if !p.Exited() { // the PID of an exited child may have been reused
		killGroup(p.cmd.Process)
		p.cmd.Process.Kill() // in case the child has no process group of its own
		<-p.done
	}
}

// Pause suspends the child until Continue, Kill or Stop. It waits until the child has stopped.
func (p *Process) Pause() error {
	if err := pause(p.cmd.Process); err != nil {
		return fmt.Errorf("pause %s: %w", p.name, err)
	}
	return nil
}

// Continue resumes a paused child.
func (p *Process) Continue() error {
	if err := resume(p.cmd.Process); err != nil {
		return fmt.Errorf("resume %s: %w", p.name, err)
	}
	return nil
}

// Stop sends SIGTERM, and kills the child after StopWait or when ctx ends. It returns an error if
// it had to kill the child or the exit code is not 0.
func (p *Process) Stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, StopWait)
	defer cancel()
	if !terminate(p.cmd.Process) {
		p.Kill()
		return nil
	}
	select {
	case <-p.done:
		if p.err != nil {
			return p.Ended()
		}
		return nil
	case <-ctx.Done():
		p.Kill()
		return fmt.Errorf("%s did not end after SIGTERM: %w; its last output:\n%s",
			p.name, ctx.Err(), &p.out)
	}
}

// Launch runs a prepared command, in a network namespace unless network is nil. The optional
// callback receives each line of standard output.
func Launch(cmd *exec.Cmd, network *lan.Namespace, line func(string)) (*Process, error) {
	p := &Process{cmd: cmd, name: cmd.Args[0], done: make(chan struct{})}
	if line != nil {
		cmd.Stdout = &lineWriter{line: line}
	}
	cmd.Stdout, cmd.Stderr = p.out.tee(cmd.Stdout), p.out.tee(cmd.Stderr)
	wait, err := Spawn(cmd, network)
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", p.name, err)
	}
	go func() {
		p.err = wait()
		close(p.done)
	}()
	return p, nil
}

// Spawn starts a command and returns the function to call in place of cmd.Wait. On Linux the child
// cannot outlive this process, because the kernel kills the child when its parent thread exits.
// Spawn therefore keeps that thread alive until the child has been waited for.
func Spawn(cmd *exec.Cmd, network *lan.Namespace) (wait func() error, err error) {
	dieWithParent(cmd)
	started, waited := make(chan error), make(chan struct{})
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		started <- network.Do(cmd.Start)
		<-waited
	}()
	if err := <-started; err != nil {
		close(waited)
		return nil, err
	}
	return func() error {
		defer close(waited)
		return cmd.Wait()
	}, nil
}

// Wait waits for the child to exit and returns the result of exec.Cmd.Wait.
func (p *Process) Wait() error {
	<-p.done
	return p.err
}

// Exited reports whether the child has exited. It returns false for a nil Process.
func (p *Process) Exited() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// Signal sends a signal to the child, but not to its process group.
func (p *Process) Signal(s os.Signal) error { return p.cmd.Process.Signal(s) }

// AwaitReady calls probe at the given interval until it succeeds. It fails if the child exits or
// ReadyWait passes first.
func (p *Process) AwaitReady(
	ctx context.Context, every time.Duration, probe func(context.Context) error,
) error {
	err := Retry(ctx, ReadyWait, every, func(ctx context.Context) error {
		if p.Exited() {
			return nil
		}
		return probe(ctx)
	})
	if p.Exited() {
		return p.Ended()
	}
	return err
}
