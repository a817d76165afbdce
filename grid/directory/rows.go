package directory

import (
	"cmp"
	"iter"
	"math/bits"
	"slices"
)

// rowSet is a sparse bitmap of an index's rows. It stores only nonzero words, in ascending order.
type rowSet struct{ words []word }

// word holds the bits of 64 consecutive rows.
type word struct {
	position int // the first row, divided by 64
	bits     uint64
}

func (s *rowSet) find(row int) (i int, found bool) {
	return slices.BinarySearchFunc(s.words, row/64,
		func(w word, position int) int { return cmp.Compare(w.position, position) })
}

func (s *rowSet) add(row int) {
	i, found := s.find(row)
	if !found {
		s.words = slices.Insert(s.words, i, word{position: row / 64})
	}
	s.words[i].bits |= 1 << (row % 64)
}

// remove removes a row that is in the set.
func (s *rowSet) remove(row int) {
	i, _ := s.find(row)
	s.words[i].bits &^= 1 << (row % 64)
	if s.words[i].bits == 0 {
		s.words = slices.Delete(s.words, i, i+1)
	}
}

// bitmap has one bit for every row of an index.
type bitmap []uint64

func newBitmap(rows int) bitmap { return make(bitmap, (rows+63)/64) }

func (b bitmap) has(row int) bool { return b[row/64]&(1<<(row%64)) != 0 }

func (b bitmap) add(s *rowSet) {
	for _, w := range s.words {
		b[w.position] |= w.bits
	}
}

func (b bitmap) intersect(other bitmap) {
	for i := range b {
		b[i] &= other[i]
	}
}

func (b bitmap) subtract(other bitmap) {
	for i := range b {
		b[i] &^= other[i]
	}
}

func (b bitmap) count() (n int) {
	for _, w := range b {
		n += bits.OnesCount64(w)
	}
	return n
}

func (b bitmap) rows() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, w := range b {
			for ; w != 0; w &= w - 1 {
				if !yield(64*i + bits.TrailingZeros64(w)) {
					return
				}
			}
		}
	}
}
