package call

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// message is satisfied by a command or reply that has a generated codec.
type message[T any] interface{ Codec() pack.Codec[T] }

// Query sends an internal query to a slot, and decodes the reply.
func Query[R message[R], Q message[Q]](
	ctx context.Context, c grid.Calls, slot grid.Slot, kind grid.Kind, query Q,
) (R, error) {
	return Reply[R](c.Query(ctx, slot, kind, query.Codec().Append(nil, query)))
}

// SlotOf returns the slot that serves an operation, given the routing key from Op.Accept.
func (c *Client) SlotOf(op *grid.Op, key []byte) grid.Slot {
	if op.OfStream {
		return grid.SlotOfStream(key, true)
	}
	return grid.SlotOf(key)
}
