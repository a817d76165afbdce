package budget

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

const ms, second = time.Millisecond, time.Second

// world sends calls through a budget in simulated time.
type world struct {
	*testing.T
	*Budget
	sync.WaitGroup
	serve   func() // the dependency; it keeps working on calls that have timed out
	timeout time.Duration
}

type tally struct{ served, timedOut, refused, refusedLate, slow atomic.Int64 }

func simulate(t *testing.T, o Options, f func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		o.Name, o.Wait, o.Stall = "test", 2*second, 500*ms
		w := &world{T: t, Budget: NewSet(clock.Real(), 1).Get(o), timeout: 4500 * ms}
		f(w)
		w.Wait()
		if s := w.Stats(); s.Running+s.Waiting+len(w.stripes.At(0).shares)+w.stripes.At(0).turns.Len() != 0 {
			t.Errorf("an idle budget has %+v and %d owners", s, len(w.stripes.At(0).shares))
		}
	})
}

func player(i int) context.Context {
	return For(context.Background(), grid.ID{1, byte(i), byte(i >> 8)})
}

// TestOwedCallsAreNeverRefused queues more calls than fit behind one that hangs.
func TestOwedCallsAreNeverRefused(t *testing.T) {
	simulate(t, Options{Running: 1, Owed: true}, func(w *world) {
		first, _ := w.Enter(player(0))
		for range WaitingMax + 1 {
			w.Go(func() {
				if err := w.Do(player(0), func() error { return nil }); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(time.Minute)
		if w.Check(grid.ID{2}) == nil {
			t.Error("a new request is admitted")
		}
		first.Leave(false)
	})
}

func greedy(int) context.Context { return player(-1) }

func sleeps(d time.Duration) func() { return func() { time.Sleep(d) } }

func (w *world) call(ctx context.Context, to *tally, serve func()) {
	began := time.Now()
	p, err := w.Enter(ctx)
	if err != nil {
		if to.refused.Add(1); time.Since(began) > 0 {
			to.refusedLate.Add(1)
		}
		if e := fault.Of(err); e.Retry == 0 || e.Unknown {
			w.Errorf("not retryable: %+v", e)
		}
		return
	}
	if s, most := w.Stats(), w.stripes.At(0).options.Running; s.Running > most+most/8 || s.Waiting > WaitingMax {
		w.Errorf("over the limits: %+v", s)
	}
	// Simultaneous events run in random order. A few microseconds that depend on the arrival time keep calls apart.
	time.Sleep(time.Duration(began.UnixNano() % 10007))
	done := make(chan struct{})
	w.Go(func() { serve(); close(done) })
	timedOut := clock.Wait(w.stripes.At(0).clock, w.timeout, done)
	if p.Leave(timedOut); timedOut {
		to.timedOut.Add(1)
	} else if to.served.Add(1); time.Since(began) > second {
		to.slow.Add(1)
	}
}

// offer starts n calls, evenly spread over d. The tally is complete after w.Wait.
func (w *world) offer(n int, d time.Duration, by func(int) context.Context) *tally {
	to, serve := new(tally), w.serve
	for i := range n {
		w.Go(func() { w.call(by(i), to, serve) })
		time.Sleep(d / time.Duration(n))
	}
	return to
}

func (w *world) want(what string, got *atomic.Int64, least, most int) {
	w.Helper()
	w.Wait()
	if n := int(got.Load()); n < least || n > most {
		w.Errorf("%s: %d, want %d to %d", what, n, least, most)
	}
}

func TestOverloadIsShedAndBurstsAreServed(t *testing.T) {
	simulate(t, Options{Running: 4}, func(w *world) {
		w.serve = sleeps(40 * ms) // 100 calls a second
		w.want("served of a burst", &w.offer(190, 0, player).served, 190, 190)
		w.offer(900, 3*second, player)
		got := w.offer(3000, 10*second, player)
		w.want("served", &got.served, 980, 1060)
		w.want("refused after waiting", &got.refusedLate, 0, 0)
		w.want("served slowly", &got.slow, 0, 0)
		time.Sleep(second)
		w.want("served of a later burst", &w.offer(190, 0, greedy).served, 190, 190)
	})
}

func TestModestOwnerIsServed(t *testing.T) {
	for running, takes := range map[int]time.Duration{1: 40 * ms, 64: 4 * second} {
		simulate(t, Options{Running: running}, func(w *world) {
			w.serve = sleeps(takes)
			w.offer(2*WaitingMax, 0, greedy)
			synctest.Wait()
			w.Go(func() { w.offer(2000, 10*second, greedy) })
			w.want("served", &w.offer(10, 10*second, player).served, 10, 10)
		})
	}
}

// A player must be able to make overlapping calls while a greedy player saturates the budget.
func TestModestOwnerMayOverlapCalls(t *testing.T) {
	simulate(t, Options{Running: 64, Typical: 4 * second}, func(w *world) {
		w.serve = sleeps(4 * second)
		w.offer(100, 0, greedy)
		synctest.Wait()
		w.stripes.At(0).mu.Lock()
		w.stripes.At(0).limit.current = 32 // as an adaptive budget does once the calls turn out to be slow
		w.stripes.At(0).mu.Unlock()
		w.want("served", &w.offer(6, 3*second, func(int) context.Context { return player(1) }).served, 6, 6)
	})
}

func TestStartedRequestIsFinished(t *testing.T) {
	simulate(t, Options{Running: 4}, func(w *world) {
		w.serve = sleeps(40 * ms)
		w.Go(func() { w.offer(3000, 10*second, player) })
		got := w.offer(100, 10*second, func(i int) context.Context {
			ctx := player(5000 + i)
			MarkChanged(For(ctx, grid.ID{})) // a nested call belongs to the same request
			return ctx
		})
		w.want("served", &got.served, 100, 100)
	})
}

// Calls without an owner, such as a match's, are not limited to one player's share.
func TestServerIsNotOnePlayer(t *testing.T) {
	simulate(t, Options{Running: 4}, func(w *world) {
		w.serve = sleeps(40 * ms)
		w.Go(func() { w.offer(3000, 10*second, player) })
		got := w.offer(500, 10*second, func(int) context.Context { return context.Background() })
		w.want("served", &got.served, 500, 500)
	})
}

func TestDeadlineAndCancellation(t *testing.T) {
	simulate(t, Options{Running: 1, Typical: 100 * ms}, func(w *world) {
		w.serve = sleeps(100 * ms)
		w.offer(5, 0, player)
		synctest.Wait()
		var short, cancelled tally
		ctx, cancel := context.WithTimeout(player(9), 450*ms)
		defer cancel()
		w.call(ctx, &short, w.serve)
		ctx, stop := context.WithCancel(player(9))
		time.AfterFunc(ms, stop)
		w.call(ctx, &cancelled, w.serve)
		w.want("refused for the deadline", &short.refused, 1, 1)
		w.want("of which late", &short.refusedLate, 0, 0)
		w.want("cancelled in the queue", &cancelled.refusedLate, 1, 1)
	})
}

func TestHangAndRecovery(t *testing.T) {
	for _, takes := range []time.Duration{ms, second} {
		simulate(t, Options{Running: 1024, Adaptive: true, FailFast: takes == ms}, func(w *world) {
			w.serve = sleeps(takes)
			w.offer(300, 3*second, player)
			back := make(chan struct{})
			w.serve = func() { <-back }
			w.offer(500, 5*second, player)
			hung := w.offer(2000, 20*second, player)
			close(back)
			w.serve = sleeps(takes)
			w.offer(300, 3*second, player)
			w.want("served afterwards", &w.offer(500, 5*second, player).served, 500, 500)
			w.want("refused", &hung.refused, 1850, 2000)
			w.want("refused after waiting", &hung.refusedLate, 0, 100)
		})
	}
}

// When offered three times a dependency's capacity, an adaptive budget must keep the rate of successful calls near that
// capacity.
func TestLimitFindsCapacity(t *testing.T) {
	for _, c := range []struct {
		workers        int
		takes, timeout time.Duration
	}{
		{64, second, 4500 * ms}, {16, second, 5 * second}, {8, 100 * ms, second}, {2, 20 * ms, 5 * second},
		{32, 250 * ms, 2 * second}, {20, 500 * ms, 3 * second}, {100, 2 * second, 5 * second},
	} {
		for _, warm := range []int{0, 5} {
			simulate(t, Options{Running: 1024, Adaptive: true}, func(w *world) {
				busy := make(chan struct{}, c.workers)
				w.serve, w.timeout = func() { busy <- struct{}{}; time.Sleep(c.takes); <-busy }, c.timeout
				rate := int(time.Duration(c.workers) * second / c.takes)
				w.offer(warm*rate, 10*second, player)
				got := w.offer(3*rate*60, 60*second, player)
				w.want(fmt.Sprint("served by ", c), &got.served, rate*60*85/100, rate*70)
			})
		}
	}
}

// A dependency that is slow at any concurrency is not throttled.
func TestSlownessIsNotSaturation(t *testing.T) {
	for name, takes := range map[string]func(float64) float64{
		"constant":      func(float64) float64 { return 4 },
		"uniform":       func(r float64) float64 { return 4 * r },
		"long tail":     func(r float64) float64 { return 0.3 + 5*r*r*r*r },
		"half are slow": func(r float64) float64 { return 3 * float64(int(r+0.5)) },
		"most are slow": func(r float64) float64 { return 3 * float64(int(r+0.9)) },
	} {
		simulate(t, Options{Running: 1024, Adaptive: true}, func(w *world) {
			w.serve = sleeps(50 * ms)
			w.offer(100, 2*second, player)
			var calls atomic.Uint64
			w.serve = func() {
				time.Sleep(time.Duration(takes(rand.New(rand.NewPCG(1, calls.Add(1))).Float64()) * 1e9))
			}
			first, doubled := w.offer(1000, 20*second, player), w.offer(3000, 20*second, player)
			w.want(name+": refused", &first.refused, 0, 0)
			w.want(name+": refused at a higher rate", &doubled.refused, 0, 0)
		})
	}
}

// TestStripesShareThePlaces checks that a node with many cores runs as many calls as one with few.
func TestStripesShareThePlaces(t *testing.T) {
	for running, stripes := range map[int]int{4: 1, 64: 2, 1024: 8} {
		b := NewSet(clock.Real(), 64).Get(Options{Name: "test", Running: running, Stall: time.Hour})
		var places []Place
		for {
			p, err := b.Enter(t.Context())
			if err != nil {
				break
			}
			places = append(places, p)
		}
		s := b.Stats()
		if len(b.stripes.All()) != stripes || s.Running != running || s.Limit != running || s.Refused != 1 {
			t.Errorf("%d stripes have %+v, want %d with %d places", len(b.stripes.All()), s, stripes, running)
		}
		for _, p := range places {
			p.Leave(false)
		}
		if s := b.Stats(); s.Running != 0 {
			t.Errorf("%d calls still run", s.Running)
		}
	}
}

func TestAWaitCountsForEachEnclosingCall(t *testing.T) {
	outer := CountWaits(t.Context())
	inner := CountWaits(context.WithoutCancel(outer))
	countWait(inner, second)
	if got := fmt.Sprint(inner.Take(), outer.Take()); got != "1s 1s" {
		t.Errorf("the inner and the outer call have waited for %s", got)
	}
}
