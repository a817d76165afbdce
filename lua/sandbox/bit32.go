package sandbox

import (
	"math"
	"math/bits"

	lua "github.com/yuin/gopher-lua"
)

// openBits adds Lua 5.2's bit32 library, which Nakama also provides.
func (s *State) openBits() {
	of := func(f func(*lua.LState) uint32) lua.LGFunction {
		return func(l *lua.LState) int {
			return pushNumber(l, float64(f(l)))
		}
	}
	fold := func(all uint32, with func(a, b uint32) uint32) func(*lua.LState) uint32 {
		return func(l *lua.LState) uint32 {
			x := all
			for i := 1; l.Get(i) != lua.LNil; i++ { // a nil ends the arguments, as on Nakama
				x = with(x, word(l, i))
			}
			return x
		}
	}
	by := func(move func(x uint32, n int) uint32) lua.LGFunction {
		return of(func(l *lua.LState) uint32 {
			return move(word(l, 1), int(checkNumber(l, 2)))
		})
	}
	and := fold(math.MaxUint32, func(a, b uint32) uint32 { return a & b })
	s.SetGlobal("bit32", s.SetFuncs(s.CreateTable(0, 12), map[string]lua.LGFunction{
		"band": of(and),
		"bor":  of(fold(0, func(a, b uint32) uint32 { return a | b })),
		"bxor": of(fold(0, func(a, b uint32) uint32 { return a ^ b })),
		"bnot": of(func(l *lua.LState) uint32 { return ^word(l, 1) }),
		"btest": func(l *lua.LState) int {
			return returning(l, lua.LBool(and(l) != 0))
		},
		"lshift":  by(shift),
		"rshift":  by(func(x uint32, n int) uint32 { return shift(x, -n) }),
		"lrotate": by(bits.RotateLeft32),
		"rrotate": by(func(x uint32, n int) uint32 { return bits.RotateLeft32(x, -n) }),
		"arshift": by(func(x uint32, n int) uint32 {
			if n < 0 {
				return shift(x, -n)
			}
			return uint32(int32(x) >> n)
		}),
		"extract": of(func(l *lua.LState) uint32 {
			at, mask := bitField(l, 2)
			return word(l, 1) & mask >> at
		}),
		"replace": of(func(l *lua.LState) uint32 {
			at, mask := bitField(l, 3)
			return word(l, 1)&^mask | word(l, 2)<<at&mask
		}),
	}))
}

// word returns the Lua argument at the given position as a 32-bit integer, modulo 2^32.
func word(l *lua.LState, argument int) uint32 {
	n := checkNumber(l, argument)
	if math.Abs(n) >= 1<<63 {
		n = math.Mod(n, 1<<32)
	}
	return uint32(truncate(n))
}

// shift shifts to the left, or to the right if n is below 0.
func shift(x uint32, n int) uint32 {
	if n < 0 {
		return x >> uint(-n)
	}
	return x << n
}

// bitField reads a bit offset and a width from two arguments, and returns the offset and mask.
func bitField(l *lua.LState, argument int) (at int, mask uint32) {
	at, width := checkInt(l, argument), optInt(l, argument+1, 1)
	if at < 0 || width < 1 || width > 32-at {
		l.RaiseError("trying to access non-existent bits")
	}
	return at, (1<<width - 1) << at
}
