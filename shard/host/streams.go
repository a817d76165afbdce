package host

import "github.com/thronggrid/throng/grid"

// Nodes appends the nodes that have members on a stream, in ascending order, according to the local
// replica. It returns false if there is none, or if that does not have the slot.
func (h *Host) Nodes(s grid.Slot, key []byte, out []uint32) (_ []uint32, isKnown bool) {
	if g := h.group(s); g != nil {
		return g.machine.Nodes(s, key, out)
	}
	return out, false
}

// LeadsSlot reports whether this node leads a slot's shard. It also reports whether no other node
// can be serving the slot, which takes the lease, and that no migration has taken the slot away.
func (h *Host) LeadsSlot(s grid.Slot) (leads, leased bool) {
	number := h.ShardOf(s)
	g := h.Group(number)
	if g == nil {
		return false, false
	}
	return g.Serving(), h.Confirmed(number) && !g.machine.IsElsewhere(s)
}

// Announce calls shard.Machine.Announce if this node leads the slot's shard.
func (h *Host) Announce(
	s grid.Slot, after string, most int, effects *grid.Effects,
	recipients func(nodes []uint32) []uint32,
) (next string, more bool) {
	if g := h.leader(s); g != nil {
		return g.machine.Announce(s, after, most, effects, recipients)
	}
	return "", false
}

// Query answers a query from the local replica, which may be out of date.
func (h *Host) Query(s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if g := h.group(s); g != nil {
		return g.machine.Query(s, kind, body, nil)
	}
	return nil, errNotServing
}

// ShardOf returns the number of the shard that serves a slot; -1 while there is no table.
func (h *Host) ShardOf(s grid.Slot) int {
	if t := h.table.Load(); t != nil {
		return t.Shard(s)
	}
	return -1
}
