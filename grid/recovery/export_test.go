package recovery

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// Patrol does one round of the task's work.
func Patrol(ctx context.Context, s *grid.Services) error { return newService(s).patrol(ctx) }
