package steady

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// Window holds the write latencies of one period.
type Window struct {
	P99, Max time.Duration
	// Calm is the p99 latency of the writes that kernel memory compaction did not affect. Compacted
	// is the time that the kernel spent compacting.
	Calm, Compacted time.Duration
}

type write struct{ due, acked time.Time }

// compaction is a period in which the kernel defragmented memory, which stalls processes.
type compaction struct{ from, to time.Time }

const (
	pollEvery = 100 * time.Millisecond
	pagesMany = 1000 // more moved pages than this per poll indicate compaction
	// catchUp is how long servers need to recover from a kernel memory compaction.
	catchUp = 500 * time.Millisecond
)

// watch notes when the kernel compacts memory, until ctx ends.
func (s *totals) watch(ctx context.Context) {
	last, pages := time.Now(), process.PagesMoved()
	for ctx.Err() == nil {
		process.Pause(ctx, pollEvery)
		now, moved := time.Now(), process.PagesMoved()
		if moved > pages+pagesMany { // never true if the kernel does not report moved pages
			s.mu.Lock()
			s.compactions = append(s.compactions, compaction{last, now})
			s.mu.Unlock()
		}
		last, pages = now, moved
	}
}

// held reports whether a write may have been delayed by the kernel's memory compaction: the write
// started during the compaction, or while servers were catching up afterwards.
func (c compaction) held(w write) bool {
	return w.due.After(c.from.Add(-pollEvery)) && w.due.Before(c.to.Add(catchUp))
}

// Window returns the write latencies since the previous call. The first call starts recording.
func (p *Load) Window() (w Window) {
	s := p.totals
	s.mu.Lock()
	writes, compactions, known := s.window, s.compactions, s.known
	s.window, s.known = []write{}, len(compactions)
	s.mu.Unlock()
	var all, calm []time.Duration
	for _, x := range writes {
		took := x.acked.Sub(x.due)
		all = append(all, took)
		if !slices.ContainsFunc(compactions, func(c compaction) bool { return c.held(x) }) {
			calm = append(calm, took)
		}
	}
	for _, c := range compactions[known:] {
		w.Compacted += c.to.Sub(c.from)
	}
	if len(calm) == 0 {
		calm = all // memory compaction affected every write
	}
	w.P99, w.Max, w.Calm = quantile(all, 0.99), quantile(all, 1), quantile(calm, 0.99)
	return w
}

// quantile sorts the durations in place and returns the given quantile, or 0 if there are none.
func quantile(all []time.Duration, part float64) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[int(math.Ceil(part*float64(len(all))))-1]
}
