package ranking

import "github.com/thronggrid/throng/grid"

// One update of a large set causes about six cache misses, each of which must wait for the previous
// one. A CPU can, however, overlap about a dozen independent misses. Prefetch therefore performs
// each step of the lookup for many owners before starting the next step. Go has no prefetch
// instruction, so the code uses ordinary reads in tight loops.
const (
	// PrefetchBatch is the maximum number of owners per call to Prefetch.
	PrefetchBatch = 32
	// PrefetchFrom is the minimum number of records for which prefetching helps. Smaller sets fit
	// in the CPU cache.
	PrefetchFrom = 1 << 15

	wordsPerLine = 8
)

// Prefetch loads into the CPU cache the memory needed to move or insert the owners' records. The
// callback receives owner i's current record, if there is one, and returns the new record and
// whether it differs.
//
// Callers should ignore the returned sum. It exists only so that, together with go:noinline, the
// compiler cannot eliminate the reads.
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

// prefetch loads each owner's hash table entry into the CPU cache. It also loads the record that
// most likely belongs to the owner, judging by the hash.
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
		row := t.row(o) // read both ends of the record, since it may span two cache lines
		sum += int64(row[0] + row[len(row)-1])
	}
	return sum
}

// prefetchHomes warms the CPU cache for indexing up to PrefetchBatch owners with the given hashes.
// For each, it loads the hash table entry at which probing starts.
//
//go:noinline
func (x *index) prefetchHomes(hashes []uint64) (sum uint32) {
	var room [PrefetchBatch]*uint32
	homes := room[:len(hashes)]
	for i, h := range hashes {
		p := &x.parts[x.part(h)]
		homes[i] = &p.slots[p.home(h)]
	}
	for _, home := range homes {
		sum += *home
	}
	return sum
}

// prefetchLeaves loads into the CPU cache the tree nodes on the path from the root to each key's
// leaf.
func (s *Set) prefetchLeaves(keys []Record) (sum int64) {
	var room [2 * PrefetchBatch]node
	var kids [2 * PrefetchBatch]int
	at := room[:len(keys)]
	for i := range at {
		at[i] = s.root
	}
	// All leaves have the same depth, so only the first path needs checking for a leaf.
	for len(at) > 0 && at[0].b != nil {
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
