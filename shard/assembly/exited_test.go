package assembly

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

func TestIsolatedNodeReportsNoExits(t *testing.T) {
	topology := &meta.Topology{}
	for i := range uint32(5) {
		topology.Nodes = append(topology.Nodes, meta.Node{Number: i + 1, Incarnation: 1, State: meta.Live})
	}
	var n Node
	for i, step := range []struct {
		node     uint32
		state    peer.State
		reported int
	}{
		{2, peer.Down, 1}, {3, peer.Down, 2}, {4, peer.Down, 0}, {5, peer.Down, 0},
		{2, peer.Up, 0}, {3, peer.Up, 0}, {4, peer.Up, 0}, {5, peer.Up, 0},
		{3, peer.Gone, 1},
	} {
		e := peer.Event{Node: grid.OriginOf(step.node, 1), State: step.state, Silent: step.state == peer.Down}
		if n.updateExits(e, topology); len(n.Exited()) != step.reported {
			t.Errorf("step %d: reports %v, want %d nodes", i, n.Exited(), step.reported)
		}
	}
}
