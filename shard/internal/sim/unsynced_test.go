package sim

import (
	"testing"
	"time"
)

func TestAWriteWaitsForOneSync(t *testing.T) {
	parallel(t)
	const sync = 200 * time.Millisecond
	withLeader(t, func(w *world, leader *node) {
		time.Sleep(5 * time.Second) // until the disks are idle
		for _, n := range w.nodes {
			n.disk.setSlow(sync)
			defer n.disk.setSlow(0)
		}
		began := time.Now()
		fate := w.newClient(2, newNumbers(2)).submit(leader)
		w.failIf(fate != done || time.Since(began)/sync != 1, "a score took %v: %v", time.Since(began), fate)
	})
}

// TestPowerFailsBetweenSendAndSync lets one follower store a score while the leader's sync hangs. The leader then
// loses power, and continues with the other follower, so the score may vanish.
func TestPowerFailsBetweenSendAndSync(t *testing.T) {
	parallel(t)
	withLeader(t, func(w *world, leader *node) {
		time.Sleep(5 * time.Second)
		near, far := w.nodes[(leader.index+1)%3], w.nodes[(leader.index+2)%3]
		at, _ := near.running()
		replica := at.Shards.Groups()[0].Raft()
		before := replica.LastIndex()
		w.net.setCut(leader.addr, far.addr, true)
		leader.disk.setHang()
		w.background.Go(func() {
			w.failIf(w.newClient(2, newNumbers(2)).submit(leader) == done, "a minority's score was acknowledged")
		})
		time.Sleep(time.Second)
		w.failIf(replica.LastIndex() == before, "the score was not sent during the leader's sync")
		w.failIf(replica.CommitIndex() > before, "a follower has committed a minority's score")

		w.isolate(near, bothWays, deadAfter)
		_, life := leader.running()
		leader.crash(life)
		w.net.setCut(leader.addr, far.addr, false)
		w.background.Wait()
		w.settles()
		w.agrees()
	})
}
