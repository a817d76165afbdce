package sandbox

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
)

var small = Limits{Time: 30 * time.Second, Steps: 20_000_000, Bytes: 16 << 20}

var host = NewHost(time.Now)

// run runs a Lua snippet that returns one value.
func run(t testing.TB, s *State, source string, limits Limits) (lua.LValue, error) {
	t.Helper()
	p, err := compile.Module("test.lua", source)
	if err != nil {
		return nil, err
	}
	all, err := s.Run(t.Context(), limits, s.Load(p), 1)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// TestLibraries checks the reimplemented library functions against the Lua 5.1 manual.
func TestLibraries(t *testing.T) {
	s := host.New(nil)
	for _, x := range [][2]string{
		{`return ("ab"):rep(3)`, "ababab"},
		{`return ("x"):rep(-1) .. "."`, "."},
		{`return (("hello world"):gsub("o", "0"))`, "hell0 w0rld"},
		{`return (("hello"):gsub("", "-"))`, "-h-e-l-l-o-"},
		{`return (("abc"):gsub("%w", "%0%0", 2))`, "aabbc"},
		{`return (("$name is $age"):gsub("%$(%w+)", {name="Ann", age=7}))`, "Ann is 7"},
		{`return (("a b"):gsub("%w", function(c) if c == "a" then return c:upper() end end))`, "A b"},
		{`return (("a,b"):gsub(",", "%%"))`, "a%b"},
		{`return select(2, ("aaa"):gsub("a", ""))`, "3"},
		{`local t = {} for k, v in ("a=1, b=2"):gmatch("(%w)=(%w)") do t[#t + 1] = v .. k end
			return table.concat(t, " ")`, "1a 2b"},
		{`return table.concat({1, 2, "x"}, "-", 2, 3)`, "2-x"},
		{`return table.concat({})`, ""},
		{`return ("a.b"):find(".", 2, true)`, "2"},
		{`return ("abc"):find("b", -1) == nil`, "true"},
		{`return (("key=value"):match("=(.*)"))`, "value"},
		{`return ("%5.1f|%s|%03d"):format(2.25, "x", 7)`, "  2.2|x|007"},
		{`local t = {3, 1, 2} table.sort(t) return table.concat(t)`, "123"},
		{`local t = {3, 1, 2} table.sort(t, function(a, b) return a > b end) return table.concat(t)`, "321"},
		{`local t = {"a", "c"} table.insert(t, 2, "b") table.remove(t, 1) return table.concat(t)`, "bc"},
		{`local f = coroutine.wrap(function(a) local b = coroutine.yield(a + 1) return b * 2 end)
			return f(1) + f(5)`, "12"},
		{`return "a" .. 1 .. "b" .. 2 .. "c" .. 3 .. "d" .. 4 .. "e" .. 5 .. "f"`, "a1b2c3d4e5f"},
		{`return 0` + strings.Repeat(" .. 1", 150), "0" + strings.Repeat("1", 150)},
		{`local function two() return "a", "b" end return two() .. two()`, "aa"},
		{`return (function(...) return "x" .. ... end)("a", "b")`, "xa"},
		{`return type(1 .. setmetatable({}, {__concat = function() return {} end}))`, "table"},
		{`local t = setmetatable({}, {__concat = function(a, b) return b end}) return 1 .. t .. 2 .. 3`, "123"},
		{`local t = {["a" .. 1] = "b" .. 2} return t.a1 .. #("x" .. "y")`, "b22"},
		{"\ufeffreturn 1", "1"},
		{`return type(os.time())`, "number"},
		{`local found = "" for _, name in ipairs{"io", "debug", "load", "loadstring", "loadfile", "dofile", "require",
			"module", "package", "getfenv", "setfenv", "newproxy", "collectgarbage", "channel", "_printregs"} do
			if _G[name] then found = found .. name end end
			return found .. type(os.exit or os.getenv or os.remove or ("").dump or string.dump)`, "nil"},
	} {
		if got, err := run(t, s, x[0], small); err != nil || got.String() != x[1] {
			t.Errorf("%s\ngot  %v, %v\nwant %s", x[0], got, err, x[1])
		}
	}
}

// TestContained checks that scripts are stopped soon after exceeding a limit.
func TestContained(t *testing.T) {
	quick := Limits{Time: 100 * time.Millisecond, Steps: 1 << 40, Bytes: 16 << 20}
	for _, x := range []struct {
		what, source string
		want         error
	}{
		{"an endless loop", `while true do end`, ErrTime},
		{"one of many steps", `for i = 1, 1e9 do end`, ErrSteps},
		{"one in pcall", `while true do pcall(function() while true do end end) end`, ErrTime},
		{"one in a coroutine", `coroutine.wrap(function() while true do end end)()`, ErrTime},
		{"one in a coroutine in pcall", `while true do pcall(coroutine.wrap(function()
			while true do end end)) end`, ErrTime},
		{"a table that grows", `local t = {} while true do t[#t + 1] = {} end`, ErrMemory},
		{"tables with a far element", `local t = {} for i = 1, 1e6 do t[i] = {[1000000] = 1} end`, ErrMemory},
		{"far elements", `local t = {} for i = 2e6, 1e9 do t[i] = true end`, ErrMemory},
		{"long strings", `local s, t = ("x"):rep(1e6), {} while true do t[#t + 1] = s .. #t end`, ErrMemory},
		{"arguments that grow", `local function f(...) return f(("x"):rep(1e6), ...) end f()`, ErrMemory},
		{"texts in a closure", `local f = function() end while true do
			local g, s = f, ("x"):rep(1e5) f = function() return g, s end end`, ErrMemory},
		{"coroutines without end", `local t = {} while true do t[#t + 1] =
			coroutine.create(function() end) end`, ErrMemory},
		{"a pattern", `(("a"):rep(1e4)):find((".-"):rep(20) .. "x")`, ErrTime},
		{"matches without end", `while true do (("a"):rep(1e5)):gsub("a", "b") end`, ErrTime},
		{"sorting", `local t = {} for i = 1, 1e5 do t[i] = i % 7 end while true do table.sort(t) end`, ErrTime},
		{"inserting in front", `local t = {} while true do table.insert(t, 1, 1) end`, ErrTime},
	} {
		limits := quick
		if x.want == ErrSteps {
			limits.Steps, limits.Time = 1_000_000, time.Minute
		}
		if x.want == ErrMemory {
			limits.Time, limits.Bytes = time.Minute, 4<<20
		}
		s := host.New(nil)
		s.SetBaseline()
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		began := time.Now()
		_, err := run(t, s, x.source, limits)
		runtime.ReadMemStats(&after)
		took, grew := time.Since(began), int64(after.HeapSys)-int64(before.HeapSys)
		t.Logf("%-30s %-40v %6d ms, heap grew by %d MiB", x.what, err, took.Milliseconds(), grew>>20)
		if !errors.Is(err, x.want) || !s.Spoiled() || x.want != ErrTime && !s.OverBudget() {
			t.Errorf("%s: %v, want %v", x.what, err, x.want)
		}
		if grew > 256<<20 {
			t.Errorf("%s: the heap grew by %d MiB", x.what, grew>>20)
		}
	}
}

// TestErrors checks that stack overflows and oversized values cause ordinary errors.
func TestErrors(t *testing.T) {
	s := host.New(nil)
	for _, x := range [][2]string{
		{`local function f() return 1 + f() end f()`, "stack overflow"},
		{`local s = ("x"):rep(3e6) s = s .. s .. s`, "a string of"},
		{`local s = ("x"):rep(6e5) s = ` + strings.Repeat("s..", 30) + `s`, "a string of"},
		{"local a\nreturn 'x' .. a", "test.lua:2: cannot perform concat operation between string and nil"},
		{`return ("x"):rep(1e9)`, "a string has at most"},
		{`return ("%999d"):format(1)`, "width or precision too long"},
		{`local t = {} for i = 1, 100 do t[i] = ("x"):rep(1e5) end return table.concat(t)`, "a string of"},
		{`return (("x"):rep(1e4)):gsub("x", ("y"):rep(1e4))`, "a string of"},
		{`return unpack({}, 1, 1e9)`, "too many results"},
		{`return ("a"):find("[")`, "malformed pattern"},
		{`local a = nil; a.b = 1`, "test.lua:1:"},
		{"local a\nif a != 1 then end", `test.lua:2: Invalid token near "!"`},
		{"if a then\nb()", "test.lua:2: syntax error at the end of the file"},
		{`return nosuch()`, "attempt to call"},
		{`error("mine")`, "test.lua:1: mine"},
		// An error with the text "stack overflow" must not be treated as a real overflow, since a player could supply
		// that text.
		{`error("stack overflow")`, "test.lua:1: stack overflow"},
		{"return " + strings.Repeat("{", 50_000), "syntax error"},
		{"return " + strings.Repeat("- ", 50_000) + "1", "nested too deep"},
		{"return " + strings.Repeat("(", 50_000) + "1" + strings.Repeat(")", 50_000) + " .. '' .. nosuch", ""},
	} {
		source, want := x[0], x[1]
		_, err := run(t, s, source, small)
		if want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%.80s\ngot  %.200v\nwant %s", source, err, want)
		}
		much := strings.HasPrefix(want, "a string")
		if strings.HasPrefix(want, "test.lua") && s.OverBudget() || much && !s.OverBudget() {
			t.Errorf("%.80s has overreached: %v", source, !much)
		}
		if s.Spoiled() {
			t.Fatalf("%.80s has spoiled the state", source)
		}
	}
}

