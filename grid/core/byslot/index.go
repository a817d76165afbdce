// Package byslot indexes the rows of a table by slot, so that work on some slots visits no other
// slot's rows. A row is a small integer, such as a position in an arena.
//
// An index takes 32 KiB, plus eight bytes for each row up to the highest. It has no pointers per
// row, and never shrinks. It is not safe for concurrent use.
package byslot

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/arena"
)

// Index keeps a doubly linked list of rows for each slot. The zero value is empty.
//
// It supports one walk at a time, during which rows may be put and removed. The walk returns each
// row of its slots once, unless the row is put or removed meanwhile. It never returns a row that
// is not in one of its slots.
type Index struct {
	nodes   arena.Arena[node]
	pending grid.SlotSet // the slots that the walk has not begun
	current grid.Slot    // the slot that the walk began last
	next    uint32       // the walk's next node in that slot, or none
}

// node is the head of a slot's list, or a row. Both links are none if the row is in no list.
type node struct{ prev, next uint32 }

// The layout of Index.nodes. Node none ends every list, and its own links are never read.
const (
	none      = 0
	firstHead = 1
	firstRow  = firstHead + grid.Slots
)

// Put lists a row under a slot, in place of any earlier slot.
func (x *Index) Put(row uint32, slot grid.Slot) {
	x.Remove(row)
	at := firstRow + row
	for x.nodes.Len() <= int(at) {
		x.nodes.Add()
	}
	head := firstHead + uint32(slot)
	first := x.nodes.At(head).next
	*x.nodes.At(at) = node{prev: head, next: first}
	x.nodes.At(first).prev = at
	x.nodes.At(head).next = at
}

// Remove removes a row, if it is listed.
func (x *Index) Remove(row uint32) {
	at := firstRow + row
	if int(at) >= x.nodes.Len() {
		return
	}
	n := x.nodes.At(at)
	if n.prev == none {
		return
	}
	if x.next == at {
		x.next = n.next
	}
	x.nodes.At(n.prev).next = n.next
	x.nodes.At(n.next).prev = n.prev
	*n = node{}
}

// Walk starts a walk over the rows of some slots, and abandons any earlier walk.
func (x *Index) Walk(slots *grid.SlotSet) {
	x.pending = *slots
	x.next = none
	if x.nodes.Len() == 0 { // not even the heads exist
		x.pending = grid.SlotSet{}
	}
}

// Walking reports whether the walk may have more rows.
func (x *Index) Walking() bool { return x.next != none || !x.pending.Empty() }

// Next returns the walk's next row and its slot, or false at the end.
func (x *Index) Next() (row uint32, slot grid.Slot, found bool) {
	for x.next == none {
		x.current, found = x.pending.After(x.current)
		if !found {
			return 0, 0, false
		}
		x.pending.Remove(x.current)
		x.next = x.nodes.At(firstHead + uint32(x.current)).next
	}
	row = x.next - firstRow
	x.next = x.nodes.At(x.next).next
	return row, x.current, true
}
