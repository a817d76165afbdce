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
	ticks   atomic.Bool  // whether the counting goroutine is running
}

// Millis returns a number that changes every millisecond between Begin and End.
func (c *Clock) Millis() uint32 { return c.now.Load() }

// Tick advances the clock, which makes all running scripts check their limits.
func (c *Clock) Tick() { c.now.Add(1) }

// Begin starts the clock if it is stopped. The clock keeps running until about a second after the
// last script has ended.
func (c *Clock) Begin() {
	c.running.Add(1)
	if !c.ticks.Load() && c.ticks.CompareAndSwap(false, true) {
		go c.count()
	}
}

// End records that a script for which Begin was called has ended.
func (c *Clock) End() { c.running.Add(-1) }

func (c *Clock) count() {
	const idleMax = 1000
	tick := make(chan struct{}, 1)
	timer := c.timers.AfterFunc(time.Millisecond, func() { tick <- struct{}{} })
	defer timer.Stop()
	for idle := 0; idle < idleMax; idle++ {
		<-tick
		timer.Reset(time.Millisecond)
		c.Tick()
		if c.running.Load() > 0 {
			idle = 0
		}
	}
	c.ticks.Store(false)
	if c.running.Load() > 0 && c.ticks.CompareAndSwap(false, true) {
		go c.count() // restart, because a script began while the clock was stopping
	}
}

// Allocated returns how many bytes the process has allocated since it began.
func Allocated() uint64 {
	sample := [1]metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample[:])
	return sample[0].Value.Uint64()
}
