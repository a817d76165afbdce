package broadcast

import (
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
)

// interest holds a bitmap for each slot, marking the event loops that have subscribers to the
// slot's streams. A push wakes only those loops. With more than 64 loops, several loops share a
// bit.
type interest struct {
	slots [grid.Slots]atomic.Uint64
	// joining is a bitmap of the loops that may have an unprocessed stream join in their queue.
	// Such a loop receives the pushes of every slot until it has caught up, so a client misses
	// nothing after its join is acknowledged.
	joining    atomic.Uint64
	sharedBits bool // bits are shared between loops, so they are never cleared
}

// The in method returns a bitmap of the event loops that may have subscribers in slot s. A loop
// that handles a join first sets its bit in i.slots, and then clears its bit in i.joining. Loading
// the two in the opposite order ensures that at least one of the bits is seen.
func (i *interest) in(s grid.Slot) uint64 {
	joining := i.joining.Load()
	return i.slots[s].Load() | joining
}

// set records that a loop has subscribers in slot s. Each loop sets and clears only its own bit.
func (i *interest) set(s grid.Slot, loop int) { i.slots[s].Or(bit(loop)) }

func (i *interest) clear(s grid.Slot, loop int) {
	if !i.sharedBits {
		i.slots[s].And(^bit(loop))
	}
}

// bit returns the mask for a loop in a bitmap of loops.
func bit(loop int) uint64 { return 1 << (loop % 64) }

// joined records that a loop has processed its pending stream joins, so it no longer needs every
// slot's pushes. The caller holds that loop's Inbox lock.
func (i *interest) joined(loop int) {
	if !i.sharedBits {
		i.joining.And(^bit(loop))
	}
}
