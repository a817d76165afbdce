package nk

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/turn"
)

// Key identifies a registered script function.
type Key struct {
	Mode string // the type of callback, such as "rpc"; scripts see it as execution_mode
	Name string // name of the RPC, request, schedule, index or game; may be empty
}

// Compare orders keys by mode and then by name.
func (k Key) Compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Mode, other.Mode), cmp.Compare(k.Name, other.Name))
}

// The values of Key.Mode. The handler names in package job are modes too.
const (
	RPC         = "rpc"
	Before      = "before"
	After       = "after"
	Shutdown    = "shutdown"
	Mail        = "mail"
	IndexFilter = "storage_index_filter"
	Matched     = "matchmaker"
	Override    = "matchmaker_override"
	Processor   = "matchmaker_processor" // only in Go
	TurnInit    = "turn_init"
	TurnMove    = "turn_move"
	TurnView    = "turn_view"
	TurnTimeout = "turn_timeout"
	TurnLeave   = "turn_leave"
	TurnEnded   = turn.JobEnded

	LoginProvider = "authenticate_provider"
)

// whileLoading declares a function that modules may call only while they load. Every node loads the
// modules, but a later call runs on one node, so its registration would take effect only there.
func whileLoading(name string, writes Writes, run func(Call)) Function {
	return Function{Name: name, Writes: writes, Run: func(c Call) {
		if c.Loaded {
			c.RaiseError("nakama.%s works only while the modules load: call it at the top of "+
				"a module, not in a function that runs later", name)
		}
		run(c)
	}}
}

func (c Call) register(mode, name string, fn Value) {
	if c.Register(Key{mode, name}, fn) && c.Warns {
		c.warn("a module registers a name again: only the last function is called",
			"for", mode, "name", name)
	}
}

// registerSingle implements register functions, such as register_shutdown, that take one callback
// and no name.
// nk.register_leaderboard_reset
// Differs: runs as [a job](../howto/jobs.md): once per cluster, even if a node crashes during it
//
// nk.register_tournament_end
// nk.register_tournament_reset
// Differs: each runs as [a job](../howto/jobs.md): once per cluster, even if a node crashes during
// it
//
// nk.register_matchmaker_matched
// Differs: entries also have a `ticket`; the function is [called
// again](../howto/matchmaker.md#server-code) if its node crashes during the call
//
// nk.register_matchmaker_override
// Differs: Nakama offers it only in Go; it [chooses among candidate
// groups](../howto/matchmaker.md#server-code)
//
// nk.register_mail
// Differs: Throng only: the function sends [the e-mails with
// codes](../howto/login.md#password-resets)
//
// nk.register_shutdown
// Differs: has the normal time limit of a call; clients are still served while it runs
func registerSingle(mode string) func(Call) { return Registers(mode, "") }

// Registers returns a function that registers its only argument under the given mode and name.
func Registers(mode, name string) func(Call) {
	return func(c Call) { c.register(mode, name, c.function(1)) }
}

func registerRPC(c Call) {
	fn := c.function(1)
	c.register(RPC, strings.ToLower(c.nonEmpty(2, "rpc id")), fn)
}

// registerHook implements the register_req_* and register_rt_* functions. It logs a warning if a
// module uses register_req_* for a realtime message, or register_rt_* for an API request. Such a
// hook still runs, but probably expects the wrong payload.
// nk.register_req_before
// nk.register_req_after
// nk.register_rt_before
// nk.register_rt_after
// Differs: hooks apply to [all protocols](../howto/hooks.md); an unknown request name is an error,
// and returning nil does not close the socket
func registerHook(mode string, realtime bool) func(Call) {
	warning := "a module registers a request hook for a realtime message: use register_rt_" + mode
	if realtime {
		warning = "a module registers a realtime hook for a request: use register_req_" + mode
	}
	return func(c Call) {
		fn, name := c.function(1), c.nonEmpty(2, "message name")
		// Register the hook before validating its name. An invalid name then fails the load even if
		// the module catches the error raised below.
		c.register(mode, strings.ToLower(name), fn)
		if !c.Warns {
			return
		}
		if isRealtime, known := hook.Realtime(name); !known {
			if err := hook.CheckName(name, slot.Ops(new(grid.Services))); err != nil {
				c.RaiseError("%v", err)
			}
		} else if isRealtime != realtime {
			c.warn(warning, "name", name)
		}
	}
}

// nk.register_cron
// Differs: Throng only: `(function, name, schedule)` runs [a job](../howto/jobs.md) whenever the
// schedule is due
func registerCron(c Call) {
	fn, s := c.function(1), job.Schedule{Name: c.CheckString(2), Cron: c.CheckString(3)}
	c.check("error registering the schedule", s.Check())
	if c.Schedules == nil {
		c.Schedules = make(map[string]string)
	}
	c.Schedules[s.Name] = s.Cron
	c.register(job.Scheduled, s.Name, fn)
}

// nk.register_storage_index
// Differs: must be called while the modules load; every field is sortable; up to 64
// [indexes](../howto/storage.md#indexes) of up to 1 GiB each
func registerIndex(c Call) {
	d := index.Definition{Name: c.CheckString(1), Collection: c.CheckString(2),
		Key: c.OptString(3, ""), Fields: c.stringList(4, "field")}
	n := 5
	if c.Arg(n).Kind != KindNumber { // modules written for Nakama 3.20 omit the sortable fields
		c.stringList(n, "field") // ignore the list: every field is sortable
		n++
	}
	d.Entries, d.Only = c.CheckInt(n), c.OptBool(n+1, false)
	if err := index.Check(append(c.Indexes, d)...); err != nil {
		c.RaiseError("failed to create storage index: %s", err)
	}
	c.Indexes = append(c.Indexes, d)
}

// nk.register_storage_index_filter
// Differs: each node calls it when it indexes an object, not when the object is written; an error
// excludes the object
func registerIndexFilter(c Call) { c.register(IndexFilter, c.CheckString(1), c.function(2)) }

// registerTurnBased registers a turn-based game's rules, given as a table of functions.
// nk.register_turn_based
// Differs: Throng only: see [turn-based matches](../howto/turns.md)
func registerTurnBased(c Call) {
	rules, game := fields{c.table(1).Table, c, 1}, c.CheckString(2)
	c.expect(game != "" && len(game) <= turn.GameBytesMax, 2, "expects the name of the game")
	const required = 3 // the first three functions (init, move and view) are mandatory
	for i, mode := range []string{TurnInit, TurnMove, TurnView, TurnTimeout, TurnLeave, TurnEnded} {
		name := strings.TrimPrefix(mode, "turn_")
		if fn := rules.Field(name); fn.Kind != KindNil || i < required {
			rules.expect(fn.Kind == KindFunction, name, "a function")
			c.register(mode, game, fn)
		}
	}
}

// nk.run_once
// Differs: runs on each node, at startup and on each reload; if `run_once` is called several times,
// [every function runs](../howto/scripts.md#module-variables), but only an error in the first stops
// the modules from loading
func runOnce(c Call) {
	if fn := c.function(1); c.RunOnce != nil {
		c.RunOnce(fn)
	}
}

func getContext(c Call) { c.Return(c.Context()) }
