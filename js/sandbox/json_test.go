package sandbox

import (
	"encoding/json"
	"testing"

	"github.com/dop251/goja"
)

// FuzzJSONReader compares JSONReader with goja's parser.
func FuzzJSONReader(f *testing.F) {
	for _, text := range []string{` -0 `, `1e999`, `[[],{ },[null, -0.5e1 ,"]"]]`, `"é\ud800\n"`, "\"\xff\"",
		`{"b":1,"2":{"é":true},"b":2,"":false}`, `{"__proto__":{"a":1}}`} {
		f.Add(text)
	}
	rt := goja.New()
	compare, _ := rt.RunString(`(text, value) => {
		const show = x => JSON.stringify(x, (_, v) => typeof v == "number" ? v + " " + 1 / v : v);
		return show(value) === show(JSON.parse(text));
	}`)
	same, _ := goja.AssertFunction(compare)
	f.Fuzz(func(t *testing.T, text string) {
		if r := (JSONReader{Runtime: rt, Tokens: []byte(text)}); json.Valid(r.Tokens) {
			if ok, err := same(nil, rt.ToValue(text), r.Read(len(text))); err != nil || !ok.ToBoolean() {
				t.Errorf("%q is read differently: %v", text, err)
			}
		}
	})
}
