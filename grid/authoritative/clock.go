package authoritative

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// gapMax is the most that a match's time advances at once, so that it skips a longer pause. A
// sleeping match gets beatEvery more.
const gapMax = time.Second

// matchClock measures how long a match has run, in µs.
type matchClock struct {
	source  clock.Clock
	sleeps  bool  // see Rules
	at      int64 // when the times below were last updated
	passed  int64 // since the handler last asked
	running int64 // on this node; the roster's deadlines are in this time
}

func (c *matchClock) advanceTo(now int64) {
	limit := gapMax.Microseconds()
	if c.sleeps {
		limit += beatEvery
	}
	gap := min(max(now-c.at, 0), limit) // the clock may have been set back
	c.passed += gap
	c.running += gap
	c.at = now
}

// skipTo lets the match's time stand still.
func (c *matchClock) skipTo(now int64) { c.at = now }

// now returns the match's running time.
func (c *matchClock) now() int64 {
	c.advanceTo(c.source.Micros())
	return c.running
}

// whenAt returns when the match reaches a running time, unless it pauses.
func (c *matchClock) whenAt(running int64) int64 {
	return c.at + min(running-c.running, math.MaxInt64-c.at)
}

// takePassed returns the whole milliseconds since its last call.
func (c *matchClock) takePassed() time.Duration {
	c.advanceTo(c.source.Micros())
	whole := (time.Duration(c.passed) * time.Microsecond).Truncate(time.Millisecond)
	c.passed -= whole.Microseconds()
	return whole
}
