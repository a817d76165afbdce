package nk

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

// frame implements nk.Frame, which gives a nakama function access to its Lua arguments and results.
// Most argument checks are inherited from the embedded LState.
type frame struct{ *lua.LState }

var luaTypes = [...]lua.LValueType{nk.KindNil: lua.LTNil, nk.KindBool: lua.LTBool,
	nk.KindNumber: lua.LTNumber, nk.KindString: lua.LTString, nk.KindTable: lua.LTTable,
	nk.KindFunction: lua.LTFunction, nk.KindOther: lua.LTThread}

func (f frame) ArgCount() int            { return f.GetTop() }
func (f frame) Arg(n int) nk.Value       { return Wrap(f.Get(n)) }
func (f frame) CheckFloat(n int) float64 { return float64(f.CheckNumber(n)) }
func (f frame) ToFloat(n int) float64    { return float64(f.ToNumber(n)) }
func (f frame) ReturnString(s string)    { f.Push(lua.LString(s)) }
func (f frame) ReturnInt(n int64)        { f.Push(lua.LNumber(n)) }
func (f frame) Position() string         { return strings.TrimSuffix(f.Where(1), ":") }

func (f frame) CheckKind(n int, kind nk.Kind) nk.Value {
	f.CheckType(n, luaTypes[kind])
	return f.Arg(n)
}

func (f frame) Return(v any) {
	converted, err := Convert(f.LState, v)
	if err != nil {
		f.RaiseError("error decoding JSON: %s", err)
	}
	f.Push(converted)
}

func (f frame) Invoke(fn nk.Value, args ...any) nk.Value {
	f.Push(Unwrap(fn))
	for _, arg := range args {
		f.Return(arg)
	}
	f.Call(len(args), 1)
	defer f.Pop(1)
	return f.Arg(-1)
}

func (f frame) Throw(e *fault.Error) {
	f.Return([]any{e.Message, int(e.Code)})
	f.Error(f.Get(-1), 0)
}
