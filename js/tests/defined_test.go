package tests_test

import (
	"fmt"
	"strings"
	"testing"
)

const definedGame = `import {defineMatch, serve} from "throng"
const SWORD = {}
const rules = {
	maxPlayers: 2,
	state: (params) => ({params, log: [], nested: {by: new Map([[1, new Set([2])]])}, weapon: SWORD, unset: undefined}),
	accept: (m, p, options) => options.pass !== "wrong" || "Wrong password.",
	join(m, p, options) { if (options.crash) throw new Error("no such team"); m.state.log.push("join " + p.name) },
	leave: (m, p) => m.state.log.push("leave " + p.name),
	messages: {
		look: (m, p) => m.send("look", [m.state.weapon === SWORD, m.state.unset === undefined, p.away], p.id),
		after: (m, p, s) => m.after(s, "ring", s),
		typo: (m) => m.after(1, "rnig"),
		async: async () => { await 1; throw new Error("late") },
		lock: (m) => m.lock(),
		cancel: (m) => m.cancel("ring"),
		kick: (m, p, id) => m.kick(id),
		again: (m, p) => m.send("next", m.nk.matchPlay("game", [p.id])),
		end: (m) => m.end({by: new Map([["a", 1]])}),
	},
	timers: {ring: (m, s) => m.state.log.push("ring " + s)},
	signal: (m) => [...m.players.values()].map((p) => p.name + ":" + p.away).join(),
	share: ({nested}) => ({nested}),
	shareWith: (state, p) => ({me: {name: p.name, unset: undefined}}),
}
export const InitModule = serve({game: defineMatch(rules)}, (c, l, n, init) => {
	init.registerMatch("ranked", defineMatch({state: () => ({})}))
	init.registerMatch("old", {maxPlayers: 1, offered: "x", matchInit: () => ({state: {}, tickRate: 1, label: ""})})
	init.registerMatchmakerMatched((c, l, nk) => nk.matchCreate("ranked"))
})`

