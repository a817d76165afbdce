package sandbox_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/js/sandbox"
)

// small has a time limit that even a busy machine does not reach.
var small = limit.Limits{Time: time.Minute, Steps: 2_000_000, Bytes: 2 << 20}

// load returns a function that runs the body under the given limits, always in the same VM.
func load(t testing.TB, vm *sandbox.VM, top, body string) func(limit.Limits) (string, error) {
	t.Helper()
	p, err := sandbox.Compile("test.js", top+";(function () {\n"+body+"\n})", nil)
	if err != nil {
		t.Fatal(err)
	}
	var f goja.Callable
	if err := vm.Run(t.Context(), limit.Limits{Time: time.Minute, Steps: 1e9, Bytes: 1 << 28}, func() error {
		v, err := vm.Load(p)
		f, _ = goja.AssertFunction(v)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	vm.SetBaseline()
	return func(limits limit.Limits) (result string, err error) {
		err = vm.Run(t.Context(), limits, func() error {
			v, err := f(nil)
			if err == nil {
				result = v.String()
			}
			return err
		})
		return result, err
	}
}

func newVM() *sandbox.VM { return sandbox.NewHost(time.Now).New() }

// eachScript runs a subtest for each line of a file, with the preceding "//" line as its heading.
func eachScript(t *testing.T, file string, test func(t *testing.T, heading, script string)) {
	text, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	heading := ""
	for line := range strings.SplitSeq(string(text), "\n") {
		if rest, ok := strings.CutPrefix(line, "// "); ok {
			heading = rest
		} else if line != "" {
			t.Run(line, func(t *testing.T) { test(t, heading, line) })
		}
	}
}

func TestHostileScriptsAreStopped(t *testing.T) {
	host := sandbox.NewHost(time.Now)
	eachScript(t, "hostile.txt", func(t *testing.T, want, script string) {
		limits := small
		if want == "stack overflow" {
			limits.Bytes *= 16 // a full stack takes about 2 MiB
		}
		vm, before := host.New(), limit.Allocated()
		_ = vm.Runtime.Set("caught", func(v goja.Value) { t.Errorf("the script caught %v", v) })
		_ = vm.Runtime.Set("crash", func() { panic("a bug") })
		_, err := load(t, vm, `const big = "x".repeat(1e5), huge = Array(2 ** 32 - 1);
			function nest(n, wrap, v = []) { while (n--) v = wrap(v); return v }
			function* endless(make) { for (let i = 0; ; i++) yield make(i) }`,
			"try { "+script+" } catch (e) { caught(e) }")(limits)
		if _, ok := errors.AsType[*sandbox.Stopped](err); !ok || !strings.Contains(err.Error(), want) || !vm.Spoiled() {
			t.Errorf("got %v, want a spoiled VM and %q", err, want)
		}
		if used := (limit.Allocated() - before) >> 20; used > 400 {
			t.Errorf("the script allocated %d MiB", used)
		}
	})
}

func TestOrdinaryScriptsBehaveAsWithoutSandbox(t *testing.T) {
	host := sandbox.NewHost(time.Now)
	eachScript(t, "ordinary.txt", func(t *testing.T, _, script string) {
		body := "try { return JSON.stringify((() => { " + script + " })()) } catch (e) { return e.name }"
		want, err := goja.New().RunString("'use strict'; (function () { " + body + " })()")
		if err != nil {
			t.Fatal(err)
		}
		got, err := load(t, host.New(), "", body)(limit.Limits{Time: time.Minute, Steps: 5e7, Bytes: 32 << 20})
		if err != nil || got != want.String() {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	})
}

func TestMemoryRetainedAcrossCalls(t *testing.T) {
	for _, list := range []string{"list", "state()"} {
		vm := newVM()
		state := vm.Runtime.NewArray()
		vm.Keep(state)
		_ = vm.Runtime.Set("state", func() goja.Value { return state })
		call, calls := load(t, vm, "const list = []", list+`.push("x".repeat(10000))`), 0
		var err error
		for ; err == nil && calls < 1000; calls++ {
			_, err = call(small)
		}
		if !errors.Is(err, limit.ErrMemory) || calls < 190 || calls > 400 || !vm.OverBudget() {
			t.Errorf("%s: %v after %d calls, want a memory error after about 200", list, err, calls)
		}
	}
}

func TestSubstringsReleaseTheirSource(t *testing.T) {
	call := load(t, newVM(), "const parts = []", `parts.push("x".repeat(1e6).slice(0, 9))`)
	for range 200 {
		if _, err := call(small); err != nil {
			t.Fatal(err)
		}
	}
	var stats runtime.MemStats
	runtime.GC()
	if runtime.ReadMemStats(&stats); stats.HeapAlloc > 100<<20 {
		t.Errorf("the heap holds %d MiB", stats.HeapAlloc>>20)
	}
	runtime.KeepAlive(call)
}

func TestOnlyOwnGrowthCounts(t *testing.T) {
	host := sandbox.NewHost(time.Now)
	var others sync.WaitGroup
	defer others.Wait()
	for range 8 {
		call := load(t, host.New(), "", `const a = []; for (;;) a.push("x".repeat(1e5))`)
		others.Go(func() { _, _ = call(small) })
	}
	call := load(t, host.New(), "const config = Array.from({length: 1e4}, (_, id) => ({id}))",
		`for (let i = 0; i < 400; i++) "x".repeat(1e5)`)
	if _, err := call(small); err != nil {
		t.Error(err)
	}
}

func TestTimeLimit(t *testing.T) {
	limits := limit.Limits{Time: 20 * time.Millisecond, Steps: 1 << 30, Bytes: 1 << 20}
	for _, body := range []string{"for (;;);", "wait(); for (;;);",
		`("a".repeat(14) + "!").repeat(5e4).match(/(a|a)+\1b|!/g)`} {
		vm := newVM()
		_ = vm.Runtime.Set("wait", func() { ctx := vm.CallContext(); vm.Wait(func() { <-ctx.Done() }) })
		_, err := load(t, vm, "", body)(limits)
		if !errors.Is(err, limit.ErrTime) || strings.HasPrefix(body, "wait") && vm.OverBudget() {
			t.Errorf("%s: %v, over budget: %v", body, err, vm.OverBudget())
		}
	}
}

func TestCancellationStopsGoCode(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	vm := newVM()
	if err := vm.Run(ctx, small, func() error { vm.Spend(1e4); return nil }); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestClockAndRandomNumbers(t *testing.T) {
	host := sandbox.NewHost(func() time.Time { return time.UnixMilli(42) })
	a, _ := load(t, host.New(), "", "return [Date.now(), Math.random()]")(small)
	b, _ := load(t, host.New(), "", "return [Date.now(), Math.random()]")(small)
	if !strings.HasPrefix(a, "42,") || a == b {
		t.Errorf("two VMs returned %s and %s", a, b)
	}
}

func TestSourceMaps(t *testing.T) {
	const comment = "//# sourceMappingURL=file:///missing.map" // reading it would fail
	p, err := sandbox.Compile("out.js", "eval('1\\n"+comment+"'); for (;;) Date();\n"+comment,
		[]byte(`{"version":3,"sources":["game.ts"],"mappings":"AAIA;AACA"}`))
	if err != nil {
		t.Fatal(err)
	}
	vm := newVM()
	err = vm.Run(t.Context(), limit.Limits{Time: time.Minute, Steps: 1000, Bytes: 1 << 20},
		func() error { _, err := vm.Load(p); return err })
	stopped, ok := errors.AsType[*sandbox.Stopped](err)
	if !ok || !strings.HasPrefix(stopped.Stack[0].Position().String(), "game.ts:5") {
		t.Errorf("got %#v, want a stop at game.ts:5", err)
	}
}

func TestErrorsInBuiltinsPointToTheScript(t *testing.T) {
	_, err := load(t, newVM(), "", "const a = []; a[0] = a; a.flat(Infinity)")(small)
	stopped, ok := errors.AsType[*sandbox.Stopped](err)
	if !ok || !strings.HasPrefix(stopped.Stack[0].Position().String(), "test.js:2") {
		t.Errorf("got %#v, want a stop at test.js:2", err)
	}
}

func TestCompileIsBounded(t *testing.T) {
	for _, part := range []string{"(", "[", "{", "!", "a+", "a.", "a=>", "a?a:", "if(a)", "new ", "`${"} {
		if _, err := sandbox.Compile("deep.js", strings.Repeat(part, 20_000)+"a", nil); err == nil {
			t.Errorf("deeply nested %q compiled", part)
		}
	}
	if _, err := sandbox.Compile("constant.js", strings.Repeat("0||", 200)+"9n**9999999999n", nil); err != nil {
		t.Error(err)
	}
}

func TestLinkedVersions(t *testing.T) {
	modules, err := os.ReadFile("../../go.mod")
	for _, version := range []string{"goja v0.0.0-20261203221755-2444fb574d84", "regexp2/v2 v2.21.0"} {
		if !strings.Contains(string(modules), version) {
			t.Errorf("go.mod does not have %s (%v). Compare inside.go, inspect.go, operatorFor "+
				"and the uses of heap.Lookup "+
				"with the new source, and add any new built-ins to guardFor.", version, err)
		}
	}
}

func TestRuntimeIsNotEmbedded(t *testing.T) {
	if _, promoted := reflect.TypeFor[*sandbox.VM]().MethodByName("RunProgram"); promoted {
		t.Error("VM has the methods of goja.Runtime, whose wrappers slow down every build; use a named field")
	}
}

// BenchmarkOverhead compares the sandbox with plain goja.
func BenchmarkOverhead(b *testing.B) {
	for name, body := range map[string]string{
		"empty":    ``,
		"loop":     `let sum = 0; for (let i = 0; i < 1000; i++) sum += i % 7`,
		"builtins": `const a = []; for (let i = 0; i < 100; i++) a.push({i}); a.map(x => "n" + x.i).join().split(",")`,
		"json":     `JSON.stringify(JSON.parse('{"a":[1,2,3,{"b":"text","c":null}],"d":{"e":1.5,"f":true}}'))`,
		"regexp":   `/^[a-z]+\d*$/.test("player42"); "a b c".replace(/ /g, "-")`,
	} {
		b.Run(name+"/sandbox", func(b *testing.B) {
			call := load(b, newVM(), "", body)
			for b.Loop() {
				_, _ = call(limit.Limits{Time: time.Minute, Steps: 5e7, Bytes: 32 << 20})
			}
		})
		b.Run(name+"/plain", func(b *testing.B) {
			v, _ := goja.New().RunString("'use strict'; (function () {" + body + "})")
			call, _ := goja.AssertFunction(v)
			for b.Loop() {
				_, _ = call(nil)
			}
		})
	}
}

func BenchmarkNew(b *testing.B) {
	host := sandbox.NewHost(time.Now)
	for b.Loop() {
		host.New()
	}
}
