package presence

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// kindListHidden is like KindList for a stream's hidden presences. Clients cannot send it.
const kindListHidden grid.Kind = 0x0395

// ListHidden returns a page of a stream's hidden presences, which have no names and no status.
func ListHidden(ctx context.Context, calls grid.Calls, r ListRequest) (ListReply, error) {
	body := appendListQuery(nil, listQuery{r.Key, r.After, cmp.Or(r.Limit, PageMembersMax)})
	return call.Reply[ListReply](calls.Query(ctx, grid.SlotOf(r.Key), kindListHidden, body))
}

// KindHiddenChange is an empty push for no gateway. It tells the host of an authoritative match
// that a hidden presence, which is a spectator, may have joined or left.
const KindHiddenChange grid.Kind = 0x03F6

func pushHiddenChange(t *grid.Turn, key []byte) {
	isServersMatch := grid.StreamKind(key[0]) == grid.StreamMatch && grid.MatchSort(key) != 0
	if e := t.Effects; e != nil && isServersMatch {
		e.PushNodes(t, nil, key, KindHiddenChange, pack.AppendArray(e.Begin(), 0))
	}
}
