package assembly

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// exits tracks nodes that have exited or gone silent, until the cluster declares them dead. A
// connection that was merely closed does not count: that node is probably still serving players.
type exits struct {
	fences atomic.Pointer[grid.Fences] // a copy of lost, or empty while isolated

	mu   sync.Mutex
	lost grid.Fences
	// isolated is set when most nodes are lost, because the fault is then probably this node's
	// own. It stays set until no node is lost, since the links come back one by one.
	isolated bool
}

// Exited returns the nodes that have exited or gone silent but have not been declared dead yet. For
// each such node, the result holds the lowest incarnation that may be alive, which is one above the
// lost incarnation. The call is cheap and safe for concurrent use.
func (n *Node) Exited() grid.Fences {
	if f := n.exits.fences.Load(); f != nil {
		return *f
	}
	return nil
}

// updateExits recomputes the set of exited nodes from the topology and a peer event. The event is
// zero if only the topology changed.
func (n *Node) updateExits(e peer.Event, t *meta.Topology) {
	n.exits.mu.Lock()
	defer n.exits.mu.Unlock()
	fences := slices.Clone(n.exits.lost)
	if e.State == peer.Gone || e.Silent {
		fences = fences.With(e.Node + 1)
	}
	fences = slices.DeleteFunc(fences, func(fence grid.Origin) bool {
		at := t.Node(fence.Node())
		return at == nil || at.State != meta.Live || at.Incarnation >= fence.Incarnation() ||
			e.State == peer.Up && e.Node+1 == fence
	})
	live := 0
	for i := range t.Nodes {
		if t.Nodes[i].State == meta.Live {
			live++
		}
	}
	n.exits.lost = fences
	n.exits.isolated = len(fences) > 0 && (n.exits.isolated || 2*len(fences) > live)
	if n.exits.isolated {
		fences = nil
	}
	n.exits.fences.Store(&fences)
}
