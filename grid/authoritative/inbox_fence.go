package authoritative

import (
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// detourLevel is the feature level from which every node makes detours.
const detourLevel = 8

// fences keeps inputs in order when a match comes back to a host. Once the host has returned one of
// a match's inputs to a node, it returns the later ones too, until that node recalls the slot. They
// would otherwise overtake the returned one. It is safe for concurrent use.
type fences struct {
	counts [grid.Slots]atomic.Int32 // of the nodes with fences, so that most inputs need no lock

	mu      sync.Mutex
	matches map[slotOfNode]map[grid.ID]bool
}

type slotOfNode struct {
	slot grid.Slot
	node uint32
}

// noteReturned raises a fence, unless an older node might never lift it.
func (h *Host) noteReturned(id grid.ID, node uint32) {
	isConnected := h.calls.Load() != nil && h.slots() != nil
	if isConnected && h.slots().AtLevel(detourLevel) {
		h.detours.fences.raise(slotOfNode{grid.SlotOf(match.Key(id)), node}, id)
	}
}

func (f *fences) raise(at slotOfNode, id grid.ID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.matches == nil {
		f.matches = make(map[slotOfNode]map[grid.ID]bool)
	}
	if f.matches[at] == nil {
		f.matches[at] = make(map[grid.ID]bool)
		f.counts[at.slot].Add(1)
	}
	f.matches[at][id] = true
}

func (f *fences) lift(at slotOfNode) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.matches[at] != nil {
		delete(f.matches, at)
		f.counts[at.slot].Add(-1)
	}
}

func (f *fences) isRaised(at slotOfNode, id grid.ID) bool {
	if f.counts[at.slot].Load() == 0 {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.matches[at][id]
}
