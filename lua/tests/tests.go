// Package tests runs the *_test.lua files in a game's module directory.
//
// Each case gets its own in-memory grid with freshly started modules, and a clock that stays at
// Begin until the case advances it. The file's top-level code runs again before each case. A file
// without cases counts as one case. module.go implements the functions that tests can call in
// addition to the "nakama" module.
//
// All state belongs to the goroutine that calls Run.
package tests

import (
	"context"
	"io/fs"
	"regexp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/lua/sandbox"
)

// limits holds the time, instruction and memory limits of each Lua test case.
var limits = sandbox.Limits{Time: time.Minute, Steps: 1 << 30, Bytes: 256 << 20}

// Options configures Run.
type Options struct {
	Dir     fs.FS
	File    string         // the only test file to run; "" runs all
	Only    *regexp.Regexp // if set, selects the cases whose "file: name" matches
	Scripts script.Options // runtime options; the Now field is ignored
	// Logins returns the token issuer for a test's grid.
	Logins func(*call.Client) (nk.Logins, error)
}

// Result is the outcome of one test case.
type Result struct {
	File  string `json:"file"`
	Name  string `json:"name"`            // empty for a file without cases
	Error string `json:"error,omitempty"` // empty if the case passed
	// Trace lists the calls that led to the error, innermost first.
	Trace []string `json:"trace,omitempty"`
}

func (r Result) String() string {
	if r.Name == "" {
		return r.File
	}
	return r.File + ": " + r.Name
}

// Run runs all test cases and passes each result to the callback. It returns an error if the
// modules fail to load.
func Run(ctx context.Context, o Options, each func(Result)) error {
	modules, err := script.Languages{lua.Read}.Read(script.Directory{FS: o.Dir})
	if err != nil {
		return err
	}
	script.LogWarnings(o.Scripts.Log, slices.Concat(modules.Skipped(), modules.Warnings()))
	for _, path := range modules.Tests() {
		if o.File != "" && o.File != path {
			continue
		}
		if err := (&file{&o, modules, path}).run(ctx, each); err != nil {
			return err
		}
	}
	return nil
}

// file is a test file.
type file struct {
	*Options
	modules *script.Modules
	path    string
}

// run runs the Lua test file once for each of its cases, on a fresh grid. The first run also
// discovers which cases there are.
func (f *file) run(ctx context.Context, each func(Result)) error {
	for i, more := 0, true; more; i++ {
		w, err := newWorld(f.Options, f.modules)
		if err != nil {
			return err
		}
		r, failure := Result{File: f.path}, f.load(ctx, w)
		if more = failure == nil && i+1 < len(w.cases); failure == nil && i < len(w.cases) {
			r.Name = w.cases[i].name
		}
		wanted := f.Only == nil || f.Only.MatchString(r.String())
		if wanted && r.Name != "" {
			failure = w.script.Run(ctx, limits, w.cases[i].run)
		}
		w.close()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if failure != nil {
			r.Error, r.Trace = w.explain(failure)
		}
		if wanted || failure != nil {
			each(r)
		}
	}
	return nil
}

// load runs the file's top-level code, which declares its cases.
func (f *file) load(ctx context.Context, w *world) error {
	compiled := lua.Compile(f.Dir, f.path)
	if compiled.Err != nil {
		return compiled.Err
	}
	return w.script.Run(ctx, limits, w.script.State().Load(compiled.Program))
}
