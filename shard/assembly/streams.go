package assembly

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// streams adapts a Node to the forward.State interface.
type streams struct {
	*host.Host
	node *Node
}

func (x streams) Nodes(s grid.Slot, key []byte, out []uint32) []uint32 {
	return x.node.gateways(s, key, out)
}

// gateways appends the nodes that may have members on a stream. That is every node if the local
// replica has nothing of the slot, because it may be moving. A gateway ignores a stream without
// members, so this is safer than dropping a message.
func (n *Node) gateways(s grid.Slot, key []byte, out []uint32) []uint32 {
	out, isKnown := n.Shards.Nodes(s, key, out)
	if isKnown {
		return out
	}
	return n.liveNodes(out)
}

// liveNodes appends the numbers of the cluster's live nodes, in ascending order.
func (n *Node) liveNodes(out []uint32) []uint32 {
	t := n.Topology.Topology()
	for i := range t.Nodes {
		if t.Nodes[i].State == meta.Live {
			out = append(out, t.Nodes[i].Number)
		}
	}
	return out
}
