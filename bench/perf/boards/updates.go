package boards

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

const (
	conns = 50
	depth = load.DepthMax
	// Latency is measured with a separate light load, the probe. These are its number of
	// connections, requests in flight per connection, and submits per second.
	probeConns = 8
	probeDepth = 16
	probeRate  = 1000
	// After warmUp, the load is measured in intervals of sliceTime. The snapshot directory is
	// checked every pollEvery.
	sliceTime = 100 * time.Millisecond
	pollEvery = 10 * time.Millisecond
	warmUp    = 2 * time.Second
	// patience is how much longer the load may run if the server has not finished a snapshot by the
	// planned end.
	patience = time.Minute
	logEvery = 10 * time.Second
)

func (b *bench) start(ctx context.Context, seed uint64) (*load.Generator, error) {
	return load.Start(ctx, b.plan(conns, depth, 0, seed))
}

func (b *bench) plan(conns, depth int, rate float64, seed uint64) load.Plan {
	return load.Plan{
		Addrs: b.Addrs(), Conns: conns, Depth: depth, Rate: rate, Seed: seed,
		Dialect: load.Throng(b.Server.Key, b.names, b.options.Members),
		Source:  load.Random(load.Submit, len(b.names), b.options.Members),
	}
}

func (b *bench) update(ctx context.Context) error {
	g, err := b.start(ctx, 2)
	if err != nil {
		return err
	}
	probe, err := load.Start(ctx, b.plan(probeConns, probeDepth, probeRate, 3))
	if err != nil {
		return errors.Join(err, g.Stop())
	}
	process.Pause(ctx, warmUp)
	b.slices(ctx, g, probe)
	if err := errors.Join(g.Stop(), probe.Stop()); err != nil {
		return fmt.Errorf("update the board: %w", err)
	}
	return nil
}

// slices measures the load in short intervals, and reports the intervals during a snapshot
// separately from the rest.
func (b *bench) slices(ctx context.Context, g, probe *load.Generator) {
	g.Interval()
	probe.Interval()
	var before, during phase
	watch := files{dir: b.Server.Dir()}
	watch.poll()
	b.Logf("updating for at least %g s, until a snapshot has been taken",
		b.options.Seconds)
	snapshots, begin := 0, time.Now()
	logged := begin
	end := begin.Add(load.Seconds(b.options.Seconds))
	for now := begin; ctx.Err() == nil; now = time.Now() {
		if now.After(end) && (snapshots > 0 || now.After(end.Add(patience))) {
			break
		}
		writing, finished := watch.slice(ctx)
		m, err := b.Server.Process().Memory()
		if err != nil {
			break // the server has exited; stopping the load returns the error
		}
		if finished {
			snapshots++
		}
		if now.Sub(logged) >= logEvery {
			logged = now
			b.Logf("%.0f s: RSS %d MiB, %d snapshots",
				now.Sub(begin).Seconds(), m.RSS>>20, snapshots)
		}
		heap, _ := b.Server.LiveHeap()
		if s, p := g.Interval(), probe.Interval(); writing || finished {
			during.add(s, p, m.RSS, heap)
		} else {
			before.add(s, p, m.RSS, heap)
		}
	}
	b.noteMemory(&before, &during)
	b.noteSnapshots(snapshots, &before, &during)
}

func (f *files) slice(ctx context.Context) (writing, finished bool) {
	for range sliceTime / pollEvery {
		process.Pause(ctx, pollEvery)
		w, d := f.poll()
		writing, finished = writing || w, finished || d
	}
	return writing, finished
}

