package sandbox

import (
	"testing"

	lua "github.com/yuin/gopher-lua"
	"pgregory.net/rapid"
)

// TestSetMember checks that SetMember and RawSet produce the same contents and iteration order.
func TestSetMember(t *testing.T) {
	l := lua.NewState()
	defer l.Close()
	keys := rapid.SampledFrom([]lua.LValue{lua.LString("a"), lua.LString("b"), lua.LString(""), lua.LTrue})
	values := rapid.SampledFrom([]lua.LValue{lua.LNil, lua.LFalse, lua.LNumber(1)})
	rapid.Check(t, func(t *rapid.T) {
		got, want := NewObject(l, rapid.IntRange(0, 2).Draw(t, "size")), l.NewTable()
		for range 12 {
			key, v := keys.Draw(t, "key"), values.Draw(t, "value")
			if want.RawSet(key, v); key.Type() == lua.LTString {
				SetMember(got, key, v)
			} else {
				got.RawSet(key, v)
			}
			for at, more := lua.LNil, true; more; more = at != lua.LNil {
				gotKey, gotValue := got.Next(at)
				if at, v = want.Next(at); gotKey != at || gotValue != v {
					t.Fatalf("%v = %v, want %v = %v", gotKey, gotValue, at, v)
				}
			}
		}
	})
}
