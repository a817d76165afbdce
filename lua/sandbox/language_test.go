package sandbox

import (
	"fmt"
	"slices"
	"testing"

	lua "github.com/yuin/gopher-lua"
)

// expectPrinted runs texts, each in a new state, and compares the last line that they print.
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

// TestAssignments: all is evaluated before anything is assigned.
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

// TestMembersInAssignments: temporaries hide no use of a first argument.
func TestMembersInAssignments(t *testing.T) {
	for source, want := range map[string]Members{
		`return function(c) local a, b a, b = c.x, c.y end`: {"x", "y"},
		`return function(c) c.vars.a, g = 1, 2 end`:         {"vars"},
		`return function(c) g, h = 1, c end`:                nil,
	} {
		p, err := Compile("test.lua", source)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.members[p.proto.FunctionPrototypes[0]]; !slices.Equal(got, want) || (got == nil) != (want == nil) {
			t.Errorf("%s\nneeds %#v, want %#v", source, got, want)
		}
	}
}
