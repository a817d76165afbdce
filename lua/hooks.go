package lua

import (
	"fmt"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Tree implements script.VM.
func (vm) Tree(v nk.Value) (any, error) {
	if v.Kind == nk.KindNil {
		return nil, nil
	}
	return hookFromLua(v.Native.(glua.LValue), 0, new(hook.ValuesMax))
}

var errHookTable = fmt.Errorf("a table has more than %d values, or is nested deeper than %d",
	hook.ValuesMax, hook.DepthMax)

func hookToLua(l *glua.LState, v any) glua.LValue {
	switch v := v.(type) {
	case string:
		return glua.LString(v)
	case bool:
		return glua.LBool(v)
	case int:
		return glua.LNumber(v)
	case int64:
		return glua.LNumber(v)
	case float64:
		return glua.LNumber(v)
	case []any:
		t := l.CreateTable(len(v), 0)
		for i := range v {
			t.RawSetInt(i+1, hookToLua(l, v[i]))
		}
		return t
	case map[string]any:
		t := l.CreateTable(0, len(v))
		for name, value := range v {
			t.RawSetString(name, hookToLua(l, value))
		}
		return t
	}
	return glua.LNil
}

// hookFromLua converts a hook's result to Go values. The left argument counts down how many more
// values the result may contain.
func hookFromLua(v glua.LValue, depth int, left *int) (_ any, err error) {
	if *left--; *left < 0 || depth > hook.DepthMax {
		return nil, errHookTable
	}
	switch v := v.(type) {
	case *glua.LNilType:
		return nil, nil
	case glua.LString:
		return string(v), nil
	case glua.LBool:
		return bool(v), nil
	case glua.LNumber:
		return float64(v), nil
	case *glua.LTable:
		var all []any
		for i, n := 1, v.MaxN(); i <= n && err == nil; i++ {
			all = append(all, nil)
			all[i-1], err = hookFromLua(v.RawGetInt(i), depth+1, left)
		}
		if all != nil {
			return all, err
		}
		t := map[string]any{}
		v.ForEach(func(name, value glua.LValue) {
			if err == nil {
				t[name.String()], err = hookFromLua(value, depth+1, left)
			}
		})
		return t, err
	}
	return nil, fmt.Errorf("a request cannot contain a %s", v.Type())
}
