package compile

import (
	"cmp"
	"errors"
	"math"

	lua "github.com/yuin/gopher-lua"
)

// patch fixes gopher-lua's mistakes in a function's bytecode. It only overwrites instructions, and
// never inserts or removes any.
func (r *rewriter) patch(f *lua.FunctionProto) error {
	if len(f.DbgUpvalues) > math.MaxUint8 {
		return errors.New("function has more than 255 upvalues")
	}
	r.fillPlaceholders(f)
	for pc := range f.Code {
		if i := Instruction(f.Code[pc]); i.Op() == lua.OP_FORPREP &&
			(i.jump() < 0 || Instruction(f.Code[pc+1+i.jump()]).Op() != lua.OP_FORLOOP) {
			return errors.New("control structure too long") // the jump offset has overflowed
		}
	}
	patchLists(f.Code)
	if f.IsVarArg != 0 {
		// Give vararg functions a spare register. gopher-lua drops the last register in a tail
		// call, and without a spare, the dropped register could hold the implicit "arg" table.
		f.NumUsedRegisters++
	}
	for i, call := range f.DbgCalls {
		f.DbgCalls[i].Name = cmp.Or(call.Name, "?") // an empty name crashes stack traces
	}
	return nil
}

// patchLists fixes the batch numbers in OP_SETLIST instructions, which store a table constructor's
// list items 50 at a time. gopher-lua gets them wrong in three ways:
//   - It stores a full batch again after each keyed field.
//   - It reuses a full batch's number for the results of a call that follows.
//   - It writes 0 for a number that is too large for the operand and needs an extra word.
func patchLists(code []uint32) {
	var batches [math.MaxUint8 + 1]int // batches stored so far, indexed by the table's register
	for pc := 0; pc < len(code); pc++ {
		switch i := Instruction(code[pc]); i.Op() {
		case lua.OP_NEWTABLE:
			batches[i.A()] = 0
		case lua.OP_SETLIST:
			at, before := pc, Instruction(code[pc-1])
			if i.C() == 0 {
				pc++
			}
			keyed := before.Op() == lua.OP_SETTABLE || before.Op() == lua.OP_SETTABLEKS
			if keyed && before.A() == i.A() && i.B() == lua.FieldsPerFlush {
				nop := encode(lua.OP_NOP, 0, 0, 0)
				code[at], code[pc] = nop, nop
			} else if batches[i.A()]++; batches[i.A()] > operandMax {
				pc = at + 1
				code[at], code[pc] = encode(lua.OP_SETLIST, i.A(), i.B(), 0), uint32(batches[i.A()])
			} else {
				code[pc] = encode(lua.OP_SETLIST, i.A(), i.B(), batches[i.A()])
			}
		}
	}
}
