package ranking

import "math"

// The shape of the tree. Low is the least that a node other than the root
// holds; one that sinks to thin is merged with a neighbour if both together
// hold no more than join; a full one gives to a neighbour that holds no more
// than roomy before it is split.
const (
	leafMax   = 82 // 512 bytes, which is a size class
	leafLow   = leafMax / 3
	leafThin  = leafMax * 9 / 20
	leafJoin  = leafMax * 17 / 20
	leafRoomy = leafMax * 3 / 4

	branchMax   = 64 // 3,856 bytes, in the size class of 4,096
	branchLow   = branchMax / 3
	branchThin  = branchMax * 9 / 20
	branchJoin  = branchMax * 17 / 20
	branchRoomy = branchMax * 3 / 4
)

// branch holds nodes in rank order.
type branch struct {
	gen   uint64
	n     int
	score [branchMax]int64  // the bounds' scores; behind the last, the greatest that there is
	count [branchMax]uint32 // records below each child
	tie   [branchMax]tie    // the rest of the bounds, read where scores are equal
	kid   [branchMax]node
}

// node is one of both. Two pointers cost a quarter of a byte a record and save
// an unsafe one.
type node struct {
	l *leaf
	b *branch
}

// entries returns how many records or nodes are in a node, and its shape.
func (n node) entries() int {
	if n.b != nil {
		return n.b.n
	}
	return int(n.l.n)
}

// child returns the number of the child that a record is below: the last whose
// bound is not above the record.
func (b *branch) child(k *Record) int {
	// First the group of eight, then the child in it. So all lines of a branch that is not in the
	// processor's cache are asked for at once, which halving would do one after the other.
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
	lo, hi := 1, at+1 // among equal scores the rest decides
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

// reaches returns 1 if a score is not below a bound, else 0. That is compiled without a jump, which
// a processor would mostly guess wrong.
func reaches(bound, score int64) int {
	if bound <= score {
		return 1
	}
	return 0
}

// newBranch returns a branch of n children, which are yet to be set.
func newBranch(gen uint64, n int) *branch {
	b := &branch{gen: gen, n: branchMax}
	b.resize(n)
	return b
}

// resize sets the number of children. Those that it cuts off are forgotten.
func (b *branch) resize(n int) {
	for i := n; i < b.n; i++ {
		b.score[i], b.kid[i] = math.MaxInt64, node{}
	}
	b.n = n
}

// before returns how many records are below the children before i.
func (b *branch) before(i int) int {
	n := 0
	for _, c := range b.count[:i] {
		n += int(c)
	}
	return n
}

func (b *branch) setBound(i int, k Record) { b.score[i], b.tie[i] = k.Score, *k.tie() }

// insert puts a node without records before child i.
func (b *branch) insert(i int, kid node) {
	copy(b.score[i+1:b.n+1], b.score[i:b.n])
	copy(b.count[i+1:b.n+1], b.count[i:b.n])
	copy(b.tie[i+1:b.n+1], b.tie[i:b.n])
	copy(b.kid[i+1:b.n+1], b.kid[i:b.n])
	b.count[i], b.kid[i] = 0, kid
	b.n++
}

func (b *branch) remove(i int) {
	b.take(i, b, i+1, b.n)
	b.resize(b.n - 1)
}

// take copies children from to upto of another branch, with their bounds, over
// those from at on.
func (b *branch) take(at int, from *branch, lo, hi int) {
	copy(b.score[at:], from.score[lo:hi])
	copy(b.count[at:], from.count[lo:hi])
	copy(b.tie[at:], from.tie[lo:hi])
	copy(b.kid[at:], from.kid[lo:hi])
}

// level moves children between a branch and the one that follows it, so that b
// holds m and r the others. Bound 0 of r is the bound between both, before and
// afterwards.
func (b *branch) level(r *branch, m int) {
	d := m - b.n // how many move from r to b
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
