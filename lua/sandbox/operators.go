package sandbox

import (
	"unsafe"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/number"
)

// Some of gopher-lua's VM instructions give wrong results:
//   - Arithmetic reads "010" as octal, and % and ^ round differently from Lua 5.1.
//   - A "for" loop rejects numeric strings.
//   - The # operator stops counting at arrayMax.
//   - The ".." operator formats numbers like Go and has no size limit.
//
// This file replaces their entries in the VM's dispatch table. Compiling them as function calls
// instead would slow down every loop.
//
// The Go compiler cannot check the types of the three go:linkname declarations below.
// TestLinkedVersion fails when gopher-lua is upgraded, as a reminder to check them by hand.

//go:linkname handlers github.com/yuin/gopher-lua.jumpTable
var handlers [lua.OP_NOP + 1]handler

//go:linkname setValue github.com/yuin/gopher-lua.(*registry).Set
func setValue(stack unsafe.Pointer, index int, v lua.LValue)

//go:linkname setNumber github.com/yuin/gopher-lua.(*registry).SetNumber
func setNumber(stack unsafe.Pointer, index int, n float64)

// A handler executes one VM instruction. It returns 0 to continue with the next instruction.
type handler func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int

// replaceOperators installs the corrected instructions in gopher-lua's dispatch table. The table is
// process-wide, so no Lua state may be running.
func replaceOperators() {
	for op := lua.OP_ADD; op <= lua.OP_UNM; op++ {
		handlers[op] = arithmetic
	}
	handlers[lua.OP_CONCAT] = concatenate
	handlers[lua.OP_LEN] = withLongLists(handlers[lua.OP_LEN])
	handlers[lua.OP_FORPREP] = withNumericStrings(handlers[lua.OP_FORPREP])
	handlers[lua.OP_TAILCALL] = withResumableBody(handlers[lua.OP_TAILCALL])
	for _, op := range []int{lua.OP_SETTABLE, lua.OP_SETTABLEKS} {
		handlers[op] = withPlainMembers(handlers[op])
	}
}

// withPlainMembers speeds up the assignment to a string key of a table without a metatable.
func withPlainMembers(store handler) handler {
	return func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int {
		function, registers := activation(l)
		t, isTable := registers[i.A()].(*lua.LTable)
		key := operand(function, registers, i.B())
		if _, isText := key.(lua.LString); !isText || !isTable || t.Metatable != lua.LNil {
			return store(l, i, baseFrame)
		}
		SetMember(t, key, operand(function, registers, i.C()))
		return 0
	}
}

// destination returns the register stack and the index at which a VM instruction stores its result.
func destination(l *lua.LState, i instruction) (stack unsafe.Pointer, index int) {
	return *threadStack.of(unsafe.Pointer(l)), *frameBase.of(frameOf(l)) + i.A()
}

var arithmeticEvents = [...]string{lua.OP_ADD: "__add", lua.OP_SUB: "__sub", lua.OP_MUL: "__mul",
	lua.OP_DIV: "__div", lua.OP_MOD: "__mod", lua.OP_POW: "__pow", lua.OP_UNM: "__unm"}

func arithmetic(l *lua.LState, i instruction, _ unsafe.Pointer) int {
	function, registers := activation(l)
	stack, index := destination(l, i)
	left := operand(function, registers, i.B())
	right := left
	if i.Op() != lua.OP_UNM {
		right = operand(function, registers, i.C())
	}
	x, leftOK := left.(lua.LNumber)
	y, rightOK := right.(lua.LNumber)
	a, b := float64(x), float64(y)
	if !leftOK || !rightOK {
		a, leftOK = toNumber(l, left)
		if b, rightOK = toNumber(l, right); !leftOK || !rightOK {
			setValue(stack, index, callOperator(l, arithmeticEvents[i.Op()], left, right))
			return 0
		}
	}
	switch i.Op() {
	case lua.OP_ADD:
		a += b
	case lua.OP_SUB:
		a -= b
	case lua.OP_MUL:
		a *= b
	case lua.OP_DIV:
		a /= b
	case lua.OP_MOD:
		a = number.Mod(a, b)
	case lua.OP_POW:
		a = number.Pow(a, b)
	case lua.OP_UNM:
		a = -a
	}
	setNumber(stack, index, a)
	return 0
}

// callOperator calls the named metamethod, such as __add, of the left operand or else of the right
// one.
func callOperator(l *lua.LState, event string, left, right lua.LValue) lua.LValue {
	metamethod := l.GetMetaField(left, event)
	if metamethod == lua.LNil {
		metamethod = l.GetMetaField(right, event)
	}
	switch {
	case metamethod != lua.LNil:
	case event == "__unm":
		l.RaiseError("cannot negate a %s value", left.Type())
	default:
		l.RaiseError("cannot perform %s operation between %s and %s", event[2:], left.Type(),
			right.Type())
	}
	return callForValue(l, metamethod, left, right)
}

func withLongLists(plain handler) handler {
	return func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int {
		_, registers := activation(l)
		t, ok := registers[i.B()].(*lua.LTable)
		if !ok || t.Metatable != lua.LNil && l.GetMetaField(t, "__len") != lua.LNil {
			return plain(l, i, baseFrame)
		}
		stack, index := destination(l, i)
		setNumber(stack, index, float64(listLength(t)))
		return 0
	}
}

func withNumericStrings(plain handler) handler {
	return func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int {
		_, registers := activation(l)
		for r := i.A(); r < i.A()+3; r++ { // the for loop's start, limit and step
			if _, isString := registers[r].(lua.LString); !isString {
				continue
			}
			if n, ok := toNumber(l, registers[r]); ok {
				registers[r] = lua.LNumber(n)
			}
		}
		return plain(l, i, baseFrame)
	}
}
