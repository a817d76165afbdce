package leaderboard

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/pack"
)

// Owned lists one owner's records on all boards, in current and retained periods. It requires the
// server key.
var Owned = grid.Operation[*walk.Request, OwnedReply]{
	Kind: KindOwned, Name: "board.owned", ServerOnly: true, Decode: decodeOwnedReply}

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

// RunningRecords returns up to limit of an owner's records in periods that have not ended at now,
// in Unix seconds. Unlike Owned, it does not read closed periods, so damage to them cannot fail it.
func RunningRecords(
	ctx context.Context, calls grid.Calls, owner grid.ID, now int64, limit int,
) (all []OwnedRecord, err error) {
	var unfinished []grid.Slot
	cursors := map[grid.Slot][]byte{}
	add := func(slot grid.Slot, reply []byte) error {
		page, err := decodeOwnedReply(new(pack.NewCursor(reply)))
		all = append(all, page.Records...)
		if page.Next != nil {
			unfinished = append(unfinished, slot)
			cursors[slot] = page.Next
		}
		return err
	}
	body := appendOwnedQuery(nil, ownedQuery{walk.Request{User: owner}, now})
	survey := call.Survey{Kind: kindOwned, Body: func() []byte { return body }, Result: add}
	err = survey.Run(ctx, calls)
	for err == nil && len(unfinished) > 0 && len(all) < limit {
		slot := unfinished[0]
		unfinished = unfinished[1:]
		next := ownedQuery{walk.Request{User: owner, Cursor: cursors[slot]}, now}
		var reply []byte
		reply, err = calls.Query(ctx, slot, kindOwned, appendOwnedQuery(nil, next))
		if err == nil {
			err = add(slot, reply)
		}
	}
	slices.SortFunc(all, func(a, b OwnedRecord) int {
		return cmp.Or(cmp.Compare(a.Board, b.Board), cmp.Compare(a.End, b.End))
	})
	return all[:min(len(all), limit)], err
}

// ownedQuery is the body of kindOwned.
//
//codec:generate command
type ownedQuery struct {
	walk.Request `codec:"inline"`
	endsAfter    int64 `codec:"omitempty"` // if set, past periods that end by then are left out
}

// ownedBoards is the maximum number of boards per page when a slot lists one owner's records.
const ownedBoards = 100

// owned lists an owner's records in this slot. The pagination cursor is the key of the last board
// on the previous page.
func (b *Boards) owned(q ownedQuery) (page walk.Page, _ error) {
	boards := 0
	b.byName.Ascend(string(q.Cursor), ownerTag(&q.User), func(item boardItem) bool {
		if item.Key == string(q.Cursor) {
			return true
		}
		x := item.Value()
		before := len(page.Items)
		first, _ := x.findPast(q.endsAfter + 1)
		for i := first; i < len(x.past); i++ {
			page.Items = x.appendOwned(page.Items, &x.past[i], &q.User)
		}
		page.Items = x.appendOwned(page.Items, &x.now, &q.User)
		if len(page.Items) > before {
			boards++
		}
		if boards == ownedBoards {
			page.Next = []byte(x.name)
		}
		return page.Next == nil
	})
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
