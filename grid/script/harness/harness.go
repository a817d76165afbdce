// Package harness runs a game's own tests, in any script language, and checks that modules start.
//
// Each test case gets its own in-memory grid with freshly started modules, and a clock that stands
// still until the case advances it. Matches tick and the matchmaker runs only when the case asks
// for it. The file's top-level code runs again before each case. A file without cases counts as one
// case.
//
// functions.go declares the functions that tests can call. A Binding connects them to a language.
//
// Test code runs on the goroutine that calls Run. Match handlers and matchmaker hooks run on their
// own goroutines, while the test waits for them.
package harness

import (
	"context"
	_ "embed"
	"errors"
	"regexp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Declarations holds the TypeScript declarations of the test functions.
//
//go:embed throng-test.d.ts
var Declarations string

// limits holds the time, instruction and memory limits of each test case.
var limits = limit.Limits{Time: time.Minute, Steps: 1 << 30, Bytes: 256 << 20}

// Options configures Run and Check.
type Options struct {
	Modules     *script.Modules
	Scripts     script.Options // the fields Now and Failed are ignored, and Run ignores Web
	StateLimits *grid.Limits   // optional
	// Logins returns the token issuer for a test's grid.
	Logins func(*call.Client) (nk.Logins, error)

	// Compile compiles a test file with the binding of its language.
	Compile func(file string) (Binding, error)
	File    string         // the only test file to run; "" runs all
	Only    *regexp.Regexp // if set, selects the cases whose "file: name" matches
}

// A Binding runs the top-level code of a compiled test file in a new VM. It makes the test API
// (w.Functions) available to that code.
type Binding func(ctx context.Context, w *World, l limit.Limits) (RunCase, error)

// ErrHelper is returned by a Binding for a file that only defines code for other tests. Such a file
// does not count as a case that passed.
var ErrHelper = errors.New("the file has no tests")

// RunCase calls a function that a test file passed to test.case.
type RunCase func(nk.Value) error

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

// Check starts the modules on an empty in-memory grid whose clock shows the given time. It returns
// the error that would keep a node from starting.
func Check(o Options, now time.Time) error {
	w := newWorld(now)
	defer w.close()
	return w.start(o, o.Modules.Archive())
}

// Run runs all test cases and passes each result to the callback. It returns an error if the
// modules fail to load.
func Run(ctx context.Context, o Options, each func(Result)) error {
	for _, file := range o.Modules.Tests() {
		if o.File != "" && o.File != file {
			continue
		}
		bind, err := o.Compile(file)
		if err != nil {
			each(Result{File: file, Error: err.Error()})
		} else if err := runFile(ctx, o, file, bind, each); err != nil {
			return err
		}
	}
	return nil
}

// runFile runs a test file once for each of its cases, on a fresh grid. The first run also
// discovers which cases there are.
func runFile(ctx context.Context, o Options, file string, bind Binding, each func(Result)) error {
	for i, more := 0, true; more; i++ {
		w := newWorld(time.Date(2030, time.January, 2, 12, 0, 0, 0, time.UTC)) // a Wednesday
		o.Scripts.Web.Transport = &w.web
		if err := w.start(o, nil); err != nil {
			w.close()
			return err
		}
		r := Result{File: file}
		run, failure := bind(ctx, w, limits)
		if more = failure == nil && i+1 < len(w.cases); failure == nil && i < len(w.cases) {
			r.Name = w.cases[i].name
		}
		wanted := o.Only == nil || o.Only.MatchString(r.String())
		if wanted && r.Name != "" {
			w.inCase = true
			failure = run(w.cases[i].run)
		}
		w.close()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if errors.Is(failure, ErrHelper) {
			break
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
