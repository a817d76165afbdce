package grid

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
)

// Fences records which incarnations (runs) of each node are dead. Each element is one node's fence:
// all earlier incarnations of that node are dead. The slice is sorted by node and immutable.
type Fences []Origin

// Dead reports whether the run of a node that o identifies is known to have ended.
func (f Fences) Dead(o Origin) bool {
	for _, at := range f {
		if at.Node() == o.Node() {
			return o < at
		}
	}
	return false
}

// Below returns the elements of other that tell f something new. Such an element either declares
// more runs of its node dead than f does, or belongs to a node that f does not list.
func (f Fences) Below(other Fences) (missing Fences) {
	for _, want := range other {
		at := Origin(0)
		for _, o := range f {
			if o.Node() == want.Node() {
				at = o
			}
		}
		if at < want {
			missing = append(missing, want)
		}
	}
	return missing
}

// With returns a copy of f in which all earlier incarnations of o's node are dead.
func (f Fences) With(o Origin) Fences {
	out := slices.Clone(f)
	i, found := slices.BinarySearchFunc(f, o.Node(),
		func(at Origin, node uint32) int { return cmp.Compare(at.Node(), node) })
	if !found {
		return slices.Insert(out, i, o)
	}
	out[i] = max(out[i], o)
	return out
}

// fencesMax is the maximum number of fences that ReadFences accepts.
const fencesMax = 1 << 16

// Append appends the fences as a msgpack array of Origin values.
func (f Fences) Append(b []byte) []byte {
	b = pack.AppendArray(b, len(f))
	for _, o := range f {
		b = pack.AppendUint(b, uint64(o))
	}
	return b
}

// ReadFences decodes a list of fences encoded by Fences.Append.
func ReadFences(c *pack.Cursor) (Fences, error) {
	n := c.Array()
	if n > fencesMax {
		return nil, fmt.Errorf("fences of %d nodes, at most %d", n, fencesMax)
	}
	var fences Fences
	for range n {
		o := Origin(c.Uint())
		if k := len(fences); k > 0 && fences[k-1].Node() >= o.Node() {
			return nil, fmt.Errorf("the fence of node %d is out of order", o.Node())
		}
		fences = append(fences, o)
	}
	return fences, c.Err()
}
