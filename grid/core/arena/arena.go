// Package arena stores many small values in a few large arrays, and refers to them by index. The
// garbage collector then has few objects to mark, and does not read them if they have no pointers.
//
// An arena grows by one page at a time, so it never copies its values, and pointers to them stay
// valid. It never shrinks. It is not safe for concurrent use.
package arena

const pageLen = 512

// Arena is a list of values whose entries can be freed and reused. The zero value is empty.
type Arena[T any] struct {
	pages []*[pageLen]T
	len   uint32
	free  []uint32
}

// Len returns the number of entries, including the free ones.
func (a *Arena[T]) Len() int { return int(a.len) }

// At returns the entry at index i, which must be less than Len.
func (a *Arena[T]) At(i uint32) *T { return &a.pages[i/pageLen][i%pageLen] }

// Add returns the index of an unused entry. A new entry is zero, and a reused one still has the
// value that it had when it was freed.
func (a *Arena[T]) Add() (i uint32) {
	if n := len(a.free); n > 0 {
		i, a.free = a.free[n-1], a.free[:n-1]
		return i
	}
	if a.len%pageLen == 0 {
		a.pages = append(a.pages, new([pageLen]T))
	}
	a.len++
	return a.len - 1
}

// Free lets Add reuse the entry at index i.
func (a *Arena[T]) Free(i uint32) { a.free = append(a.free, i) }
