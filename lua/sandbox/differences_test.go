package sandbox

import (
	"os"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
)

// TestDeliberateDifferences checks the intentional deviations from Lua 5.1 that
// docs/reference/script-languages.md lists for Nakama compatibility.
func TestDeliberateDifferences(t *testing.T) {
	expectPrinted(t, [][2]string{
		{`print(1737201600123456, "id" .. 2^53, 2^63, -0, 0/0)`,
			"1737201600123456\tid9007199254740992\t9.2233720368548e+18\t0\tnan"},
		{`local f = function(n) return n < 2 and 1 or n * f(n - 1) end print(f(4))`, "24"},
		{`print(#setmetatable({}, {__len = function() return 3 end}), #{1, nil, 3, nil})`, "3\t3"},
		{`print(pcall(function() error(404) end))`, "false\t404"},
		{`print(tonumber("-ff", 16), tonumber(nil, 16), table.remove({}))`, "-255\tnil\tnil"},
		{`print(("ab cd"):gmatch("^%a+")(), ("a\0b"):match("%a\0(.)"), ("a"):gsub("a", "5%"))`, "ab\tb\t5%\t1"},
	})
}

// TestGoto checks that goto closes the upvalues of exactly the locals that go out of scope.
func TestGoto(t *testing.T) {
	expectPrinted(t, [][2]string{
		{`local n = 0 local function add() n = n + 1 end
			for i = 1, 4 do if i == 2 then goto continue end add() ::continue:: end print(n)`, "3"},
		{`local t, i = {}, 0 ::again:: local x = i t[i] = function() return x + i end
			i = i + 1 if i < 2 then goto again end print(t[0](), t[1]())`, "2\t3"},
		{`local t = {} for i in next, {1, 2} do do local x = i t[i] = function() return x end goto done end
			local y ::done:: end print(t[1](), t[2]())`, "1\t2"},
		{`local o = {} function o:f(...) local n = 1 local get = function() return n end
			for i = 1, 2 do for j = 1, 2 do goto out end end ::out:: n = 2 print(get()) end o:f()`, "2"},
	})
}

func TestListBeyondArrayPart(t *testing.T) {
	s := host.New(nil)
	list := s.CreateTable(arrayMax, 0)
	list.RawSetInt(arrayMax-1, lua.LNumber(0))
	s.SetGlobal("t", list)
	limits := small
	limits.Bytes = 1 << 30
	got, err := run(t, s, `local n = #t t[#t + 1] = 1 t[#t + 1] = 2 table.insert(t, 3) table.insert(t, n, 9)
		return table.remove(t, n + 1) .. " " .. #t - n .. " " .. table.concat(t, "", n)`, limits)
	if err != nil || got.String() != "0 3 9123" {
		t.Error(got, err)
	}
}

func TestLinkedVersion(t *testing.T) {
	if text, err := os.ReadFile("../../go.mod"); !strings.Contains(string(text), "/gopher-lua v1.1.2\n") {
		t.Errorf("gopher-lua has changed: compare the go:linkname declarations in operators.go with its source, "+
			"run lua/difftest with 100,000 programs, and update this test (%v)", err)
	}
}

// BenchmarkLoops compares simple loops in the sandbox and in unmodified gopher-lua. Run the "plain" sub-benchmarks in a
// separate process, because the sandbox replaces VM operators for the whole process.
func BenchmarkLoops(b *testing.B) {
	for name, body := range map[string]string{"arithmetic": `n = n / 2 + i * 3 - 1`, "concat": `n = s .. i .. ":"`,
		"checksum": `n = (n * 31 + string.byte(s, 2)) % 1000000007`, "table": `t[i] = n + 1 n = t[#t]`} {
		source := `local n, s, t = 0, "abc", {} for i = 1, 1000 do ` + body + ` end`
		b.Run("plain/"+name, func(b *testing.B) {
			l := lua.NewState()
			l.SetContext(b.Context()) // Nakama also runs scripts with a context
			f, err := l.LoadString(source)
			for err == nil && b.Loop() {
				err = l.CallByParam(lua.P{Fn: f, Protect: true})
			}
			if err != nil {
				b.Fatal(err)
			}
		})
		b.Run("sandbox/"+name, func(b *testing.B) {
			s := host.New(nil)
			p, err := compile.Module(name, source)
			for err == nil && b.Loop() {
				_, err = s.Run(b.Context(), small, s.Load(p), 0)
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	}
}
