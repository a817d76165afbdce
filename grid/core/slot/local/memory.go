package local

import (
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap"
)

// Swap moves all swappable state to disk, whether or not it is idle.
func (s *Shards) Swap(disk swap.Disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.slots {
		x.Swap(disk)
	}
}

// Sizes returns the total sizes of all slots.
func (s *Shards) Sizes() *slot.Sizes {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := new(slot.Sizes)
	for _, x := range s.slots {
		x.AddSizes(all)
	}
	return all
}
