package nk

import (
	"context"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/tournament"
)

func (c *call) tournamentID(id string) string {
	expect(id != "", "expects a tournament ID string")
	c.missing = runtime.ErrTournamentNotFound
	return id
}

func (c *call) tournamentCreate(
	id string, authoritative bool, order, operator, schedule string, metadata map[string]any,
	title, description string, category, start, end, duration, maxSize, attempts int,
	joinRequired, ranks bool,
) {
	rules := leaderboard.Rules{Duration: int64(duration), Title: title, Description: description,
		Category: category, Start: int64(start), End: int64(end), MaxSize: maxSize,
		MaxAttempts: attempts, JoinRequired: joinRequired}
	c.createBoard(&leaderboard.CreateRequest{Board: c.tournamentID(id), Tournament: &rules,
		Authoritative: authoritative, Schedule: schedule, Metadata: objectOf(metadata),
		Unranked: !ranks}, order, operator)
}

// TournamentCreateStriped is like TournamentCreate, but spreads the records over 1 to 64 slots.
// With more than one, maxSize must be 0. Nakama does not have this method.
func (m *Module) TournamentCreateStriped(
	ctx context.Context, id string, authoritative bool, order, operator, schedule string,
	metadata map[string]any, title, description string,
	category, start, end, duration, maxSize, attempts int, joinRequired, ranks bool, stripes int,
) (err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	c.stripes = between("stripes", stripes, 1, leaderboard.StripesMax)
	c.tournamentCreate(id, authoritative, order, operator, schedule, metadata, title, description,
		category, start, end, duration, maxSize, attempts, joinRequired, ranks)
	return nil
}

func (c *call) tournamentDelete(id string) {
	check(c.api.DeleteTournament(c.ctx, c.tournamentID(id)))
}

func (c *call) tournamentAddAttempt(id, owner string, count int) {
	expect(count != 0, "expects an attempt count number != 0")
	do(c, leaderboard.AddAttempts, &leaderboard.AttemptsRequest{Board: c.tournamentID(id),
		Owner: idOf(owner, "owner").OrSystem(), Count: int64(count)})
}

func (c *call) tournamentJoin(id, owner, username string) {
	do(c, leaderboard.Join, &leaderboard.JoinRequest{Board: c.tournamentID(id),
		Owner: idOf(owner, "owner").OrSystem(), Username: username})
}

func (c *call) tournamentsGetId(ids []string) []*api.Tournament {
	return each(ok(c.api.Tournaments(c.ctx, ids)), Tournament)
}

func (c *call) tournamentList(first, last, start, end, limit int, text string) *api.TournamentList {
	cursor, valid := alias.TournamentCursor(text)
	expect(valid, errCursor.Error())
	page := ok(c.api.ListTournaments(c.ctx, tournament.ListRequest{
		FirstCategory: between("categoryStart", first, 0, leaderboard.CategoryMax),
		LastCategory:  new(between("categoryEnd", last, 0, leaderboard.CategoryMax)),
		StartsFrom:    int64(max(start, 0)), EndsBy: int64(end), Cursor: cursor,
		Limit: between("limit", limit, 1, tournament.PageMax)}))
	return &api.TournamentList{Tournaments: each(page.Tournaments, Tournament),
		Cursor: alias.OfCursor(page.Next)}
}

func (c *call) tournamentRanksDisable(id string) {
	ok(c.api.Tournament(c.ctx, c.tournamentID(id)))
	check(c.api.DisableRanks(c.ctx, id))
}

// tournamentRecordsList returns the cursors in the opposite order to leaderboardRecordsList.
func (c *call) tournamentRecordsList(
	id string, owners []string, limit int, cursor string, expiry int64,
) (records, owned []*api.LeaderboardRecord, previous, next string) {
	check(c.api.CheckListable(c.ctx, c.tournamentID(id), expiry))
	records, owned, next, previous = c.leaderboardRecordsList(id, owners, limit, cursor, expiry)
	return records, owned, previous, next
}

func (c *call) tournamentRecordWrite(
	id, owner, username string, score, subscore int64, metadata map[string]any, operator *int,
) *api.LeaderboardRecord {
	r := writeRequest(c.tournamentID(id), owner, username, score, subscore, metadata, operator)
	return toRecord(new(ok(c.api.Attempt(c.ctx, leaderboard.Attempt, r))))
}

// TournamentRecordSubmit is like TournamentRecordWrite, with the rules of LeaderboardRecordSubmit.
// Nakama does not have this method.
func (m *Module) TournamentRecordSubmit(
	ctx context.Context, id, owner, username string, score, subscore int64,
	metadata map[string]any, operator *int,
) (_ *api.LeaderboardRecord, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	r := writeRequest(c.tournamentID(id), owner, username, score, subscore, metadata, operator)
	return toRecord(new(ok(c.api.Attempt(c.ctx, leaderboard.SubmitAttempt, r)))), nil
}

func (c *call) tournamentRecordDelete(id, owner string) {
	do(c, leaderboard.Withdraw, &leaderboard.RemoveRequest{Board: c.tournamentID(id),
		Owner: idOf(owner, "owner").OrSystem()})
}

func (c *call) tournamentRecordsHaystack(
	id, owner string, limit int, cursor string, expiry int64,
) *api.TournamentRecordList {
	ok(c.api.Tournament(c.ctx, c.tournamentID(id)))
	l := c.leaderboardRecordsHaystack(id, owner, limit, cursor, expiry)
	return &api.TournamentRecordList{Records: l.Records, NextCursor: l.NextCursor,
		PrevCursor: l.PrevCursor, RankCount: l.RankCount}
}
