package serve

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/netio/admin"
)

const (
	watchInterval = 150 * time.Millisecond
	// patientPolls is how many polls the watcher waits for data files to stop changing before it
	// builds anyway. A failed build is retried after the same number of polls.
	patientPolls = 10
)

// A watcher reloads the modules when their files change. It polls, because change notifications do
// not work on many mounted and network file systems.
type watcher struct {
	config         *config.Config
	stdout, stderr io.Writer
	reload         func(context.Context) (admin.Modules, error)
	running        sync.Mutex // held while polling, which begins again if the node restarts

	files   snapshot
	imports map[string]bool // the files that builds have read, which may be outside the directory

	saved   bool // code has changed since the last build
	touched bool // any file has changed since the last build
	waited  int  // polls since the last build or change of code

	archive []byte // the result of the last successful build
	broken  string // the error of the last build, or ""
}

// newWatcher records the current state of the files. Call it before the node reads them.
func newWatcher(c *config.Config, stdout, stderr io.Writer) *watcher {
	w := &watcher{config: c, stdout: stdout, stderr: stderr, imports: make(map[string]bool)}
	w.files = w.scan()
	var err error
	if w.archive, err = w.build(); err != nil {
		w.broken = err.Error() // the node reports the error when it starts
	}
	return w
}

// run polls until ctx is done, and reloads the modules of the given node.
func (w *watcher) run(ctx context.Context, n *node.Node) {
	w.running.Lock()
	defer w.running.Unlock()
	w.reload = n.ReloadModules
	fmt.Fprintln(w.stdout, "watching", w.config.Scripts.Dir)
	w.watch(ctx)
}

// awaitFix prints why the node could not start with the modules. It returns once they have changed
// and can be built, or when ctx is done.
func (w *watcher) awaitFix(ctx context.Context, mistake error) {
	w.running.Lock()
	defer w.running.Unlock()
	ctx, fixed := context.WithCancel(ctx)
	defer fixed()
	w.reload = func(context.Context) (admin.Modules, error) {
		fixed()
		return admin.Modules{}, ctx.Err()
	}
	fmt.Fprintf(w.stderr, "%v\nThe server will start when you save a fix.\n", mistake)
	w.watch(ctx)
}

// watch polls until ctx is done.
func (w *watcher) watch(ctx context.Context) {
	for pause := watchInterval; clock.Sleep(ctx, clock.Real(), pause) == nil; {
		began := time.Now()
		files := w.scan()
		// Poll a large directory less often, to leave the CPU to the node.
		pause = min(max(watchInterval, 10*time.Since(began)), 2*time.Second)
		w.update(ctx, files)
	}
}

// update handles the result of one poll. It waits for a poll without changes before it builds, so
// that a burst of saves causes one reload.
func (w *watcher) update(ctx context.Context, files snapshot) {
	changed, codeChanged := files.compare(w.files)
	if codeChanged || changed && !w.touched {
		w.waited = 0
	}
	w.files, w.touched, w.saved = files, w.touched || changed, w.saved || codeChanged
	w.waited++
	// A failed build is retried, because the fix may be an import that is not watched yet.
	if w.touched && !changed || w.waited > patientPolls && (w.touched || w.broken != "") {
		w.deploy(ctx)
		w.saved, w.touched, w.waited = false, false, 0
	}
}

// deploy builds the modules and reloads them. If no source file was saved and the build's result is
// unchanged, it neither reloads nor prints anything. Otherwise a log file in the watched directory
// would cause endless reloads.
func (w *watcher) deploy(ctx context.Context) {
	archive, err := w.build()
	if err != nil {
		if w.saved || err.Error() != w.broken {
			w.printFailure(fmt.Errorf("nothing was reloaded: %w", err))
		}
		w.broken = err.Error()
		return
	}
	if !w.saved && w.broken == "" && bytes.Equal(archive, w.archive) {
		return
	}
	w.archive, w.broken = archive, ""
	if m, err := w.reload(ctx); err == nil {
		fmt.Fprintf(w.stdout, "reloaded version %d: %s\n", m.Version,
			cli.Dash(strings.Join(m.Modules, ", ")))
	} else if ctx.Err() == nil {
		w.printFailure(err)
	}
}

func (w *watcher) printFailure(err error) {
	text := err.Error()
	if e, is := err.(*fault.Error); is {
		text = e.Message
	}
	fmt.Fprintln(w.stderr, text)
}

// build returns the archive of the modules, and starts to watch any new imports.
func (w *watcher) build() ([]byte, error) {
	c := &w.config.Scripts
	dir, err := source.Dir(c.Dir)
	if err != nil {
		return nil, err
	}
	modules, err := node.Languages().Read(script.Directory{FS: dir, Path: c.Dir,
		Entrypoint: c.Entrypoint, Used: func(file string) {
			if w.imports[file] = true; w.files[file] == nil {
				w.files.add(c.Dir, file)
			}
		}})
	if err != nil {
		return nil, err
	}
	return modules.Archive(), nil
}
