package host

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

func TestATimerFiresWhenItWasSetToLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clock.Real()
		start := c.Micros()
		fires := make(chan int64, 10)
		a := timer{clock: c, wake: func() { fires <- c.Micros() - start }, at: neverAt}
		sec := func(n int64) int64 { return start + n*1_000_000 }
		a.set(sec(5))
		a.set(sec(3))
		a.set(sec(3))
		time.Sleep(10 * time.Second)
		a.set(sec(2)) // a deadline in the past fires immediately
		synctest.Wait()
		a.set(sec(20))
		a.set(neverAt)
		time.Sleep(30 * time.Second)
		a.set(sec(50))
		a.stop()
		time.Sleep(30 * time.Second)
		close(fires)
		var got []int64
		for at := range fires {
			got = append(got, at/1_000_000)
		}
		if !slices.Equal(got, []int64{3, 10}) {
			t.Errorf("it fired at %v s, want at 3 and 10", got)
		}
	})
}

// TestATimerThatFiredEarlyFiresAgain resets a timer to the same deadline, as happens when the clock drifts from the
// system's timers.
func TestATimerThatFiredEarlyFiresAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &handClock{Clock: clock.Real(), now: 0}
		fired := 0
		a := timer{clock: c, wake: func() { fired++ }, at: neverAt}
		a.set(1_000_000)
		time.Sleep(time.Second)
		synctest.Wait()
		c.now = 900_000
		a.set(1_000_000)
		time.Sleep(100 * time.Millisecond)
		synctest.Wait()
		if fired != 2 {
			t.Errorf("it fired %d times, want 2", fired)
		}
	})
}
