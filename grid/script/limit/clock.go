package limit

import (
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Clock counts milliseconds while scripts run. Sandboxes read it between instructions, where
// calling time.Now would be too slow.
type Clock struct {
	timers  clock.Clock
	now     atomic.Uint32
	running atomic.Int32 // the number of running scripts
	ticks   atomic.Bool  // whether the next tick is scheduled
}

// Millis returns a number that changes every millisecond between Begin and End.
func (c *Clock) Millis() uint32 { return c.now.Load() }

// Tick advances the clock, which makes all running scripts check their limits.
func (c *Clock) Tick() { c.now.Add(1) }

// Begin starts the clock if it is stopped. It stops at the first tick at which no script runs, so
// that it does not wake an idle server between the ticks of matches.
func (c *Clock) Begin() {
	c.running.Add(1)
	c.start()
}

// End records that a script for which Begin was called has ended.
func (c *Clock) End() { c.running.Add(-1) }

func (c *Clock) start() {
	if !c.ticks.Load() && c.ticks.CompareAndSwap(false, true) {
		c.timers.AfterFunc(time.Millisecond, c.count)
	}
}

func (c *Clock) count() {
	c.Tick()
	if c.ticks.Store(false); c.running.Load() > 0 {
		c.start()
	}
}

// Allocated returns how many bytes the process has allocated since it began.
func Allocated() uint64 {
	sample := [1]metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample[:])
	return sample[0].Value.Uint64()
}
