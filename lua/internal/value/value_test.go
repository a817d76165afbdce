package value

import (
	"math"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"
)

// TestJSON converts JSON to Lua values and back. The output must have sorted object keys.
func TestJSON(t *testing.T) {
	l := lua.NewState()
	defer l.Close()
	for text, want := range map[string]string{
		`{"b":[1,2.5,true,"é\n"],"a":{}}`: `{"a":{},"b":[1,2.5,true,"é\n"]}`,
		`[1,null,3]`:                      `[1,null,3]`,
		` 9007199254740991 `:              `9007199254740991`,
		"\ufeff[1]\r\n":                   `[1]`,
		`[]`:                              `{}`,
	} {
		v, err := FromJSON(l, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := AppendJSON(nil, v, 1000, true); err != nil || string(got) != want {
			t.Errorf("%s is written as %s, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		`{"a":1} x`: "unexpected data", `[`: "EOF", `{"a":}`: "invalid", "[1,\n2,\n// x\n3]": "(line 3)",
		strings.Repeat("[", 200): "nested", "[" + strings.Repeat("{},", valuesMax) + "1]": "more than 50000 values",
	} {
		if _, err := FromJSON(l, []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %s", text, err, want)
		}
	}
	itself := l.NewTable()
	itself.RawSetString("me", itself)
	for _, v := range []lua.LValue{itself, l.NewFunction(nil), lua.LNumber(math.Inf(1))} {
		if _, err := AppendJSON(nil, v, 1000, true); err == nil {
			t.Errorf("%v has JSON", v)
		}
	}
}
