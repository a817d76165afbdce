package matchmaker

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// Waiting is a ticket that has not been matched yet, as the admin API lists it.
type Waiting struct {
	Ticket
	Added   int64   // when the ticket was added, in Unix microseconds; unique among tickets
	Party   grid.ID // zero for a single player
	Members []Member
}

// ListWaiting returns up to limit tickets that were added after the given time, oldest first.
func ListWaiting(
	ctx context.Context, calls grid.Calls, after int64, limit int,
) (all []Waiting, _ error) {
	r, err := call.Query[waitingReply](ctx, calls, Home(), kindWaiting, waitingQuery{after, limit})
	for _, e := range r.page {
		all = append(all, Waiting{e.Ticket, e.number, e.party, e.members})
	}
	return all, err
}

//codec:generate command
type waitingQuery struct {
	after int64
	limit int
}

//codec:generate reply bare
type waitingReply struct {
	page []*entry `codec:"entry"`
}

func (p *pool) listWaiting(q waitingQuery) (r waitingReply, _ error) {
	p.tickets.Ascend(q.after+1, func(_ int64, e *entry) bool {
		r.page = append(r.page, e)
		return len(r.page) < q.limit
	})
	return r, nil
}
