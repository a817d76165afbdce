package nk

import (
	"context"

	"github.com/heroiclabs/nakama-common/api"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

func boardID(id string) string {
	expect(id != "", "expects a leaderboard ID string")
	return id
}

func (c *call) createBoard(r *leaderboard.CreateRequest, order, operator string) {
	var known bool
	r.Sort, known = backend.SortOrders[order]
	expect(known, "expects sort order to be 'asc' or 'desc'")
	r.Operator, known = backend.Operators[operator]
	expect(known, "expects operator to be 'best', 'set', 'incr' or 'decr'")
	r.Stripes = c.stripes
	check(c.api.CreateBoard(c.ctx, r, c.Host.Log.Warn))
}

func (c *call) leaderboardCreate(
	id string, authoritative bool, order, operator, schedule string, metadata map[string]any,
	ranks bool,
) {
	c.createBoard(&leaderboard.CreateRequest{Board: boardID(id), Authoritative: authoritative,
		Schedule: schedule, Metadata: objectOf(metadata), Unranked: !ranks}, order, operator)
}

// LeaderboardCreateStriped is like LeaderboardCreate, but spreads the records over 1 to 64 slots.
// Nakama does not have this method.
func (m *Module) LeaderboardCreateStriped(
	ctx context.Context, id string, authoritative bool, order, operator, schedule string,
	metadata map[string]any, ranks bool, stripes int,
) (err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	c.stripes = between("stripes", stripes, 1, leaderboard.StripesMax)
	c.leaderboardCreate(id, authoritative, order, operator, schedule, metadata, ranks)
	return nil
}

func (c *call) leaderboardDelete(id string) {
	do(c, leaderboard.Delete, &leaderboard.DeleteRequest{Board: boardID(id)})
}

func (c *call) leaderboardList(limit int, cursor string) *api.LeaderboardList {
	all, next, err := c.api.ListBoards(c.ctx, between("limit", limit, 1, 100),
		cursorOf(cursor, errCursor))
	return &api.LeaderboardList{Leaderboards: each(ok(all, err), Leaderboard),
		Cursor: alias.OfCursor(next)}
}

func (c *call) leaderboardsGetId(ids []string) []*api.Leaderboard {
	return each(ok(c.api.Boards(c.ctx, ids...)), Leaderboard)
}

func (c *call) leaderboardRanksDisable(id string) { check(c.api.DisableRanks(c.ctx, boardID(id))) }

func writeRequest(
	id, owner, username string, score, subscore int64, metadata map[string]any, operator *int,
) *leaderboard.WriteRequest {
	r := &leaderboard.WriteRequest{Board: boardID(id), Owner: idOf(owner, "owner").OrSystem(),
		Username: username, Score: score, Subscore: subscore,
		Metadata: objectOf(metadata)}
	if operator != nil && *operator != 0 { // Nakama numbers the operators from 1
		r.Override, r.Operator = true, leaderboard.Operator(between("operator", *operator, 0, 4)-1)
	}
	return r
}

func (c *call) leaderboardRecordWrite(
	id, owner, username string, score, subscore int64, metadata map[string]any, operator *int,
) *api.LeaderboardRecord {
	expect(score >= 0, "expects score to be >= 0")
	expect(subscore >= 0, "expects subscore to be >= 0")
	r := writeRequest(id, owner, username, score, subscore, metadata, operator)
	return toRecord(new(ok(c.api.WriteRecord(c.ctx, r))))
}

// LeaderboardRecordSubmit is like LeaderboardRecordWrite, but the earlier of two equal scores ranks
// first, and the operator best compares score and subscore as a pair. Nakama does not have this
// method.
func (m *Module) LeaderboardRecordSubmit(
	ctx context.Context, id, owner, username string, score, subscore int64,
	metadata map[string]any, operator *int,
) (_ *api.LeaderboardRecord, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	r := writeRequest(id, owner, username, score, subscore, metadata, operator)
	return toRecord(new(ok(c.api.SubmitRecord(c.ctx, r)))), nil
}

func (c *call) leaderboardRecordDelete(id, owner string) {
	check(c.api.DeleteRecord(c.ctx, boardID(id), idOf(owner, "owner").OrSystem()))
}

func (c *call) ranking(id string, expiry int64) *backend.Ranking {
	expect(expiry >= 0, "expects expiry to equal or greater than 0")
	return ok(c.api.Ranking(c.ctx, boardID(id), expiry))
}

func recordsOf(l *backend.Ranking, all []leaderboard.Record) []*api.LeaderboardRecord {
	return each(all, func(r *leaderboard.Record) *api.LeaderboardRecord {
		return toRecord(new(nakama.NewLeaderboardRecord(l.Period, r)))
	})
}

func (c *call) leaderboardRecordsList(
	id string, owners []string, limit int, cursor string, expiry int64,
) (records, owned []*api.LeaderboardRecord, next, previous string) {
	l := c.ranking(id, expiry)
	p := ok(l.List(c.ctx, idsOf(owners, "each owner"), between("limit", limit, 0, 10_000), cursor))
	return recordsOf(l, p.Records), recordsOf(l, p.Owned), p.Next, p.Previous
}

func (c *call) leaderboardRecordsListCursorFromRank(id string, rank, expiry int64) string {
	expect(rank >= 1, "invalid rank - must be > 1")
	return ok(c.ranking(id, expiry).CursorAt(c.ctx, int(rank)))
}

func (c *call) leaderboardRecordsHaystack(
	id, owner string, limit int, cursor string, expiry int64,
) *api.LeaderboardRecordList {
	l := c.ranking(id, expiry)
	p := ok(l.Around(c.ctx, idOf(owner, "owner"), between("limit", limit, 1, 100), cursor))
	return &api.LeaderboardRecordList{Records: recordsOf(l, p.Records), NextCursor: p.Next,
		PrevCursor: p.Previous, RankCount: int64(p.Total)}
}
