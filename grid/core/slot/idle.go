package slot

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
)

// pagedState is a feature's state whose idle parts can move to disk.
type pagedState interface {
	SwapIdle(paged.Sweep) (more bool)
	Missing(kind grid.Kind, body []byte) *paged.Miss
}

// pagedStates lists the features whose states implement pagedState, as indexes in features.All.
var pagedStates = placesOf[pagedState]()

// SwapIdle moves some idle data to disk, and reports whether it must be called again. It needs the
// same exclusive access as Apply, but changes no reply and no snapshot.
func (s states) SwapIdle(sweep paged.Sweep) (more bool) {
	for _, i := range pagedStates {
		if s != nil && s[i] != nil && s[i].(pagedState).SwapIdle(sweep) {
			return true
		}
	}
	return false
}

// noDisk is the bit that WithoutDisk sets in a query's kind. No feature's kinds have it.
const noDisk grid.Kind = 1 << 15

// WithoutDisk returns a variant of a query's kind that fails with a *paged.Miss instead of reading
// the swap file. The variant is for local reads, and must not be sent to another node.
func WithoutDisk(kind grid.Kind) grid.Kind {
	if slices.Contains(pagedStates, int(places[kind>>8])-1) {
		return kind | noDisk
	}
	return kind
}
