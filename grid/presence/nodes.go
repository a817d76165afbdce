package presence

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// shares is how many members of a group each gateway has: derived from the members, in
// order of origins, none of them without a member. A gateway that was started again is
// another one, since it has lost all that was pushed to it.
type shares []share

type share struct {
	origin  grid.Origin
	members int
}

// find returns where an origin stands, or would.
func (s shares) find(o grid.Origin) (int, bool) {
	return slices.BinarySearchFunc(s, o, func(at share, o grid.Origin) int {
		return cmp.Compare(at.origin, o)
	})
}

// add counts one member more of an origin.
func (s *shares) add(o grid.Origin) {
	i, found := s.find(o)
	if !found {
		*s = slices.Insert(*s, i, share{origin: o})
	}
	(*s)[i].members++
}

// remove counts one member less.
func (s *shares) remove(o grid.Origin) {
	i, _ := s.find(o)
	if (*s)[i].members--; (*s)[i].members == 0 {
		*s = slices.Delete(*s, i, i+1)
	}
}

// Nodes appends the numbers of the nodes that have members on the stream of a key, in
// rising order. Like Query it may run beside other queries.
func (s *Streams) Nodes(key []byte, out []uint32) []uint32 {
	x, _ := s.byKey.Get(pack.View(key))
	return x.nodes(out)
}

// Scan calls each with the keys of at most so many streams behind one, "" for the first,
// in order, and the nodes that have members on them; each keeps nothing of these. It
// returns the last key, and whether there may be more behind it. Like Query it may run
// beside other queries.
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

// on says whether a gateway has members on the stream.
func (x stream) on(o grid.Origin) bool {
	if x.group != nil {
		_, found := x.group.shares.find(o)
		return found
	}
	return x.one != nil && x.one.origin == o
}

// pushNodes pushes to the gateways of a stream which nodes have members on it now, and to
// one that may have none any more.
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

// Announce pushes to some gateways of a stream which nodes have members on it: grid.AnnouncedState.
func (s *Streams) Announce(t *grid.Turn, key []byte, to []uint32) {
	var room [16]uint32
	if nodes := s.Nodes(key, room[:0]); len(nodes) > 1 {
		set := grid.NodeSet{Stamp: t.Stamp, Nodes: nodes}
		t.Effects.PushNodes(t, to, key, grid.KindNodes, set.Append(t.Effects.Begin()))
	}
}
