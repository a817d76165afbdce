package matchmaker

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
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
	body := pack.AppendInt(pack.AppendInt(pack.AppendArray(nil, 2), after), int64(limit))
	reply, err := calls.Query(ctx, Home(), kindWaiting, body)
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(reply)
	for range in.Array() {
		e, err := readEntry(&in)
		if err != nil {
			return nil, err
		}
		all = append(all, Waiting{e.Ticket, e.number, e.party, e.members})
	}
	return all, in.Err()
}

// listWaiting answers the query from ListWaiting.
func (p *pool) listWaiting(in *pack.Cursor, out []byte) ([]byte, error) {
	more := in.Fields(2)
	after, limit := in.Int(), in.Int()
	var page []*entry
	p.tickets.Ascend(after+1, func(_ int64, e *entry) bool {
		page = append(page, e)
		return int64(len(page)) < limit
	})
	return appendList(out, page, appendEntry), in.End(more)
}
