package ranking

import "github.com/thronggrid/throng/grid"

// An update of a large set waits for memory half a dozen times, each time for what the last has
// brought. A processor can wait for a dozen lines at once, if their addresses are known. So
// Prefetch takes each step for many owners before it takes the next, and reads in loops that do
// nothing else: Go has no instruction that only asks for a line.
const (
	// PrefetchBatch is for how many owners Prefetch reads at a time.
	PrefetchBatch = 32
	// PrefetchFrom is the size from which a set gains by it: smaller ones stay in the caches.
	PrefetchFrom = 1 << 15

	wordsPerLine = 8
)

// Prefetch reads what it takes to move the records of some owners, or to insert them, so that it is
// in the processor's caches then. to says where the i-th is to go from where it is, if it is found,
// and whether it goes. The result means nothing: without one a compiler may leave the reads out,
// as it would where it inlines this into a caller that drops it.
//
//go:noinline
func (s *Set) Prefetch(
	owners []grid.ID, to func(i int, from Record, found bool) (Record, bool),
) (sum int64) {
	var room [2 * PrefetchBatch]Record
	keys := room[:0]
	sum = s.index.prefetch(&s.table, owners)
	for i := range owners {
		var from Record
		o, found := s.Find(&owners[i])
		if found {
			s.table.read(o, &from)
		}
		if k, goes := to(i, from, found); goes {
			if keys = append(keys, k); found {
				keys = append(keys, from)
			}
		}
	}
	return sum + s.prefetchLeaves(keys)
}

// prefetch reads the slots of owners, and the records that are most likely theirs.
func (x *index) prefetch(t *table, owners []grid.ID) (sum int64) {
	var hashes [PrefetchBatch]uint64
	var parts [PrefetchBatch]*part
	n := 0
	for i := 0; i < len(owners) && x.n > 0; i++ {
		hashes[n] = hash(&owners[i])
		if parts[n] = &x.parts[x.part(hashes[n])]; parts[n].n > 0 {
			n++
		}
	}
	for i, p := range parts[:n] {
		sum += int64(p.slots[p.home(hashes[i])])
	}
	var room [PrefetchBatch]Ordinal
	likely := room[:0]
	for i, p := range parts[:n] {
		tag, low := p.tag(hashes[i]), uint32(1)<<p.bits-1
		for at := p.home(hashes[i]); p.slots[at] != 0; at = p.after(at) {
			if p.slots[at]&^low == tag {
				likely = append(likely, p.ordinal(at))
				break
			}
		}
	}
	for _, o := range likely {
		row := t.row(o) // which may lie in two lines
		sum += int64(row[0] + row[len(row)-1])
	}
	return sum
}

// prefetchHomes reads where the next records of a table, from one on, are to be entered.
//
//go:noinline
func (x *index) prefetchHomes(t *table, from Ordinal) (sum uint32) {
	var room [PrefetchBatch]*uint32
	homes := room[:min(PrefetchBatch, t.next-from)]
	for i := range homes {
		h := hash(t.owner(from + Ordinal(i)))
		p := &x.parts[x.part(h)]
		homes[i] = &p.slots[p.home(h)]
	}
	for _, home := range homes {
		sum += *home
	}
	return sum
}

// prefetchLeaves reads the leaves in which records belong, and the branches above them.
func (s *Set) prefetchLeaves(keys []Record) (sum int64) {
	var room [2 * PrefetchBatch]node
	var kids [2 * PrefetchBatch]int
	at := room[:len(keys)]
	for i := range at {
		at[i] = s.root
	}
	for len(at) > 0 && at[0].b != nil { // I3
		for _, n := range at {
			for i := 0; i < branchMax; i += wordsPerLine {
				sum += n.b.score[i]
			}
		}
		for i, n := range at {
			kids[i] = n.b.child(&keys[i])
		}
		for i, n := range at {
			sum += int64(n.b.count[kids[i]])
			at[i] = n.b.kid[kids[i]]
		}
	}
	for _, n := range at {
		for i := 0; i < leafMax; i += 2 * wordsPerLine {
			sum += int64(n.l.ord[i]) + int64(n.l.hint[i])
		}
	}
	return sum
}
