package index

import (
	"slices"
	"sort"
)

// tree is a copy-on-write B+ tree of postings. Unlike a general-purpose B-tree, each node knows its
// oldest and newest object, so the newest objects in any range can be found without reading the
// range. Queries address postings by rank, which is their position in the whole tree.
type tree struct {
	root       *node
	generation uint64 // nodes of earlier generations are shared with snapshots
}

// A node splits when it reaches fullWidth postings or children. It merges with a neighbour when it
// has fewer than a quarter of that.
const fullWidth = 48

// node is a subtree. A leaf has only postings, and any other node has only children.
type node struct {
	postings   []posting
	children   []*node
	generation uint64

	count          int     // number of postings in the subtree
	lowest         posting // the subtree's first posting
	oldest, newest *entry
}

// snapshot returns the root of an immutable copy of the tree.
func (t *tree) snapshot() *node {
	t.generation++
	return t.root
}

// insert adds a posting that is not in the tree.
func (t *tree) insert(p posting) {
	if t.root = t.change(t.root, p, true); t.root.width() >= fullWidth {
		t.root = t.newNode(nil, t.split(t.root))
	}
}

// delete removes a posting that is in the tree.
func (t *tree) delete(p posting) {
	if t.root = t.change(t.root, p, false); len(t.root.children) == 1 {
		t.root = t.root.children[0]
	}
}

// change adds p to a subtree or removes it. It returns the subtree's new root, which may need to be
// split or merged.
func (t *tree) change(n *node, p posting, add bool) *node {
	if n.generation != t.generation {
		n = new(*n)
		n.postings, n.children = slices.Clone(n.postings), slices.Clone(n.children)
		n.generation = t.generation
	}
	if len(n.children) > 0 {
		i := n.lastChild(func(q posting) bool { return q.compare(p) <= 0 })
		n.children[i] = t.change(n.children[i], p, add)
		t.rebalance(n, i)
	} else if i, _ := slices.BinarySearchFunc(n.postings, p, posting.compare); !add {
		n.postings = slices.Delete(n.postings, i, i+1)
	} else {
		if size := len(n.postings); size == cap(n.postings) { // grow by less than append would
			n.postings = append(make([]posting, 0, size+fullWidth/6), n.postings...)
		}
		n.postings = slices.Insert(n.postings, i, p)
	}
	switch {
	case add:
		n.include(1, p.of, p.of)
	case p.of == n.oldest || p.of == n.newest:
		n.recount()
	default:
		n.count--
	}
	n.setLowest()
	return n
}

// rebalance splits or merges the i-th child of n if it has become too wide or too narrow.
func (t *tree) rebalance(n *node, i int) {
	if n.children[i].width() < fullWidth/4 {
		i = max(i-1, 0)
		a, b := n.children[i], n.children[i+1]
		n.children = slices.Replace(n.children, i, i+2,
			t.newNode(slices.Concat(a.postings, b.postings), slices.Concat(a.children, b.children)))
	}
	if n.children[i].width() >= fullWidth {
		n.children = slices.Replace(n.children, i, i+1, t.split(n.children[i])...)
	}
}

func (t *tree) split(n *node) []*node {
	p, c := len(n.postings)/2, len(n.children)/2
	return []*node{
		t.newNode(slices.Clone(n.postings[:p]), slices.Clone(n.children[:c])),
		t.newNode(slices.Clone(n.postings[p:]), slices.Clone(n.children[c:]))}
}

func (t *tree) newNode(postings []posting, children []*node) *node {
	n := &node{postings: postings, children: children, generation: t.generation}
	n.recount()
	n.setLowest()
	return n
}

func (n *node) width() int { return len(n.postings) + len(n.children) }

// recount computes the node's count and its oldest and newest object.
func (n *node) recount() {
	n.count, n.oldest, n.newest = 0, nil, nil
	for _, p := range n.postings {
		n.include(1, p.of, p.of)
	}
	for _, c := range n.children {
		n.include(c.count, c.oldest, c.newest)
	}
}

// include updates the node's count and its oldest and newest object for added postings.
func (n *node) include(count int, oldest, newest *entry) {
	if n.count == 0 || byAge(oldest, n.oldest) < 0 {
		n.oldest = oldest
	}
	if n.count == 0 || byAge(newest, n.newest) > 0 {
		n.newest = newest
	}
	n.count += count
}

func (n *node) setLowest() {
	switch {
	case len(n.children) > 0:
		n.lowest = n.children[0].lowest
	case len(n.postings) > 0:
		n.lowest = n.postings[0]
	default:
		n.lowest = posting{}
	}
}

// lastChild returns the index of the last child whose first posting satisfies before, or 0.
func (n *node) lastChild(before func(posting) bool) int {
	return sort.Search(len(n.children)-1,
		func(i int) bool { return !before(n.children[i+1].lowest) })
}

// rank returns the position of the first posting for which before returns false. It is a binary
// search, so before must return false for all later postings too.
func (n *node) rank(before func(posting) bool) (rank int) {
	for len(n.children) > 0 {
		i := n.lastChild(before)
		for _, c := range n.children[:i] {
			rank += c.count
		}
		n = n.children[i]
	}
	return rank + sort.Search(len(n.postings), func(i int) bool { return !before(n.postings[i]) })
}

// each calls f with the postings of a span of ranks, which may extend beyond the subtree. If f
// returns false, each stops and returns false.
func (n *node) each(s span, backward bool, f func(posting) bool) bool {
	passed := 0 // number of postings before the current child, in the direction of the walk
	for i := range n.width() {
		if backward {
			i = n.width() - 1 - i
		}
		if len(n.children) == 0 {
			if s.from <= i && i < s.to && !f(n.postings[i]) {
				return false
			}
			continue
		}
		c, start := n.children[i], passed
		if passed += c.count; backward {
			start = n.count - passed
		}
		if inner := s.within(start, c.count); inner.size() > 0 && !c.each(inner, backward, f) {
			return false
		}
	}
	return true
}
