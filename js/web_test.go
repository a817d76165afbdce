package js_test

import "testing"

// The expected values come from the WHATWG and W3C standards.
func TestWebGlobals(t *testing.T) {
	const uuid = `/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/`
	const notIntegers = "TypeError: crypto.getRandomValues needs a typed array of integers"
	for _, c := range []struct{ body, want string }{
		{`const a = new Uint32Array(64); return crypto.getRandomValues(a) === a && new Set(a).size > 60`, "true"},
		{`const all = new Uint8Array(40); crypto.getRandomValues(all.subarray(20));
		  return [all.subarray(0, 20).some(Boolean), all.some(Boolean)]`, "false,true"},
		{`return crypto.getRandomValues(new BigInt64Array(0)).length`, "0"},
		{`crypto.getRandomValues(new Float32Array(1))`, notIntegers},
		{`crypto.getRandomValues([1])`, notIntegers},
		{`crypto.getRandomValues()`, notIntegers},
		{`crypto.getRandomValues(new Uint16Array(32769))`,
			"TypeError: crypto.getRandomValues fills at most 65536 bytes, not 65538"},
		{`return ` + uuid + `.test(crypto.randomUUID())`, "true"},
		{`const before = Date.now(); return performance.timeOrigin + performance.now() >= before`, "true"},
		{`const a = {m: new Map([[1, [2]]]), s: new Set([3]), d: new Date(4), b: Uint8Array.of(5)}; a.self = a;
		  const c = structuredClone(a); a.m.get(1).pop(); a.b[0] = 0;
		  return [c !== a, c.self === c, c.m.get(1), [...c.s], +c.d, c.b]`, "true,true,2,3,4,5"},
		{`const c = structuredClone(new class { n = 1; f() {} }); return [c.n, typeof c.f]`, "1,undefined"},
		{`const c = structuredClone(JSON.parse('{"__proto__": {"x": 1}}')); return [Object.keys(c), c.x > 0]`,
			"__proto__,false"},
		{`return structuredClone(new RangeError("far"))`, "RangeError: far"},
		{`try { structuredClone({f() {}}) } catch (e) { return e.name }`, "DataCloneError"},
		{`let o = []; for (let i = 0; i < 5000; i++) o = [o]; return structuredClone(o).length`, "1"},
	} {
		code := `try { return String((() => {` + c.body + `})()) } catch (e) { return String(e) }`
		if got := start(t, rpc(code)).Call("f", ""); got != c.want {
			t.Errorf("%s: got %.200s, want %s", c.body, got, c.want)
		}
	}
}
