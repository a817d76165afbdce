package sandbox

import (
	"fmt"
	"slices"
	"testing"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
)

// expectPrinted runs each Lua snippet in a new state and checks the last line that it prints.
func expectPrinted(t *testing.T, cases [][2]string) {
	t.Helper()
	for _, x := range cases {
		var got string
		s := host.New(func(text string) { got = text })
		s.SetGlobal("crash", s.NewFunction(func(*lua.LState) int { panic(fmt.Errorf("crash")) }))
		if _, err := run(t, s, x[0], small); err != nil || got != x[1] {
			t.Errorf("%s\ngot  %q, %v\nwant %q", x[0], got, err, x[1])
		}
	}
}

// TestAssignments checks that a multiple assignment, such as "a, b = b, a", evaluates all values before it assigns any.
func TestAssignments(t *testing.T) {
	expectPrinted(t, [][2]string{
		{`local a, b = 1, 2 a, b = b, a print(a, b)`, "2\t1"},
		{`local a, b = 0, 1 for i = 1, 10 do a, b = b, a + b end print(a)`, "55"},
		{`local t, v = {x = 1}, 2 t.x, v = v, t.x print(t.x, v)`, "2\t1"},
		{`local i, a = 3, {} i, a[i] = i + 1, 20 print(i, a[3], a[4])`, "4\t20\tnil"},
		{`local t = {} local old = t t.x, t = 1, {} print(old.x, t.x)`, "1\tnil"},
		{`local t = {} local old = t t, t.x = {}, 1 print(old.x, t.x)`, "1\tnil"},
		{`local t, i, j = {1, 2}, 1, 2 t[i], t[j] = t[j], t[i] print(t[1], t[2])`, "2\t1"},
		{`local a, b = 1, 2 g = 3; (function() a, b, g = g, a, b end)() print(a, b, g)`, "3\t1\t2"},
		{`local a, b, c = 1, 2, 3 a, b, c = c print(a, b, c)`, "3\tnil\tnil"},
		{`local a, b, n a, b = 1, 2, (function() n = 3 end)() print(a, b, n)`, "1\t2\t3"},
		{`local a, b, c = 1 c, a, b = a, unpack{7, 8, 9} print(a, b, c)`, "7\t8\t1"},
		{`local a, b = 1, 2 a, b = (unpack{7, 8}) print(a, b)`, "7\tnil"},
		{`(function(...) local t, a, b = {} t[...], a, b = 0, ... print(t[5], a, b) end)(5, 6)`, "0\t5\t6"},
		{`local a, b = false, 2 a, b = a or b, a and b print(a, b)`, "2\tfalse"},
		{`local a, b = "a", "b" a, b = a .. b, b .. a print(a, b)`, "ab\tba"},
		{`local a, b = 1, 2 a, b = function() a, b = b, 5 end, 3 a() print(a, b)`, "3\t5"},
		{`local s, t = "", {} local function f(x, v) s = s .. x return v, 0 end
			f(1, t)[f(2, "a")], f(3, t)[f(4, "b")] = f(5, 1), f(6, 2) print(s, t.a, t.b)`, "123456\t1\t2"},
		{"print(select(2, pcall(function() local a, t\na,\nt.x =\n1, 2 end)):match('^.-:%d+'))", "test.lua:3"},
		{"print(select(2, pcall(function() local a, b\na, b = 1,\na + 1 end)):match('^.-:%d+'))", "test.lua:3"},
	})
}

// TestMembersInAssignments checks that reads of context fields are still detected in assignments that the compiler
// rewrites.
func TestMembersInAssignments(t *testing.T) {
	for source, want := range map[string]compile.Members{
		`return function(c) local a, b a, b = c.x, c.y end`: {"x", "y"},
		`return function(c) c.vars.a, g = 1, 2 end`:         {"vars"},
		`return function(c) g, h = 1, c end`:                nil,
	} {
		p, err := compile.Module("test.lua", source)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := p.Members(&lua.LFunction{Proto: p.Proto().FunctionPrototypes[0]})
		if !slices.Equal(got, want) || (got == nil) != (want == nil) {
			t.Errorf("%s\nneeds %#v, want %#v", source, got, want)
		}
	}
}

