package sim

import (
	"testing"
	"time"
)

// TestANewLeaderHasAll crashes a leader right after it acknowledges a score, before the followers learn of the commit.
// Slow disks delay the next leader in applying the score. That leader must not answer reads until it has done so.
func TestANewLeaderHasAll(t *testing.T) {
	parallel(t)
	inBubbles(t, 3, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		c := w.newClient(1, newNumbers(1))
		if !c.create() {
			t.Error("the boards could not be created")
		}
		w.await(settleWithin, w.unsettled)
		old := w.leader(w.chance())
		if c.submit(old) != done {
			t.Error("the leader did not take a score")
		}
		for _, n := range w.nodes {
			n.disk.setSlow(100 * time.Millisecond)
		}
		_, life := old.running()
		old.crash(life) // the crash also resets this node's disk to normal speed
		for until := time.Now().Add(healWithin); time.Now().Before(until); time.Sleep(5 * time.Millisecond) {
			for _, n := range w.nodes {
				w.failIf(w.showsNobody(c, n), "a new leader answers without the score that the one before took")
			}
		}
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}
