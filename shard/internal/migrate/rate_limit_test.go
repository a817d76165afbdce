package migrate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// TestARateThatIsRaisedCounts checks that raising the rate limit shortens a wait incurred at the old rate.
func TestARateThatIsRaisedCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &Mover{Clock: clock.Real()}
		if wait := m.debt(1<<20, 1); wait != 0 {
			t.Errorf("the first bytes wait for %v", wait)
		}
		if m.debt(1, 1) < time.Second {
			t.Error("more is sent than the rate allows")
		}
		const high = 1 << 30
		time.Sleep(m.debt(1, high))
		if wait := m.debt(1, high); wait != 0 {
			t.Errorf("at a higher rate they wait for %v more", wait)
		}
	})
}
