package authoritative

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// PlayWith serves a PlayRequest with the given services.
func PlayWith(ctx context.Context, s grid.Services, c *grid.Caller, r *PlayRequest) (PlayReply, error) {
	return gateway{s}.play(ctx, c, r)
}
