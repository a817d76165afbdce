package clock_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// follow does what a node does with a confirmed clock, and checks the rate of its time.
func follow(t *testing.T, c clock.Kept, d time.Duration) {
	for range d / time.Second {
		clock.Slew(c)
		clock.Settle(c)
		before := c.Micros()
		time.Sleep(time.Second)
		if passed := c.Micros() - before; passed < 950_000 || passed > 1_000_000 {
			t.Fatalf("a second took %d µs", passed)
		}
	}
}

func TestTimeConvergesAfterStepsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var skew atomic.Int64
		c := clock.Skewed(func(by time.Duration) { t.Errorf("jumped by %v", by) }, &skew).(clock.Kept)
		skew.Add(-4_000_000)
		follow(t, c, 20*time.Second)
		skew.Add(-1_000_000)
		clock.StopSlew(c)
		time.Sleep(time.Minute)
		if step := clock.Step(c); step != -4*time.Second {
			t.Errorf("the step is %v, want -4s", step)
		}
		follow(t, c, 90*time.Second)
		if clock.Step(c) != 0 || clock.Latest(c) != c.Micros() {
			t.Errorf("the step is %v, and leases end %d µs early", clock.Step(c), clock.Latest(c)-c.Micros())
		}
	})
}

// A sleep shows only as a jump of the system clock, even one that stays behind the node's time.
func TestASleepEndsLeases(t *testing.T) {
	for _, step := range []time.Duration{0, -10 * time.Second, -time.Hour, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			var skew atomic.Int64
			c := clock.Skewed(nil, &skew).(clock.Kept)
			c.Keeper().Hold()
			skew.Add(step.Microseconds())
			follow(t, c, 5*time.Second)
			until := c.Micros() + 1_350_000
			if clock.Latest(c) >= until {
				t.Errorf("after a step of %v, a new lease does not hold", step)
			}
			skew.Add(1_400_000)
			for range 40 {
				if clock.Latest(c) < until {
					t.Fatalf("after a step of %v, a lease has outlived a sleep", step)
				}
				time.Sleep(100 * time.Millisecond)
				clock.Settle(c)
			}
		})
	}
}

// A machine often gets the right time when it wakes. If its clock was ahead, the sleep then shows as a jump back.
func TestASleepEndsLeasesWhenAWrongClockIsCorrected(t *testing.T) {
	for _, workedOff := range []time.Duration{0, 4 * time.Second} {
		for _, wrong := range []time.Duration{-time.Hour, 2 * time.Second, 10 * time.Second, time.Hour} {
			for _, slept := range []time.Duration{0, 1400 * time.Millisecond, 10500 * time.Millisecond, time.Minute} {
				name := fmt.Sprintf("an earlier lead of %v, wrong by %v, asleep for %v", workedOff, wrong, slept)
				t.Run(name, func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) { checkCorrection(t, workedOff, wrong, slept) })
				})
			}
		}
	}
}

func checkCorrection(t *testing.T, workedOff, wrong, slept time.Duration) {
	var skew atomic.Int64
	c := clock.Skewed(nil, &skew).(clock.Kept)
	c.Keeper().Hold()
	skew.Add(-workedOff.Microseconds())
	follow(t, c, 100*time.Second)
	skew.Add(wrong.Microseconds())
	for range 5 {
		clock.Settle(c)
		time.Sleep(time.Second)
	}
	until := c.Micros() + 1_350_000
	skew.Add((slept - wrong).Microseconds())
	if slept == 0 && wrong > 0 {
		if clock.Latest(c) >= until {
			t.Error("a correction without a sleep has ended a lease")
		}
		return
	}
	for range 40 {
		if clock.Latest(c) < until {
			t.Fatal("a lease has outlived a sleep")
		}
		time.Sleep(100 * time.Millisecond)
		clock.Settle(c)
	}
	if early := clock.Latest(c) - c.Micros(); early != 0 {
		t.Errorf("new leases still end %d µs early", early)
	}
}

func TestTimeRisesWhileItsRateChanges(t *testing.T) {
	var skew atomic.Int64
	c := clock.Skewed(nil, &skew).(clock.Kept)
	skew.Store(-time.Hour.Microseconds())
	var over atomic.Bool
	go func() {
		for range 50_000 {
			clock.Slew(c)
			clock.StopSlew(c)
		}
		over.Store(true)
	}()
	for last := c.Micros(); !over.Load(); {
		now := c.Micros()
		if now < last {
			t.Fatalf("stepped back by %d µs", last-now)
		}
		last = now
	}
}
