package overload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

const (
	refusalMillisMax = 250 // limit on the median latency of refused requests
	modestRate       = 2   // requests per second of the player who competes with a greedy one
	hungRate         = 300 // saves per second while the database hangs
	tracedMax        = 200 // maximum number of refused requests to check for side effects

	// hangMin is the minimum duration of the database hang. The server needs a few seconds to
	// distinguish a hang from a slow transaction, and queues saves until then.
	hangMin = 10 * time.Second
)

// overload finds a workload's capacity, and then exceeds it: first with all players, and then with
// a single greedy one.
func (b *bench) overload(ctx context.Context, w workload) error {
	b.Logf("%s: finding the capacity", w.name)
	peak, err := b.capacity(ctx, w)
	if err != nil {
		return fmt.Errorf("%s: %w", w.name, err)
	}
	b.Logf("%s: the peak is %.0f a second; offering %.0f", w.name, peak, factor*peak)
	var t *tally
	b.beside(ctx, w.name, func() {
		t = offer(ctx, factor*peak, b.long, func(i int) outcome { return b.send(ctx, w, i) })
	})
	b.Metric(w.name+", peak", peak, "1/s")
	b.Metric(w.name+", goodput", t.goodput(), "1/s")
	b.Metric(w.name+", p50 when served", millis(t.served, 50), "ms")
	b.AtLeast("T27 "+w.name, t.goodput()/peak, goodputMin,
		"of the peak goodput, at three times the capacity")

	b.Logf("%s: one greedy player", w.name)
	var greedy sync.WaitGroup
	greedy.Go(func() {
		offer(ctx, factor*peak, b.long/4, func(int) outcome { return b.send(ctx, w, 0) })
	})
	modest := offer(ctx, modestRate, b.long/4, func(int) outcome { return b.send(ctx, w, 1) })
	b.checkServed(w.name+": a modest player is served beside a greedy one", modest)
	b.Metric(w.name+", modest player's requests served", modest.percentServed(), "%")
	greedy.Wait()
	return b.checkRefusals(ctx, w.name, w, t)
}

// hang makes the database hang while players save, and then checks that saves recover.
func (b *bench) hang(ctx context.Context) error {
	const phase = "hung database"
	b.long = max(b.long, hangMin)
	b.Logf("%s: offering %d saves a second", phase, hungRate)
	w := b.saves()
	var t *tally
	var resumed time.Time
	var joined error
	b.beside(ctx, phase, func() {
		var saving sync.WaitGroup
		b.database.wire.Lock()
		saving.Go(func() {
			t = offer(ctx, hungRate, b.long, func(i int) outcome { return b.send(ctx, w, i) })
		})
		hung, stop := context.WithTimeout(ctx, b.long)
		defer stop()
		// The database stays hung until the newcomer is done, even if that takes longer.
		joining, cancel := context.WithTimeout(ctx, max(b.long, replyTimeout))
		defer cancel()
		joined = b.newcomer(joining)
		<-hung.Done()
		b.database.wire.Unlock()
		resumed = time.Now()
		saving.Wait()
	})
	b.Check(phase+": a new player can chat in a new room", joined == nil, "error: %v", joined)
	saved := func() bool { return b.send(ctx, w, 0).err == nil }
	recovered, took := process.Await(ctx, replyTimeout, saved), time.Since(resumed).Seconds()
	b.Check(phase+": saves recover", recovered, "after %.1f s", took)
	b.Metric(phase+", recovery", took, "s")
	return b.checkRefusals(ctx, phase, w, t)
}

// checkServed checks that every request in t succeeded.
func (b *bench) checkServed(check string, t *tally) {
	if err := t.firstError(); err != nil {
		b.Check(check, false, "%d were refused and %d failed: %v",
			len(t.refused), len(t.failed), err)
		return
	}
	b.Check(check, true, "%d requests, p99 %.1f ms", len(t.served), millis(t.served, 99))
}

// checkRefusals checks that the refused requests in t were answered quickly, with a Retry-After
// header, and had no side effects.
func (b *bench) checkRefusals(ctx context.Context, phase string, w workload, t *tally) error {
	b.Metric(phase+", refused", float64(len(t.refused)), "")
	b.Metric(phase+", timed out or failed", float64(len(t.failed)), "")
	bare := slices.ContainsFunc(t.refused,
		func(o outcome) bool { return !o.err.(failure).retryAfter })
	b.Check(phase+": refusals have Retry-After", !bare, "%d refusals", len(t.refused))
	p50 := millis(t.refused, 50)
	b.Check(phase+": refusals are quick", p50 <= refusalMillisMax,
		"p50 %.1f ms, p99 %.1f ms", p50, millis(t.refused, 99))
	refused, leaked, err := trace(ctx, w, t.refused, tracedMax)
	if err != nil {
		return err
	}
	served, applied, err := trace(ctx, w, t.served, tracedMax/20)
	b.Check(phase+": only served requests have side effects", leaked == 0 && applied == served,
		"found for %d of %d refused and %d of %d served requests", leaked, refused, applied, served)
	return err
}

// trace samples up to n requests evenly from all. It returns the size of the sample, and how many
// of the sampled requests had a side effect.
func trace(ctx context.Context, w workload, all []outcome, n int) (traced, found int, _ error) {
	all = slices.DeleteFunc(slices.Clone(all), func(o outcome) bool { return !o.traceable() })
	for i := 0; i < len(all); i += len(all)/n + 1 {
		applied, err := w.applied(ctx, all[i].request)
		if err != nil {
			return 0, 0, fmt.Errorf("%s: look for side effects: %w", w.name, err)
		}
		if traced++; applied {
			found++
		}
	}
	return traced, found, nil
}
