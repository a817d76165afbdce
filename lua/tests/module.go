package tests

import (
	"fmt"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/value"
)

// advanceMax is the furthest that one test.advance call can move the clock.
const advanceMax = 100 * 365 * 24 * time.Hour

func (w *world) functions() map[string]glua.LGFunction {
	return map[string]glua.LGFunction{
		"case": w.addCase, "player": w.player, "rpc": w.rpc, "advance": w.move, "equal": equal,
		"before": w.hook(nk.Before, 1), "after": w.hook(nk.After, 2),
	}
}

// addCase implements test.case(name, function).
func (w *world) addCase(l *glua.LState) int {
	c := testCase{l.CheckString(1), l.CheckFunction(2)}
	if c.name == "" {
		l.ArgError(1, "a case needs a name")
	}
	w.cases = append(w.cases, c)
	return 0
}

// player implements test.player(username). It returns the user ID, creating the account if needed.
func (w *world) player(l *glua.LState) int {
	name := l.CheckString(1)
	id, err := account.NewIdentity(account.Custom, fmt.Sprintf("player-%x", name))
	raise(l, err)
	x, _, err := (&account.Client{Calls: w.calls}).Login(w.script.State().CallContext(),
		account.Registration{Identity: id, Name: name}, true)
	raise(l, err)
	l.Push(glua.LString(x.User.String()))
	return 1
}

// caller returns the player whose ID is the nth Lua argument. If that argument is nil, it returns
// the backend as the caller.
func (w *world) caller(l *glua.LState, n int) *grid.Caller {
	if l.Get(n) == glua.LNil {
		return &grid.Caller{Server: true}
	}
	user, err := grid.ParseID(l.CheckString(n))
	if err != nil {
		l.ArgError(n, "want the id of a player")
	}
	x, err := (&account.Client{Calls: w.calls}).Get(w.script.State().CallContext(), user)
	raise(l, err)
	return &grid.Caller{User: user, Names: x.Names}
}

// rpc implements test.rpc(name, payload, player), which returns the RPC's result.
func (w *world) rpc(l *glua.LState) int {
	name, payload, by := l.CheckString(1), l.OptString(2, ""), w.caller(l, 3)
	s := w.script.State()
	var reply string
	var err error
	s.Wait(func() { reply, err = w.runtime.Call(s.CallContext(), by, name, payload, "") })
	if e, is := err.(*fault.Error); is && e.Thrown && e.Code != fault.Internal {
		t := l.NewTable() // rebuild the {message, code} error that the RPC raised
		t.Append(glua.LString(e.Message))
		t.Append(glua.LNumber(e.Code))
		l.Error(t, 0)
	}
	raise(l, err)
	l.Push(glua.LString(reply))
	return 1
}

// hook returns the implementation of test.before or test.after, which calls a module's hook and
// returns the hook's result. In Lua, these functions take a request name, then the tables to pass
// to the hook, then a player. The tables argument is how many tables they take.
func (w *world) hook(when string, tables int) glua.LGFunction {
	return func(l *glua.LState) int {
		fn, context := w.script.Registered(when, l.CheckString(1), w.caller(l, 2+tables))
		if fn == nil {
			l.ArgError(1, "no module has such a hook")
		}
		args := []glua.LValue{context}
		for i := range tables {
			args = append(args, l.CheckTable(2+i))
		}
		raise(l, l.CallByParam(glua.P{Fn: fn, NRet: 1}, args...))
		return 1
	}
}

// move implements test.advance(seconds).
func (w *world) move(l *glua.LState) int {
	seconds := float64(l.CheckNumber(1))
	if !(seconds >= 0 && seconds <= advanceMax.Seconds()) {
		l.ArgError(1, "the clock goes forward, by up to a hundred years")
	}
	s := w.script.State()
	var err error
	s.Wait(func() { err = w.advance(s.CallContext(), time.Duration(seconds*float64(time.Second))) })
	raise(l, err)
	return 0
}

// equal implements test.equal(got, want), which compares the values as JSON.
func equal(l *glua.LState) int {
	var texts [2]string
	for i := range texts {
		b, err := value.AppendJSON(nil, l.Get(i+1), 1<<20, true)
		raise(l, err)
		texts[i] = string(b)
	}
	if texts[0] != texts[1] {
		l.RaiseError("got %s, want %s", texts[0], texts[1])
	}
	return 0
}

func raise(l *glua.LState, err error) {
	if e, is := err.(*fault.Error); is {
		l.RaiseError("%s", e.Message)
	} else if err != nil {
		l.RaiseError("%s", err)
	}
}
