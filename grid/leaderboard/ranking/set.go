package ranking

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/pack"
)

// Set is a set of records in rank order. See the package comment for the concurrency rules.
type Set struct {
	gen   uint64
	n     int
	root  node
	table table
	index *index

	journal journal
}

// New returns an empty set with the given copy-on-write generation.
func New(gen uint64) *Set {
	return &Set{gen: gen, root: node{l: &leaf{gen: gen}}, index: &index{},
		journal: journal{identity: new(pack.Identity)}}
}

// Fork makes s read-only and returns a writable copy, which copies shared data on write. The copy's
// generation, gen, must be higher than the generation of s.
func (s *Set) Fork(gen uint64) *Set {
	return &Set{gen: gen, n: s.n, root: s.root, table: s.table.fork(), index: s.index,
		journal: s.journal.fork()}
}

// Len returns the number of records.
func (s *Set) Len() int { return s.n }

// Find returns the id of an owner's record within the set.
func (s *Set) Find(owner *grid.ID) (Ordinal, bool) { return s.index.find(&s.table, owner) }

// At returns the record with the given id.
func (s *Set) At(o Ordinal) (r Record) {
	s.table.read(o, &r)
	return r
}

// Detail returns a record's optional fields, or nil. The result must not be modified, and is valid
// until the set changes.
func (s *Set) Detail(o Ordinal) *Detail { return s.table.detail(o) }

// SetDetail replaces a record's optional fields. The record's rank does not change.
func (s *Set) SetDetail(o Ordinal, d Detail) {
	s.table.setDetail(o, d, s.gen)
	s.Touch(o)
}

// Line returns a record with its optional fields.
func (s *Set) Line(o Ordinal) Line { return Line{s.At(o), s.table.detail(o)} }

// Rank returns a record's zero-based rank.
func (s *Set) Rank(o Ordinal) int {
	k := s.At(o)
	n, rank := s.root, 0
	for n.b != nil {
		i := n.b.child(&k)
		rank += n.b.before(i)
		n = n.b.kid[i]
	}
	return rank + n.l.position(o)
}

// Seek returns the number of records that rank before k, and whether the set contains exactly k.
func (s *Set) Seek(k *Record) (before int, there bool) {
	n := s.root
	for n.b != nil {
		i := n.b.child(k)
		before += n.b.before(i)
		n = n.b.kid[i]
	}
	i := n.l.place(&s.table, k)
	return before + i, i < int(n.l.n) && s.At(n.l.ord[i]) == *k
}

// Read copies records into dst, starting at the given zero-based rank, and returns how many it
// copied. The records are scattered in memory. Copying a batch in a tight loop lets the CPU overlap
// the cache misses, which an iterator would prevent.
func (s *Set) Read(from int, dst []Line) int { return s.read(s.root, from, dst) }

// read copies records from the subtree n into dst, after skipping the given number of records. It
// returns how many it copied.
func (s *Set) read(n node, skip int, dst []Line) int {
	if n.b == nil {
		ord := n.l.ord[min(skip, int(n.l.n)):n.l.n]
		ord = ord[:min(len(dst), len(ord))]
		// touch each record, so that it is in the CPU cache for the next loop
		for i, o := range ord {
			dst[i].Score = s.table.score(o)
		}
		for i, o := range ord {
			s.table.read(o, &dst[i].Record)
			dst[i].Detail = s.table.detail(o)
		}
		return len(ord)
	}
	i := 0
	for ; i < n.b.n && skip >= int(n.b.count[i]); i++ {
		skip -= int(n.b.count[i])
	}
	done := 0
	for ; i < n.b.n && done < len(dst); i, skip = i+1, 0 {
		done += s.read(n.b.kid[i], skip, dst[done:])
	}
	return done
}

// Insert adds a record. Its owner must not already have one.
func (s *Set) Insert(r *Record) Ordinal {
	if invariant.Enabled {
		_, found := s.Find(&r.Owner)
		invariant.Check(!found, "owner %v inserted twice", r.Owner)
	}
	o := s.table.add(r, s.gen)
	s.index.add(&s.table, &r.Owner, o)
	s.link(r, o)
	s.Touch(o)
	return o
}

// Move changes a record's score, subscore and timestamp, and moves the record to its new rank.
func (s *Set) Move(o Ordinal, score, sub, stamp int64) {
	r := s.At(o)
	s.unlink(&r, o)
	r.Score, r.Sub, r.Stamp = score, sub, stamp
	s.table.write(o, &r, s.gen)
	s.link(&r, o)
	s.Touch(o)
}

// Delete removes a record. Its Ordinal may then be reused for another record.
func (s *Set) Delete(o Ordinal) {
	r := s.At(o)
	s.unlink(&r, o)
	s.index.remove(&s.table, &r.Owner)
	s.table.remove(o, s.gen)
	s.journal.noteDeletion(o, r.Owner, s.n)
}
