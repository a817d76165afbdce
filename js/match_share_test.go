package js_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/share/sharetest"
)

func (r *room) seen() string { return sharetest.Seen(r.Handler.(authoritative.Sharer).Share) }

func TestShare(t *testing.T) {
	for code, want := range map[string]string{
		`s.all("a", {u: undefined, h: [,1]})`:                                        `{"u":null,"h":[null,1]}`,
		`s.all("a", {s: new Set([1]), get g() { return 2n }})`:                       `{"s":[1],"g":2}`,
		`s.all("a", JSON.parse('{"__proto__": {"x": 1}}'))`:                          `{"a":{"__proto__":{"x":1}}}`,
		`s.all("a", Object.defineProperty({}, "hidden", {value: 1}))`:                `{"a":{}}`,
		`const o = {n: 1}; s.to([me], "a", o); o.n++; s.to(["other"], "a", o)`:       `{"a":{"n":1}}`,
		`s.to([], "a", 1); s.to(undefined, "b", 1); s.all("c"); s.all("d", 0)`:       `{"d":0}`,
		`s.all("a", "secret", [me])`:                                                 "use share.to",
		`s.all("a", new Map([[1, new class { hand = 2; toJSON() { return {} } }]]))`: `{"a":[[1,{}]]}`,
		`s.to(me, "a", 1)`:                                "expects a list of user ids",
		`s.to([{userId: me}], "a", 1)`:                    "expects a list of user ids",
		`const o = {l: []}; o.l.push({o}); s.all("a", o)`: "a.l[0].o is a cycle",

		`s.all("a", {x: NaN, y: -Infinity})`:  `{"a":{"x":null,"y":null}}; a.x is NaN`,
		`s.all("a", Float32Array.of(1, NaN))`: `{"a":[1,null]}; a[1] is NaN`,

		`s.all("a", {hand: 2, toJSON: () => ({cards: 1})})`:                        `{"a":{"cards":1}}`,
		`s.all("a", Object.defineProperty({hand: 2}, "toJSON", {value: () => 1}))`: `{"a":1}`,
		`s.all("a", {n: 1, toJSON() { return this }})`:                             `{"a":{"n":1}}`,
		`try { s.all("a", {x: Symbol()}) } catch {}`:                               "a.x: JSON cannot hold",
		`s.all("a", {f() {}, l: [() => 1]})`:                                       `{"a":{"l":[null]}}`,
		`s.all("a", {get g() { s.all("b", 1) }})`:                                  "a.g could not be read",
		`s.all("a", {t: "x".repeat(2e6)})`:                                         "a.t makes the part larger",
		`let o = []; for (let i = 0; i < 60; i++) o = [o, o]; s.all("a", o)`:       "makes the part larger",
		`let o = []; for (let i = 0; i < 100; i++) o = [o]; s.all("a", o)`:         "100 levels deep",
	} {
		got := start(t, inInit(registerMatch(
			fmt.Sprintf(`matchShare(state, s) { const me = "%s"; %s }`, grid.ID{}, code)))).begin().seen()
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %.300s, want %s", code, got, want)
		}
	}
}

func TestSharedStateChangesAsOnNakama(t *testing.T) {
	r := start(t, `const EMPTY = Object.freeze([0]);`+inInit(registerMatch(`
		matchLoop: () => ({state: {a: {deep: [{u: undefined}], grid: EMPTY, ok: {}}, own: [undefined]}}),
		matchShare: (state, share) => share.all("a", state.a),
		matchSignal(c, l, n, d, t, state) {
			state.a.grid.push(state.a.deep[0].u === null, state.own[0] === null)
			return null
		}`))).begin()
	equal(t, r.Loop(0, nil), nil)
	r.seen()
	_, err := r.Signal(0, "")
	wantError(t, err, "over")
	equal(t, r.seen(), `{"a":{"deep":[{"u":null}],"grid":[0,true,true],"ok":{}}}`)
}

func TestStateIsNormalizedInTicksThatAreNotShared(t *testing.T) {
	r := start(t, inInit(registerMatch(`shareRate: 1, matchShare() {}, matchLoop: () => ({state: {u: undefined}}),
		matchSignal: (c, l, n, d, t, state) => ({state, data: String(state.u)})`))).begin()
	equal(t, r.Handler.(authoritative.RateSharer).ShareRate(), 1)
	equal(t, r.Loop(0, nil), nil)
	answer, err := r.Signal(0, "")
	equal(t, fmt.Sprint(answer, err), "null<nil>")
}
