package tests_test

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/js/tests"
)

const game = `export function InitModule(ctx: any, logger: any, nk: any, i: any) {
	i.registerRpc("crash", (c, l, nk, p) => JSON.parse(p).bag.sword)
	i.registerRpc("refuse", () => { throw {message: "no", code: 9} })
	i.registerRpc("now", () => new Date().toISOString())
	i.registerBeforeUpdateAccount(() => null)
	i.registerAfterUpdateAccount(() => { throw new Error("too late") })
	const keep = (c, l, nk, d, t, state) => ({state, accept: true})
	i.registerMatch("echo", {matchInit: () => ({state: {seen: new Set()}, tickRate: 1, label: ""}),
		matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep, matchSignal: keep, matchTerminate: keep,
		matchLoop(c, l, nk, d, t, state, all) {
			if (t === 1) throw new Error("bad tick")
			all.forEach(m => d.broadcastMessage(m.opCode, m.data))
			state.seen.add(t)
			return {state}
		}})
}`

// run runs a test file with one case, whose code starts in line 2, and returns its error and trace.
func run(t *testing.T, module, code string) string {
	result, err := try(t, module, code)
	if err != nil {
		t.Fatalf("%s: %v", code, err)
	}
	return result
}

// try is like run, but returns the error of modules that do not load.
func try(t *testing.T, module, code string) (string, error) {
	dir := fstest.MapFS{"a.test.ts": {Data: []byte("import t from 'throng/test'\n" + code)}}
	if module != "" {
		dir["main.ts"] = &fstest.MapFile{Data: []byte(module)}
	}
	modules, err := script.Languages{js.Read}.Read(script.Directory{FS: dir})
	var all []harness.Result
	if err == nil {
		err = harness.Run(t.Context(), harness.Options{Modules: modules,
			Scripts: script.Options{Log: slog.New(slog.DiscardHandler)},
			Logins:  func(*call.Client) (nk.Logins, error) { return scripttest.Logins{}, nil },
			Compile: func(file string) (harness.Binding, error) { return tests.Compile(dir, file) },
		}, func(r harness.Result) { all = append(all, r) })
	}
	if err != nil || len(all) != 1 {
		return "", fmt.Errorf("%v, %w", all, err)
	}
	return strings.Join(append([]string{all[0].Error}, all[0].Trace...), " < "), nil
}

func TestResults(t *testing.T) {
	const passes = "$"
	for _, x := range [][2]string{ // a case's code, and a pattern for its result
		{`t.equal({a: [], b: 1}, {b: 1, a: []}); t.ok(1); t.equal(t.before("UpdateAccount", {}), null)`, passes},
		{"\nt.equal([], {})", `a.test.ts:3: got \[\], want {}`},
		{`t.equal(NaN, null)`, `a.test.ts:2: `},
		{`t.equal(new Error("a"), new Error("b"))`, `a.test.ts:2: .*compare an error`},
		{`t.ok(0, "zero")`, `a.test.ts:2: zero`},
		{`t.throws(() => 1)`, `a.test.ts:2: .*did not throw`},
		{`const e = t.throws(() => t.rpc("refuse")); t.equal([e.message, e.code], ["no", 9])`, passes},
		{`t.rpc("refuse")`, `main.ts:3: no \(code 9\).*a.test.ts:2`},
		{`t.rpc("crash", {})`, `main.ts:2: .*sword.*a.test.ts:2`},
		{`t.after("UpdateAccount", null, {})`, `main.ts:6: .*too late`},
		{`t.advance(60); t.equal([t.rpc("now"), new Date().getUTCMinutes()], ["2030-01-02T12:01:00.000Z", 1])`, passes},
		{`const m = t.nk.matchCreate("echo"), p = t.player("p"); t.join(m, p)
			t.send(m, p, 1, new Uint8Array([255, 0]).buffer); t.tick(m); t.equal(t.state(m), {seen: [0]})
			t.equal([...new Uint8Array(t.messages(m, p, true)[0].data)], [255, 0])`, passes},
		{`t.tick(t.nk.matchCreate("echo"), 5)`, `a.test.ts:2: .*main.ts:11: .*bad tick`},
		{`throw ""`, `.`},
		{`let = = 1`, `a.test.ts:2:`},
		{`const f = () => f() + 1; t.throws(f)`, `a.test.ts:2: `},

		{`return (async () => { await 1; t.rpc("now") })()`, passes},
		{`return (async () => { try { await Promise.reject(1) } catch {} })()`, passes},
		{"return (async () => { await 1\nt.equal(1, 2) })()", `a.test.ts:3: got 1, want 2`},
		{`[1].forEach(async () => t.equal(1, 2))`, `a.test.ts:2: got 1, want 2`},
		{`return Promise.reject()`, `.`},
		{`return new Promise(() => {})`, `.*still pending`},
	} {
		if got := run(t, game, `t.case("c", () => {`+x[0]+`})`); !regexp.MustCompile("^" + x[1]).MatchString(got) {
			t.Errorf("%s\ngot %q, want %q", x[0], got, x[1])
		}
	}
	if got := run(t, "", `t.case("c", function* () {})`); !strings.Contains(got, "generator") {
		t.Errorf("a generator as a case: %q", got)
	}
	if got := run(t, "", `(async () => t.ok(false, "top"))()`); !strings.Contains(got, "top") {
		t.Errorf("a rejection outside of any case: %q", got)
	}
}

func TestDeclarationsAreComplete(t *testing.T) {
	var names []string
	member := regexp.MustCompile(`(?m)^    (?:readonly )?(\w+)`)
	for _, found := range member.FindAllStringSubmatch(harness.Declarations, -1) {
		names = append(names, found[1])
	}
	code := `t.equal(Object.keys(t).sort(), [...new Set("` + strings.Join(names, " ") + `".split(" "))].sort())`
	if got := run(t, "", code); got != "" {
		t.Error(got)
	}
}
