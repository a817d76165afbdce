package deadline

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestDeadlines checks that each call gets its full timeout, whenever the previous call started.
func TestDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout, grain = time.Second, time.Second / grains
		var d Shared
		for _, pause := range []time.Duration{0, 0, grain, 1, grain / 2, timeout, time.Hour} {
			<-time.After(pause)
			end, _ := d.Context(t.Context(), timeout).Deadline()
			if left := time.Until(end); left < timeout || left > timeout+grain {
				t.Errorf("after %v a call has %v", pause, left)
			}
		}
	})
}
