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
	for bytes := pageBytes; bytes >= pageBytes && len(all) < limit; { // a large page ends early
		q := waitingQuery{after, limit - len(all)}
		r, err := call.Query[waitingReply](ctx, calls, Home(), kindWaiting, q)
		if err != nil {
			return all, err
		}
		bytes = 0
		for _, e := range r.page {
			all = append(all, Waiting{e.Ticket, e.number, e.party, e.members})
			after, bytes = e.number, bytes+e.size()
		}
	}
	return all, nil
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
	bytes := 0
	p.tickets.Ascend(q.after+1, func(_ int64, e *entry) bool {
		r.page, bytes = append(r.page, e), bytes+e.size()
		return len(r.page) < q.limit && bytes < pageBytes
	})
	return r, nil
}
