package host

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// evictEvery is how often the evictor checks whether a pass over the slots is due.
	evictEvery = 500 * time.Millisecond
	// passesPerIdle is how many times the evictor scans the slots per Options.EvictAfter period.
	passesPerIdle = 4
	// evictCommands is the number of eviction commands that are proposed together.
	evictCommands = 256
)

// evictor removes idle objects, such as chat channels, from the slots that this node leads. It also
// holds the node-wide limits and counters for loading them back (see loads.go).
type evictor struct {
	host   *Host
	loader grid.Loader

	readers chan struct{} // a semaphore that limits concurrent reads of the archive
	running atomic.Int64  // loads in progress
	bytes   atomic.Int64  // memory used by the commands that wait for loads
	failing atomic.Bool   // the latest read of the archive failed

	evicted, loaded, failed atomic.Uint64
}

func newEvictor(h *Host, l grid.Loader) *evictor {
	return &evictor{host: h, loader: l, readers: make(chan struct{}, loadReaders)}
}

func (e *evictor) metrics(r *metrics.Registry) {
	if e == nil {
		e = new(evictor)
	}
	r.Counter("throng_archive_evictions_total",
		"Idle chat channels that this node removed from memory as a leader.", e.evicted.Load())
	r.Counter("throng_archive_loads_total", "Chat channels that this node looked up in the "+
		"archive because a write needed them.", e.loaded.Load())
	r.Counter("throng_archive_load_failures_total", "Chat writes rejected because their channel "+
		"could not be read from the archive.", e.failed.Load())
}

// run evicts idle objects until the stop channel is closed.
func (e *evictor) run(stop <-chan struct{}) {
	var last int64
	var failed bool
	for clock.Wait(e.host.clock, evictEvery, stop) {
		now, idle := e.host.clock.Micros(), e.host.options.EvictAfter().Microseconds()
		if idle == 0 || e.host.onlyReplays() || now-last < idle/passesPerIdle {
			continue
		}
		if idle < 2*ackDelayMax.Microseconds() { // only what counts as archived can be evicted
			e.host.hurryAcks()
		}
		err := e.pass(now - idle)
		if err != nil && !failed {
			e.host.options.Logger.Warn("idle data stays in memory until the archive is available",
				"error", err)
		}
		last, failed = now, err != nil
	}
}

// pass evicts the objects that have been unused since the given time.
func (e *evictor) pass(since int64) error {
	var rows []grid.ArchiveRow
	var commands []slot.Command
	for s := range grid.Slot(grid.Slots) {
		if g := e.host.leader(s); g != nil {
			r, evict := g.machine.Idle(s, since)
			rows = append(rows, r...)
			for _, c := range evict {
				commands = append(commands, slot.Command{Slot: s, Kind: c.Kind, Body: c.Body})
			}
		}
		full := max(len(commands), len(rows)) >= evictCommands
		if full || s == grid.Slots-1 && len(commands) > 0 {
			if err := e.evict(rows, commands); err != nil {
				return err
			}
			rows, commands = nil, nil
		}
	}
	return nil
}

// evict archives the rows, then proposes the eviction commands and waits for their results. It
// ignores failed commands, because the next scan finds the same idle objects again.
func (e *evictor) evict(rows []grid.ArchiveRow, commands []slot.Command) error {
	ctx, cancel := clock.WithTimeout(context.Background(), e.host.clock, grid.LoadTimeMax)
	defer cancel()
	if err := e.loader.BeforeEvict(ctx, rows); err != nil {
		return err
	}
	e.failing.Store(false)
	done := make(chan struct{}, len(commands))
	for _, c := range commands {
		e.host.ProposeTo(e.host.ShardOf(c.Slot), &c, func(reply []byte, err error) {
			if in := pack.NewCursor(reply); err == nil && in.Array() > 0 {
				e.evicted.Add(in.Uint())
			}
			done <- struct{}{}
		})
	}
	for range commands {
		<-done
	}
	return nil
}
