package presence

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// shares counts a stream's members per gateway. It is sorted by gateway and has no zero counts. A
// node that restarts counts as a new gateway, because it has lost the pushes sent to it before the
// restart.
type shares []share

type share struct {
	origin  grid.Origin
	members int
}

// find returns the index of the gateway's member count, or the position at which to insert one.
func (s shares) find(o grid.Origin) (int, bool) {
	return slices.BinarySearchFunc(s, o, func(at share, o grid.Origin) int {
		return cmp.Compare(at.origin, o)
	})
}

// add increments the gateway's member count.
func (s *shares) add(o grid.Origin) {
	i, found := s.find(o)
	if !found {
		*s = slices.Insert(*s, i, share{origin: o})
	}
	(*s)[i].members++
}

// remove decrements the gateway's member count.
func (s *shares) remove(o grid.Origin) {
	i, _ := s.find(o)
	if (*s)[i].members--; (*s)[i].members == 0 {
		*s = slices.Delete(*s, i, i+1)
	}
}

// Nodes appends to out the nodes that have members on the stream. It may run concurrently with
// queries. It implements grid.Members.
func (s *Streams) Nodes(key []byte, out []uint32) []uint32 {
	x, _ := s.byKey.Get(pack.View(key))
	return x.nodes(out)
}

// Scan visits one page of streams in key order, starting after the given key ("" for the first
// page). The callback receives each stream's key and the nodes that have members on the stream. It
// must not retain either argument. Scan returns the last key and whether more streams may follow.
// It is read-only.
func (s *Streams) Scan(
	after string, most int, each func(key string, nodes []uint32),
) (last string, more bool) {
	var room [16]uint32
	s.byKey.Ascend(after, func(key string, x stream) bool {
		if key == after {
			return true
		}
		if more = most == 0; more {
			return false
		}
		most--
		last = key
		each(key, x.nodes(room[:0]))
		return true
	})
	return last, more
}

func (x stream) nodes(out []uint32) []uint32 {
	switch {
	case x.group != nil:
		last := grid.Origin(0)
		for i, at := range x.group.shares {
			if i == 0 || at.origin.Node() != last.Node() {
				out = append(out, at.origin.Node())
			}
			last = at.origin
		}
	case x.one != nil:
		out = append(out, x.one.origin.Node())
	}
	return out
}

// on reports whether a gateway has members on the stream.
func (x stream) on(o grid.Origin) bool {
	if x.group != nil {
		_, found := x.group.shares.find(o)
		return found
	}
	return x.one != nil && x.one.origin == o
}

// pushNodes tells a stream's gateways which nodes now have members on the stream. The gone argument
// is the gateway that a member has just left, or zero. That gateway is notified even if it has no
// members left.
func (s *Streams) pushNodes(t *grid.Turn, key []byte, gone grid.Origin) {
	if t.Effects == nil {
		return
	}
	var room [16]uint32
	nodes := s.Nodes(key, room[:0])
	targets := nodes
	if gone != 0 && !slices.Contains(nodes, gone.Node()) {
		targets = append(targets, gone.Node())
	}
	if len(targets) < 2 {
		return
	}
	set := grid.NodeSet{Stamp: t.Stamp, Nodes: nodes}
	t.Effects.PushNodes(t, targets, key, grid.KindNodes, set.Append(t.Effects.Begin()))
}

// Announce resends the list of nodes that have members on a stream. It implements
// grid.AnnouncedState.
func (s *Streams) Announce(t *grid.Turn, key []byte, to []uint32) {
	var room [16]uint32
	if nodes := s.Nodes(key, room[:0]); len(nodes) > 1 {
		set := grid.NodeSet{Stamp: t.Stamp, Nodes: nodes}
		t.Effects.PushNodes(t, to, key, grid.KindNodes, set.Append(t.Effects.Begin()))
	}
}
