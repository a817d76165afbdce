package host

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// withoutMajority returns a node that leads two shards. Shard 0 needs no other node, and shard 1 has just lost both
// of its followers.
func (c *cluster) withoutMajority() *Host {
	alone := c.start(1, 1)
	for node := range uint32(3) {
		if node > 0 {
			c.open(node + 1)
		}
		if err := c.hosts[node+1].Start(1, []uint32{1, 2, 3}); err != nil {
			c.t.Fatal(err)
		}
	}
	c.until("node 1 leads both", func() bool {
		for _, h := range c.hosts {
			_ = h.Transfer(1, 1)
		}
		return alone.Group(0).Serving() && alone.Group(1).Serving()
	})
	c.cut(2)
	c.cut(3)
	return alone
}

// TestShardWithoutMajority checks that a shard that has lost its followers does not delay the node's other shards.
func TestShardWithoutMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		alone := c.withoutMajority()

		began := time.Now()
		lost, done := make(chan error, 1), make(chan error, 1)
		command := &slot.Command{Slot: grid.SlotOf("b"), Kind: leaderboard.KindCreate, Body: createBody("b")}
		alone.ProposeTo(1, command, func(_ []byte, err error) { lost <- err })
		time.Sleep(time.Millisecond)
		alone.ProposeTo(0, command, func(_ []byte, err error) { done <- err })
		if err := <-done; err != nil || time.Since(began) > 100*time.Millisecond {
			t.Errorf("a write to the other shard took %v: %v", time.Since(began), err)
		}
		if err := <-lost; err == nil {
			t.Error("a write was done without a majority")
		}
	})
}

// While earlier proposals are in flight, only a full batch is proposed.
func TestOnlyAFullBatchLeavesEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		c := &client{host: open(t, vfs.NewMem(), nil)}
		add := func(commands int) (full bool) {
			var s stage
			for range commands {
				s.add([]byte{0}, grid.Ref{})
			}
			full, _ = q.add(c, &s)
			return full
		}
		if add(EntryCommandsMax-1) || q.take(false, true) != nil {
			t.Fatal("a batch with room for more may leave")
		}
		if !add(1) || q.take(false, false) != nil {
			t.Fatal("a full batch is not noticed, or leaves though its group has no room")
		}
		add(1)
		if b := q.take(false, true); b == nil || b.count != EntryCommandsMax {
			t.Fatalf("the full batch is %+v", b)
		}
		if q.take(false, true) != nil || q.take(true, true).count != 1 {
			t.Error("the rest does not wait for the next round")
		}
	})
}
