// Package value converts Lua values to and from JSON and a lossless binary format. JSON follows
// Nakama: a table with the keys 1, 2, 3 and so on is an array, and every other table, including an
// empty one, is an object. Integers are written without a fraction.
package value

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// depthMax limits nesting, which also catches cyclic tables.
const depthMax = 100

var errDepth = fmt.Errorf("arrays and objects are nested deeper than %d, or in themselves",
	depthMax)

// AppendJSON appends a value as JSON, and fails if the output exceeds the given size. If strict is
// set, a function is an error. Otherwise a function is encoded as a string, as on Nakama. The
// string omits the function's address, so that a job that is rerun makes identical requests.
func AppendJSON(b []byte, v lua.LValue, most int, strict bool) ([]byte, error) {
	w := writer{b: b, most: most, functions: !strict}
	err := w.write(v, 0)
	return w.b, err
}

type writer struct {
	b         []byte
	most      int
	functions bool
}

func (w *writer) write(v lua.LValue, depth int) error {
	if len(w.b) > w.most {
		return fmt.Errorf("the JSON has more than %d bytes", w.most)
	}
	switch v := v.(type) {
	case *lua.LNilType:
		w.b = append(w.b, "null"...)
	case lua.LBool:
		w.b = strconv.AppendBool(w.b, bool(v))
	case lua.LNumber:
		return w.number(float64(v))
	case lua.LString:
		w.b = jsonscan.AppendMarshaled(w.b, string(v))
	case *lua.LTable:
		if depth == depthMax {
			return errDepth
		}
		if n := v.MaxN(); n > 0 {
			return w.array(v, n, depth+1)
		}
		return w.object(v, depth+1)
	default:
		if w.functions && v.Type() == lua.LTFunction {
			w.b = append(w.b, `"function"`...)
			return nil
		}
		return fmt.Errorf("a %s has no JSON", v.Type())
	}
	return nil
}

func (w *writer) number(n float64) error {
	const whole = 1 << 63
	switch {
	case math.IsNaN(n):
		return fmt.Errorf("the number %v has no JSON", n)
	case math.IsInf(n, 0): // Nakama's math.huge is the largest finite number, so games store it
		return w.number(math.Copysign(math.MaxFloat64, n))
	case n == math.Trunc(n) && math.Abs(n) < whole:
		w.b = strconv.AppendInt(w.b, int64(n), 10)
	default:
		text, _ := json.Marshal(n) // a finite number always encodes
		w.b = append(w.b, text...)
	}
	return nil
}

func (w *writer) array(t *lua.LTable, n, depth int) error {
	w.b = append(w.b, '[')
	for i := 1; i <= n; i++ {
		if i > 1 {
			w.b = append(w.b, ',')
		}
		if err := w.write(t.RawGetInt(i), depth); err != nil {
			return err
		}
	}
	w.b = append(w.b, ']')
	return nil
}

type member struct {
	key   string
	value lua.LValue
}

func sortedMembers(all []member, t *lua.LTable) []member {
	t.ForEach(func(key, value lua.LValue) { all = append(all, member{key.String(), value}) })
	slices.SortFunc(all, func(a, b member) int { return strings.Compare(a.key, b.key) })
	return all
}

// object writes a Lua table as a JSON object with sorted keys.
func (w *writer) object(t *lua.LTable, depth int) error {
	all := sortedMembers(make([]member, 0, 12), t)
	w.b = append(w.b, '{')
	for i, m := range all {
		if i > 0 {
			w.b = append(w.b, ',')
		}
		w.b = append(jsonscan.AppendMarshaled(w.b, m.key), ':')
		if err := w.write(m.value, depth); err != nil {
			return err
		}
	}
	w.b = append(w.b, '}')
	return nil
}
