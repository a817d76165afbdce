package nk

import (
	"strconv"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

func (m *Module) boards() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{
		"leaderboard_create":        m.boardCreate,
		"leaderboard_delete":        m.boardDelete,
		"leaderboard_list":          m.boardList,
		"leaderboard_ranks_disable": m.boardRanksDisable,
		"leaderboards_get_id":       m.boardsGet,
	}
}

var operators = map[string]leaderboard.Operator{"best": leaderboard.Best, "set": leaderboard.Set,
	"incr": leaderboard.Incr, "increment": leaderboard.Incr,
	"decr": leaderboard.Decr, "decrement": leaderboard.Decr}

func operatorIn(l *lua.LState, n int, name string) leaderboard.Operator {
	operator, is := operators[name]
	if !is {
		l.ArgError(n, "expects operator to be 'best', 'set', 'decr' or 'incr'")
	}
	return operator
}

func sortIn(l *lua.LState, n int) leaderboard.Sort {
	switch l.OptString(n, "desc") {
	case "asc", "ascending":
		return leaderboard.Ascending
	case "desc", "descending":
	default:
		l.ArgError(n, "expects sort order to be 'asc' or 'desc'")
	}
	return leaderboard.Descending
}

// operatorNames are what boards say of their operators.
var operatorNames = map[leaderboard.Operator]string{leaderboard.Best: "best",
	leaderboard.Set: "set", leaderboard.Incr: "increment", leaderboard.Decr: "decrement"}

// boardName returns the name of a board, which is the first argument.
func boardName(l *lua.LState) string {
	name := l.CheckString(1)
	if name == "" {
		l.ArgError(1, "expects a leaderboard ID string")
	}
	return name
}

// boardCreate makes a board. One that is there already stays as it is.
func (m *Module) boardCreate(l *lua.LState) int {
	r := leaderboard.CreateRequest{Board: boardName(l), Authoritative: l.OptBool(2, false),
		Operator: operatorIn(l, 4, l.OptString(4, "best")), Schedule: l.OptString(5, ""),
		Metadata: object(l, 6), Unranked: !l.OptBool(7, false), Sort: sortIn(l, 3)}
	r.Keep = keepFor(r.Schedule)
	_, err := try(m, leaderboard.Create, &r)
	if err != nil && fault.CodeOf(err) != fault.AlreadyExists {
		l.RaiseError("error creating leaderboard: %s", fault.Of(err).Message)
	}
	return 0
}

// keepFor returns for how long a board with a schedule keeps periods that are over: Nakama keeps
// all for good, on a disk. Callbacks read the last one, and games show "last week".
func keepFor(schedule string) time.Duration {
	if cron.Check(schedule) != nil {
		return 0
	}
	first, _ := cron.Next(schedule, time.Now().Unix())
	second, _ := cron.Next(schedule, first)
	return min(max(7*24*time.Hour, 2*time.Duration(second-first)*time.Second), leaderboard.KeepMax)
}

func (m *Module) boardDelete(l *lua.LState) int {
	must(m, l, "error deleting leaderboard", leaderboard.Delete,
		&leaderboard.DeleteRequest{Board: boardName(l)})
	return 0
}

// boardList returns boards by their names, and the cursor of the next page.
func (m *Module) boardList(l *lua.LState) int {
	r := leaderboard.ListRequest{Limit: l.OptInt(1, 10), After: string(cursorOf(l, 2))}
	if r.Limit < 1 || r.Limit > 100 {
		l.ArgError(1, "limit must be 1-100")
	}
	page := must(m, l, "error listing leaderboards", leaderboard.List, &r)
	out := l.NewTable()
	for i := range page.Boards {
		m.appendBoard(l, out, page.Boards[i].Board)
	}
	l.Push(out)
	l.Push(cursorText([]byte(page.Next)))
	return 2
}

// boardsGet returns those of some boards that there are.
func (m *Module) boardsGet(l *lua.LState) int {
	out := l.NewTable()
	values(l.CheckTable(1), func(v lua.LValue) {
		name, is := v.(lua.LString)
		if !is || name == "" {
			l.ArgError(1, "each leaderboard id must be a string")
		}
		m.appendBoard(l, out, string(name))
	})
	l.Push(out)
	return 1
}

// appendBoard appends a board to a table, if there is one.
func (m *Module) appendBoard(l *lua.LState, to *lua.LTable, name string) {
	info, err := try(m, leaderboard.Info, &leaderboard.InfoRequest{Board: name})
	switch fault.CodeOf(err) {
	case fault.OK:
	case fault.NotFound, fault.InvalidArgument: // no board can have such a name
		return
	default:
		l.RaiseError("error reading leaderboard: %s", fault.Of(err).Message)
	}
	to.Append(boardOf(l, name, &info))
}

// boardOf returns a board as scripts know it.
func boardOf(l *lua.LState, name string, info *leaderboard.InfoReply) *lua.LTable {
	sort := 1
	if info.Sort == leaderboard.Ascending {
		sort = 0
	}
	members := map[string]lua.LValue{"id": text(name), "metadata": decodeText(l, info.Metadata),
		"authoritative": lua.LBool(info.Authoritative), "sort_order": text(strconv.Itoa(sort)),
		"operator": text(operatorNames[info.Operator])}
	if info.End != 0 {
		if began, is := cron.Prev(info.Schedule, info.End); is {
			members["prev_reset"] = lua.LNumber(began)
		}
		members["next_reset"] = lua.LNumber(info.End)
	}
	return table(l, members)
}

// boardRanksDisable looks whether there is a board, and leaves its ranks: they take no memory that
// could be freed.
func (m *Module) boardRanksDisable(l *lua.LState) int {
	must(m, l, "error disabling leaderboard ranks", leaderboard.Info,
		&leaderboard.InfoRequest{Board: boardName(l)})
	return 0
}