// noteSnapshots reports the effect of snapshots on the load (performance target T11).
func (b *bench) noteSnapshots(snapshots int, before, during *phase) {
	r := b.Report
	r.Check("snapshots were taken under load", snapshots > 0 && before.slices > 0,
		"%d snapshots; %d slices of %v during a snapshot, %d outside",
		snapshots, during.slices, sliceTime,
		before.slices)
	r.Metric("updates", float64(before.ops+during.ops), "")
	r.Metric("update rate before a snapshot", before.rate(), "1/s")
	r.Metric("update rate during a snapshot", during.rate(), "1/s")
	r.Metric("p99 before a snapshot", p99(before.latency), "ms")
	r.Metric("p99 during a snapshot", p99(during.latency), "ms")
	r.Metric("p99 of the load itself before a snapshot", p99(before.load), "ms")
	r.Metric("p99 of the load itself during a snapshot", p99(during.load), "ms")
	share := during.seconds / (during.seconds + before.seconds)
	r.Metric("time with a snapshot under way", 100*share, "%")
	r.Metric("RSS before a snapshot, median", report.Median(before.rss)/(1<<20), "MiB")
	r.Metric("RSS during a snapshot, highest", highest(during.rss)/(1<<20), "MiB")
	board := report.Median(before.rss) - float64(b.emptyRSS)
	r.AtMost("T11 p99", p99(during.latency)/p99(before.latency), 1.5, "× before")
	r.Metric("memory during a snapshot",
		(highest(during.rss)-float64(b.emptyRSS))/board, "× the board")
}

// noteMemory reports memory per record while no snapshot is running (performance target T6).
func (b *bench) noteMemory(before, during *phase) {
	r, n := b.Report, float64(b.options.Members)
	m, err := b.Server.Process().Memory()
	heap, most := report.Median(before.heap), highest(during.heap)
	r.Check("the server told its memory", err == nil && heap > 0,
		"live heap %.0f MiB, RSS %d MiB; empty %d and %d MiB",
		heap/(1<<20), m.RSS>>20, b.emptyHeap>>20, b.emptyRSS>>20)
	r.Metric("live heap", heap/(1<<20), "MiB")
	r.Metric("live heap during a snapshot, highest", most/(1<<20), "MiB")
	r.Metric("RSS at the end", float64(m.RSS)/(1<<20), "MiB")
	r.Metric("RSS per record, empty server included", report.Median(before.rss)/n, "B")
	r.AtMost("T6 heap", (heap-float64(b.emptyHeap))/n, 60, "B a record")
	r.AtMost("T6 RSS", (report.Median(before.rss)-float64(b.emptyRSS))/n, 105, "B a record")
}

type files struct {
	dir  string
	done []string // paths of the finished snapshot files
}

// poll reports whether a snapshot is being written, and whether one finished since the last call.
func (f *files) poll() (writing, finished bool) {
	// Glob fails only on a bad pattern.
	unfinished, _ := filepath.Glob(filepath.Join(f.dir, "snapshots", "*", "*.tmp"))
	done, _ := filepath.Glob(filepath.Join(f.dir, "snapshots", "*", "*.snap"))
	finished = slices.ContainsFunc(done, func(name string) bool {
		return !slices.Contains(f.done, name)
	})
	f.done = done
	return len(unfinished) > 0, finished
}

// phase aggregates measurements, either for the time during snapshots or for the time between them.
type phase struct {
	slices  int
	ops     int64
	seconds float64
	latency *hdrhistogram.Histogram // latency of the light fixed-rate load, in µs
	load    *hdrhistogram.Histogram // latency of the full-speed load, in µs
	rss     []float64               // RSS in bytes, per time slice
	heap    []float64               // live heap in bytes, per time slice
}

func (p *phase) add(s, probe load.Stats, rss, heap int64) {
	if p.latency == nil {
		p.latency, p.load = probe.Latency, s.Latency
	} else {
		p.latency.Merge(probe.Latency)
		p.load.Merge(s.Latency)
	}
	p.slices++
	p.ops += s.Ops
	p.seconds += s.Elapsed.Seconds()
	p.rss, p.heap = append(p.rss, float64(rss)), append(p.heap, float64(heap))
}

// p99 returns the 99th percentile in milliseconds, or 0 for a nil histogram.
func p99(h *hdrhistogram.Histogram) float64 {
	if h == nil {
		return 0
	}
	return load.Millis(h, 99)
}

func (p *phase) rate() float64 { return float64(p.ops) / p.seconds }

func highest(bytes []float64) float64 { return slices.Max(append(bytes, 0)) }