func TestDefinedMatch(t *testing.T) {
	const setup = `const [a, b, c] = ["a", "b", "c"].map((name) => t.player(name))
		const m = t.play("game", a, {options: {x: "y"}})
		const log = () => t.state(m).log, say = (...args) => { t.send(m, a, ...args); t.tick(m) };`
	for name, code := range map[string]string{
		"matches fill in turn": `t.equal(t.play("game", a), m); t.equal(t.play("game", b), m)
			t.ok(t.play("game", c) !== m); t.equal(t.state(m).params, {x: "y"}); t.equal(log(), ["join a", "join b"])`,
		"a freed seat is given again": `t.play("game", b); t.leave(m, b); t.equal(t.play("game", c), m)`,
		"a direct join needs a seat":  `t.join(m, b); t.ok(/no seat/.test(t.throws(() => t.join(m, c)).message))`,
		"Maps are objects": `t.tick(m); t.equal(t.shared(m, a), {nested: {by: {1: [2]}}, me: {name: "a"}})
			t.equal(t.state(m).nested, {by: {1: [2]}})`,
		"the state is not rewritten": `say("look")
			t.equal(t.messages(m, a), [{name: "look", data: [true, true, false]}])`,
		"timers run in order": `say("after", 2); say("after", 1); t.tick(m, 19); t.equal(log(), ["join a"])
			t.tick(m, 20); t.equal(log(), ["join a", "ring 1", "ring 2"])
			say("after", 1); say("cancel"); t.tick(m, 40); t.equal(log().length, 3)`,
		"errors go to the sender": `t.join(m, b); t.throws(() => say("typo"))
			t.ok(/rnig/.test(t.messages(m, a)[0].error)); t.ok(/late/.test(t.throws(() => say("async")).message))
			t.equal(t.messages(m, b), [])`,
		"a rejected player goes elsewhere": `const options = {pass: "wrong"}
			t.equal(t.throws(() => t.play("game", b, {options})).message, "Wrong password.")
			t.ok(t.play("game", b) !== m)`,
		"a failed join removes one player": `t.throws(() => t.join(m, b, {crash: "1"})); t.tick(m)
			t.equal(t.match(m).players, [a]); t.equal(t.signal(m), "a:false")`,
		"a kicked player goes elsewhere": `t.join(m, b); say("kick", b); t.equal(log(), ["join a", "join b", "leave b"])
			t.ok(t.play("game", b) !== m)`,
		"a new session keeps the seat": `t.join(m, b); t.away(b); t.disconnect(b); t.tick(m, 100)
			t.equal(t.signal(m), "a:false,b:true"); t.ok(t.play("game", c) !== m)
			t.equal(t.play("game", b), m); t.tick(m, 400); t.equal(log(), ["join a", "join b"])`,
		"a player who stays away leaves": `t.join(m, b); say("lock"); t.away(b); t.disconnect(b); t.tick(m, 201)
			t.equal(log()[2], "leave b"); t.throws(() => t.join(m, b))`,
		"a kick frees a held seat": `t.join(m, b); t.away(b); t.disconnect(b); say("kick", b); t.tick(m)
			t.equal(t.play("game", c), m)`,
		"blocked players are kept apart": `const own = t.nk.matchPlay("game", [b], "x")
			t.nk.friendsBlock(c, "c", [a, b], []); t.ok(t.play("game", c) !== m)
			t.throws(() => t.nk.matchPlay("game", [c], "x")); t.join(own, b)`,
		"large messages cannot stall the match": `const large = Array(4000).fill({})
			for (let i = 0; i < 4; i++) t.send(m, a, "look", large)
			t.throws(() => t.tick(m)); t.equal(t.messages(m, a).map((x) => !x.error), [true, true, false, false])
			say("look", large); t.ok(!t.messages(m, a)[0].error)`,
		"a short drop splits nobody": `t.away(a); t.equal(t.play("game", b), m)`,
		"codes can be new or existing": `const {matchId, code} = t.nk.matchPlayNewCode("game", [b])
			t.equal(t.play("game", c, {code, create: false}), matchId)
			t.ok(/no match has/.test(t.throws(() => t.nk.matchPlay("game", [c], "typo", {}, false)).message))`,
		"play has the SDK's options": `const own = t.play("game", b, {newCode: true}), {code} = t.match(own)
			t.ok(own !== m); t.equal(t.play("game", c, {code, create: false}), own)
			t.ok(/unknown/.test(t.throws(() => t.play("game", c, {cod: code})).message))
			t.ok(/unknown/.test(t.throws(() => t.play("game", c, {Code: code})).message))`,
		"an empty code is no public match": `for (const code of ["", " "])
				t.throws(() => t.play("game", b, {code}))
			t.throws(() => t.nk.matchPlay("game", [b], "")); t.equal(t.match(m).players, [a])
			t.ok(/no match has/.test(t.throws(() => t.play("game", b, {code: "", create: false})).message))
			t.equal(t.nk.matchPlay("game", [b], null), m); t.equal(t.play("game", b, {code: undefined}), m)`,
		"a full code is refused": `const own = t.play("game", b, {code: "x"}); t.play("game", a, {code: "X"})
			t.ok(/full/.test(t.throws(() => t.play("game", c, {code: "x"})).message))
			t.leave(own, a); t.equal(t.play("game", c, {code: "x"}), own)`,
		"a handler's own maxPlayers is ignored": `const old = t.nk.matchCreate("old"); t.join(old, a); t.join(old, b)`,
		"an empty match ends": `t.leave(m, a); t.ok(t.match(m).ended)
			const unused = t.nk.matchCreate("ranked"); t.tick(unused, 590); t.ok(!t.match(unused).ended)
			t.tick(unused, 20); t.ok(t.match(unused).ended)`,
		"the result is JSON": `say("end"); t.equal(t.match(m).result, '{"by":{"a":1}}')`,
		"a match can send players on": `say("again"); const next = t.messages(m, a)[0].data
			t.ok(next !== m); t.join(next, a)`,
		"the matchmaker": `t.queue(b); t.queue(c); const found = t.matched(b).matchId; t.join(found, b)
			t.ok(/offers no/.test(t.throws(() => t.play("ranked", c)).message))`,
		"creation is limited": `for (let i = 0; i < 20; i++) t.nk.matchPlay("game", [b], "code" + i)
			t.ok(/may create/.test(t.throws(() => t.play("game", b, {code: "more"})).message))
			t.equal(t.play("game", b), m); t.advance(10); t.play("game", b, {code: "more"})`,
	} {
		if got := run(t, definedGame, setup+code); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestCallsInATest(t *testing.T) {
	const game = `import {defineMatch, serve} from "throng"
		export const InitModule = serve({game: defineMatch({durable: true, state: () => ({}), messages: {
			double: (m, p, n) => 2 * n,
			closure(m, p) { m.state.who = () => p },
		}})})`
	const setup = `const a = t.player("a"), m = t.play("game", a);`
	for name, code := range map[string]string{
		"the answer":      `t.equal(t.call(m, a, "double", 4), 8)`,
		"an unknown name": `t.ok(/triple/.test(t.throws(() => t.call(m, a, "triple", 4)).message))`,
		"a state that cannot be saved": `const {message} = t.throws(() => t.call(m, a, "closure"))
			t.ok(/who/.test(message), message)`,
	} {
		if got := run(t, game, setup+code); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestPaymentsInATest(t *testing.T) {
	const game = `import {defineMatch, serve} from "throng"
		export const InitModule = serve({game: defineMatch({durable: true, state: () => ({swords: 0}),
			accept(m, p, {how}) {
				if (how === "wallet") m.nk.walletUpdate(p.id, {coins: 1})
				if (how === "task") m.task("pay", p.id)
				return true
			},
			messages: {
				die: (m, p) => m.task("pay", p.id),
				buy(m, p) { m.state.swords++; m.send("sword", 1); m.nk.walletUpdate(p.id, {coins: -1}) },
				gift(m, p) { m.state.swords++; m.nk.walletUpdate(p.id, {coins: 1}); throw new Error("late") },
				now: () => Date.now(),
			},
			tasks: {pay: (nk, id) => nk.walletUpdate(id, {coins: 1})},
		})})`
	const setup = `const a = t.player("a"), m = t.play("game", a);`
	for name, code := range map[string]string{
		"accept cannot pay": `for (const how of ["wallet", "task"])
			t.ok(/join/.test(t.throws(() => t.play("game", t.player(how), {options: {how}})).message))`,
		"a task pays": `t.call(m, a, "die"); t.tick(m); t.call(m, a, "buy"); t.equal(t.state(m).swords, 1)`,
		"a refused move is undone": `t.throws(() => t.call(m, a, "buy"))
			t.equal(t.state(m).swords, 0); t.equal(t.messages(m, a), [])`,
		"one that has paid is not":   `t.throws(() => t.call(m, a, "gift")); t.equal(t.state(m).swords, 1)`,
		"steps have the test's time": `t.ok(Math.abs(t.call(m, a, "now") - Date.now()) < 1000)`,
	} {
		if got := run(t, game, setup+code); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestRefundSaysWhetherGoodsWereGranted(t *testing.T) {
	const game = `export const InitModule = (ctx, logger, nk, initializer) => {
		initializer.registerPurchaseNotificationApple((ctx, logger, nk, purchase, details, type) => {
			if (purchase.granted) nk.walletUpdate(purchase.userId, {gems: type === "REFUNDED" ? -100 : 100})
		})
	}`
	const setup = `const a = t.player("a"), receipt = t.receipt("apple", "gems")
		const validate = () => t.nk.purchaseValidateApple(a, receipt).validatedPurchases[0]
		const gemsAfter = (type) => { t.notify(receipt, type); return t.nk.accountGetId(a).wallet.gems }
		t.nk.walletUpdate(a, {gems: 500});`
	for name, code := range map[string]string{
		"granted": `t.nk.purchaseGrant(validate(), {gems: 100})
			t.equal(gemsAfter("REFUNDED"), 500); t.equal(gemsAfter("REFUND_REVERSED"), 600)`,
		"only validated": `validate(); t.equal(gemsAfter("REFUNDED"), 500); t.equal(gemsAfter("REFUND_REVERSED"), 500)
			t.ok(t.nk.purchaseGrant(validate(), {gems: 100}))`,
	} {
		if got := run(t, game, setup+code); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestBadDefinitionIsNamed(t *testing.T) {
	// defineMatch finds the first two mistakes, and the server the others.
	for definition, field := range map[string]string{
		`undefined`:                       "state",
		`{state() {}, tickRate: 100}`:     "tickRate",
		`{state() {}, matchBy: "mode"}`:   "matchBy",
		`{state() {}, shareDecimals: -1}`: "shareDecimals",
	} {
		for _, register := range []string{`serve({good, duel: bad})`, `(c, l, n, i) => i.registerMatch("duel", bad)`} {
			module := `import {defineMatch, serve} from "throng"
				const good = defineMatch({state() {}}), bad = defineMatch(` + definition + `)
				export const InitModule = ` + register
			_, err := try(t, module, ``)
			if text := fmt.Sprint(err); !strings.Contains(text, `"duel"`) || !strings.Contains(text, field) {
				t.Errorf("%s in %s: %v", definition, register, err)
			}
		}
	}
}

func TestMistakesInADefinition(t *testing.T) {
	for definition, want := range map[string]string{
		`{}`:                                                   "state must be a function",
		`{state() {}, onJoin() {}}`:                            "there is no onJoin",
		`{state() {}, messages: {step: 1}}`:                    "messages.step must be a function",
		`{state() {}, tasks: [() => {}]}`:                      "tasks must be an object",
		`{state() {}, maxPlayers: 0}`:                          "maxPlayers must be a whole number",
		`{state() {}, tickRate: 100}`:                          "tickRate must be",
		`{state: () => [], share: (s) => s}`:                   "share must return an object",
		`{state() {}, share: () => ({a: new Map([[{}, 1]])})}`: "a is a Map whose keys",
	} {
		module := `import {defineMatch, serve} from "throng"
			export const InitModule = serve({g: defineMatch(` + definition + `)})`
		got, err := try(t, module, `t.tick(t.play("g", t.player("a")))`)
		if !strings.Contains(fmt.Sprint(got, err), want) {
			t.Errorf("%s: %s, %v", definition, got, err)
		}
	}
}
