package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event/custom"
)

// Publish puts an event of the game's own into the server's event stream (docs/howto/events.md).
// One without an ID gets a random one: if the connection is lost before the answer it is sent
// again, and receivers know it for a repeat.
func (c *Client) Publish(ctx context.Context, r custom.Request) error {
	if r.ID == (grid.ID{}) {
		rand.Read(r.ID[:]) // never fails
	}
	_, err := do(ctx, c, &custom.Publish, &r)
	return err
}
