package node

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/meta"
)

// checkReshardRoom refuses a reshard that does not fit on a node's disk.
func (n *Node) checkReshardRoom(
	ctx context.Context, t *meta.Topology, c *meta.Reshard, sizes slotSizes,
) error {
	err := n.core.CheckReshard(ctx, t, c, func(s grid.Slot) int64 {
		return int64(sizes[t.Table.Shard(s)][s])
	})
	if err != nil {
		return fault.New(fault.FailedPrecondition,
			"%v; free space on that disk, enlarge it, or move fewer slots at a time", err)
	}
	return nil
}

// checkDrainRoom refuses a drain whose replicas do not fit on the nodes that would receive them.
func (n *Node) checkDrainRoom(ctx context.Context, moves []meta.ReplicaMove) error {
	if len(moves) == 0 {
		return nil
	}
	sizes := n.gatherSlotSizes(ctx)
	err := n.core.CheckReplicaMoves(ctx, moves, func(shard int) (bytes int64) {
		for _, size := range sizes[shard] {
			bytes += int64(size)
		}
		return bytes
	})
	if err != nil {
		return fault.New(fault.FailedPrecondition,
			"%v; free space on that disk, enlarge it, or add a node first", err)
	}
	return nil
}
