package host

import "github.com/thronggrid/throng/grid"

// Nodes appends the nodes that have members on a stream, in ascending order, according to the local
// replica. Without a local replica it appends nothing.
func (h *Host) Nodes(s grid.Slot, key []byte, out []uint32) []uint32 {
	if g := h.group(s); g != nil {
		return g.machine.Nodes(s, key, out)
	}
	return out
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
