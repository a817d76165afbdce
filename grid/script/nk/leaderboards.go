package nk

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
)

var operators = map[string]leaderboard.Operator{"best": leaderboard.Best, "set": leaderboard.Set,
	"incr": leaderboard.Incr, "increment": leaderboard.Incr,
	"decr": leaderboard.Decr, "decrement": leaderboard.Decr}

func (c Call) operator(n int, name string) leaderboard.Operator {
	operator, ok := operators[name]
	c.expect(ok, n, "expects operator to be 'best', 'set', 'decr' or 'incr'")
	return operator
}

func (c Call) sortOrder(n int) leaderboard.Sort {
	name := c.OptString(n, "desc")
	if name == "asc" || name == "ascending" {
		return leaderboard.Ascending
	}
	c.expect(name == "desc" || name == "descending", n, "expects sort order to be 'asc' or 'desc'")
	return leaderboard.Descending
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

func (c Call) boardID() string { return c.nonEmpty(1, "a leaderboard ID string") }

// nk.leaderboard_create(id: string, authoritative?: boolean, sortOrder?: SortOrderName,
// operator?: OperatorName, resetSchedule?: string, metadata?: Data, enableRanks?: boolean): void -
// Creates a leaderboard, unless it exists.
func boardCreate(c Call) {
	r := leaderboard.CreateRequest{Board: c.boardID(), Authoritative: c.OptBool(2, false),
		Operator: c.operator(4, c.OptString(4, "best")), Schedule: c.schedule(5),
		Metadata: c.tableJSON(6), Unranked: !c.OptBool(7, false), Sort: c.sortOrder(3)}
	r.Keep = leaderboard.NakamaKeep(r.Schedule, seconds(c.Clock.Micros()), c.Level())
	if _, err := try(c, leaderboard.Create, &r); fault.CodeOf(err) == fault.AlreadyExists {
		c.warnOfIgnoredSettings(&r)
	} else {
		c.check("error creating leaderboard", err)
	}
}

// nk.leaderboard_delete(id: string): void - Deletes a leaderboard and its records.
func boardDelete(c Call) {
	must(c, "error deleting leaderboard", leaderboard.Delete,
		&leaderboard.DeleteRequest{Board: c.boardID()})
}

// boardList lists leaderboards by name, without tournaments. A cursor that Nakama issued restarts
// the list, because Nakama uses another order.
// nk.leaderboard_list(limit?: number, cursor?: string): Required<LeaderboardList> - Lists
// leaderboards.
// Differs: only leaderboards imported from Nakama have a `create_time`
func boardList(c Call) {
	limit, cursor := c.intBetween(1, 10, 1, 100, "limit must be 1-100"), c.cursor(2)
	if _, old := oldcursor.Decode(cursor, "LeaderboardListCursor"); old {
		cursor = nil
	}
	boards := []any{}
	for more := true; more; more = len(cursor) > 0 && len(boards) < limit {
		page := must(c, "error listing leaderboards", leaderboard.List,
			&leaderboard.ListRequest{Limit: limit - len(boards), After: string(cursor)})
		for _, b := range page.Boards {
			if info := c.findBoard(b.Board); info != nil && info.Tournament == nil {
				boards = append(boards, Leaderboard(b.Board, info))
			}
		}
		cursor = []byte(page.Next)
	}
	c.returnPage("leaderboards", boards, cursor)
}

// nk.leaderboards_get_id(ids: string[]): Leaderboard[] - Returns the leaderboards that exist.
// Differs: only leaderboards imported from Nakama have a `create_time`
func boardsGet(c Call) {
	names := c.stringsIn(1, c.table(1), "each leaderboard id must be a string")
	c.Return(list(names, func(name *string) Record {
		if info := c.findBoard(*name); info != nil && info.Tournament == nil {
			return Leaderboard(*name, info)
		}
		return nil
	}))
}

// findBoard returns the named leaderboard's definition, or nil if the leaderboard does not exist or
// the name is invalid.
func (c Call) findBoard(name string) *leaderboard.InfoReply {
	info, err := try(c, leaderboard.Info, &leaderboard.InfoRequest{Board: name})
	if code := fault.CodeOf(err); code == fault.NotFound || code == fault.InvalidArgument {
		return nil
	}
	c.check("error reading leaderboard", err)
	return &info
}

// nk.leaderboard_ranks_disable(id: string): void - Exists for compatibility.
// Differs: does nothing, because ranks use no extra memory
func boardRanksDisable(c Call) {
	must(c, "error disabling leaderboard ranks", leaderboard.Info,
		&leaderboard.InfoRequest{Board: c.boardID()})
}
