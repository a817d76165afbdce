package ranking

import "math"

// Size thresholds for the tree's leaves and branches, by name suffix:
//
//   - Max is a node's capacity, and Low is the minimum size of a non-root node.
//   - A node with at most Thin entries is merged with a sibling, if the result has at most Join
//     entries.
//   - A full node moves entries to a sibling that has at most Roomy entries. Otherwise it splits.
const (
	leafMax   = 82 // makes a leaf 512 bytes, an allocator size class
	leafLow   = leafMax / 3
	leafThin  = leafMax * 9 / 20
	leafJoin  = leafMax * 17 / 20
	leafRoomy = leafMax * 3 / 4

	branchMax   = 64 // makes a branch 3,856 bytes, which fits the allocator's 4,096-byte size class
	branchLow   = branchMax / 3
	branchThin  = branchMax * 9 / 20
	branchJoin  = branchMax * 17 / 20
	branchRoomy = branchMax * 3 / 4
)

// branch is an interior node of the tree, with its children in rank order.
type branch struct {
	gen   uint64
	n     int
	score [branchMax]int64  // lower bound on each child's scores; MaxInt64 for unused entries
	count [branchMax]uint32 // number of records in each child's subtree
	// tie-breakers of each child's lower bound, read only if scores are equal
	tie [branchMax]tie
	kid [branchMax]node
}

// node points to either a leaf or a branch. A single pointer would require package unsafe, and the
// second pointer costs only a quarter of a byte per record.
type node struct {
	l *leaf
	b *branch
}

// entries returns the number of records in a leaf, or of children in a branch.
func (n node) entries() int {
	if n.b != nil {
		return n.b.n
	}
	return int(n.l.n)
}

// child returns the index of the child in which record k belongs. This is the last child whose
// lower bound is at most k.
func (b *branch) child(k *Record) int {
	// First find the right group of eight children, then the child within that group. The CPU can
	// then load all cache lines of the scores in parallel, whereas a binary search would load them
	// one by one.
	s, score := (*[8 * 8]int64)(&b.score), k.Score
	at := 8 * (reaches(s[8], score) + reaches(s[16], score) + reaches(s[24], score) +
		reaches(s[32], score) + reaches(s[40], score) + reaches(s[48], score) +
		reaches(s[56], score))
	at += 4 * reaches(s[at+4], score)
	at += 2 * reaches(s[at+2], score)
	at = min(at+reaches(s[at+1], score), b.n-1)
	if at == 0 || b.score[at] < score {
		return at
	}
	lo, hi := 1, at+1 // k's score equals a child's lower bound, so search by the tie-breakers
	for lo < hi {
		m := int(uint(lo+hi) >> 1)
		if b.score[m] == score && k.tie().before(&b.tie[m]) {
			hi = m
		} else {
			lo = m + 1
		}
	}
	return lo - 1
}

// reaches returns 1 if score >= bound, and otherwise 0. It compiles to branch-free code, which
// avoids mispredictions.
func reaches(bound, score int64) int {
	if bound <= score {
		return 1
	}
	return 0
}

// newBranch returns a branch with n children, which the caller must fill in.
func newBranch(gen uint64, n int) *branch {
	b := &branch{gen: gen, n: branchMax}
	b.resize(n)
	return b
}

// resize sets the number of children to n, and clears the entries of any removed children.
func (b *branch) resize(n int) {
	for i := n; i < b.n; i++ {
		b.score[i], b.kid[i] = math.MaxInt64, node{}
	}
	b.n = n
}

// before returns the number of records under the first i children.
func (b *branch) before(i int) int {
	n := 0
	for _, c := range b.count[:i] {
		n += int(c)
	}
	return n
}

func (b *branch) setBound(i int, k Record) { b.score[i], b.tie[i] = k.Score, *k.tie() }

// insert adds an empty child node at index i.
func (b *branch) insert(i int, kid node) {
	b.take(i+1, b, i, b.n)
	b.count[i], b.kid[i] = 0, kid
	b.n++
}

func (b *branch) remove(i int) {
	b.take(i, b, i+1, b.n)
	b.resize(b.n - 1)
}

// take copies children [lo, hi) of the source branch into b, starting at the given index. Their
// record counts and lower bounds are copied too.
func (b *branch) take(at int, from *branch, lo, hi int) {
	copy(b.score[at:], from.score[lo:hi])
	copy(b.count[at:], from.count[lo:hi])
	copy(b.tie[at:], from.tie[lo:hi])
	copy(b.kid[at:], from.kid[lo:hi])
}

// level moves children between branch b and its right sibling r, so that b ends up with m children.
// Both before and after the move, the lower bound of r's first child is the key that separates b
// from r.
func (b *branch) level(r *branch, m int) {
	d := m - b.n // number of children to move from r to b; negative for the other direction
	if d >= 0 {
		b.take(b.n, r, 0, d)
		r.take(0, r, d, r.n)
	} else {
		r.take(-d, r, 0, r.n)
		r.take(0, b, m, b.n)
	}
	b.resize(m)
	r.resize(r.n - d)
}
