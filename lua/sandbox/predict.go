package sandbox

import lua "github.com/yuin/gopher-lua"

// ProfileOf scans fn's bytecode to predict whether fn writes module variables, and returns a
// Profile with that prediction. It must not be called while any Lua call is in progress.
func (h *Shared) ProfileOf(fn *lua.LFunction) *Profile {
	x := predictor{seen: make(map[lua.LValue]bool), mutators: make(map[lua.LValue]bool)}
	globals := h.root.G.Global
	x.mutators[globals.RawGetString("rawset")] = true
	for _, name := range []string{"insert", "remove", "sort"} {
		x.mutators[x.field(globals.RawGetString("table"), lua.LString(name))] = true
	}
	delete(x.mutators, lua.LNil)
	for x.reach(fn); len(x.todo) > 0; x.todo = x.todo[1:] {
		var upvalues []lua.LValue
		for _, u := range x.todo[0].Upvalues {
			upvalues = append(upvalues, u.Value())
		}
		x.scan(x.todo[0].Proto, globals, upvalues)
	}
	p := NewProfile()
	p.writes.Store(x.writes)
	return p
}

// predictor scans bytecode for writes to module variables, so that a function can take the write
// lock from its first call, even if it rarely writes. The scan ignores jumps and does not follow
// values passed as arguments, so it can miss a write. A missed write is still memory safe, because
// the VM takes the write lock just before the write (see barrier.go).
//
// For each register the scan tracks the shared value in it. LNil stands for an unknown shared
// value, and Go's nil for a value that is not shared.
type predictor struct {
	mutators map[lua.LValue]bool // library functions that change their first argument
	seen     map[lua.LValue]bool
	todo     []*lua.LFunction
	writes   bool
}

// reach queues v to have its bytecode scanned for writes, if v is a Lua function. It returns v.
func (x *predictor) reach(v lua.LValue) lua.LValue {
	if fn, ok := v.(*lua.LFunction); ok && !fn.IsG && !x.seen[v] {
		x.seen[v], x.todo = true, append(x.todo, fn)
	}
	return v
}

func (x *predictor) field(object, key lua.LValue) lua.LValue {
	t, ok := object.(*lua.LTable)
	switch {
	case object == nil:
		return nil
	case ok && key != nil && key != lua.LNil:
		return x.reach(t.RawGet(key))
	case ok && !x.seen[t]: // the key is unknown, so any function in the table may be called
		x.seen[t] = true
		t.ForEach(func(_, v lua.LValue) { x.reach(v) })
	}
	return lua.LNil
}

func (x *predictor) scan(proto *lua.FunctionProto, globals *lua.LTable, upvalues []lua.LValue) {
	fn, r := &lua.LFunction{Proto: proto}, make([]lua.LValue, 257)
	for pc := 0; pc < len(proto.Code); pc++ {
		switch i := instruction(proto.Code[pc]); i.Op() {
		case lua.OP_MOVE, lua.OP_MOVEN:
			r[i.A()] = r[i.B()]
		case lua.OP_GETUPVAL:
			r[i.A()] = x.reach(upvalues[i.B()])
		case lua.OP_GETGLOBAL:
			r[i.A()] = x.field(globals, proto.Constants[i.Bx()])
		case lua.OP_GETTABLE, lua.OP_GETTABLEKS, lua.OP_SELF:
			r[i.A()] = x.field(r[i.B()], operand(fn, r, i.C()))
		case lua.OP_SETGLOBAL:
			x.writes = true
		case lua.OP_SETUPVAL:
			x.writes = x.writes || upvalues[i.B()] != nil
		case lua.OP_SETTABLE, lua.OP_SETTABLEKS:
			x.writes = x.writes || r[i.A()] != nil
		case lua.OP_CALL, lua.OP_TAILCALL:
			x.writes = x.writes || x.mutators[r[i.A()]] && r[i.A()+1] != nil
			clear(r[i.A():])
		case lua.OP_CLOSURE: // this instruction is followed by one word per upvalue
			inner := proto.FunctionPrototypes[i.Bx()]
			captured := make([]lua.LValue, inner.NumUpvalues)
			for n := range captured {
				if pc++; instruction(proto.Code[pc]).Op() == lua.OP_GETUPVAL {
					captured[n] = upvalues[instruction(proto.Code[pc]).B()]
				}
			}
			x.scan(inner, globals, captured)
			r[i.A()] = nil
		case lua.OP_EQ, lua.OP_LT, lua.OP_LE, lua.OP_TEST, lua.OP_JMP, lua.OP_NOP, lua.OP_CLOSE,
			lua.OP_RETURN:
		case lua.OP_SETLIST:
			if clear(r[i.A():]); i.C() == 0 {
				pc++
			}
		case lua.OP_LOADNIL:
			clear(r[i.A():max(i.A(), i.B()+1)])
		case lua.OP_VARARG, lua.OP_FORPREP:
			clear(r[i.A():])
		default:
			r[i.A()] = nil
		}
	}
}
