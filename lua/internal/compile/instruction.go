package compile

import lua "github.com/yuin/gopher-lua"

// Instruction is one 32-bit instruction of gopher-lua's bytecode: 6 bits of opcode, then the
// operands A, C and B.
type Instruction uint32

const operandMax = 1<<9 - 1 // the largest value of operand B or C

func encode(op, a, b, c int) uint32 { return uint32(op<<26 | a<<18 | c<<9 | b) }

// Op returns the opcode.
func (i Instruction) Op() int { return int(i >> 26) }

// A returns the operand A, which is usually the destination register.
func (i Instruction) A() int { return int(i >> 18 & 0xff) }

// B returns the operand B.
func (i Instruction) B() int { return int(i & operandMax) }

// C returns the operand C.
func (i Instruction) C() int { return int(i >> 9 & operandMax) }

// Bx returns C and B as one unsigned operand.
func (i Instruction) Bx() int { return int(i & (1<<18 - 1)) }

func (i Instruction) jump() int { return i.Bx() - (1<<17 - 1) }

// Loops reports whether the instruction begins another iteration of a loop.
func (i Instruction) Loops() bool {
	return i.Op() == lua.OP_FORLOOP || i.Op() == lua.OP_TFORLOOP ||
		i.Op() == lua.OP_JMP && i.jump() < 0
}
