package backend

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// DeleteRecord deletes a record from a leaderboard or a tournament.
func (a *API) DeleteRecord(ctx context.Context, board string, owner grid.ID) error {
	r := &leaderboard.RemoveRequest{Board: board, Owner: owner}
	rules, err := a.rulesAfter(ctx, run(ctx, a, leaderboard.Remove, r), board)
	if rules != nil {
		return run(ctx, a, leaderboard.Withdraw, r)
	}
	return err
}

// Ranking lists the records of one period of a leaderboard.
type Ranking struct {
	nakama.Period
	api    *API
	period int64 // the requested expiry time, or 0 for the current period
	info   leaderboard.InfoReply
}

// RecordPage is a page of a Ranking.
type RecordPage struct {
	Records, Owned []leaderboard.Record
	Next, Previous string // empty if there is no such page
	Total          int    // the number of ranked records
}

// Ranking selects a board's period by its expiry time, or the current period by 0.
func (a *API) Ranking(ctx context.Context, board string, expiry int64) (*Ranking, error) {
	info, err := Do(ctx, a.Client, leaderboard.Info, &leaderboard.InfoRequest{Board: board})
	info.Unranked = info.Unranked || a.node.Unranked.Has(board)
	p := nakama.Period{Board: board, Expiry: cmp.Or(expiry, info.End), Rules: info.Tournament}
	return &Ranking{p, a, expiry, info}, err
}

func (l *Ranking) cursor(position []byte) string {
	if position == nil {
		return ""
	}
	return alias.OfBoardCursor(l.Board, l.Expiry, position)
}

func (l *Ranking) pageOf(p *leaderboard.PageReply, owned []leaderboard.Record) RecordPage {
	if l.info.Unranked {
		p.Total = 0
	}
	return RecordPage{p.Records, owned, l.cursor(p.Next), l.cursor(p.Previous), p.Total}
}

// List returns up to limit records from a cursor, and the records of the given owners.
func (l *Ranking) List(
	ctx context.Context, owners []grid.ID, limit int, cursor string,
) (_ RecordPage, err error) {
	var p leaderboard.PageReply
	if limit > 0 {
		if p, err = l.page(ctx, limit, cursor); err != nil {
			return RecordPage{}, err
		}
	} else if l.Expiry == l.info.End {
		p.Total = l.info.Records
	}
	for i := range owners {
		owners[i] = owners[i].OrSystem()
	}
	send := func(r *leaderboard.OwnersRequest) (leaderboard.PageReply, error) {
		return Do(ctx, l.api.Client, leaderboard.Owners, r)
	}
	var owned []leaderboard.Record
	for chunk := range slices.Chunk(owners, leaderboard.OwnersMax) {
		r := leaderboard.OwnersRequest{Board: l.Board, Owners: chunk, Period: l.period}
		found, err := leaderboard.ReadOwners(r, l.info.Stripes, send)
		if err != nil {
			return RecordPage{}, err
		}
		p.Total = found.Total
		owned = append(owned, found.Records...)
	}
	slices.SortFunc(owned, func(a, b leaderboard.Record) int { return a.Rank - b.Rank })
	return l.pageOf(&p, l.withoutRanks(owned)), nil
}

// withoutRanks clears the ranks of an unranked board's records that were found by their owner. As
// on Nakama, a page from the top still numbers its records.
func (l *Ranking) withoutRanks(records []leaderboard.Record) []leaderboard.Record {
	if l.info.Unranked {
		for i := range records {
			records[i].Rank = 0
		}
	}
	return records
}

func (l *Ranking) page(
	ctx context.Context, limit int, cursor string,
) (all leaderboard.PageReply, _ error) {
	from, ok := alias.BoardCursor(l.Board, &l.info, l.Expiry, cursor)
	if !ok {
		return all, invalid("leaderboard cursor invalid")
	}
	for r := (leaderboard.PageRequest{Board: l.Board, Period: l.period, Cursor: from}); ; {
		r.Limit = min(limit-len(all.Records), leaderboard.PageRecordsMax)
		p, err := Do(ctx, l.api.Client, leaderboard.Page, &r)
		if l.api.vm.Spend(len(p.Records)); len(all.Records) == 0 {
			all.Previous = p.Previous
		}
		all.Total, all.Next, all.Records = p.Total, p.Next, append(all.Records, p.Records...)
		if r.Cursor = p.Next; err != nil || r.Cursor == nil || len(all.Records) >= limit {
			return all, err
		}
	}
}

// Around returns the records around an owner's record, or none if the owner has no record. With a
// cursor it continues from there instead.
func (l *Ranking) Around(
	ctx context.Context, owner grid.ID, limit int, cursor string,
) (RecordPage, error) {
	if cursor != "" {
		return l.List(ctx, nil, limit, cursor)
	}
	p, err := Do(ctx, l.api.Client, leaderboard.Around, &leaderboard.AroundRequest{
		Board: l.Board, Owner: owner.OrSystem(), Limit: limit, Period: l.period, ExtraBehind: true})
	p.Records = l.withoutRanks(p.Records)
	return l.pageOf(&p, nil), IgnoreMissing(err)
}

// CursorAt returns the cursor of the page that starts at a rank, or "" for rank 1.
func (l *Ranking) CursorAt(ctx context.Context, rank int) (string, error) {
	if rank == 1 {
		return "", nil
	}
	p, err := Do(ctx, l.api.Client, leaderboard.Page,
		&leaderboard.PageRequest{Board: l.Board, Period: l.period, Rank: rank - 1, Limit: 1})
	if err == nil && p.Next == nil {
		err = invalid("no record has the rank %d", rank)
	}
	return l.cursor(p.Next), err
}
