package authoritative

import (
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// These loads rank the places that should not get a match, from the least bad one.
const (
	loadAvoided = math.MaxInt64 - 2 + iota // the slot is about to move
	loadSilent                             // the node does not respond, or is hindered
	loadUnable                             // the node does not have the handler
)

const (
	// A player on another node costs about as much as the match's own work, so the players' node
	// is chosen unless it has half as much load again as another.
	busierShare = 2
	// spareLoad is a twentieth of a core, in µs per second. Smaller differences do not matter.
	spareLoad = 50_000
	// placesDrawn is how many random ids may be tried. With 12 nodes, that finds a given one in all
	// but 1 of 60,000 cases.
	placesDrawn = 128
)

// place is a possible id of a new match.
type place struct {
	id   grid.ID
	node uint32
	load int64
}

// Place picks an id for a new match, and thereby its node. It implements grid.Matches.
//
// It compares two nodes: the players' node if that is known, and otherwise a random one, with
// another random one. That balances almost as well as comparing all nodes, and concurrent callers
// do not all pick the same node.
func (h *Host) Place(ctx context.Context, module string) grid.ID {
	near := h.PlayersNode(ctx)
	first := h.findPlace(ctx, module, func(node uint32) bool { return near == 0 || node == near })
	if first.load <= spareLoad && first.node == near {
		return first.id
	}
	second := h.findPlace(ctx, module, func(node uint32) bool { return node != first.node })
	limit := second.load
	if first.node == near && second.load < loadAvoided {
		limit += second.load/busierShare + spareLoad
	}
	if first.load <= limit {
		return first.id
	}
	return second.id
}

// PlayersNode returns the node of the players for which ctx makes a request, or 0. It
// implements grid.Matches.
func (h *Host) PlayersNode(ctx context.Context) uint32 {
	if node := match.PlayersNode(ctx); node != 0 {
		return node
	}
	if owner := budget.OwnerOf(ctx); owner == (grid.ID{}) || owner == grid.ServersUser() {
		return 0
	}
	return h.Cluster.Self().Node()
}

// findPlace returns the first acceptable place on one of the wanted nodes, or else the least bad.
func (h *Host) findPlace(
	ctx context.Context, module string, isWanted func(node uint32) bool,
) place {
	best := place{load: loadUnable}
	unfit := map[uint32]bool{}
	for i := 0; i < placesDrawn && best.load >= loadAvoided; i++ {
		p := h.drawPlace(ctx)
		if i == 0 {
			best.id = p.id
		}
		if !isWanted(p.node) || unfit[p.node] {
			continue
		}
		p.load = h.loadOf(ctx, p.node, p.id, module)
		unfit[p.node] = p.load > loadAvoided // otherwise another slot of that node may do
		if p.load < best.load {
			best = p
		}
	}
	return best
}

func (h *Host) drawPlace(ctx context.Context) (p place) {
	h.slots().Random(p.id[:])
	p.id = match.NewID(match.Authoritative, markStartup(ctx, p.id))
	p.node = h.Cluster.Leader(grid.SlotOf(match.Key(p.id)))
	return p
}

// loadOf asks a node for its loadFor.
func (h *Host) loadOf(ctx context.Context, node uint32, id grid.ID, module string) int64 {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	answer, _ := h.ask(ctx, node, pack.AppendString(newMessage(askLoad, id, 1), module))
	in := pack.NewCursor(answer)
	if load := in.Int(); in.Err() == nil {
		return load
	}
	return loadSilent
}

// loadFor returns this node's load, or the reason why it should not get the match.
func (h *Host) loadFor(id grid.ID, module string) int64 {
	canCheckModule := module != "" && h.Has != nil
	switch {
	case canCheckModule && !h.Has(module):
		return loadUnable
	case h.IsHindered != nil && h.IsHindered():
		return loadSilent
	case h.pins[grid.SlotOf(match.Key(id))].avoided.Load() > h.Clock.Micros():
		return loadAvoided
	}
	return h.load.Load()
}