// TestCaughtErrors checks closures after a Lua error has been caught. A captured local that is still in scope must
// remain shared with the closure. A captured local of a function that the error unwound must keep its last value.
func TestCaughtErrors(t *testing.T) {
	var cases [][2]string
	for _, fail := range []string{`error("x")`, `error({})`, `local _ = nil + 1`, `("x"):rep({})`, `crash()`,
		`pcall(error) error("x")`, `pcall(type, 1) error("x")`, `xpcall(error, error) error("x")`,
		`coroutine.wrap(function() error("x") end)()`,
		`table.sort({1, 2}, error)`, `local function f() return 1 + f() end f()`,
		`local function f() assert(pcall(f)) end f()`, `unpack({}, 1, 1e5)`,
	} {
		for _, catch := range []string{`pcall(f)`, `xpcall(f, function(e) return e end)`, `xpcall(error, f)`,
			`pcall(function() pcall(f) error("y") end)`} {
			body := `local total, get, set = 0 local function add(n) total = total + n end add(1)
				local function f() local own = 5 get, set = function() return own end, function(v) own = v end
					own = 6; ` + fail + ` end
				local ok = ` + catch + ` add(10) total = total + 100 add(1000)
				local a, b, c, d, e, g, h, i = 0, 0, 0, 0, 0, 0, 0, 0
				local kept = get() set(7) print(ok, total, kept, get(), a + b + c + d + e + g + h + i)`
			const want = "false\t1111\t6\t7\t0"
			cases = append(cases, [2]string{body, want},
				[2]string{`coroutine.wrap(function() ` + body + ` end)()`, want},
				[2]string{`assert(pcall(function() ` + body + ` end))`, want})
		}
	}
	expectPrinted(t, append(cases, [][2]string{
		{`print(pcall(function(...) return ... end, 1, nil, 3))`, "true\t1\tnil\t3"},
		{`print(pcall(function() error("x") end))`, "false\ttest.lua:1: x"},
		{`print(pcall(nil))`, "false\tattempt to call a nil value"},
		{`print(pcall(setmetatable({}, {__call = function(_, a) return a end}), 1))`, "true\t1"},
		{`print(xpcall(function(...) return 1, 2, ... end, print, 3))`, "true\t1\t2"},
		{`print(xpcall(function() error({7}) end, function(e) return e[1], 8 end))`, "false\t7"},
		{`print(coroutine.wrap(function() return pcall(type, 1) end)())`, "true\tnumber"},
		{`local f = coroutine.wrap(function() error("x") end) pcall(f) print(pcall(f))`,
			"false\tcannot resume dead coroutine"},
		{`local get coroutine.resume(coroutine.create(function() local x = 4 get = function() return x end
			pcall(error, "x") x = 5 error("y") end)) print(get())`, "5"},
	}...))
}

// TestYieldAcrossGo checks that a yield across a Go call fails as in Lua 5.1, and that other yields work.
func TestYieldAcrossGo(t *testing.T) {
	const refused = "false\ttest.lua:1: attempt to yield across metamethod/C-call boundary"
	in := func(body string) string {
		return `local yield = coroutine.yield print(coroutine.resume(coroutine.create(function() ` + body + ` end)))`
	}
	expectPrinted(t, [][2]string{
		{`coroutine.wrap(function() print(pcall(coroutine.yield, 1)) end)()`, refused},
		{in(`return xpcall(function() yield() end, function(e) return e end)`), "true\t" + refused},
		{in(`table.sort({1, 2}, function() yield() end)`), refused},
		{in(`return setmetatable({}, {__index = function() return yield() end}).x`), refused},
		{in(`for _ in function() yield() end do end`), refused},
		{in(`pcall(error) local function f() return yield(1) end f()`), "true\t1"},
		{in(`setmetatable({}, {__call = function() yield(1) end})()`), "true\t1"},
		{in(`return pcall(coroutine.wrap(function() yield(1) end))`), "true\ttrue\t1"},
	})
}

func BenchmarkPcall(b *testing.B) {
	limits := small
	limits.Steps, limits.Time = 1<<40, 4*small.Time
	source := fmt.Sprintf(`local function f(x) return x end for i = 1, %d do pcall(f, 1) end`, b.N)
	if _, err := run(b, host.New(nil), source, limits); err != nil {
		b.Fatal(err)
	}
}
