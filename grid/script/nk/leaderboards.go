package nk

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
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

// boardCreate creates a leaderboard. If the leaderboard already exists, it is left unchanged.
func boardCreate(c Call) {
	r := leaderboard.CreateRequest{Board: c.boardID(), Authoritative: c.OptBool(2, false),
		Operator: c.operator(4, c.OptString(4, "best")), Schedule: c.schedule(5),
		Metadata: c.tableJSON(6), Unranked: !c.OptBool(7, false), Sort: c.sortOrder(3)}
	r.Keep = leaderboard.DefaultKeep(r.Schedule, seconds(c.Clock.Micros()))
	if _, err := try(c, leaderboard.Create, &r); fault.CodeOf(err) != fault.AlreadyExists {
		c.check("error creating leaderboard", err)
	}
}

func boardDelete(c Call) {
	must(c, "error deleting leaderboard", leaderboard.Delete,
		&leaderboard.DeleteRequest{Board: c.boardID()})
}

func boardList(c Call) {
	page := must(c, "error listing leaderboards", leaderboard.List, &leaderboard.ListRequest{
		Limit: c.intBetween(1, 10, 1, 100, "limit must be 1-100"), After: string(c.cursor(2))})
	var names []string
	for i := range page.Boards {
		names = append(names, page.Boards[i].Board)
	}
	c.returnPage("leaderboards", list(names, c.findBoard), []byte(page.Next))
}

func boardsGet(c Call) {
	c.Return(list(c.stringsIn(1, c.table(1), "each leaderboard id must be a string"), c.findBoard))
}

// findBoard returns the named leaderboard's definition for a script, or nil if the leaderboard does
// not exist or the name is invalid.
func (c Call) findBoard(name *string) Record {
	info, err := try(c, leaderboard.Info, &leaderboard.InfoRequest{Board: *name})
	if code := fault.CodeOf(err); code == fault.NotFound || code == fault.InvalidArgument {
		return nil
	}
	c.check("error reading leaderboard", err)
	return Leaderboard(*name, &info)
}

// boardRanksDisable only checks that the leaderboard exists. Ranks use no extra memory in Throng,
// so disabling them would save nothing.
func boardRanksDisable(c Call) {
	must(c, "error disabling leaderboard ranks", leaderboard.Info,
		&leaderboard.InfoRequest{Board: c.boardID()})
}
