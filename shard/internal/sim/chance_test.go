package sim

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// offMax is the maximum offset of a node's clock at startup.
	offMax = 200 * time.Millisecond
	// driftMax is the maximum relative clock drift. Two nodes stay within the 10% that leases allow.
	driftMax = 0.02
)

// apart returns the largest possible difference between two nodes' clocks at this time.
func (w *world) apart() time.Duration {
	return 2 * (offMax + time.Duration(driftMax*float64(time.Since(w.began))))
}

// driftingClock is the simulated clock with an offset and drift.
type driftingClock struct {
	clock.Clock
	start  int64 // when the clock was created, in µs
	off    time.Duration
	drift  float64 // clock error per unit of elapsed time
	still  *pausedProcess
	keeper *clock.Keeper
}

func newDriftingClock(r *rand.Rand, still *pausedProcess) driftingClock {
	c := clock.Real()
	return driftingClock{c, c.Micros(), between(r, -offMax, offMax),
		driftMax * (2*r.Float64() - 1), still, new(clock.Keeper)}
}

func (c driftingClock) Micros() int64 {
	now := c.Clock.Micros()
	wall := now + c.off.Microseconds() + int64(c.drift*float64(now-c.start))
	return c.keeper.Micros(wall-c.still.uncounted().Microseconds(), wall)
}

func between(r *rand.Rand, from, to time.Duration) time.Duration {
	return from + time.Duration(r.Int64N(int64(to-from)))
}

// chance returns a new random generator, for use by a single goroutine.
func (w *world) chance() *rand.Rand {
	w.mu.Lock()
	defer w.mu.Unlock()
	return rand.New(rand.NewPCG(w.rand.Uint64(), 7))
}

// dice returns a random number below n. It is safe for concurrent use.
func (w *world) dice(n int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rand.Int64N(n)
}

// draw fills b with random bytes. It is safe for concurrent use.
func (w *world) draw(b []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := 0; i < len(b); i += 8 {
		copy(b[i:], binary.BigEndian.AppendUint64(nil, w.rand.Uint64()))
	}
}
