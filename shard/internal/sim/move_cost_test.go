package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/meta"
)

// slotVisits returns how many slots all nodes have visited: in scans of a replica, to recheck sessions, and to read
// match records.
func (w *world) slotVisits() (visits int64) {
	for _, n := range w.nodes {
		at, _ := n.running()
		visits += n.gateway().visited.Load()
		for _, g := range at.Shards.Groups() {
			if state := g.State(); state != nil {
				visits += state.Scans() * grid.Slots
			}
		}
	}
	return visits
}

// moveToNextShard moves one slot, and waits until both shards have finished.
func (w *world) moveToNextShard(s grid.Slot) {
	at, _ := w.nodes[0].running()
	to := (at.Shards.ShardOf(s) + 1) % w.shards
	w.reshard(at, at.Topology.Topology(), meta.ReshardRequest{Slots: []grid.Slot{s}, To: to})
	time.Sleep(time.Second)
	w.failIf(at.Shards.ShardOf(s) != to, "slot %d has not moved", s)
}

// Background tasks scan the slots now and then, so the test takes the cheapest of many moves. A scan that belongs to a
// move would be in all of them.
func TestMovingASlotVisitsNoOthers(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		const visitsMax = 2 * 3 // on each node, one recheck and one read
		fewest := int64(-1)
		for s := range grid.Slot(12) {
			before := w.slotVisits()
			w.moveToNextShard(100 * s)
			visits := w.slotVisits() - before
			if fewest < 0 || visits < fewest {
				fewest = visits
			}
		}
		t.Logf("moving an empty slot visits %d slots", fewest)
		w.failIf(fewest == 0 || fewest > visitsMax, "moving an empty slot visits %d slots", fewest)
	})
}

func TestMovingASlotLeavesOtherAccountsCached(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		gateway, _ := w.nodes[0].running()
		e := w.startEdge(w.nodes[0], nil)
		defer e.stop()
		var users []grid.ID
		for i := 0; len(users) < 10; i++ {
			id := fmt.Sprint("player", i)
			user := userOf(id)
			if !gateway.LeadsSlot(grid.SlotOf(user[:])) {
				e.logIn(id)
				users = append(users, user)
			}
		}
		moved := grid.SlotOf(users[0][:])
		w.moveToNextShard(moved)
		for _, user := range users {
			isCached := gateway.Accounts().Get(user) != nil
			hasMoved := grid.SlotOf(user[:]) == moved
			w.failIf(isCached == hasMoved, "%v is cached: %v; its slot has moved: %v", user, isCached, hasMoved)
		}
	})
}
