package js_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script"
)

// registerMatch returns code that registers the match handler m, with defaults for the callbacks that are not given.
func registerMatch(callbacks string) string {
	return `const same = (c, l, n, d, t, state) => ({state, accept: true});
	init.registerMatch("m", {...{matchInit: (c, l, n, state) => ({state, tickRate: 5}), matchJoinAttempt: same,
		matchJoin: same, matchLeave: same, matchLoop: same, matchSignal: same, matchTerminate: same}, ` +
		callbacks + `});`
}

// room is a match that a test drives. It is its own dispatcher.
type room struct {
	authoritative.Handler
	authoritative.Dispatcher // nil, for the methods that the tests do not call

	settings authoritative.Settings
	sent     string // the last broadcast
}

func (*room) Surroundings() *authoritative.Surroundings { return nil }

func (r *room) Broadcast(e match.DataEvent, _ []grid.SessionID) { r.sent = string(e.Data) }
func (r *room) Kick(grid.SessionID)                             {}
func (r *room) SetLabel(string)                                 {}

func (g *game) open() *room {
	g.Helper()
	r, err := new(room), error(nil)
	if r.Handler, err = g.Runtime.OpenMatch("m", grid.ID{7}, r); err != nil {
		g.Fatal(err)
	}
	return r
}

func (g *game) begin() *room {
	g.Helper()
	r, err := g.open(), error(nil)
	if r.settings, err = r.Init([]byte(`{"n":1}`)); err != nil {
		g.Fatal(err)
	}
	return r
}

func TestMatchArguments(t *testing.T) {
	r := start(t, inInit(registerMatch(`
		matchJoinAttempt: (c, l, n, d, t, state, p, meta) =>
			({state, accept: false, rejectMessage: [c.username, c.matchTickRate, p.username, meta.a_b].join()}),
		matchJoin(c, l, n, d, t, state, [p]) { d.broadcastMessage(1, p.username + p.reason); return {state} },
		matchLeave(...args) { return this.matchJoin(...args) },
		matchLoop(c, l, nk, d, tick, state, [a, b]) {
			d.broadcastMessageDeferred(1, [tick, state.n, a.sender.username, a.opCode, nk.binaryToString(a.data),
				a.receiveTimeMs, b.data === null].join())
			return {state}
		}`))).begin()
	ann := authoritative.Player{Session: 1, User: grid.ID{1}, Username: "ann"}
	accepted, why, err := r.JoinAttempt(0,
		&authoritative.Applicant{Player: ann, Metadata: map[string]string{"a_b": "c"}})
	equal(t, fmt.Sprintln(accepted, why, err), "false ann,5,ann,c <nil>\n")
	equal(t, r.Join(0, []authoritative.Player{ann}), nil)
	equal(t, r.sent, "ann1")
	event := match.DataEvent{Session: 1, Username: "ann", OpCode: 4, Data: []byte("x")}
	equal(t, r.Loop(3, []authoritative.Input{{DataEvent: event, Came: 8000}, {}}), nil)
	equal(t, r.sent, "3,1,ann,4,x,8,true")
	equal(t, r.Leave(4, []authoritative.Leaver{{Player: ann, Disconnected: true}}), nil)
	equal(t, r.sent, "ann4")
}

func TestMatchResults(t *testing.T) {
	for result, want := range map[string]string{"{state}": "", "Promise.resolve({state})": "", "null": "over",
		"undefined": "over", "{state: null}": "over", "state": "with a state property", "1": "with a state property",
		"state.a.b": "matchLoop: src/main.ts:3: TypeError"} {
		g := start(t, inInit(registerMatch(`matchLoop: (c, l, n, d, t, state) => (`+result+`)`)))
		wantError(t, g.begin().Loop(0, nil), want)
	}
	for result, want := range map[string]string{"null": "must return {state", "{state: {}}": "tick rate",
		"{state: {}, tickRate: 1, label: {}}": "label must be a string"} {
		_, err := start(t, inInit(registerMatch(`matchInit: () => (`+result+`)`))).open().Init(nil)
		wantError(t, err, want)
	}
}

func TestStateChangesAsOnNakama(t *testing.T) {
	r := start(t, `const EMPTY = Object.freeze([[0]]); class Data { a } class Hero { a; hit() {} }`+
		inInit(registerMatch(`
		matchLoop: () =>
			({state: {board: new Array(2), deep: [{a: undefined}], grid: EMPTY, d: new Data, h: new Hero}}),
		matchSignal(c, l, n, d, t, state) {
			state.grid.push(++state.grid[0][0])
			return {state, data: JSON.stringify([state.board.every(v => v !== null), state])}
		}`))).begin()
	for range 2 {
		equal(t, r.Loop(0, nil), nil)
		got, _ := r.Signal(0, "")
		equal(t, got, `[false,{"board":[null,null],"deep":[{"a":null}],"grid":[[1],1],"d":{"a":null},"h":{}}]`)
	}
}

