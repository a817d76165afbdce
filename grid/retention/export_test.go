package retention

import (
	"context"
	"log/slog"

	"github.com/thronggrid/throng/grid"
)

const MarkedFor = markedFor

// NewWorker returns the function that a node calls every few seconds while it leads the slot.
func NewWorker(s *grid.Services) func(context.Context) error {
	return (&worker{s: s, log: slog.New(slog.DiscardHandler)}).work
}

// NewSeen returns a Services.Seen, and a function that reports its guests.
func NewSeen(s *grid.Services) (add func(grid.ID), report func(context.Context)) {
	g := &seenGuests{s: s}
	return g.add, func(ctx context.Context) {
		g.collect()
		g.report(ctx)
	}
}
