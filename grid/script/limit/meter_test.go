package limit

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

func TestLongCallsTakeTurns(t *testing.T) {
	cpu, lane := NewCPU(clock.Real()), make(Lane, 1)
	run := func(steps int, timeout time.Duration) (*Meter, error) {
		m := &Meter{}
		m.Begin(t.Context(), Limits{Time: timeout, Steps: 1e9}, cpu, lane)
		t.Cleanup(m.End)
		m.Count(steps)
		return m, m.Check()
	}
	first, _ := run(2*QuickSteps, time.Minute)
	if _, err := run(QuickSteps/2, time.Minute); err != nil {
		t.Errorf("a short call beside a long one: %v", err)
	}
	if _, err := run(2*QuickSteps, 20*time.Millisecond); err != ErrTime {
		t.Errorf("a second long call got %v, want a timeout in the queue", err)
	}
	first.Wait(func() {
		if _, err := run(2*QuickSteps, time.Minute); err != nil {
			t.Errorf("a long call while the first one waits: %v", err)
		}
	})
}
