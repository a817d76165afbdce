package clock

const (
	// slewDivisor makes the time run 5% slow while it is ahead of the system clock. That is half of
	// the drift that leases allow.
	slewDivisor = 20
	// slewDone is the lead in µs at which a slew ends.
	slewDone = 1000
)

// slew describes how a Keeper's time falls behind the monotonic clock. Its values are in µs.
type slew struct {
	from   int64 // the monotonic time at which it begins
	before int64 // the time that earlier slews have dropped
	amount int64 // the time that it drops at most
}

// dropped returns the time that all slews have dropped by a monotonic time.
func (s *slew) dropped(counted int64) int64 {
	if s == nil {
		return 0
	}
	elapsed := max(counted-s.from, 0)
	return s.before + min(elapsed/slewDivisor, s.amount)
}

// Slew makes c run slow until it has lost its present lead over the system clock.
func Slew(c Kept) {
	k := c.Keeper()
	lead := -Step(c).Microseconds()
	if lead > missedMin || lead > slewDone && k.slewing.Load() {
		k.slewing.Store(true) // first, because a concurrent reading may still use the old rate
		beginSlew(c, lead)
	} else {
		StopSlew(c)
	}
}

// StopSlew makes c run at its normal rate again.
func StopSlew(c Kept) {
	if k := c.Keeper(); k.slewing.Load() {
		beginSlew(c, 0)
		k.slewing.Store(false)
	}
}

func beginSlew(c Kept, amount int64) {
	k := c.Keeper()
	k.raiseHighest(c.Micros())
	counted, _ := c.Sources()
	k.slew.Store(&slew{from: counted, before: k.slew.Load().dropped(counted), amount: amount})
}

// raiseHighest records a result of Micros. Without that, a change of the rate during a reading
// could make the time decrease.
func (k *Keeper) raiseHighest(now int64) {
	for {
		highest := k.highest.Load()
		if now <= highest || k.highest.CompareAndSwap(highest, now) {
			return
		}
	}
}
