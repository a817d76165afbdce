package clock_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// TestMicros checks that the clock starts at the wall time and advances with it.
func TestMicros(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clock.Real()
		start := time.Now().UnixMicro()
		if got := c.Micros(); got != start {
			t.Errorf("begun at %d, want %d", got, start)
		}
		time.Sleep(1500 * time.Millisecond)
		if got := c.Micros(); got != start+1_500_000 {
			t.Errorf("1.5 s later it is %d µs later", got-start)
		}
	})
}

func TestMicrosNeverStepsBack(t *testing.T) {
	c := clock.Real()
	last := c.Micros()
	for range 10_000 {
		now := c.Micros()
		if now < last {
			t.Fatalf("stepped back by %d µs", last-now)
		}
		last = now
	}
}

// TestKeeper checks that the clock follows forward jumps of the wall clock and ignores backward ones.
func TestKeeper(t *testing.T) {
	const second = 1_000_000
	var jumps []time.Duration
	k := clock.Keeper{Jumped: func(by time.Duration) { jumps = append(jumps, by) }}
	for _, at := range []struct {
		what                string
		counted, wall, want int64 // monotonic time, wall time and expected result, in seconds
	}{
		{"both go on", 10, 10, 10},
		{"the machine has slept for a minute", 11, 71, 71},
		{"both go on", 12, 72, 72},
		{"somebody sets the wall clock back", 13, 43, 73},
		{"the machine has slept again, and that does not show", 14, 64, 74},
		{"the wall clock has caught up", 15, 75, 75},
		{"and goes on", 16, 80, 80},
	} {
		if got := k.Micros(at.counted*second, at.wall*second); got != at.want*second {
			t.Errorf("%s: %d µs, want %d s", at.what, got, at.want)
		}
	}
	if got := k.Micros(17*second, 81*second+40_000); got != 81*second {
		t.Errorf("a wall clock that was set by a little moves the time to %d µs", got)
	}
	if !slices.Equal(jumps, []time.Duration{time.Minute, 4 * time.Second}) {
		t.Errorf("it reported jumps by %v", jumps)
	}
}

func TestAfterFunc(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clock.Real()
		start := c.Micros()
		var at []int64
		timer := c.AfterFunc(time.Second, func() { at = append(at, c.Micros()-start) })
		time.Sleep(2 * time.Second)
		synctest.Wait()
		if timer.Stop() {
			t.Error("a call that has happened was stopped")
		}
		timer.Reset(time.Second)
		time.Sleep(time.Second / 2)
		if !timer.Stop() {
			t.Error("a pending call was not stopped")
		}
		timer.Reset(3 * time.Second)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if len(at) != 2 || at[0] != 1_000_000 || at[1] != 5_500_000 {
			t.Errorf("called at %v µs, want at 1 s and 5.5 s", at)
		}
	})
}

// wrapped hides the system's clock, as a simulated clock does.
type wrapped struct{ clock.Clock }

func TestAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []clock.Clock{clock.Real(), wrapped{clock.Real()}} {
			start := time.Now()
			alarm := clock.NewAlarm(c, time.Hour)
			alarm.Reset(time.Second)
			<-alarm.C
			alarm.Reset(2 * time.Second)
			<-alarm.C
			if took := time.Since(start); took != 3*time.Second {
				t.Errorf("%T: rang for the second time after %v, want 3s", c, took)
			}
		}
	})
}
