package js_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
)

// game is a running module with its log.
type game struct {
	*scripttest.World
	mu  sync.Mutex
	log strings.Builder
}

func (g *game) Write(line []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.log.Write(line)
}

func start(t testing.TB, code string) *game {
	t.Helper()
	g := new(game)
	files := map[string]string{"src/main.ts": code}
	g.World = scripttest.New(t, script.Languages{js.Read}, files, func(o *script.Options) {
		o.Log = slog.New(slog.NewTextHandler(g, nil))
		o.Site = script.Site{Node: "n1", Version: "1", Env: []string{"A=b"}}
	})
	return g
}

// load starts a built module on the given node.
func load(code string, n script.Node) (*script.Runtime, error) {
	modules, err := script.Languages{js.Read}.Read(script.Directory{FS: fstest.MapFS{"index.js": {Data: []byte(code)}}})
	if err != nil {
		return nil, err
	}
	r := script.NewEngine(script.Options{Log: slog.New(slog.DiscardHandler)}).New(modules)
	return r, r.Start(n)
}

// inInit returns a module whose InitModule has the given body.
func inInit(body string) string { return "function InitModule(ctx, logger, nk, init) {" + body + "}" }

// rpc returns a module with an RPC named f that has the given body.
func rpc(body string) string {
	return inInit(`init.registerRpc("f", f)`) + "function f(ctx, logger, nk, payload) {" + body + "}"
}

func (g *game) wantLogged(times int, text string) {
	g.Helper()
	g.mu.Lock()
	defer g.mu.Unlock()
	if n := strings.Count(g.log.String(), text); n != times {
		g.Errorf("the log has %q %d times, want %d:\n%.2000s", text, n, times, &g.log)
	}
}

func equal[T comparable](t testing.TB, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func wantError(t testing.TB, err error, text string) {
	t.Helper()
	if (err == nil) != (text == "") || err != nil && !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want %q", err, text)
	}
}

func TestResultsAndErrors(t *testing.T) {
	for _, c := range []struct {
		body, want string
		code       fault.Code
	}{
		{`return payload + "é"`, "hié", 0},
		{`return null`, "", 0},
		{``, "", 0},
		{`return (async () => await payload)()`, "hi", 0},
		{`return {}`, "Runtime function returned invalid data - only allowed one return value of type string.", 13},
		{`throw {message: "no", code: nkruntime.Codes.NOT_FOUND}`, "no", 5},
		{`throw {message: "no", code: 99}`, "no", 13},
		{`throw {message: "no"}`, "no", 13},
		{`throw "no"`, "no", 13},
		{`throw null`, "null", 13},
		{`throw {}`, "[object Object]", 13},
		{`throw Error("no")`, "Error: no", 13},
		{`throw Object.assign(Error("no"), {code: 3})`, "Error: no", 3},
		{`throw Object.create(null)`, "the thrown value has no text", 13},
		{`return Promise.reject({message: "no", code: 7})`, "no", 7},
		{`return new Promise(() => {})`, "TypeError: the function returned a promise that is still pending: " +
			"a handler cannot wait for a timer or for another call", 13},
	} {
		got, err := start(t, rpc(c.body)).Runtime.Call(t.Context(), &grid.Caller{Server: true}, "F", "hi", "")
		if err != nil {
			got = fault.Of(err).Message
		}
		if got != c.want || fault.CodeOf(err) != c.code {
			t.Errorf("%s: got %q, %v", c.body, got, err)
		}
	}
}

func TestTraceNamesSource(t *testing.T) {
	for _, prefix := range []string{"", "export "} {
		g := start(t, "interface A {\n}\nfunction inner(a?: A) {\nthrow Error('no')\n}\n"+prefix+rpc(`inner()`))
		_, err := g.Runtime.Call(t.Context(), &grid.Caller{Server: true}, "f", "", "")
		wantError(t, err, "no")
		g.wantLogged(1, "src/main.ts:4 in function inner < src/main.ts:6 in function f")
	}
}

func TestTimeoutNamesTheWaitingLine(t *testing.T) {
	host := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer host.Close()
	var failure *script.Failure
	files := map[string]string{"main.ts": rpc("\nnk.httpRequest(payload, 'get')")}
	w := scripttest.New(t, script.Languages{js.Read}, files, func(o *script.Options) {
		o.Limits.Time, o.Web.Hosts = 500*time.Millisecond, []string{"127.0.0.1"}
		o.Failed = func(f *script.Failure) { failure = f }
	})
	_, err := w.Runtime.Call(t.Context(), &grid.Caller{Server: true}, "f", host.URL, "")
	wantError(t, err, "took too long")
	wantError(t, failure, "main.ts:2")
}

