package value

import (
	"math"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/share"
)

// Share writes a value as a shared part, like AppendJSON. What JSON cannot hold becomes null.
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
			// Sorted keys keep patches small. Next would also visit every key that was deleted.
			all := sortedMembers(make([]member, 0, 12), v)
			for i, m := range all {
				if i > 0 && all[i-1].key == m.key { // such as -1 and "-1"
					w.CheckKeys()
				}
				if w.Key(m.key) {
					Share(w, m.value)
				}
			}
		}
		w.End()
	default:
		w.Warn(" is a %s, which players get as null", v.Type())
		w.Null()
	}
}
