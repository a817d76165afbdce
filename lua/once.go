package lua

import (
	"log/slog"
	"regexp"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/sandbox"
)

// runOnce implements nk.run_once. A new one is created each time the modules are loaded.
type runOnce struct {
	state     *state
	log       *slog.Logger
	first     *glua.LFunction
	postponed []*glua.LFunction
	loaded    bool
}

// usedNil matches the Lua error messages that result from using a variable before it is defined.
var usedNil = regexp.MustCompile(`\bnil\b|attempt to |bad argument|assertion failed`)

// run implements nk.run_once by calling the Lua function immediately. If the modules use
// nk.run_once more than once, only an error in the first function fails the load. Errors in the
// other functions are just logged, because Nakama would not run those functions at all.
func (o *runOnce) run(l *glua.LState, fn *glua.LFunction) {
	if o.first == nil {
		o.first = fn
	}
	switch failure := sandbox.Try(l, fn, o.state.context()); {
	case failure == nil:
	case !o.loaded && usedNil.MatchString(failure.String()):
		// The function may have used a variable that is not defined yet, so retry it when all
		// modules have loaded.
		o.log.Warn("a module's run_once function failed, and is retried when all "+
			"modules have loaded", "error", failure.String())
		o.postponed = append(o.postponed, fn)
	case fn == o.first:
		l.Error(glua.LString("run_once: "+messageOf(failure)), 0)
	default:
		o.log.Warn("a module's run_once function failed; Nakama would have skipped it",
			"error", messageOf(failure))
	}
}

// retry reruns the run_once functions that failed before all modules had loaded.
func (o *runOnce) retry(l *glua.LState) int {
	o.loaded = true
	for _, fn := range o.postponed {
		o.run(l, fn)
	}
	return 0
}
