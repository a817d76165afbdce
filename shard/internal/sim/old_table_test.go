package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// holdTable delays a process's meta replica after an entry, so that its table falls behind. A real node's table waits
// like that while a new replica loads its snapshot.
func (l *life) holdTable(e host.AppliedEntry) {
	if e.Group != host.MetaGroup {
		return
	}
	if left := time.Until(time.Unix(0, l.tableHeldUntil.Load())); left > 0 {
		time.Sleep(left)
	}
}

// trim stands for the garbage collection with which a replica is dropped.
func (l *life) trim() {
	if d := time.Duration(l.trimTakes.Load()); d > 0 {
		time.Sleep(d)
	}
}

// Requests to a moved slot wait until their node has the new table, so that must not wait for a replica to be dropped.
func TestTableDoesNotWaitForReplicas(t *testing.T) {
	parallel(t)
	const dropTakes, moveTakes = 30 * time.Second, 2 * time.Second
	run := func(w *world) {
		go w.net.run()
		defer w.close()
		w.heal()
		w.await(settleWithin, w.unsettled)
		at, _ := w.nodes[0].running()
		slow := w.nodes[1].process()
		slowNode, _ := w.nodes[1].running()
		slow.trimTakes.Store(int64(dropTakes))
		w.reshard(at, w.topology(), meta.ReshardRequest{Remove: []int{2}})
		w.await(settleWithin, func() string {
			if slowNode.Shards.Group(2) != nil {
				return "the shard is not being dropped"
			}
			return ""
		})

		const moved = 7
		to := 1 - w.topology().Table.Shard(moved)
		w.reshard(at, w.topology(), meta.ReshardRequest{Slots: []grid.Slot{moved}, To: to})
		time.Sleep(moveTakes)
		w.failIf(slowNode.Shards.ShardOf(moved) != to, "a node that drops a replica still has the old table")
		slow.trimTakes.Store(0)
		time.Sleep(dropTakes)
	}
	withSeeds(t, 1, func(t *testing.T, seed uint64) { simulate(t, seed, size{3, 3}, run) })
}

// withOldTables extends a fault that starts moves: most of the time, some of them restart unseen.
func withOldTables(start strike) strike {
	return func(w *world, n *node, life int, r *rand.Rand) bool {
		started := start(w, n, life, r)
		// The lag ends within the pause that follows a burst of faults.
		if started && r.IntN(4) > 0 && w.restartUnseen(between(r, time.Second, 2*time.Second)) {
			w.count("moves restarted unseen", 1)
		}
		return started
	}
}

// restartUnseen waits for the moves that were just ordered, and restarts every other one, as a deposed sender may. The
// nodes that do not lead the meta group see that only after the lag, so their batches mix old and current attempts.
func (w *world) restartUnseen(lag time.Duration) bool {
	leader := w.serving(host.MetaGroup)
	if leader == nil {
		return false
	}
	at, _ := leader.running()
	if at == nil {
		return false
	}
	for _, n := range w.nodes {
		if l := n.process(); l != nil && n != leader {
			l.tableHeldUntil.Store(time.Now().Add(lag).UnixNano())
		}
	}
	pending := awaitMigrations(at)
	var restarted []shard.Move
	for i := 0; i < len(pending); i += 2 {
		x := pending[i]
		// A target that sees the restart discards the parts, which fails the whole batch.
		if !at.Shards.Serving(x.To) {
			restarted = append(restarted, shard.Move{Slot: x.Slot, Epoch: x.Epoch})
		}
	}
	if len(restarted) == 0 {
		return false
	}
	w.order(at, &meta.Restart{Moves: restarted})
	return true
}

// awaitMigrations returns a node's pending migrations as soon as it has any. It gives up after a moment.
func awaitMigrations(at *assembly.Node) []shard.Migration {
	for range 200 {
		if table := at.Topology.Topology().Table; table != nil && len(table.Migrations()) > 0 {
			return table.Migrations()
		}
		time.Sleep(time.Millisecond)
	}
	return nil
}

// TestSenderWithAnOldTable removes a shard while the table is behind on its leader, and some of the moves have
// restarted. That leader is then cut off. The removal must end without losing a write.
func TestSenderWithAnOldTable(t *testing.T) {
	parallel(t)
	const lag = 3 * time.Second
	run := func(w *world) {
		go w.net.run()
		defer w.close()
		w.heal()
		w.createBoards()
		w.await(settleWithin, w.unsettled)
		time.Sleep(20 * time.Second) // the leaders spread over the nodes
		removed, sender := w.shardLedApartFromMeta()
		w.failIf(sender == nil, "the meta leader leads every shard")
		if w.failed() != nil {
			return
		}
		c := w.newClient(2, newNumbers(2))
		until := time.Now().Add(healWithin)
		w.background.Go(func() {
			for time.Now().Before(until) {
				c.operate()
				time.Sleep(20 * time.Millisecond)
			}
		})
		at, _ := sender.running()
		w.reshard(at, w.topology(), meta.ReshardRequest{Remove: []int{removed}})
		w.failIf(!w.restartUnseen(lag), "no move has restarted")
		time.Sleep(lag / 2)
		table := w.topology().Table
		w.failIf(len(table.Migrations()) == table.Planned(), "the sender has switched no slot by its old table")
		w.isolate(sender, bothWays, lag)
		w.background.Wait()
		w.settles()
		w.failIf(w.topology().Table.Uses(removed), "shard %d still has slots", removed)
		w.settleBoards()
		w.agrees()
	}
	withSeeds(t, 1, func(t *testing.T, seed uint64) { simulate(t, seed, size{3, 3}, run) })
}

// shardLedApartFromMeta returns a shard and its leader, which does not lead the meta group. The node is nil if there is
// no such shard.
func (w *world) shardLedApartFromMeta() (int, *node) {
	for number := range w.shards {
		if n := w.serving(number); n != nil && n != w.serving(host.MetaGroup) {
			return number, n
		}
	}
	return 0, nil
}
