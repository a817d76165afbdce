package assembly

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/peer"
)

// HostMatches creates the host for this node's authoritative matches and subscribes it to cluster
// events. It sets o.Cluster, o.Gateways and o.IsHindered. Call it after Join.
func (n *Node) HostMatches(o authoritative.Options) *authoritative.Host {
	o.Cluster = hosts{n}
	o.Gateways = n.Forwarder
	o.IsHindered = n.Cluster.IsHindered
	h := authoritative.NewHost(o)
	n.matches.Store(h)
	return h
}

// SaveMatches stores the state of the matches on all stopping nodes; see authoritative.Host.Save.
func (n *Node) SaveMatches(ctx context.Context) {
	if h := n.matches.Load(); h != nil {
		h.Save(ctx, n.liveNodes(nil))
	}
}

// serveMatches handles a message from another node's match host.
func (n *Node) serveMatches(from grid.Origin, body []byte, answer func([]byte)) {
	if h := n.matches.Load(); h != nil && from != 0 {
		h.Take(from.Node(), body, answer)
	} else if answer != nil {
		answer(nil)
	}
}

// wakeMatchHost notifies the match host that the leaders of some slots may have changed.
func (n *Node) wakeMatchHost(slots *grid.SlotSet) {
	if h := n.matches.Load(); h != nil {
		h.Look(slots)
	}
}

// eachSlot returns a function that calls vacate for all slots of a shard, and reports whether they
// are all free to move.
func (n *Node) eachSlot(vacate func(*authoritative.Host, grid.Slot) bool) func(shard int) bool {
	return func(shard int) bool {
		h := n.matches.Load()
		free := true
		for s := range grid.Slot(grid.Slots) {
			if h != nil && n.Shards.ShardOf(s) == shard {
				free = vacate(h, s) && free
			}
		}
		return free
	}
}

// hosts adapts a Node to the authoritative.Cluster interface.
type hosts struct{ *Node }

func (n hosts) Self() grid.Origin { return n.Shards.Origin() }

func (n hosts) Leader(s grid.Slot) uint32 { return n.slotLeader(s) }

func (n hosts) Leads(s grid.Slot) (leads, leased bool) { return n.Shards.LeadsSlot(s) }

func (n hosts) Gateways(s grid.Slot, key []byte, out []uint32) []uint32 {
	return n.gateways(s, key, out)
}

func (n hosts) AfterPushes(node uint32, done func()) { n.Forwarder.AfterPushes(node, done) }

func (n hosts) Tell(node uint32, message []byte) {
	_ = n.peers.Tell(node, peer.Matches, message) // delivery is best effort
}

func (n hosts) Call(node uint32, message []byte, done func([]byte, error)) {
	n.peers.Call(node, peer.Matches, message, func(answer []byte, err error) {
		if err != nil {
			err = &fault.Error{Code: fault.Unavailable, Unknown: errors.Is(err, peer.ErrLost),
				Message: err.Error()}
		}
		done(answer, err)
	})
}
