package sandbox

import (
	"errors"
	"fmt"
	"time"

	"github.com/dlclark/regexp2/v2"
	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/heap"
	"github.com/thronggrid/throng/grid/script/limit"
)

const (
	patternLengthMax = 64 << 10 // the longest regular expression that is compiled during a call
	// regexpTimeMax is how long a regular expression may run from one position in its input.
	regexpTimeMax = 500 * time.Millisecond
	// A regular expression is first tried up to quickTries times with the short timeout quickTry.
	// Only then does it get the full regexpTimeMax.
	quickTry, quickTries = 2 * time.Millisecond, 3
	cachedRegexps        = 256 // per VM
)

var errRegexp = fmt.Errorf("%w: a regular expression backtracks too much", limit.ErrTime)

// regexp2 notices timeouts only every 100 ms by default. The setting is not synchronized, so it
// must change before any goroutine can run a regular expression.
var _ = func() bool { regexp2.SetTimeoutCheckPeriod(quickTry); return true }()

// newRegexp guards a built-in that compiles its first argument, unless that is a RegExp already.
func newRegexp(vm *VM, c goja.FunctionCall, f native) goja.Value {
	if kindOf(c.Argument(0)) == "*goja.arrayObject" {
		vm.textArgument(&c, 0)
	}
	if length := shallowLength(c.Argument(0)); length > 0 {
		vm.fit(float64(length), patternLengthMax, "a regular expression has over %d characters")
		vm.Spend(length * builtinSteps)
	}
	regexpPrototype(vm.Runtime) // create the prototype now, so that it is guarded before f uses it
	vm.guardIntrinsics()
	result := f(c)
	vm.guardRegexp(result)
	return result
}

func replaceRegexp(vm *VM, c goja.FunctionCall, f native) goja.Value {
	vm.guardRegexp(c.This)
	vm.beginReplace(&c, lengthOf(setArgument(&c, 0, vm.text(c.Argument(0)))))
	return f(c)
}

// guardRegexp makes a RegExp object check the call's limits while matching. It ignores other
// values. Compiled patterns are shared between VMs, so it modifies a shallow copy of the pattern.
func (vm *VM) guardRegexp(v goja.Value) {
	if kindOf(v) != "*goja.regexpObject" {
		return
	}
	pattern := heap.Lookup[*regexp2.Regexp](self(v), "pattern", "regexp2Wrapper", "rx")
	if pattern == nil || *regexpExecute.In(pointer(*pattern)) != nil {
		return
	}
	own := vm.regexps[*pattern]
	if own == nil {
		if len(vm.regexps)%cachedRegexps == 0 {
			vm.regexps = map[*regexp2.Regexp]*regexp2.Regexp{}
		}
		own = new(**pattern)
		*regexpExecute.In(pointer(own)), *regexpPool.In(pointer(own)) = vm.match, nil
		vm.regexps[*pattern] = own
	}
	*pattern = own
}

// match runs a regular expression at one position of its input. Matching cannot be paused, so it
// first runs with a short timeout, and retries in case the machine was just busy. The last attempt
// has a long timeout, and only one call per node may make such an attempt at a time.
func (vm *VM) match(r *regexp2.Runner) error {
	vm.Spend(1)
	for try, start := 0, r.Runtextpos; ; try++ {
		timeout := quickTry
		if try == quickTries {
			vm.stop(vm.meter.Yield(vm.host.regexps))
			timeout = min(regexpTimeMax, vm.meter.Limits.Time)
		}
		*runnerTimeout.In(pointer(r)), *runnerUntimed.In(pointer(r)) = timeout, false
		startTimeout(r)
		err := matchHere(r)
		*runnerUntimed.In(pointer(r)) = true
		switch {
		case errors.Is(err, regexp2.ErrBacktrackingStackLimit),
			err != nil && (try == quickTries || try > 0 && vm.meter.Limits.Slow):
			vm.stop(errRegexp)
		case err != nil || try == quickTries:
			vm.meter.Demote()
			vm.check()
		}
		if err == nil {
			vm.countMatch(*runnerMatch.In(pointer(r)))
			return nil
		}
		resetMatch(r, nil)
		r.Runtextpos = start
	}
}

// countMatch checks the memory limits after a regular expression has matched, because the running
// built-in may store or replace every match.
func (vm *VM) countMatch(match pointer) {
	counts, longest := *matchCounts.In(match), 0
	if counts[0] == 0 {
		return
	}
	for group, n := range counts {
		if n > 0 {
			longest = max(longest, (*matchIntervals.In(match))[group][2*n-1])
		}
	}
	vm.builtin.matches += len(counts)
	vm.fitBytes(float64(vm.builtin.matches) * entryBytes)
	vm.writeReplacement(longest)
}
