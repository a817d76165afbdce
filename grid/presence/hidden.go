package presence

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// kindListHidden is like KindList for a stream's hidden presences. Clients cannot send it.
const kindListHidden grid.Kind = 0x0395

// ListHidden returns a page of a stream's hidden presences, which have no names and no status.
func ListHidden(ctx context.Context, calls grid.Calls, r ListRequest) (ListReply, error) {
	body := appendListQuery(nil, listQuery{r.Key, r.After, r.Limit})
	return call.Reply[ListReply](calls.Query(ctx, grid.SlotOf(r.Key), kindListHidden, body))
}
