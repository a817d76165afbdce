package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event/custom"
)

// Publish adds a custom event to the server's event stream (docs/howto/events.md). An event without
// an ID gets a random one, so receivers can detect duplicates caused by a retry.
func (c *Client) Publish(ctx context.Context, r custom.Request) error {
	if r.ID == (grid.ID{}) {
		rand.Read(r.ID[:]) // never fails
	}
	return exec(ctx, c, &custom.Publish, &r)
}
