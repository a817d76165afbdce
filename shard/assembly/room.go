package assembly

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/migrate"
	"github.com/thronggrid/throng/shard/meta"
)

// topicRoom is the report of a node's disk. The reply is [free, minimum, kept], as in disk.Room.
const topicRoom = "room"

// moveRoomWait is how long a running move waits for that report, so that a node that hangs only
// slows it down.
const moveRoomWait = 500 * time.Millisecond

func appendRoom(b []byte, r disk.Room) []byte {
	b = pack.AppendInt(pack.AppendArray(b, 3), r.Free)
	return pack.AppendInt(pack.AppendInt(b, r.Min), r.Kept)
}

func decodeRoom(b []byte) (disk.Room, error) {
	in := pack.NewCursor(b)
	more := in.Fields(3)
	r := disk.Room{Free: in.Int(), Min: in.Int(), Kept: in.Int()}
	return r, in.End(more)
}

// checkRoom returns an error that wraps a *disk.NoRoomError if a node cannot take the bytes that
// are needed there. It passes over nodes that do not answer: a cluster with such a node must
// still be able to move its data.
func (n *Node) checkRoom(ctx context.Context, needed map[uint32]int64) error {
	nodes := slices.Sorted(maps.Keys(needed))
	for _, r := range n.Cluster.GatherFrom(ctx, nodes, topicRoom, nil) {
		room, err := decodeRoom(r.Body)
		if r.Err != nil || err != nil {
			continue
		}
		if err := room.Check(needed[r.Node]); err != nil {
			return fmt.Errorf("node %d has %w", r.Node, err)
		}
	}
	return nil
}

// holders returns the nodes that receive a shard's log, or soon will.
func holders(s *meta.Shard) []uint32 {
	nodes := slices.Concat(s.Replicas, s.Voters, s.Learners)
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// checkMoveRoom implements migrate.Options.CheckRoom.
func (n *Node) checkMoveRoom(ctx context.Context, byShard map[int]int64) error {
	t := n.Topology.Topology()
	needed := map[uint32]int64{}
	for number := range t.Shards {
		if bytes := byShard[number]; bytes > 0 {
			for _, node := range holders(&t.Shards[number]) {
				needed[node] += bytes
			}
		}
	}
	ctx, cancel := clock.WithTimeout(ctx, n.options.Host.Clock, moveRoomWait)
	defer cancel()
	return n.checkRoom(ctx, needed)
}

// CheckReshard returns an error with the figures if a reshard, which was planned for t, does not
// fit on a node's disk. Call it after Join.
func (n *Node) CheckReshard(
	ctx context.Context, t *meta.Topology, c *meta.Reshard, sizeOf func(grid.Slot) int64,
) error {
	var nodesOf [][]uint32 // by shard
	for i := range t.Shards {
		nodesOf = append(nodesOf, holders(&t.Shards[i]))
	}
	nodesOf = append(nodesOf, c.Founders...)
	histories := n.gatherHistory(ctx)
	logged := map[uint32][]int64{} // the sizes of the slots without their files, by node
	needed := map[uint32]int64{}
	for _, move := range c.Moves {
		history := histories[move.Slot]
		for _, node := range nodesOf[move.To] {
			logged[node] = append(logged[node], max(0, sizeOf(move.Slot)-history.Bytes))
			hasFiles := slices.Contains(nodesOf[t.Table.Shard(move.Slot)], node)
			if !hasFiles {
				needed[node] += history.FileBytes
			}
		}
	}
	for node, sizes := range logged {
		needed[node] += migrate.DiskBytes(sizes...)
	}
	return n.checkRoom(ctx, needed)
}

// topicHistory is the report of the slots that a node leads and that have files. The reply is
// [slot, bytes, file bytes, …], as in shard.History.
const topicHistory = "history"

func (n *Node) reportHistory() []byte {
	var values []byte
	count := 0
	for number := range n.Topology.Topology().Shards {
		state := n.Shards.Machine(number)
		if state == nil {
			continue
		}
		for _, at := range state.Slots() {
			if h := state.SlotHistory(at); h.FileBytes > 0 {
				values = pack.AppendUint(values, uint64(at))
				values = pack.AppendInt(values, h.Bytes)
				values = pack.AppendInt(values, h.FileBytes)
				count += 3
			}
		}
	}
	return append(pack.AppendArray(nil, count), values...)
}

// gatherHistory returns the closed periods that would move as files. A slot without a report counts
// as if all of it passed through the log.
func (n *Node) gatherHistory(ctx context.Context) map[grid.Slot]shard.History {
	all := map[grid.Slot]shard.History{}
	for _, r := range n.Cluster.Gather(ctx, topicHistory, nil) {
		in := pack.NewCursor(r.Body)
		for range in.Array() / 3 {
			at := grid.Slot(in.Uint())
			all[at] = shard.History{Bytes: in.Int(), FileBytes: in.Int()}
		}
	}
	return all
}

// CheckReplicaMoves is like CheckReshard, for copies of whole shards.
func (n *Node) CheckReplicaMoves(
	ctx context.Context, moves []meta.ReplicaMove, sizeOf func(shard int) int64,
) error {
	needed := map[uint32]int64{}
	for _, move := range moves {
		needed[move.To] += sizeOf(move.Shard)
	}
	return n.checkRoom(ctx, needed)
}
