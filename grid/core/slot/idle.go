package slot

import "github.com/thronggrid/throng/grid/core/swap/paged"

// pagedState is a feature's state whose idle parts can move to disk.
type pagedState interface {
	SwapIdle(paged.Sweep) (more bool)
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
