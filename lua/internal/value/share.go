package value

import (
	"math"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/share"
)

// Share writes a value as a shared part, by the rules of a strict AppendJSON.
func Share(w *share.Writer, v lua.LValue) {
	switch v := v.(type) {
	case *lua.LNilType:
		w.Null()
	case lua.LBool:
		w.Bool(bool(v))
	case lua.LNumber:
		w.Number(min(max(float64(v), -math.MaxFloat64), math.MaxFloat64))
	case lua.LString:
		w.Text(string(v))
	case *lua.LTable:
		if n := v.MaxN(); n > 0 {
			w.Array(v)
			for i := 1; i <= n && w.Index(i); i++ {
				Share(w, v.RawGetInt(i))
			}
		} else {
			w.Object(v)
			// Unlike ForEach, Next has the same order in each tick, which keeps patches small.
			for k, x := v.Next(lua.LNil); k != lua.LNil && w.Key(k.String()); k, x = v.Next(k) {
				if Share(w, x); k.Type() != lua.LTString {
					w.CheckKeys()
				}
			}
		}
		w.End()
	default:
		w.Fail(" is a %s, which JSON cannot hold", v.Type())
	}
}