// TestSlowLane checks that long-running and waiting calls let other calls run.
func TestSlowLane(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	p, err := compile.Module("test.lua", `while true do end`)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	for range 4 * runtime.GOMAXPROCS(0) {
		go func() {
			s := host.New(nil)
			_, err := s.Run(ctx, Limits{Time: time.Minute, Steps: 1 << 50, Bytes: 1 << 30}, s.Load(p), 0)
			ended <- err
		}()
	}
	if v, err := run(t, host.New(nil), `for i = 1, 2e5 do end return 7`, small); err != nil || v.String() != "7" {
		t.Errorf("%v, %v", v, err)
	}
	s := host.New(nil)
	s.SetGlobal("wait", s.NewFunction(func(*lua.LState) int {
		s.Wait(func() { stop(); <-ended })
		return 0
	}))
	if _, err := run(t, s, `for i = 1, 2e5 do end wait() return 1`, small); err != nil {
		t.Error(err)
	}
	for range 4*runtime.GOMAXPROCS(0) - 1 {
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}
}

// TestWaiting checks that a long-running call gives up its turn on the CPU while it waits. A timeout during the wait
// must not count as excessive CPU use.
func TestWaiting(t *testing.T) {
	s := host.New(nil)
	s.SetGlobal("wait", s.NewFunction(func(*lua.LState) int {
		if !s.turn.Held() {
			t.Error("it computed outside of the slow lane")
		}
		s.Wait(func() {
			if s.turn.Held() {
				t.Error("it waits in the slow lane")
			}
			s.budget.timer.Begin(t.Context(), Limits{}, host.cpu) // no time is left
		})
		return 0
	}))
	_, err := run(t, s, `for i = 1, 2e5 do end wait() while true do end`,
		Limits{Time: time.Minute, Steps: 1 << 40, Bytes: 1 << 30})
	if !errors.Is(err, ErrTime) || s.OverBudget() {
		t.Errorf("%v; overreached: %v", err, s.OverBudget())
	}
}

