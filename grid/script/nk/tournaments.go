package nk

import (
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/tournament"
)

func (c Call) tournamentID() string { return c.nonEmpty(1, "a tournament ID string") }

// tournament looks up the tournament named by the first argument.
func (c Call) tournament(failure string) tournament.Tournament {
	return must(c, failure, tournament.Get, &tournament.GetRequest{Board: c.tournamentID()})
}

// nk.tournament_create(id: string, authoritative: boolean, sortOrder: SortOrderName,
// operator: OperatorName, durationSeconds: number, resetSchedule?: string, metadata?: Data,
// title?: string, description?: string, category?: number, startTime?: number, endTime?: number,
// maxSize?: number, maxAttempts?: number, joinRequired?: boolean, enableRanks?: boolean,
// stripes?: number): void - Creates a tournament, unless it exists.
// Differs: only Throng has [`stripes`](../howto/leaderboards.md#stripe-a-busy-board)
func tournamentCreate(c Call) {
	r := leaderboard.CreateRequest{Board: c.tournamentID(), Authoritative: c.OptBool(2, true),
		Sort: c.sortOrder(3), Operator: c.operator(4, c.OptString(4, "best")),
		Schedule: c.schedule(6), Metadata: c.tableJSON(7), Unranked: !c.OptBool(16, false),
		Tournament: &leaderboard.Rules{Duration: c.OptInt64(5, 0), Title: c.OptString(8, ""),
			Description: c.OptString(9, ""), Category: c.OptInt(10, 0), Start: c.OptInt64(11, 0),
			End: c.OptInt64(12, 0), MaxSize: c.OptInt(13, 0), MaxAttempts: c.OptInt(14, 0),
			JoinRequired: c.OptBool(15, false)},
		Stripes: c.stripes(17)}
	c.check("error creating tournament", c.api.CreateBoard(c.CallContext(), &r, c.warn))
}

// tournamentDelete deletes a tournament, but never a plain leaderboard with that name.
// nk.tournament_delete(id: string): void - Deletes a tournament and its records.
func tournamentDelete(c Call) {
	c.check("error deleting tournament", c.api.DeleteTournament(c.CallContext(), c.tournamentID()))
}

// nk.tournament_list(categoryStart?: number, categoryEnd?: number, startTime?: number,
// endTime?: number, limit?: number, cursor?: string): Required<TournamentList> - Lists tournaments.
// Differs in Lua: start and end are optional; without them it lists the tournaments that have not
// ended
func tournamentList(c Call) {
	first := c.intBetween(1, 0, 0, leaderboard.CategoryMax, "categoryStart must be 0-127")
	last := c.intBetween(2, 0, first, leaderboard.CategoryMax,
		"categoryEnd must be 0-127, and >= categoryStart")
	cursor, ok := alias.TournamentCursor(c.OptString(6, ""))
	c.expect(ok, 6, "expects cursor to be valid when provided")
	r := tournament.ListRequest{FirstCategory: first, LastCategory: &last,
		StartsFrom: c.OptInt64(3, 0), EndsBy: c.OptInt64(4, -1), Cursor: cursor,
		Limit: c.intBetween(5, 10, 1, tournament.PageMax, "limit must be 1-100")}
	page, err := c.api.ListTournaments(c.CallContext(), r)
	c.check("error listing tournaments", err)
	c.returnPage("tournaments", list(page.Tournaments, Tournament), page.Next)
}

// tournamentsGet returns the listed tournaments that exist, without duplicates.
// nk.tournaments_get_id(ids: string[]): Tournament[] - Returns the tournaments that exist.
func tournamentsGet(c Call) {
	names := c.stringsIn(1, c.table(1), "each tournament id must be a string")
	all, err := c.api.Tournaments(c.CallContext(), names)
	c.check("error reading tournament", err)
	c.Return(list(all, Tournament))
}

// nk.tournament_ranks_disable(id: string): void - Disables a tournament's ranks.
// nk.tournaments_ranks_disable(id: string): void - Another name for tournamentRanksDisable.
func tournamentRanksDisable(c Call) {
	const failure = "error disabling tournament ranks"
	c.tournament(failure)
	c.check(failure, c.api.DisableRanks(c.CallContext(), c.tournamentID()))
}

// nk.tournament_join(id: string, userId: string, username?: string): void - Enters a player into a
// tournament.
func tournamentJoin(c Call) {
	must(c, "error joining tournament", leaderboard.Join, &leaderboard.JoinRequest{
		Board: c.tournamentID(), Owner: c.id(2, "user ID").OrSystem(),
		Username: c.OptString(3, "")})
}

// nk.tournament_add_attempt(id: string, ownerId: string, count: number): void - Changes how many
// scores an owner may submit.
func tournamentAddAttempts(c Call) {
	r := leaderboard.AttemptsRequest{Board: c.tournamentID(), Owner: c.owner(2),
		Count: c.CheckInt64(3)}
	c.expect(r.Count != 0, 3, "expects an attempt count number != 0")
	must(c, "error adding tournament attempts", leaderboard.AddAttempts, &r)
}

// nk.tournament_record_submit(id: string, ownerId: string, username: string | null | undefined,
// score: number, subscore?: number, metadata?: Data, operator?: OperatorName): LeaderboardRecord -
// Submits a score, which uses one attempt.
// Differs: Throng only: the earlier of two equal scores ranks first
func tournamentRecordSubmit(c Call) {
	r := c.submitRequest(c.tournamentID())
	record, err := c.api.Attempt(c.CallContext(), leaderboard.SubmitAttempt, r)
	c.check("error submitting tournament record", err)
	c.Return(scoreFields(&record))
}

// nk.tournament_record_write(id: string, ownerId: string, username?: string, score?: number,
// subscore?: number, metadata?: Data, operator?: OperatorName): LeaderboardRecord - Writes a score
// by Nakama's rules, which uses one attempt.
// Differs: raises an error when no attempts are left, whereas Nakama raises none if the tournament
// requires joining; without a score, the record keeps its own
func tournamentRecordWrite(c Call) {
	const failure = "error writing tournament record"
	r := c.writeRequest(c.tournamentID())
	c.readOverride(r)
	c.keepMissingScore(failure, r) // in a tournament, an attempt is always left to write
	record, err := c.api.Attempt(c.CallContext(), leaderboard.Attempt, r)
	c.check(failure, err)
	c.Return(scoreFields(&record))
}

// nk.tournament_record_delete(id: string, ownerId: string): void - Deletes a record.
func tournamentRecordDelete(c Call) {
	must(c, "error deleting tournament record", leaderboard.Withdraw,
		&leaderboard.RemoveRequest{Board: c.tournamentID(), Owner: c.owner(2)})
}

// tournamentRecords lists a tournament's records. If the tournament has ended, the script must pass
// an expiry time to select the period.
// nk.tournament_records_list(id: string, ownerIds?: string[], limit?: number, cursor?: string,
// expiry?: number): Required<TournamentRecordList> - Returns the owners' records and, if a limit is
// given, a page of the ranking.
func tournamentRecords(c Call) {
	c.check("error listing tournament records",
		c.api.CheckListable(c.CallContext(), c.tournamentID(), c.lenientInt(5)))
	recordsList(c)
}

// nk.tournament_records_haystack(id: string, ownerId: string, limit?: number, cursor?: string,
// expiry?: number): Required<TournamentRecordList> - Lists the records around an owner's record.
func tournamentAround(c Call) {
	c.tournament("error listing tournament records haystack")
	recordsAround(c)
}
