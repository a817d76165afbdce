package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
	"github.com/thronggrid/throng/grid/core/clock"
)

// findGoModule returns the Go module that --watch must build, or "" if there is none. It is in
// script_dir, or in the current directory if that has a go.mod.
func findGoModule(c *config.Config) (dir string, err error) {
	err = gobuild.ErrNoModule
	if info, _ := os.Stat(c.Scripts.Dir); info != nil && info.IsDir() {
		dir, err = gobuild.Find(c.Scripts.Dir)
	}
	if errors.Is(err, gobuild.ErrNoModule) && gobuild.IsGame(".") {
		dir, err = gobuild.Find(".")
	}
	if errors.Is(err, gobuild.ErrNoModule) {
		return "", nil
	}
	return dir, err
}

// A rebuilder builds a Go module whenever its files change, and runs the latest build that
// succeeded with this process's arguments. That server watches the scripts itself.
type rebuilder struct {
	gobuild.Options
	stdout io.Writer
	stop   func() // stops the server; nil if none was started
}

func (r *rebuilder) run(ctx context.Context) error {
	binaries, err := os.MkdirTemp("", "throng-watch-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(binaries)
	r.stop = func() {}
	defer func() { r.stop() }()
	var built, last snapshot
	root := gobuild.Root(r.Dir)
	for n := 1; clock.Sleep(ctx, clock.Real(), 2*watchInterval) == nil; {
		files := scanGo(root)
		unsettled, _ := files.compare(last)
		changed, _ := files.compare(built)
		if last = files; unsettled || !changed {
			continue
		}
		// Each build has its own file, because Windows cannot replace a running program.
		built, r.Out, n = files, filepath.Join(binaries, fmt.Sprintf("throng-server-%d.exe", n)),
			n+1
		fmt.Fprintln(r.stdout, "building", r.Dir)
		if err := gobuild.Build(ctx, r.Options); err == nil {
			r.stop()
			r.start(ctx)
		} else if ctx.Err() == nil {
			fmt.Fprintf(r.Log, "%v\nThe previous build, if any, keeps running.\n", err)
		}
	}
	return nil
}

func scanGo(root string) snapshot {
	s := make(snapshot)
	for _, path := range append(gobuild.Files(root), filepath.Join(root, "go.mod")) {
		if info, err := os.Stat(path); err == nil {
			s[path] = info
		}
	}
	return s
}

// start runs the latest build, and sets r.stop.
func (r *rebuilder) start(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, r.Out, os.Args[1:]...)
	// A restart would otherwise wait long for matches that cannot be saved. The last value wins.
	cmd.Env = append([]string{"THRONG_SHUTDOWN_TIMEOUT=5s"}, os.Environ()...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = os.Stdout, os.Stderr, 10*time.Second
	cmd.SysProcAttr = childAttributes()
	if runtime.GOOS != "windows" { // which can only kill a process
		cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	}
	done := make(chan struct{})
	r.stop = func() { cancel(); <-done }
	go func() {
		defer close(done)
		defer os.Remove(cmd.Path)
		runtime.LockOSThread() // on Linux, the server stops if this thread ends
		if err := cmd.Run(); ctx.Err() == nil {
			fmt.Fprintf(r.Log, "the server has ended (%v), and will start again when you save a "+
				"Go file\n", cmp.Or(err, errors.New("exit status 0")))
		}
	}()
}
