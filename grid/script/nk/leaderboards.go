package nk

import (
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/script/backend"
)

func (c Call) operator(n int, name string) leaderboard.Operator {
	operator, ok := backend.Operators[name]
	c.expect(ok, n, "expects operator to be 'best', 'set', 'decr' or 'incr'")
	return operator
}

func (c Call) sortOrder(n int) leaderboard.Sort {
	order, ok := backend.SortOrders[c.OptString(n, "desc")]
	c.expect(ok, n, "expects sort order to be 'asc' or 'desc'")
	return order
}

// schedule reads an optional reset schedule. The operation validates it too, but JavaScript expects
// a TypeError.
func (c Call) schedule(n int) string {
	text := c.OptString(n, "")
	if c.JavaScript && text != "" {
		c.checkArgument(n, "", cron.Check(text))
	}
	return text
}

// stripes reads an optional number of stripes. It returns 0 if the argument is missing.
func (c Call) stripes(n int) int {
	return c.intBetween(n, 0, 0, leaderboard.StripesMax, "expects stripes to be 1-64")
}

func (c Call) boardID() string { return c.nonEmpty(1, "a leaderboard ID string") }

// nk.leaderboard_create(id: string, authoritative?: boolean, sortOrder?: SortOrderName,
// operator?: OperatorName, resetSchedule?: string, metadata?: Data, enableRanks?: boolean,
// stripes?: number): void - Creates a leaderboard, unless it exists.
// Differs: only Throng has [`stripes`](../howto/leaderboards.md#stripe-a-busy-board)
func boardCreate(c Call) {
	r := leaderboard.CreateRequest{Board: c.boardID(), Authoritative: c.OptBool(2, false),
		Operator: c.operator(4, c.OptString(4, "best")), Schedule: c.schedule(5),
		Metadata: c.tableJSON(6), Unranked: !c.OptBool(7, false), Sort: c.sortOrder(3),
		Stripes: c.stripes(8)}
	c.check("error creating leaderboard", c.api.CreateBoard(c.CallContext(), &r, c.warn))
}

// nk.leaderboard_delete(id: string): void - Deletes a leaderboard and its records.
func boardDelete(c Call) {
	must(c, "error deleting leaderboard", leaderboard.Delete,
		&leaderboard.DeleteRequest{Board: c.boardID()})
}

// nk.leaderboard_list(limit?: number, cursor?: string): Required<LeaderboardList> - Lists
// leaderboards.
// Differs: only leaderboards imported from Nakama have a `create_time`
func boardList(c Call) {
	limit := c.intBetween(1, 10, 1, 100, "limit must be 1-100")
	all, next, err := c.api.ListBoards(c.CallContext(), limit, c.cursor(2))
	c.check("error listing leaderboards", err)
	c.returnPage("leaderboards", list(all, Leaderboard), next)
}

// nk.leaderboards_get_id(ids: string[]): Leaderboard[] - Returns the leaderboards that exist.
// Differs: only leaderboards imported from Nakama have a `create_time`
func boardsGet(c Call) {
	names := c.stringsIn(1, c.table(1), "each leaderboard id must be a string")
	all, err := c.api.Boards(c.CallContext(), names...)
	c.check("error reading leaderboard", err)
	c.Return(list(all, Leaderboard))
}

// nk.leaderboard_ranks_disable(id: string): void - Disables a leaderboard's ranks.
func boardRanksDisable(c Call) {
	c.check("error disabling leaderboard ranks", c.api.DisableRanks(c.CallContext(), c.boardID()))
}
