package leaderboard

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/pack"
)

// Owned lists one owner's records on all boards, in current and retained periods. It requires the
// server key.
var Owned = grid.Operation[*walk.Request, OwnedReply]{
	Op: grid.Op{Kind: KindOwned, Name: "board.owned", ServerOnly: true}, Decode: decodeOwnedReply}

// OwnedReply is a page of one owner's records.
//
//codec:generate decode=decodeOwnedReply
type OwnedReply struct {
	Records []OwnedRecord
	Next    []byte `codec:"cursor"` // the cursor for the next page, or nil on the last page
}

// OwnedRecord is a record together with its board and period. Encoding: [board, end, record].
type OwnedRecord struct {
	Board string
	End   int64 // the period's end in Unix seconds, or 0 if it never ends
	// Record's rank is 0 if the board is striped or the owner is shadow-banned.
	Record Record `codec:"record"`
}

func serveOwned(calls grid.Calls) grid.Op {
	op := grid.Operation[*walk.Request, walk.Page]{Op: Owned.Typed()}
	return op.ServedBy(walk.ReadRequest,
		func(ctx context.Context, _ *grid.Caller, r *walk.Request) (walk.Page, error) {
			return walk.Slots(ctx, calls, kindOwned, r)
		}, walk.AppendPage)
}

// ownedBoards is the maximum number of boards per page when a slot lists one owner's records.
const ownedBoards = 100

// owned lists an owner's records in this slot. The pagination cursor is the key of the last board
// on the previous page.
func (b *Boards) owned(r walk.Request) (page walk.Page, _ error) {
	boards := b.boardsOf(&r.User, string(r.Cursor), ownedBoards)
	for _, x := range boards {
		for i := range x.past {
			page.Items = x.appendOwned(page.Items, &x.past[i], &r.User)
		}
		page.Items = x.appendOwned(page.Items, &x.now, &r.User)
	}
	if len(boards) == ownedBoards {
		page.Next = []byte(boards[ownedBoards-1].name)
	}
	return page, nil
}

// appendOwned appends the record that an owner has in a period, if there is one.
func (x *board) appendOwned(items [][]byte, p *period, owner *grid.ID) [][]byte {
	in, o, found := x.findIn(p, owner)
	if !found {
		return items
	}
	rank := 0
	if !x.isStriped() && !isShadow(x.name) {
		rank = in.before + in.set.Rank(o) + 1
	}
	line := in.set.Line(o)
	item := pack.AppendInt(pack.AppendString(pack.AppendArray(nil, 3), displayName(x.name)), p.end)
	return append(items, x.appendRecord(item, in.period, &line, rank))
}
