package scripts

import (
	"context"
	_ "embed" // for module.js
	"fmt"
	"regexp"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/matches"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

//go:embed module.js
var moduleJS string

// namesLimit matches the error message of a script that was stopped for exceeding a limit.
var namesLimit = regexp.MustCompile(`too (long|many|much)|overflow|at most`)

// Languages configures the benchmark that runs the same workloads in Lua and JavaScript.
type Languages struct {
	Options
	Matches int // the number of authoritative matches
}

// LanguageDefaults returns the default options for comparing the languages.
func LanguageDefaults() Languages {
	o := Defaults()
	o.Seconds, o.Warm, o.Rounds = 5, time.Second, 3
	return Languages{Options: o, Matches: 1000}
}

// Run runs the benchmark. It is a runner.Func. Each result's name starts with its language.
func (o *Languages) Run(ctx context.Context, r *runner.Runner) error {
	for _, l := range []struct{ name, file, code string }{
		{"Lua", "bench.lua", module + hostile}, {"JavaScript", "index.js", moduleJS},
	} {
		r.Logf("measuring %s", l.name)
		calls := func(ctx context.Context, r *runner.Runner) error {
			s, err := o.start(ctx, r, l.file, l.code)
			if err != nil {
				return err
			}
			return runner.Steps(ctx, s.ordinary, s.run, s.eachAlone)
		}
		ticks := matches.Options{Timing: o.Timing, Nodes: 1, Matches: o.Matches,
			Rate: matches.AuthoritativeRate, Authoritative: true, JavaScript: l.name != "Lua"}
		for _, phase := range []runner.Func{calls, ticks.Run} {
			part, err := runner.Do(ctx, l.name, r.Config, phase)
			if err != nil {
				return fmt.Errorf("%s: %w", l.name, err)
			}
			for i := range part.Targets {
				part.Targets[i].ID = l.name + ": " + part.Targets[i].ID
			}
			r.Add(l.name, part)
		}
	}
	return nil
}

// ordinary measures an echo, and a function that writes a storage object and reads it back.
func (s *hostileRun) ordinary(ctx context.Context) error {
	_, err := s.measure(ctx, "echo", "echo", payload, echoed)
	if err == nil {
		_, err = s.measure(ctx, "storage round trip", "storage", payload, echoed)
	}
	return err
}

// eachAlone calls each hostile function once. It reports the function's error, how long it ran, and
// the latency of other players meanwhile.
func (s *hostileRun) eachAlone(ctx context.Context) error {
	s.Logf("calling %d hostile functions, one at a time", len(s.names))
	if err := s.endProbation(ctx, s.Rounds); err != nil {
		return err
	}
	for _, name := range s.names {
		var failure error
		var took time.Duration
		p99, err := s.othersDuring(ctx, func() {
			began := time.Now()
			_, failure = s.backend.CallFunction(ctx, name, "")
			took = time.Since(began)
			process.Pause(ctx, load.Seconds(s.Seconds/20)-took) // get samples after a quick failure
		})
		if err != nil {
			return err
		}
		s.Check(name+" is stopped", namesLimit.MatchString(fmt.Sprint(failure)), "%v", failure)
		s.Millis(name+", stopped after", took)
		s.Metric(name+", other players' writes, p99", p99[0], "ms")
		s.Metric(name+", other players' calls, p99", p99[1], "ms")
	}
	return nil
}
