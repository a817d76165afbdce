package value

import (
	"encoding/json"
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
		strings.Repeat("[", 200) + strings.Repeat("]", 200): "nested",
		strings.Repeat("[", 11_000):                         "nested",
		"[" + strings.Repeat("{},", valuesMax) + "1]":       "more than 50000 values",
	} {
		if _, err := FromJSON(l, []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %s", text, err, want)
		}
	}
	itself := l.NewTable()
	itself.RawSetString("me", itself)
	for _, v := range []lua.LValue{itself, l.NewFunction(nil), lua.LNumber(math.NaN())} {
		if _, err := AppendJSON(nil, v, 1000, true); err == nil {
			t.Errorf("%v has JSON", v)
		}
	}
}

// FuzzJSON compares the decoder and the encoding of strings with encoding/json.
func FuzzJSON(f *testing.F) {
	for _, text := range []string{``, ` 1`, `1e999`, `[[],{ },[null, -0.5e1 ,"]"]]`, `"<\ud800\n"`, "\"\xff\"", `{"a"}`,
		`{"a":1,"b":{"c":true},"a":2}`, `{"a":1,"a":null,"b":2,"a":3}`, `{"a":null,"":false}`, "<", ">", "&"} {
		f.Add(text)
	}
	l := lua.NewState()
	defer l.Close()
	f.Fuzz(func(t *testing.T, text string) {
		quoted, _ := json.Marshal(text)
		if got, _ := AppendJSON(nil, lua.LString(text), 1, true); string(got) != string(quoted) {
			t.Errorf("%s, want %s", got, quoted)
		}
		var want any
		wantErr := json.Unmarshal([]byte(text), &want)
		got, err := FromJSON(l, []byte(text))
		lenient := strings.HasPrefix(text, "\ufeff") || strings.TrimSpace(text) != text
		if wantErr == nil && err != errDepth && (err != nil || !equals(got, want)) ||
			wantErr != nil && err == nil && !lenient {
			t.Errorf("%q: %v, %v, want %v, %v", text, got, err, want, wantErr)
		}
	})
}

// equals compares a Lua value with decoded JSON. Iterating over a table must visit each member once.
func equals(v lua.LValue, want any) bool {
	members := map[lua.LValue]any{}
	switch want := want.(type) {
	case nil:
		return v == lua.LNil
	case bool:
		return v == lua.LBool(want)
	case float64:
		return v == lua.LNumber(want)
	case string:
		return v == lua.LString(want)
	case []any:
		for i, m := range want {
			members[lua.LNumber(i+1)] = m
		}
	case map[string]any:
		for name, m := range want {
			members[lua.LString(name)] = m
		}
	}
	t := v.(*lua.LTable)
	for key, m := t.Next(lua.LNil); key != lua.LNil; key, m = t.Next(key) {
		if !equals(m, members[key]) {
			return false
		}
		delete(members, key)
	}
	for _, missing := range members {
		if missing != nil {
			return false
		}
	}
	return true
}
