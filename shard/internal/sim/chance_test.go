package sim

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// offMax is the maximum offset of a correct clock. Its drift reverses there, as if NTP had noticed.
	offMax = 200 * time.Millisecond
	// driftMax is the maximum relative clock drift. Two nodes stay within the 10% that leases allow, even in a slew.
	driftMax = 0.02
)

// apart returns the largest possible difference between two correct clocks.
func (w *world) apart() time.Duration { return 2 * offMax }

// driftingClock is the simulated clock with an offset and drift.
type driftingClock struct {
	clock.Clock
	start        int64 // when the clock was created, in µs
	off          time.Duration
	drift        float64 // clock error per unit of elapsed time
	still        *pausedProcess
	keeper       *clock.Keeper
	wrong        *atomic.Int64 // error of the system clock in µs
	wrongAtStart int64
}

func newDriftingClock(r *rand.Rand, still *pausedProcess, wrong *atomic.Int64) driftingClock {
	c := clock.Real()
	return driftingClock{c, c.Micros(), between(r, -offMax, offMax),
		driftMax * (2*r.Float64() - 1), still, new(clock.Keeper), wrong, wrong.Load()}
}

func (c driftingClock) Micros() int64 { return c.keeper.Micros(c.Sources()) }

func (c driftingClock) Sources() (counted, system int64) {
	now, most := c.Clock.Micros(), float64(offMax.Microseconds())
	slept := c.still.uncounted().Microseconds()
	// Drift during a sleep would move the stopped monotonic clock, even backwards.
	off := float64(c.off.Microseconds()) + c.drift*float64(now-c.start-slept)
	now += int64(math.Abs(math.Remainder(off+most, 4*most)) - most)
	return now + c.wrongAtStart - slept, now + c.wrong.Load()
}

func (c driftingClock) Keeper() *clock.Keeper { return c.keeper }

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