func TestContext(t *testing.T) {
	by := &grid.Caller{User: grid.ID{1}, Username: "ann", Peer: &grid.Peer{Addr: "127.0.0.1:5",
		Expires: 9, Vars: map[string]string{"a_b": "c"}, Header: map[string][]string{"X-Y": {"z"}}}}
	w := start(t, rpc(`ctx.traceId = ctx.traceId.length; return JSON.stringify(ctx)`))
	got, _ := w.Runtime.Call(t.Context(), by, "f", "", "q_r=1")
	equal(t, got, `{"node":"n1","version":"1","env":{"A":"b"},"executionMode":"rpc","traceId":36,`+
		`"headers":{"X-Y":["z"]},`+
		`"queryParams":{"q_r":["1"]},"userId":"`+by.User.String()+`","username":"ann","userSessionExp":9,`+
		`"vars":{"a_b":"c"},"clientIp":"127.0.0.1","clientPort":"5"}`)
}

func TestContextHasTheFieldsThatAreRead(t *testing.T) {
	for _, handler := range []string{`(c, l) => c.env && c.executionMode`, `c => c.executionMode`,
		`({executionMode: m}) => m`, `(...all) => all[0].executionMode`, `(c) => ({...c}).executionMode`,
		`(c) => c["executionMode"]`, `(c) => c?.executionMode`, `(c) => c.valueOf().executionMode`,
		`function (c) { return arguments[0].executionMode }`, `((x, c) => c.executionMode).bind(0, 0)`} {
		r, err := load(inInit(`init.registerRpc("f", `+handler+`)`), script.Node{})
		equal(t, err, nil)
		if got, err := r.Call(t.Context(), new(grid.Caller), "f", "", ""); got != "rpc" {
			t.Errorf("%s: got %q, %v", handler, got, err)
		}
	}
}

func TestLogger(t *testing.T) {
	for body, want := range map[string]string{
		`logger.warn("%s %03d %v %.1f %q 5%%", "a", 7, true, 2, "b")`: `WARN msg="a 007 true 2.0 \"b\" 5%"`,

		`logger.info("%s %d 9% done %s", 1, 1.5)`:                     `msg="1 1.5 9% done %s"`,
		`console.log("a", [1], undefined, Error("b"))`:                `msg="a [1] undefined Error: b"`,
		`const {error} = logger; error("x")`:                          `ERROR msg=x where=src/main.ts:1`,
		`logger.withField("a", "b").withFields({c: 1}).info("x")`:     `rpc_id=f a=b c=1`,
		`logger.withField("a", "b"); logger.info(logger.getFields())`: `msg={}`,
		`logger.info(logger.withField("a", "b").getFields().a)`:       `msg=b`,
		`const a = []; a.push(a); logger.info("%v", a)`:               `contains itself`,
		`logger.info("x".repeat(1e6))`:                                `x... where`,
		`Promise.reject("lost")`:                                      `rejected promise" error="lost`,
	} {
		g := start(t, rpc(body))
		g.Call("f", "")
		g.wantLogged(1, want)
	}
}

func TestChangedGlobalIsReported(t *testing.T) {
	for prefix, name := range map[string]string{"": "seen", "export ": "(unknown)"} {
		g := start(t, "var seen = {}, fixed = [NaN];"+prefix+rpc(`seen[payload] = 1; return Object.keys(seen).join()`))
		g.Call("f", "a")
		equal(t, g.Call("f", "b"), "a,b")
		g.wantLogged(1, "changed a global object")
		g.wantLogged(1, "name="+name)
	}
}

func TestLoadErrors(t *testing.T) {
	for code, want := range map[string]string{
		inInit("\nthrow Error('no')"):                       "index.js:2: Error: no",
		"var InitModule = 1":                                "InitModule must be a function",
		inInit(`init.registerRpc("a")`):                     "argument 2 of registerRpc",
		inInit(`init.registerRtBefore("Nope", () => {})`):   "Nope",
		inInit(`init.registerMatch("m", {matchLoop() {}})`): "matchInit not found",

		inInit(`init.registerMatch("m", {matchInit() {}, matchJoinAttempt: undefined})`): "matchJoinAttempt not found",

		inInit(`init.registerMatch("m", {matchInit() {}, matchloop() {}})`): "name it matchLoop",
		inInit(`init.registerMatch("m", {matchInit() {}, shareRate: 0})`):   "from 1 to 60",
		inInit(`init.registerCron("c", "soon", () => {})`):                  "schedule",

		"const r = Math.random();" + inInit(`init.registerRpc("" + r, () => {})`): "behave the same in every VM",
	} {
		_, err := load(code, script.Node{})
		wantError(t, err, want)
	}
}

func BenchmarkEcho(b *testing.B) {
	g, by := start(b, rpc("return payload")), &grid.Caller{User: grid.ID{1}}
	for b.Loop() {
		_, _ = g.Runtime.Call(b.Context(), by, "f", "hi", "")
	}
}
