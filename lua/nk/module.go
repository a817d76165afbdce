// Package nk has the functions of the module "nakama", by which modules written for Nakama do all
// they do. They call the operations of the grid, with the rights of the studio's own server.
//
// A function is a method of Module, in the file of what it is about, and has its name in the list
// of that file. Its arguments and errors are those of Nakama; tools/lua/functions.yaml says what
// differs, for docs/lua.md.
package nk

import (
	"log/slog"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/lua/cache"
	"github.com/thronggrid/throng/lua/sandbox"
	"github.com/thronggrid/throng/lua/series"
	"github.com/thronggrid/throng/lua/web"
)

// Host is what the functions need of the server.
type Host struct {
	Calls    grid.Calls
	Accounts *account.Client
	Logins   Logins
	Gateways grid.Gateways // for what is sent to streams; nil: it is lost
	Log      *slog.Logger
	Now      func() time.Time
	// Cache, Series and Web are those of all states.
	Cache  *cache.Cache
	Series *series.Set
	Web    *web.Client
	Files  map[string][]byte // of the modules, by their paths
	// Senders has a token for each notification to all that is still sent after its call.
	Senders chan struct{}
	// Context returns the context of the call under way.
	Context func() *lua.LTable
	// Register notes a function of a script: what it is for, "rpc" say, and by which name. It
	// says whether that had one before.
	Register func(what, name string, fn *lua.LFunction) (again bool)
	// Warns has what looks like a mistake in that logged, in messages that begin with "a module".
	Warns bool
}

// Module is the module as one state has it.
type Module struct {
	*Host
	Table *lua.LTable // with the functions
	// Schedules are those of the functions that register_cron was given, by their names.
	Schedules map[string]string
	// Loaded is set when all modules have run: from then on it is an error to register.
	Loaded   bool
	Starting bool // the functions of run_once run

	state *sandbox.State
	match string // the name of the authoritative match that it is of; "": none
	once  int    // functions for the start of the node
}

// Open returns the module for a state. A lazy one makes each function when it is first asked for,
// which saves half of a state's memory; pairs finds only those then.
func Open(s *sandbox.State, h *Host, lazy bool) *Module {
	m := &Module{Host: h, Table: s.CreateTable(0, 0), state: s}
	if !lazy {
		m.bind("")
	}
	m.Table.Metatable = s.SetFuncs(s.CreateTable(0, 1), map[string]lua.LGFunction{
		"__index": func(l *lua.LState) int {
			if name := l.ToString(2); lazy && name != "" {
				s.Spend(bindSteps)
				if m.bind(name); m.Table.RawGetString(name) != lua.LNil {
					l.Push(m.Table.RawGetString(name))
					return 1
				}
			}
			return missing(l)
		}})
	return m
}

// bindSteps is about what it takes to find a function.
const bindSteps = 1000

// bind puts the function of a name into the table; "": all.
func (m *Module) bind(only string) {
	s := m.state
	set := func(name string, f lua.LGFunction) {
		if only == "" || only == name {
			m.Table.RawSetString(name, s.NewFunction(f))
		}
	}
	for _, functions := range []map[string]lua.LGFunction{m.registers(), m.texts(), m.logs(),
		m.jobs(), m.encodings(), m.ciphers(), m.signatures(), m.times(), m.localcache(),
		m.metrics(), m.retries()} {
		for name, f := range functions {
			set(name, f)
		}
	}
	for _, functions := range []map[string]lua.LGFunction{m.accounts(), m.boards(), m.records(),
		m.notifications(), m.objects(), m.wallets(), m.http(), m.hashes(), m.users(),
		m.authenticates(), m.tournaments(),
		m.links(), m.sessions(), m.friends(), m.groups(), m.memberships(), m.streams(),
		m.signals(), m.channels(), m.together(), m.statuses(), m.matches(), m.events(),
		m.turns()} {
		for name, f := range functions {
			set(name, func(l *lua.LState) (results int) {
				s.Wait(func() { results = f(l) }) // for the grid, another server, or bcrypt
				return results
			})
		}
	}
}

// missing returns, for a name that the module has not, a function that says so: Lua's own error
// does not name what was called.
func missing(l *lua.LState) int {
	name := l.ToString(2)
	l.Push(l.NewFunction(func(l *lua.LState) int {
		l.RaiseError("nakama.%s is not there: see docs/lua.md for what is, and why not", name)
		return 0
	}))
	return 1
}
