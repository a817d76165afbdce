package host

import "github.com/thronggrid/throng/grid/core/clock"

// sleepMin is the smallest jump of the system clock that counts as a sleep, in µs.
const sleepMin = 50_000

// sleeps sums the forward jumps of the system clock that the node's time has not followed. The
// machine may have slept for that long. Unlike a lease, the age of a replica must include them for
// longer than clock.Latest does: until its leader has confirmed a later time. All values are in µs.
type sleeps struct {
	step  int64 // how far the system clock was ahead of the node's time after the last jump
	total int64
	until int64 // the node's time when the last of them was noticed
}

// note records a reading of the clock. Sleeps before the time confirmed may be forgotten.
func (s *sleeps) note(now, step, confirmed int64) {
	jump := step - s.step
	if jump >= 0 && jump <= sleepMin {
		return
	}
	slept := jump
	hasJumped := jump > sleepMin || jump < -sleepMin
	if hasJumped { // a wrong clock may have been corrected during a sleep
		slept = max(jump, step)
	}
	if slept > sleepMin {
		s.total = s.after(confirmed) + slept
		s.until = max(s.until, now)
	}
	s.step = step
}

// after returns how long the machine may have slept since a time.
func (s sleeps) after(since int64) int64 {
	if since > s.until {
		return 0
	}
	return s.total
}

// readClock returns the node's time, and how far the system clock is ahead of it, in µs.
func readClock(c clock.Clock) (now, step int64) {
	kept, is := c.(clock.Kept)
	if !is {
		return c.Micros(), 0
	}
	counted, system := kept.Sources()
	now = kept.Keeper().Micros(counted, system)
	return now, system - now
}
