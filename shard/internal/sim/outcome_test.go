package sim

import (
	"testing"
	"time"
)

// TestDeposedLeaderDoesNotKnowTheOutcome cuts a leader off while its followers are syncing a score. The next leader
// commits the score, so the client must not be told that it failed.
func TestDeposedLeaderDoesNotKnowTheOutcome(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 1}, func(w *world) {
		w.createBoards()
		old := w.serving(0)
		c := w.newClient(3, newNumbers(3))
		c.patient = true
		time.Sleep(time.Second) // the followers catch up
		slowDown(w.without(old), 200*time.Millisecond)
		w.later(100*time.Millisecond, func() { w.isolate(old, bothWays, 5*time.Second) })
		fate := c.submit(old)
		slowDown(w.nodes, 0)
		w.failIf(fate == done, "the leader did not step down")
		w.await(settleWithin, func() string {
			if leader := w.serving(0); leader == nil || w.shows(c, leader) != 1 {
				return "the score was not committed"
			}
			return ""
		})
		w.failIf(fate == failed, "a committed score was reported as failed")
	})
}
