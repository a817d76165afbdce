package ranking

import (
	"errors"
	"slices"
)

// Errors returned by a Builder.
var (
	ErrOrder = errors.New("a record does not rank behind the one before it")
	ErrOwner = errors.New("an owner has two records")
	ErrSize  = errors.New("too many records for one set")
)

// Builder bulk-loads a set from records in rank order, about ten times as fast as Insert. Each call
// takes a short time, whatever the set's size, because a shard waits while it loads a moving slot.
type Builder struct {
	set *Set
	// levels holds the nodes that have no parent yet, for each level from the leaves up.
	levels [][]subtree
	index  indexBuilder
}

// subtree is a tree node that the Builder has built, with its first record and its record count.
type subtree struct {
	first Ordinal
	count uint32
	kid   node
}

// The number of records that a Builder puts in each leaf, and of children in each branch. Nodes are
// left partly empty, so that the first inserts do not split them all.
const (
	leafGood   = leafJoin
	branchGood = branchJoin
)

// NewBuilder returns a builder for a set with the given copy-on-write generation. If the expected
// number of records is wrong, Builder.Set takes time in proportion to the set's size.
func NewBuilder(gen uint64, expected int) *Builder {
	return &Builder{set: New(gen), levels: make([][]subtree, 1),
		index: indexBuilder{records: expected}}
}

// Add appends the next record. The builder must not be used after an error.
func (b *Builder) Add(r *Line) error {
	s := b.set
	if s.n == RecordsMax {
		return ErrSize
	}
	if s.n > 0 && !s.table.before(Ordinal(s.n-1), &r.Record) {
		return ErrOrder
	}
	o := s.table.add(&r.Record, s.gen)
	if r.Detail != nil {
		s.table.setDetail(o, *r.Detail, s.gen)
	}
	if s.n%leafGood == 0 {
		b.push(0, subtree{first: o, kid: node{l: &leaf{gen: s.gen}}})
	}
	last := b.lastLeaf()
	last.kid.l.insert(int(last.count), r.Score, o)
	last.count++
	s.n++
	if last.count == leafGood {
		last.kid.l.scale(&s.table)
		b.index.advance(&s.table)
	}
	return nil
}

func (b *Builder) lastLeaf() *subtree { return &b.levels[0][len(b.levels[0])-1] }

// push appends a node to a level. The level's oldest nodes get their parent once enough others
// follow them, so that the last branch of the level cannot be underfull.
func (b *Builder) push(level int, t subtree) {
	if level == len(b.levels) {
		b.levels = append(b.levels, nil)
	}
	nodes := append(b.levels[level], t)
	if len(nodes) == 2*branchGood {
		b.push(level+1, b.set.parentOf(nodes[:branchGood]))
		nodes = slices.Delete(nodes, 0, branchGood)
	}
	b.levels[level] = nodes
}

// Set returns the set of all records that were added.
func (b *Builder) Set() (*Set, error) {
	s := b.set
	if s.n == 0 {
		return s, nil
	}
	if b.index.records != s.n {
		b.index = indexBuilder{records: s.n}
	}
	b.index.advance(&s.table)
	if b.index.hasDuplicate {
		return nil, ErrOwner
	}
	*s.index = b.index.index
	b.lastLeaf().kid.l.scale(&s.table)
	b.balance()
	s.root = b.finishTree()
	return s, nil
}

// balance evens out the last two leaves if the last one is underfull.
func (b *Builder) balance() {
	leaves := b.levels[0]
	n := len(leaves)
	if n < 2 {
		return
	}
	x, y := &leaves[n-2], &leaves[n-1]
	if y.kid.l.n >= leafLow {
		return
	}
	x.kid.l.level(&b.set.table, y.kid.l, int(x.count+y.count)/2)
	x.count, y.count = uint32(x.kid.l.n), uint32(y.kid.l.n)
	y.first = y.kid.l.ord[0]
}

// finishTree gives the remaining nodes their parents, and returns the root.
func (b *Builder) finishTree() node {
	for level := 0; ; level++ {
		kids := b.levels[level]
		if len(kids) == 1 { // a level below the top has at least branchGood nodes left
			return kids[0].kid
		}
		if len(kids) > branchGood {
			half := len(kids) / 2
			b.push(level+1, b.set.parentOf(kids[:half]))
			kids = kids[half:]
		}
		b.push(level+1, b.set.parentOf(kids))
	}
}

// parentOf returns a new branch with the given children.
func (s *Set) parentOf(kids []subtree) subtree {
	br := newBranch(s.gen, len(kids))
	parent := subtree{first: kids[0].first, kid: node{b: br}}
	for i, k := range kids {
		br.setBound(i, s.At(k.first))
		br.count[i] = k.count
		br.kid[i] = k.kid
		parent.count += k.count
	}
	return parent
}

// indexBuilder builds the index of a table in small steps, while the table is being filled. It
// allocates the index's parts during the first half of the records, and indexes all records during
// the second half. So no part has to be split, and a false number of records cannot make it
// allocate more than the input justifies.
type indexBuilder struct {
	index
	records      int // the table's final size
	hasDuplicate bool
}

// advance does the work that is due at the table's present size. No record may have been deleted.
func (b *indexBuilder) advance(t *table) {
	added := int(t.next)
	if added > b.records {
		return
	}
	parts := (b.records + partRecords - 1) / partRecords
	for len(b.parts) < parts && len(b.parts)*partRecords < 2*added {
		room := roomFor(shareOf(len(b.parts), parts, b.records))
		b.parts = append(b.parts, newPart(Ordinal(b.records), room))
	}
	due := 2*added - b.records
	for b.n < due {
		b.addBatch(t, min(due-b.n, PrefetchBatch))
	}
}

// addBatch indexes the next records, up to PrefetchBatch.
func (b *indexBuilder) addBatch(t *table, count int) {
	first := Ordinal(b.n)
	var room [PrefetchBatch]uint64
	hashes := room[:count]
	for i := range hashes {
		hashes[i] = hash(t.owner(first + Ordinal(i)))
	}
	b.prefetchHomes(hashes)
	for i, h := range hashes {
		o := first + Ordinal(i)
		p := &b.parts[b.part(h)]
		if _, found := p.locate(t, t.owner(o), h); found {
			b.hasDuplicate = true
			continue
		}
		p.reserve(t, o)
		p.put(h, o)
	}
	b.n += count
}
