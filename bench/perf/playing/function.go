package playing

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

const (
	functionCPU = 30 * time.Millisecond
	// callersPerCore makes the queue of calls half as long again as the default script_timeout.
	callersPerCore = 250
	// firstCaller is the first caller's account number, which is above every player's.
	firstCaller = 1 << 30

	probeEvery = 200 * time.Millisecond
	// A recovery ends with successes for calmPauses, which is longer than any call of the burst can
	// stay in a queue. The watch ends after watchPausesMax. Both count Options.pause.
	calmPauses     = 10
	watchPausesMax = 90
)

// outcome is the result of a call of the slow function.
type outcome int

const (
	unanswered outcome = iota
	succeeded
	refused // with a retry delay
	failed
)

// slowFunction floods a script function during an overload, and then watches it recover.
type slowFunction struct {
	*crowd
	rounds  int                  // the function's argument, which makes it take functionCPU
	devices []population.Session // logged in, without connections; each user makes a copy

	mu     sync.Mutex
	during map[outcome]int     // the calls of the burst
	probes []outcome           // the calls after the burst, which are due probeEvery apart
	errors population.Failures // of the probes
}

// calibrate finds the slow function's argument, if the options ask for that function. The server
// must be idle.
func (t *trial) calibrate(ctx context.Context) error {
	if !t.SlowFunction || t.nodes == 0 {
		return nil
	}
	t.function = &slowFunction{crowd: t.crowd, rounds: 200_000,
		during: map[outcome]int{}, errors: population.Failures{}}
	// A call's fixed cost distorts the first estimate, so one correction may not be enough.
	const (
		attemptsMax = 5
		tolerance   = 0.1
	)
	for attempt := 1; ; attempt++ {
		took, err := t.timeFunction(ctx)
		if err != nil {
			return err
		}
		factor := functionCPU.Seconds() / took.Seconds()
		if math.Abs(factor-1) < tolerance || attempt == attemptsMax {
			t.metric("slow function: CPU time", report.Millis(took), "ms")
			return nil
		}
		t.function.rounds = int(float64(t.function.rounds) * factor)
	}
}

// timeFunction estimates the CPU time of a call. The server's CPU time includes background work,
// and a call's latency includes waiting for a core, so the lower of the two is closer.
func (t *trial) timeFunction(ctx context.Context) (took time.Duration, err error) {
	const calls = 8
	d := t.newDevice()
	defer d.Close()
	err = asPlayer(ctx, d, &account{number: firstCaller}, func(ctx context.Context) error {
		meter := process.NewMeter(t.processes...)
		took = population.RequestTimeout
		for range calls {
			began := time.Now()
			_, err := t.function.call(ctx, d)
			if err != nil {
				return fmt.Errorf("call the slow function on the idle server: %w", err)
			}
			took = min(took, time.Since(began))
		}
		took = min(took, time.Duration(meter.PerOp(calls))*time.Microsecond)
		return nil
	})
	return took, err
}

// logIn gives each caller an account, because the server limits the calls of one user.
func (f *slowFunction) logIn(ctx context.Context) error {
	f.devices = make([]population.Session, f.callers)
	return load.Each(ctx, f.callers, setupAtOnce, func(i int) error {
		d := &f.devices[i]
		// Consecutive probes go to different nodes, because each node recovers by itself.
		d.Dial = f.dialers[i%len(f.dialers)]
		defer d.Close()
		a := &account{number: uint32(firstCaller + i)}
		return asPlayer(ctx, d, a, func(context.Context) error { return nil })
	})
}

func (f *slowFunction) call(ctx context.Context, d *population.Session) (outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, population.RequestTimeout)
	defer cancel()
	_, err := call(ctx, d, "battle", strconv.Itoa(f.rounds))
	switch {
	case err == nil:
		return succeeded, nil
	case retryAfter(err) > 0:
		return refused, err
	}
	return failed, err
}

// burst makes all callers call again and again until the given moment. After an error, a caller
// pauses briefly, whatever delay the server has asked for.
func (f *slowFunction) burst(ctx context.Context, end moment) {
	var callers sync.WaitGroup
	for _, d := range f.devices {
		callers.Go(func() {
			defer d.Close()
			for ctx.Err() == nil && f.samples.Now() < end {
				result, err := f.call(ctx, &d)
				f.mu.Lock()
				f.during[result]++
				f.mu.Unlock()
				if err != nil {
					process.Pause(ctx, f.pause/2)
				}
			}
		})
	}
	callers.Wait()
}

// watch calls the function at a modest rate from the given moment on, until it has recovered or the
// time is up. It repeats no call.
func (f *slowFunction) watch(ctx context.Context, from moment) {
	var probing sync.WaitGroup
	defer probing.Wait()
	for i := range int(watchPausesMax * f.pause / probeEvery) {
		if !f.sleepUntil(ctx, from+moment(i)*probeEvery) || !math.IsInf(f.recovery(), 1) {
			return
		}
		f.mu.Lock()
		f.probes = append(f.probes, unanswered)
		f.mu.Unlock()
		probing.Go(func() {
			d := f.devices[i%len(f.devices)]
			defer d.Close()
			result, err := f.call(ctx, &d)
			f.mu.Lock()
			defer f.mu.Unlock()
			f.probes[i] = result
			if err != nil {
				f.errors.Add(err.Error(), 1)
			}
		})
	}
}

// recovery returns the seconds from the end of the burst until the first probe from which on all
// have succeeded. It returns infinity until those successes have lasted long enough.
func (f *slowFunction) recovery() float64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	first := 0
	for i, result := range f.probes {
		if result == refused || result == failed {
			first = i + 1
		}
	}
	successes := slices.Index(f.probes[first:], unanswered)
	if successes < 0 {
		successes = len(f.probes) - first
	}
	if moment(successes)*probeEvery < calmPauses*f.pause {
		return math.Inf(1)
	}
	return (moment(first) * probeEvery).Seconds()
}

// judgeFunction reports the slow function's calls, which must all have ended.
func (t *trial) judgeFunction() {
	f := t.function
	t.metric("overload: slow function: served", float64(f.during[succeeded]), "")
	t.metric("overload: slow function: refused", float64(f.during[refused]), "")
	t.metric("overload: slow function: failed", float64(f.during[failed]), "")
	recovery := f.recovery()
	t.AtMost("T30 "+t.name+": slow function", recovery, recoverySecondsMax,
		"s until every call succeeds again")
	if recovery > recoverySecondsMax {
		t.Note("%s: in the %v after the overload, the slow function had %s",
			t.name, moment(len(f.probes))*probeEvery, f.errors)
	}
}