func TestMatchMovesToNewCode(t *testing.T) {
	code := `class Hero { #hp = 3; hit() { return this.#hp -= 1 } } export ` + inInit(registerMatch(`
		checkpointSeconds: 2,
		matchLoop(ctx, logger, nk, d) {
			ctx.extra = "e"
			return {state: {hero: new Hero, ctx, nk, d, send: d.broadcastMessage, log: logger.withField("k", "v")}}
		},
		matchRestore(ctx, logger, nk, d, tick, state) {
			state.log.info("moved")
			state.send(1, [tick, state.hero.hit(), ctx.extra, state.ctx === ctx, state.nk === nk, state.d === d].join())
			return {state}
		}`))
	before := start(t, code).begin()
	equal(t, before.settings.Checkpoint.Seconds(), 2)
	equal(t, before.Loop(0, nil), nil)
	saved, err := before.Save()
	equal(t, err, nil)
	g := start(t, strings.Replace(code, "-= 1", "-= 2", 1))
	after := g.open()
	equal(t, after.Restore(9, before.settings, saved), nil)
	equal(t, after.sent, "9,1,e,true,true,true")
	g.wantLogged(1, "k=v")
	wantError(t, start(t, strings.ReplaceAll(code, "Hero", "Elf")).open().Restore(9, before.settings, saved), `"Hero"`)
}

func TestInitModuleTakesEffectOnce(t *testing.T) {
	g := start(t, `console.log("top");`+inInit(`
		logger.info("starting")
		nk.localcachePut("runs", (nk.localcacheGet("runs") || 0) + 1)
		let seen = [nk.uuidv4(), Math.random(), Date.now(), nk.base64Decode("AAAA").byteLength]
		try { nk.accountGetId(seen[0]) } catch (e) { seen.push(e.message, e instanceof Error) }
		nk.localcachePut("seen", seen.join())
		init.registerRpc("f", () => [nk.localcacheGet("runs"), nk.localcacheGet("seen") == seen.join()].join());`+
		registerMatch(`matchSignal: (c, l, n, d, t, state) => ({state, data: "" + Math.random()})`)))
	a, _ := g.begin().Signal(0, "")
	b, _ := g.begin().Signal(0, "")
	equal(t, a == b, false)
	equal(t, g.Call("f", ""), "1,true")
	g.wantLogged(1, "msg=top")
	g.wantLogged(1, "msg=starting")
}

func TestGlobalHandlersNeedNoReplay(t *testing.T) {
	g := start(t, `let ran = false; const f = () => "" + ran;`+inInit(`ran = true; init.registerRpc("f", f)`))
	equal(t, g.Call("f", ""), "false")
}

func TestInitModuleCreatesMatches(t *testing.T) {
	g := start(t, inInit(registerMatch(`matchSignal: (c, l, n, d, t, state) => ({state, data: state.name + later})`)+`
		const ids = ["a", "b"].map(name => nk.matchCreate("m", {name})), later = "!"
		try { nk.matchCreate("unknown") } catch (e) { logger.info(e.message) }
		init.registerRpc("f", () => ids.map(id => nk.matchSignal(id, "")).join())`))
	equal(t, g.Call("f", ""), "a!,b!")
	g.wantLogged(1, `msg="error creating match`)
}

func BenchmarkTick(b *testing.B) {
	for _, objects := range []string{"0", "100"} {
		b.Run(objects, func(b *testing.B) {
			r := start(b, inInit(registerMatch(`matchInit: () => ({tickRate: 5,
				state: Array.from({length: `+objects+`}, () => ({x: 1, y: 2, name: "a"}))})`))).begin()
			for b.Loop() {
				_ = r.Loop(0, nil)
			}
		})
	}
}

func BenchmarkOpenMatch(b *testing.B) {
	g := start(b, inInit(registerMatch("")))
	for b.Loop() {
		g.begin()
	}
}

func TestStateJSONAcceptsAnyState(t *testing.T) {
	r := start(t, inInit(registerMatch(`matchLoop(c, l, n, d, t, state) {
		const player = {world: state}
		return {state: Object.assign(state, {all: [player, player, Infinity, same, new ArrayBuffer(1)], d, l})}
	}`))).begin()
	equal(t, r.Loop(0, nil), nil)
	text, err := r.Handler.(interface{ StateJSON() ([]byte, error) }).StateJSON()
	const want = `{"all":[{"world":"[circular]"},{"world":"[circular]"},"[Infinity]","[function]","[object]"],`
	if err != nil || !strings.HasPrefix(string(text), want) {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestLuaSpellingOfCheckpoints(t *testing.T) {
	_, err := load(inInit(registerMatch("checkpoint_seconds: 1")), script.Node{})
	wantError(t, err, "use checkpointSeconds")
}

func TestOnlyInitIsRequired(t *testing.T) {
	h := start(t, inInit(`init.registerMatch("m", {matchInit: () => ({state: {}, tickRate: 5})})`)).begin()
	ann := authoritative.Player{Session: 1}
	accepted, _, attemptErr := h.JoinAttempt(0, &authoritative.Applicant{Player: ann})
	_, signalErr := h.Signal(0, "")
	err := errors.Join(attemptErr, signalErr, h.Join(0, []authoritative.Player{ann}), h.Loop(0, nil),
		h.Leave(1, []authoritative.Leaver{{Player: ann}}), h.Terminate(1))
	if !accepted || err != nil {
		t.Errorf("accepted: %v, with %v", accepted, err)
	}
}
