package steady

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// Window summarises the latencies of some samples.
type Window struct {
	Samples  int
	Lost     int
	P99, Max time.Duration
	// Calm is the p99 latency of the samples that kernel memory compaction did not affect.
	Calm time.Duration
	// Compacted is the time that the kernel spent compacting. Only Load.Window sets it.
	Compacted time.Duration
}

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

// held reports whether a sample may have been delayed by the kernel's memory compaction: it was due
// during the compaction, or while servers were catching up afterwards.
func (c compaction) held(x Sample) bool {
	return x.Due.After(c.from.Add(-pollEvery)) && x.Due.Before(c.to.Add(catchUp))
}

// Window summarises the writes that have begun since the previous call. It waits until they have
// ended, because the unanswered ones are the slowest.
func (p *Load) Window() Window {
	now := time.Now()
	begun := p.Writes.count()
	var writes []Sample
	process.Await(p.working, requestTimeout, func() (ended bool) {
		writes, ended = p.Writes.between(p.windowWrites, begun)
		return ended
	})
	w := p.Summarise(writes)
	w.Compacted = p.Compacted(p.windowBegan, now)
	p.windowBegan = now
	p.windowWrites = begun
	return w
}

// Summarise returns the percentiles of the samples.
func (p *Load) Summarise(samples []Sample) Window {
	compactions := p.totals.compactionsSoFar()
	w := Window{Samples: len(samples)}
	var all, calm []time.Duration
	for _, x := range samples {
		if x.Lost {
			w.Lost++
		}
		all = append(all, x.Took)
		if !slices.ContainsFunc(compactions, func(c compaction) bool { return c.held(x) }) {
			calm = append(calm, x.Took)
		}
	}
	if len(calm) == 0 {
		calm = all // memory compaction affected every sample
	}
	w.P99 = quantile(all, 0.99)
	w.Max = quantile(all, 1)
	w.Calm = quantile(calm, 0.99)
	return w
}

// Compacted returns the length of the kernel's memory compactions that were noticed in a period.
func (p *Load) Compacted(from, to time.Time) (sum time.Duration) {
	for _, c := range p.totals.compactionsSoFar() {
		if !c.to.Before(from) && c.to.Before(to) {
			sum += c.to.Sub(c.from)
		}
	}
	return sum
}

func (s *totals) compactionsSoFar() []compaction {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.compactions // only appended to
}

// quantile sorts the durations in place and returns the given quantile, or 0 if there are none.
func quantile(all []time.Duration, part float64) time.Duration {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[int(math.Ceil(part*float64(len(all))))-1]
}
