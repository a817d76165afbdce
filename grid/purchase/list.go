package purchase

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// ListRequest lists purchases or subscriptions, the latest purchase first.
//
//codec:generate request read=readList
type ListRequest struct {
	Subscriptions bool    // list subscriptions instead of one-time purchases
	User          grid.ID `codec:"user,nil"` // zero selects all users
	// if set, look up this transaction ID; User must then be zero
	Transaction string `input:"nonempty"`
	// Product, if set, selects a user's subscriptions to one product, the latest expiry first.
	Product string `input:"nonempty"`
	Limit   int    `codec:"page=PageMax"` // page size, up to PageMax; 0 means the maximum
	Cursor  []byte // Next or Previous from another page; nil for the first page
}

func (r *ListRequest) validate() error {
	switch ofUser := r.User != (grid.ID{}); {
	case r.Transaction != "" && ofUser:
		return invalid("select purchases by user or by transaction, not both")
	case r.Product != "" && !(ofUser && r.Subscriptions):
		return invalid("only one user's subscriptions can be selected by product")
	case !isText(r.Transaction, IDBytesMax) || !isText(r.Product, IDBytesMax):
		return fault.OverLimit(
			"a transaction or product ID must be text of at most %d bytes", IDBytesMax)
	}
	return nil
}

// ListReply is a page of purchases or subscriptions. A short page need not be the last.
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Purchases []Purchase
	Next      []byte `codec:"cursor"` // cursor for the next page; nil on the last page
	Previous  []byte `codec:"cursor"` // cursor for the previous page; nil on the first page
}

// A cursor's position starts with one of these directions.
const toOlder, toNewer = 0, 1

// rows returns the range of rows that the request selects, without the position of its cursor.
func (r *ListRequest) rows() record.Range {
	rows := record.Range{Index: byTime, Backward: true, Limit: r.Limit}
	switch user := record.UUID(r.User); {
	case r.Transaction != "":
		rows.Index = ""
		rows.From, rows.To = keysOf(r.Transaction)
	case r.Product != "":
		rows.Index, rows.Prefix = byProduct, []record.Value{user, record.String(r.Product)}
	case r.User != grid.ID{}:
		rows.Index, rows.Prefix = byUser, []record.Value{user}
	}
	return rows
}

// position returns the direction and index position in the request's cursor, or nil for the first
// page. It accepts cursors for the named list, and cursors that Nakama issued.
func (r *ListRequest) position(list []byte) ([]byte, error) {
	old, ok := oldcursor.Decode(r.Cursor, "purchasesListCursor") // also used for subscriptions
	if !ok || r.Transaction != "" || r.Product != "" {
		return grid.PositionOf(list, r.Cursor)
	}
	position := []byte{toNewer}
	if old.Bool("IsNext") {
		position[0] = toOlder
	}
	if r.User != (grid.ID{}) {
		if old.ID("UserId") != r.User {
			return nil, grid.ErrCursor
		}
		position = record.AppendTuple(position, record.UUID(r.User))
	}
	return record.AppendTuple(position, record.Int(old.Time("PurchaseTime").UnixMicro()),
		record.String(old.Text("TransactionId"))), nil
}

type reader struct{ records record.Store }

func (s reader) list(
	ctx context.Context, _ *grid.Caller, r *ListRequest,
) (reply ListReply, err error) {
	t, rows := tableOf(r.Subscriptions), r.rows()
	list := fmt.Append(nil, t.Name, rows.Prefix)
	position, err := r.position(list)
	if err != nil {
		return reply, err
	}
	if position != nil {
		rows.Backward, rows.After = position[0] == toOlder, position[1:]
	}
	page, err := tables.Scan(ctx, s.records, t, rows)
	if err != nil || len(page.Rows) == 0 {
		return reply, err
	}
	hasOlder, hasNewer := page.Next != nil, position != nil
	if !rows.Backward {
		slices.Reverse(page.Rows)
		hasOlder, hasNewer = hasNewer, hasOlder
	}
	index := slices.IndexFunc(t.Indexes, func(x record.Index) bool { return x.Name == rows.Index })
	if last := page.Rows[len(page.Rows)-1]; hasOlder {
		reply.Next = grid.CursorOf(list, t.AppendPosition([]byte{toOlder}, index, last))
	}
	if hasNewer {
		reply.Previous = grid.CursorOf(list, t.AppendPosition([]byte{toNewer}, index, page.Rows[0]))
	}
	for _, row := range page.Rows {
		p, err := parse(t, row)
		if err != nil {
			return reply, err
		}
		if r.Transaction == "" || p.Transaction == r.Transaction {
			reply.Purchases = append(reply.Purchases, *p)
		}
	}
	if r.Transaction != "" {
		slices.Reverse(reply.Purchases) // a built-in store's purchase comes first
		slices.SortStableFunc(reply.Purchases,
			func(a, b Purchase) int { return a.lookupRank() - b.lookupRank() })
	}
	return reply, nil
}

// lookupRank orders the purchases that share an ID, for callers that take only the first.
func (p *Purchase) lookupRank() int {
	switch {
	case p.Product == "" && p.Variant != "": // only the refund of an order
		return 2
	case p.isTest():
		return 1
	}
	return 0
}
