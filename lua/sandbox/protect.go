package sandbox

import (
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// This file fixes how upvalues are closed after an error. Under pcall, gopher-lua closes all of the
// thread's upvalues, so closures are detached from locals that are still in scope. Under xpcall it
// closes none, so closures see reused registers. We disable the closing on error, and make the
// protected call close only the upvalues of the frames that it unwinds.

// openProtected replaces pcall, xpcall and coroutine.yield.
func (s *State) openProtected() {
	p := protector{s.callClosing}
	s.SetFuncs(s.G.Global, map[string]lua.LGFunction{"pcall": p.pcall, "xpcall": p.xpcall})
	s.SetFuncs(s.G.Global.RawGetString(lua.CoroutineLibName).(*lua.LTable),
		map[string]lua.LGFunction{"yield": yield})
}

// Try calls a function as pcall does, and returns its error value, or nil if it succeeds.
func Try(l *lua.LState, fn *lua.LFunction, args ...lua.LValue) (failure lua.LValue) {
	l.Push(l.NewFunction(protector{Of(l).callClosing}.pcall))
	l.Push(fn)
	l.Call(1+push(l, args), 2)
	defer l.Pop(2)
	if l.Get(-2) == lua.LTrue {
		return nil
	}
	return l.Get(-1)
}

type protector struct{ callClosing *lua.LFunction }

func (p protector) pcall(l *lua.LState) int {
	if f := l.CheckAny(1); f.Type() != lua.LTFunction && l.GetMetaField(f, "__call") == lua.LNil {
		l.Push(lua.LFalse)
		l.Push(lua.LString("attempt to call a " + f.Type().String() + " value"))
		return 2
	}
	l.Insert(lua.LBool(p.call(l, lua.MultRet)), 1)
	return l.GetTop()
}

// xpcall implements Lua's xpcall. Unlike Lua 5.1, it calls the error handler after unwinding the
// stack, so that the handler can run even after a stack overflow. Scripts cannot inspect the stack,
// so they see no difference.
func (p protector) xpcall(l *lua.LState) int {
	handler := l.CheckFunction(2)
	l.SetTop(1)
	ok := p.call(l, lua.MultRet)
	if !ok {
		l.Insert(handler, 1)
		p.call(l, 1)
	}
	l.Insert(lua.LBool(ok), 1)
	return l.GetTop()
}

// call makes a protected call of the function and arguments on the Lua stack. It leaves either the
// results or the error on the stack.
func (p protector) call(l *lua.LState, results int) (ok bool) {
	l.Insert(p.callClosing, 1)
	keeps := keepsUpvalues.of(unsafe.Pointer(l))
	before := *keeps
	*keeps = true
	err := l.PCall(l.GetTop()-1, results, nil)
	*keeps = before // restore the flag, which every PCall clears, even a nested one
	if err == nil {
		return true
	}
	l.Push(err.(*lua.ApiError).Object)
	return false
}

// callClosing calls its first argument with the remaining arguments, and then closes that call's
// upvalues, even on error. It must run inside PCall. Closing an upvalue copies its value from a
// register, and PCall wipes the registers before it returns.
func callClosing(l *lua.LState) int {
	defer closeUpvalues(l, *frameBase.of(frameOf(l)))
	l.Call(l.GetTop()-1, lua.MultRet)
	return l.GetTop()
}

// yield implements coroutine.yield. It raises an error if the yield would cross a Go function's
// frame, because gopher-lua would corrupt the coroutine.
func yield(l *lua.LState) int {
	if l.Parent != nil && calledThroughGo(l) {
		l.RaiseError("attempt to yield across metamethod/C-call boundary")
	}
	return -1
}
