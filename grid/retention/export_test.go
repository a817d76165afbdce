package retention

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

const MarkedFor = markedFor

// Work is what Run calls every few seconds while the node leads the slot.
func (w *Worker) Work(ctx context.Context) error { return w.work(ctx) }

// NewSeen returns a Services.Seen, and a function that reports its guests.
func NewSeen(s *grid.Services) (add func(grid.ID), report func(context.Context)) {
	g := &seenGuests{s: s}
	return g.add, func(ctx context.Context) {
		g.collect()
		g.report(ctx)
	}
}
