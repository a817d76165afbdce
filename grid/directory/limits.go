package directory

import "github.com/thronggrid/throng/grid"

// The limits of match and party listings.
const (
	EntriesPerHomeMax = 1 << 20 // matches and parties listed in one home slot
	PageMax           = 100     // matches or parties per page
	StepsMax          = 1 << 16 // comparisons that one slot makes in a round of a search
	PageBytesMax      = 64 << 10
	RoundsMax         = 64      // how often a search asks the slots for one page
	LabelStepsMax     = 1 << 19 // comparisons for one label
)

// entriesLimit returns how many matches and parties one directory slot may list at a feature level.
func entriesLimit(level uint64) int {
	if level < 3 {
		return 1 << 16
	}
	return EntriesPerHomeMax
}

// Homes is the number of slots that store directory entries. Like grid.Slots, it must never change.
const Homes = 16

// SizesExact is the largest match size that the directory always records exactly.
const SizesExact = 15

// homeOf returns the directory slot that lists the matches and parties of slot s.
func homeOf(s grid.Slot) grid.Slot { return s - s%(grid.Slots/Homes) }
