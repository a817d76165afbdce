package nk_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/js/nk"
)

// meter is a sandbox that only counts the work that is charged to it.
type meter struct {
	binding.Sandbox
	steps int
}

func (m *meter) Spend(steps int) { m.steps += steps }
func (m *meter) ClaimMemory()    {}

// evaluate returns the value of a script as a string, or the error that it throws. Besides nk, the script can call
// encode, with a limit of 10,000 bytes, and decode. It has no server.
func evaluate(source string) (result string, steps int) {
	rt, m := goja.New(), new(meter)
	vm := binding.New(rt, m, nil, new(nk.Host))
	_ = rt.Set("nk", vm.Object())
	_ = rt.Set("decode", func(text string) (goja.Value, error) { return vm.ToValue(nk.JSON(text)) })
	_ = rt.Set("encode", func(v goja.Value) (string, error) {
		text, err := vm.EncodeJSON(vm.Wrap(v), 10_000, true)
		return string(text), err
	})
	v, err := rt.RunString(source)
	if err != nil {
		return err.Error(), m.steps
	}
	return v.String(), m.steps
}

func TestConversions(t *testing.T) {
	for _, tc := range []struct{ source, want string }{
		{`encode({b: [], a: null, c: undefined, d: [, 1.5], e: 10n})`,
			`{"a":null,"b":[],"c":null,"d":[null,1.5],"e":10}`},
		{`encode([new Set("a"), new Map([[1, 2]]), new Int8Array(1)])`, `[["a"],[[1,2]],[0]]`},
		{`encode([new Date(0), new Date(NaN)])`, `["1970-01-01T00:00:00Z",null]`},
		{`encode([new class { a = 1; method() {} }, Object.create(null), {get a() { return 2 }}])`,
			`[{"a":1},{},{"a":2}]`},
		{`var o = decode('{"__proto__": {"admin": 1}}'); o.admin + encode(o)`, `undefined{"__proto__":{"admin":1}}`},
		{`JSON.parse = null; var a = decode(' {"a": [true]} ').a; a.push(2); encode(a)`, `[true,2]`},
		{`decode("[1")`, "unexpected end"},
		{`decode("[".repeat(101) + "]".repeat(101))`, "more than 100 levels"},
		{`encode(decode("[".repeat(100) + "]".repeat(100))).length`, "200"},

		{`var o = {}; o.a = o.b = o; encode(o)`, "contains itself"},
		{`var f = () => ({get a() { return f() }}); encode(f())`, "more than 100 levels"},
		{`var o = []; for (var i = 0; i < 90; i++) o = [o, o]; encode(o)`, "more than 10000 bytes"},
		{`var s = new Set; s[Symbol.iterator] = function*() { for (;;) yield 1 }; encode(s)`, "more than 10000 bytes"},
		{`encode(new Array(1e6))`, "more than 10000 bytes"},
		{`encode(new Array(4e9))`, "an array has 4000000000 elements"},
		{`nk.storageRead(new Array(4e9))`, "an array has 4000000000 elements"},
		{`encode({get a() { throw new RangeError("mine") }})`, "RangeError: mine"},
		{`var p = Proxy.revocable({}, {}); p.revoke(); encode([p.proxy])`, "cannot hold a Proxy"},
		{`encode({a: 1 / 0})`, "cannot hold the number Infinity"},
		{`encode([Symbol()])`, "cannot hold a function or a symbol"},
		{`var o = {}; Object.defineProperty(o, "key", {get: nk.storageRead.bind(nk, [o])}); o.key`, "16 deep"},
		{`for (var i = 0; i < 20; i++) try { nk.md5Hash() } catch (e) {}; nk.base16Encode("a")`, "61"},
		{`nk.storageRead(new Proxy([], {}))`, "TypeError: expects a plain object"},
		{`nk.event("e", new Float32Array(1e6))`, "TypeError: expects a plain object"},
		{`nk.event("e", new String("text"))`, "TypeError: expects a plain object"},

		{`nk.binaryToString(new Uint8Array([96, 97, 98, 99]).subarray(1, 3)) + "."`, "ab."},
		{`nk.storageRead([{collection: "c", key: "k", userId: 1}])`,
			"userId to be string (argument 1 of storageRead)"},
		{`nk.getSatori()`, "GoError: nk.getSatori does not exist: Throng does not connect to Satori"},
		{`[typeof nk.registerRpc, typeof nk.md5_hash, nk.md5Hash === nk.md5Hash]`, "undefined,undefined,true"},
		{`({...nk}).md5Hash.name`, "md5Hash"},
	} {
		if got, steps := evaluate(tc.source); !strings.Contains(got, tc.want) || steps > 30_000 {
			t.Errorf("%s\ngot %.200s after %d steps, want %s", tc.source, got, steps, tc.want)
		}
	}
}

// FuzzJSON checks that decoding and encoding JSON preserves its meaning.
func FuzzJSON(f *testing.F) {
	f.Add(` {"a": [1e3, -0.5, null, true, {}], "__proto__": "\u00e9\n", "": [[]], "a": 2}`)
	f.Add(`"\ud800"`)
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ToValidUTF8(text, "?")
		vm := binding.New(goja.New(), new(meter), nil, new(nk.Host))
		v, err := vm.DecodeJSON(text)
		var want, got any
		if json.Unmarshal([]byte(text), &want) != nil || err != nil && strings.Contains(err.Error(), "levels") {
			return
		}
		out, err := vm.EncodeJSON(v, nk.StringBytesMax, true)
		if err != nil || json.Unmarshal(out, &got) != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %s, %v", out, err)
		}
	})
}
