package authoritative

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// startupMark ends the id of a match that was created while the modules were loading. Every host
// can read it from the id, so it needs no field in the match's record.
const startupMark = "\x5a\x7e\x10\xbb"

type startupKey struct{}

// AtStartup returns a context for a Create that the modules call while they load. A closure of the
// game spares such a match, because no code would create it again.
func AtStartup(ctx context.Context) context.Context {
	return context.WithValue(ctx, startupKey{}, true)
}

// markStartup adds startupMark to an id if ctx comes from AtStartup.
func markStartup(ctx context.Context, id grid.ID) grid.ID {
	if ctx.Value(startupKey{}) != nil {
		copy(id[len(id)-len(startupMark):], startupMark)
	}
	return id
}

func isFromStartup(id grid.ID) bool { return string(id[len(id)-len(startupMark):]) == startupMark }

// isGameClosed reports whether players are refused for maintenance.
func (h *Host) isGameClosed() bool {
	if h.Closure == nil {
		return false
	}
	_, starts := h.Closure()
	return starts != 0 && h.Clock.Micros() >= starts
}
