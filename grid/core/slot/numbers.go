package slot

import "github.com/tidwall/btree"

// numberMap is a *btree.Map[uint64, uint64]. If a field named that type, or an inlined function
// used it, Go would compile the whole tree again in every package that reaches Slot.
type numberMap interface {
	Get(key uint64) (uint64, bool)
	Set(key, value uint64) (uint64, bool)
	Load(key, value uint64) (uint64, bool)
	Max() (key, value uint64, found bool)
	Scan(func(key, value uint64) bool)
	Len() int
}

//go:noinline
func newNumberMap() numberMap { return new(btree.Map[uint64, uint64]) }

//go:noinline
func copyNumberMap(m numberMap) numberMap { return m.(*btree.Map[uint64, uint64]).Copy() }
