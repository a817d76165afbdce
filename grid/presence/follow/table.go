package follow

import (
	"math/bits"

	"github.com/thronggrid/throng/grid/core/arena"
)

// The Tracker keeps its per-player state in a table or in lists. Both consist of pages without
// pointers, so the garbage collector does not scan them, and growing never copies their content.

// table is a map that gives each entry a stable four-byte position. Position zero means none, and
// holds a zero V.
type table[K comparable, V any] struct {
	positions map[K]uint32
	values    arena.Arena[V]
}

func newTable[K comparable, V any]() table[K, V] {
	t := table[K, V]{positions: map[K]uint32{}}
	t.values.Add()
	return t
}

func (t *table[K, V]) len() int          { return len(t.positions) }
func (t *table[K, V]) find(key K) uint32 { return t.positions[key] }
func (t *table[K, V]) at(i uint32) *V    { return t.values.At(i) }

// last returns the highest position ever used.
func (t *table[K, V]) last() uint32 { return uint32(t.values.Len() - 1) }

// add inserts a key that is not in the table. A reused entry still has its last value.
func (t *table[K, V]) add(key K) uint32 {
	i := t.values.Add()
	t.positions[key] = i
	return i
}

func (t *table[K, V]) remove(key K, i uint32) {
	delete(t.positions, key)
	t.values.Free(i)
}

// lists stores lists of varying length. Each list has a block of the next larger size class, and a
// freed block is reused for that class only.
type lists[T any] struct {
	pages [][]T          // the length of a page is the part that has been handed out
	free  [4 * 26][]span // by size class; see freeBlocks
}

// span locates one of the lists. From the top, it has 24 bits for the page, 16 for the offset in
// the page and 24 for the length. Zero is the empty list.
type span uint64

// pageElements is the size of a page of lists. A longer list gets its own page.
const pageElements = 1 << 14

func (s span) len() int { return int(s & (1<<24 - 1)) }

// blockSize rounds a length up to its size class. There are four classes per power of two.
func blockSize(n int) int {
	step := max(4, 1<<bits.Len(uint(n))/8)
	return (n + step - 1) &^ (step - 1)
}

// freeBlocks returns the free list of a block size, which it finds by the size's top three bits.
func (a *lists[T]) freeBlocks(size int) *[]span {
	n := bits.Len(uint(size))
	return &a.free[4*n+size>>(n-3)&3]
}

// list returns the elements of a list, which are valid until the list is resized.
func (a *lists[T]) list(s span) []T {
	if s == 0 {
		return nil
	}
	return a.pages[s>>40][uint16(s>>24):][:s.len()]
}

// resize changes a list's length, and keeps the elements that fit. Added elements have arbitrary
// values.
func (a *lists[T]) resize(s *span, n int) {
	old, size := *s, blockSize(n)
	block := old - span(old.len())
	if size == blockSize(old.len()) {
		*s = block + span(n)
		return
	}
	if *s = 0; n > 0 {
		*s = a.allocate(size) + span(n)
		copy(a.list(*s), a.list(old))
	}
	if old != 0 {
		free := a.freeBlocks(blockSize(old.len()))
		*free = append(*free, block)
	}
}

func (a *lists[T]) allocate(size int) span {
	if free := a.freeBlocks(size); len(*free) > 0 {
		block := (*free)[len(*free)-1]
		*free = (*free)[:len(*free)-1]
		return block
	}
	p := len(a.pages) - 1
	if p < 0 || len(a.pages[p])+size > cap(a.pages[p]) {
		p, a.pages = p+1, append(a.pages, make([]T, 0, max(size, pageElements)))
	}
	offset := len(a.pages[p])
	a.pages[p] = a.pages[p][:offset+size]
	return span(p)<<40 | span(offset)<<24
}
