package sandbox

import (
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// coroutines wraps gopher-lua's coroutine library. A coroutine stored in a module variable can
// outlive the call that created it, so the coroutine's work counts against the limits of whichever
// call resumes it.
type coroutines struct{ plainCreate, plainResume lua.LGFunction }

func (s *State) openCoroutines(t *lua.LTable, originals map[string]lua.LGFunction) {
	c := coroutines{withLuaBody(originals["coroutine.create"]),
		withAdjustedValues(originals["coroutine.resume"])}
	s.SetFuncs(t, map[string]lua.LGFunction{"create": c.create, "resume": c.resume, "wrap": c.wrap,
		"status": func(l *lua.LState) int {
			return returning(l, lua.LString(statusOf(l, l.CheckThread(1))))
		}})
}

func statusOf(l, co *lua.LState) string {
	switch {
	case co.Dead:
		return "dead"
	case co == l:
		return "running"
	case co.Parent != nil: // co has resumed another coroutine, or is running in another call
		return "normal"
	}
	return "suspended"
}

func (c coroutines) create(l *lua.LState) int {
	// Detach the context while creating the coroutine. Otherwise gopher-lua would derive a context
	// from this call's budget, and use it when the coroutine ends.
	defer l.SetContext(l.RemoveContext())
	c.plainCreate(l)
	// Push the function onto the coroutine's stack, so that memory scans find it before the
	// coroutine has started.
	l.Get(-1).(*lua.LState).Push(l.Get(1))
	return 1
}

func (c coroutines) resume(l *lua.LState) int {
	s, co := Of(l), l.CheckThread(1)
	s.beforeResume(co)
	if status := statusOf(l, co); status != "suspended" {
		return returning(l, lua.LFalse, lua.LString("cannot resume "+status+" coroutine"))
	}
	co.G = l.G
	co.SetContext(&s.budget)
	// Limit checks use CurrentThread, so restore it even after a panic.
	defer func() { l.G.CurrentThread = l }()
	return c.plainResume(l)
}

func (c coroutines) wrap(l *lua.LState) int {
	c.create(l)
	l.Push(l.NewClosure(func(l *lua.LState) int {
		l.Insert(l.Get(lua.UpvalueIndex(1)), 1)
		results := c.resume(l)
		if l.Get(-results) == lua.LFalse {
			raiseAt(l, l.Get(-1), 1)
		}
		return results - 1
	}, l.Get(-1)))
	return 1
}

// The wrappers below correct how gopher-lua passes values into and out of coroutines.

// withLuaBody makes coroutine.create reject Go functions. A coroutine with a Go function as its
// body would never return to the code that resumed it.
func withLuaBody(create lua.LGFunction) lua.LGFunction {
	return func(l *lua.LState) int {
		if l.CheckFunction(1).IsG {
			l.ArgError(1, "Lua function expected")
		}
		return create(l)
	}
}

// withAdjustedValues wraps coroutine.resume to pass exactly as many values as the coroutine
// expects, such as two for "local a, b = coroutine.yield()". Without this padding, gopher-lua
// leaves an invalid register instead of nil for each missing value.
func withAdjustedValues(resume lua.LGFunction) lua.LGFunction {
	return func(l *lua.LState) int {
		if frame := frameOf(l.CheckThread(1)); frame != nil {
			if expected := instructionOf(frame).C() - 1; expected != lua.MultRet {
				l.SetTop(1 + expected)
			}
		}
		return resume(l)
	}
}

// withResumableBody turns a tail call from a coroutine's body to a Go function into an ordinary
// call. Otherwise "return coroutine.yield()" would leave no frame to resume. The result is the
// same, because a return instruction follows every tail call.
func withResumableBody(tailCall handler) handler {
	return func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int {
		if l.Parent != nil && *frameCaller.of(frameOf(l)) == nil {
			_, registers := activation(l)
			if f, ok := registers[i.A()].(*lua.LFunction); !ok || f.IsG {
				return handlers[lua.OP_CALL](l, i, baseFrame)
			}
		}
		return tailCall(l, i, baseFrame)
	}
}
