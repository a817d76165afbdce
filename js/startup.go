package js

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/js/nk"
)

// recordingBytesMax limits the results of InitModule's calls that are kept for replaying it.
const recordingBytesMax = 16 << 20

const mustRepeat = "it must behave the same in every VM, so it cannot depend on a random number " +
	"or time that top-level code has stored"

// A recording holds the handlers and call results from the first run of InitModule. Other VMs use
// it to obtain the same handlers without repeating InitModule's side effects.
type recording struct {
	handlers map[nk.Key]string // each handler's global name, or "" if it has none
	matches  map[string]matchOptions
	replays  bool   // a handler is not global, so each VM must rerun InitModule
	complete bool   // InitModule has ended
	creating string // first argument of a pending matchCreate or matchSignal

	seed    uint64   // for Math.random
	results []result // results of InitModule's nk calls and clock reads, in order
	err     error    // why results is incomplete
}

// A result is the outcome of one call that InitModule made.
type result struct {
	function string
	saved    []byte // the returned or thrown value
	thrown   bool
}

// A startup is one run of InitModule. The first ("live") run makes real nk calls and records their
// results. Runs in other VMs replay those results.
type startup struct {
	*vm
	recording
	live    bool
	quiet   bool                  // the live run skips side effects; see quiet.go
	globals map[goja.Value]string // the names of global functions, in the live run
	bytes   int                   // the size of the recorded results
}

// initModule calls the program's InitModule.
func (s *startup) initModule() {
	fn := s.Runtime.Get("InitModule")
	if !isFunction(fn) {
		s.throw("InitModule must be a function at the top level of the entry point")
	}
	module := s.Module()
	module.Register, module.Warns = s.register, s.live && !s.quiet
	module.RunOnce = func(nk.Value) {} // allows matchCreate
	s.Runtime.SetRandSource(rand.New(rand.NewPCG(s.seed, 0)).Float64)
	s.Runtime.SetTimeSource(func() time.Time {
		now := func() goja.Value { return s.Runtime.ToValue(module.Now().UnixMilli()) }
		return time.UnixMilli(s.once("Date.now", now).ToInteger())
	})
	s.binding.Intercept = s.intercept
	defer func() {
		s.Runtime.SetRandSource(rand.New(&s.dice).Float64)
		s.Runtime.SetTimeSource(module.Now)
		s.binding.Intercept = nil
	}()
	s.call(fn, nil, s.siteContext(), s.logger, s.nk, s.initializer())
}

// replay runs InitModule again, only to obtain its handlers.
func (s *startup) replay() {
	if s.err != nil {
		s.throw("InitModule cannot be replayed in other VMs: %v; move that work to an RPC or a "+
			"job, or register only global functions", s.err)
	}
	// Ignore an exception if the first run of InitModule has not finished. The replay then runs out
	// of recorded results, which can make the remaining code throw.
	if thrown := s.Runtime.Try(s.initModule); thrown != nil && s.complete {
		panic(thrown)
	}
}

// register implements nk.Module.Register.
func (s *startup) register(k nk.Key, v nk.Value) (replaced bool) {
	fn := binding.Unwrap(v)
	replaced, s.functions[k] = s.functions[k] != nil, fn
	if s.live {
		s.handlers[k] = s.globals[fn]
		s.replays = s.replays || s.globals[fn] == ""
	}
	return replaced
}

// intercept handles a call that InitModule makes to an nk function.
func (s *startup) intercept(name string, args []goja.Value, call func() goja.Value) goja.Value {
	if f := nk.JavaScriptFunctions[name]; s.quiet && !isSafeToRepeat(f, args) {
		return s.once(name, func() goja.Value { return s.placeholder(f, args) })
	}
	if s.live && len(args) > 0 && (name == "matchCreate" || name == "matchSignal") {
		progress := s.recording
		progress.handlers, progress.matches = maps.Clone(s.handlers), maps.Clone(s.matches)
		progress.creating = args[0].String()
		s.interpreter.publish(progress)
		defer s.interpreter.publish(recording{})
	}
	return s.once(name, call)
}

// once calls an nk function or reads the clock, and records the result. When InitModule is
// replayed, it returns the recorded result without making the call.
func (s *startup) once(function string, call func() goja.Value) (v goja.Value) {
	if !s.live {
		return s.repeat(function)
	}
	before := len(s.results)
	thrown := s.Runtime.Try(func() { v = call() })
	if thrown != nil {
		v = thrown.Value()
	}
	if len(s.results) > before { // drop the results of nested calls, which a replay never makes
		s.results = slices.Clip(s.results[:before])
	}
	if s.err == nil {
		const overhead = 64
		saved, err := s.Save(v, recordingBytesMax)
		s.results = append(s.results, result{function, saved, thrown != nil})
		if s.bytes += overhead + len(saved); s.bytes > recordingBytesMax {
			err = errors.New("the results of InitModule's calls exceed 16 MiB")
		}
		if err != nil {
			s.results, s.err = nil, fmt.Errorf("record %s: %w", function, err)
		}
	}
	if thrown != nil {
		panic(thrown)
	}
	return v
}

func (s *startup) repeat(function string) goja.Value {
	if len(s.results) == 0 && !s.complete {
		return goja.Undefined()
	}
	if len(s.results) == 0 || s.results[0].function != function {
		s.throw("InitModule did not call %s here when it first ran: %s", function, mustRepeat)
	}
	next := s.results[0]
	s.results = s.results[1:]
	v := must(s.Restore(next.saved))
	if next.thrown {
		panic(v)
	}
	return v
}
