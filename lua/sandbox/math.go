package sandbox

import (
	"math"
	"math/rand/v2"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/number"
)

const radiansPerDegree = math.Pi / 180

var mathFunctions = map[string]lua.LGFunction{
	"abs": unary(math.Abs), "ceil": unary(math.Ceil), "floor": unary(math.Floor),
	"sin": unary(math.Sin), "cos": unary(math.Cos), "tan": unary(math.Tan),
	"asin": unary(math.Asin), "acos": unary(math.Acos), "atan": unary(math.Atan),
	"sinh": unary(math.Sinh), "cosh": unary(math.Cosh), "tanh": unary(math.Tanh),
	"exp": unary(number.Exp), "log": unary(number.Log), "log10": unary(number.Log10),
	"sqrt": unary(math.Sqrt), "pow": binary(number.Pow), "atan2": binary(math.Atan2),
	"fmod": binary(math.Mod), "mod": binary(math.Mod), "modf": modf, "frexp": frexp,

	"deg":   unary(func(x float64) float64 { return x / radiansPerDegree }),
	"rad":   unary(func(x float64) float64 { return x * radiansPerDegree }),
	"ldexp": binary(func(x, e float64) float64 { return math.Ldexp(x, int(int32(truncate(e)))) }),
	"max":   extreme(1),
	"min":   extreme(-1),

	"random": method((*State).random), "randomseed": method((*State).seed),
}

// openMath sets the contents of the math library.
func (s *State) openMath(t *lua.LTable) {
	t.RawSetString("pi", lua.LNumber(math.Pi))
	t.RawSetString("huge", lua.LNumber(math.Inf(1)))
	s.SetFuncs(t, mathFunctions)
}

func unary(f func(float64) float64) lua.LGFunction {
	return func(l *lua.LState) int { return pushNumber(l, f(checkNumber(l, 1))) }
}

func binary(f func(x, y float64) float64) lua.LGFunction {
	return func(l *lua.LState) int { return pushNumber(l, f(checkNumber(l, 1), checkNumber(l, 2))) }
}

// extreme returns the implementation of math.max if sign is 1, or of math.min if sign is -1.
func extreme(sign float64) lua.LGFunction {
	return func(l *lua.LState) int {
		best := checkNumber(l, 1)
		for i := 2; i <= l.GetTop(); i++ {
			if n := checkNumber(l, i); sign*n > sign*best {
				best = n
			}
		}
		return pushNumber(l, best)
	}
}

func modf(l *lua.LState) int {
	whole, fraction := math.Modf(checkNumber(l, 1))
	if math.IsInf(whole, 0) {
		fraction = 0
	}
	return pushNumber(l, whole) + pushNumber(l, fraction)
}

func frexp(l *lua.LState) int {
	fraction, exponent := math.Frexp(checkNumber(l, 1))
	return pushNumber(l, fraction) + pushNumber(l, exponent)
}

// randomSource returns the source of math.random. A seed from math.randomseed lasts only until the
// current RPC or callback returns. The Lua state may next serve another player, whose random
// numbers must not be predictable.
func (s *State) randomSource() rand.Source {
	if seeded := s.budget.seeded; seeded != nil {
		return seeded
	}
	return &s.Dice
}

func (s *State) seed(l *lua.LState) int {
	s.budget.seeded = rand.NewPCG(uint64(int64(checkNumber(l, 1))), 0)
	return 0
}

func (s *State) random(l *lua.LState) int {
	d := s.randomSource()
	last := min(l.GetTop(), 2)
	if last == 0 {
		return returning(l, lua.LNumber(rand.New(d).Float64()))
	}
	from, to := int64(1), int64(checkNumber(l, last))
	if last == 2 {
		from = int64(checkNumber(l, 1))
	}
	if from > to || to-from+1 <= 0 { // the second test catches overflow
		l.ArgError(last, "interval is empty")
	}
	return returning(l, lua.LNumber(from+rand.New(d).Int64N(to-from+1)))
}