// TestFailedCoroutine checks that later calls do not run inside a failed coroutine.
func TestFailedCoroutine(t *testing.T) {
	s := host.New(nil)
	if _, err := run(t, s, `coroutine.wrap(function() error("x") end)()`, small); err == nil {
		t.Error("no error")
	}
	if v, err := run(t, s, `return coroutine.running()`, small); v != lua.LNil {
		t.Errorf("%v, %v", v, err)
	}
}

// TestKept checks that a Lua state is marked to be discarded when many short calls together exceed its memory limit.
func TestKept(t *testing.T) {
	s := host.New(nil)
	s.SetBaseline()
	for calls := 0; !s.Spoiled(); calls++ {
		if calls*100_000 > 3*small.Bytes {
			t.Fatalf("it is kept after %d calls", calls)
		}
		_, _ = run(t, s, `G = G or {} G[#G + 1] = ("x"):rep(1e5) return 1`, small)
	}
}

// TestCallContext checks that the context from CallContext is done when the Lua call times out or is cancelled.
func TestCallContext(t *testing.T) {
	s := host.New(nil)
	s.SetGlobal("wait", s.NewFunction(func(*lua.LState) int {
		<-s.CallContext().Done()
		return 0
	}))
	if _, err := run(t, s, `wait()`, Limits{Time: 20 * time.Millisecond, Steps: 1000}); !errors.Is(err, ErrTime) {
		t.Error(err)
	}
	s = host.New(nil)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	p, err := compile.Module("test.lua", `while true do end`)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Run(ctx, small, s.Load(p), 0); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func BenchmarkRun(b *testing.B) {
	for name, source := range map[string]string{"echo": `return 1`,
		"loop": `local n = 0 for i = 1, 1000 do n = n + i % 7 end return n`} {
		s := host.New(nil)
		p, err := compile.Module(name, source)
		if err != nil {
			b.Fatal(err)
		}
		fn := s.Load(p)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for range b.N {
				if _, err := s.Run(context.Background(), small, fn, 1); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
