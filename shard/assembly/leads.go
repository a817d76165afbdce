package assembly

import "github.com/thronggrid/throng/grid"

// LeadsSlot says whether this node leads the shard of a slot, as far as it knows.
func (n *Node) LeadsSlot(s grid.Slot) bool {
	return n.Router.Leader(n.Shards.ShardOf(s)) == n.Shards.Origin().Node()
}
