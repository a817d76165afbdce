package host

import (
	"context"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// swapSweeps is how many times the node scans for idle state per Options.SwapAfter period.
const swapSweeps = 4

// swapIdle moves the idle leaderboards and turn-based matches of all local replicas to the swap
// files, and closed periods to segments, and erases deleted data, until the node stops. It pauses
// while disk space is short.
func (h *Host) swapIdle() {
	// One sweep more than a period, because the last use may have come just before a sweep.
	sweep := paged.Sweep{Disk: h.swap, Idle: swapSweeps + 1}
	eraser := newEraser(h)
	scrubber := scrubber{h: h, last: map[int]int64{}}
	ctx, cancel := context.WithCancel(context.Background())
	h.working.Go(func() {
		<-h.stop
		cancel()
	})
	for clock.Wait(h.clock, h.options.SwapAfter/swapSweeps, h.stop) {
		sweep.Number++
		for _, g := range h.Groups() {
			for _, s := range g.machine.Slots() {
				for h.maySwap() && g.machine.SwapIdle(s, sweep) {
					continue
				}
			}
			err := g.files.Sweep()
			if err != nil && !chans.Closed(g.stop) {
				h.options.Logger.Warn("failed to maintain the files of closed periods; will retry",
					"shard", g.number, "error", err)
			}
		}
		scrubber.sweep()
		err := eraser.sweep(ctx)
		if err != nil && !chans.Closed(h.stop) {
			h.options.Logger.Warn("failed to erase deleted data; will retry", "error", err)
		}
	}
}

func (h *Host) maySwap() bool {
	select {
	case <-h.stop:
		return false
	default:
		return !h.options.Gate.ClosedBy(gate.DiskLow) && !h.options.Gate.ClosedBy(gate.DiskFull)
	}
}
