package nk_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
)

// TestWritesAreAsDeclared runs testdata/calls.js, which calls every function. No call may write more than its function
// declares, and a search must find each write that is declared as recorded.
func TestWritesAreAsDeclared(t *testing.T) {
	var w *scripttest.World
	calls, written := 0, map[string]nk.Writes{}
	original := maps.Clone(nk.JavaScriptFunctions)
	defer maps.Copy(nk.JavaScriptFunctions, original)
	for name, f := range original {
		audited := f
		audited.Run = func(c nk.Call) {
			if name == "stringToBinary" { // a match calls it during another function's call
				f.Run(c)
				return
			}
			calls++
			source := fmt.Sprint(name, calls)
			c.BeginCall(source, grid.ID{})
			defer func() { written[name] |= w.Audit.Check(f, source) }()
			f.Run(c)
		}
		nk.JavaScriptFunctions[name] = audited
	}
	w, payload := startCalls(t)
	w.Call("calls", payload)
	for name, f := range original {
		if f.Writes&nk.Recorded&^written[name] != 0 {
			t.Errorf("no call of nk.%s in testdata/calls.js makes each recorded write that it declares", name)
		}
	}
	// A derived function calls only its own operation.
	for _, o := range nk.Exposed {
		if want := scripttest.WritesOf(&o.Op); want == 0 || want&^nk.Functions[nk.NameOf(o)].Writes != 0 {
			t.Errorf("%s does not declare what its operation writes", nk.NameOf(o))
		}
	}
}

// TestCallbacksHaveASource checks each way in which the server enters a script: while it loads, as a match, and as a
// registered function, such as an RPC, a hook, a job or a rule of a turn-based game.
func TestCallbacksHaveASource(t *testing.T) {
	w := scripttest.NewAudited(t, script.Languages{js.Read}, map[string]string{"index.js": `
		const user = "4c2ae592-b2a7-445e-98ec-697694478b1c";
		const store = (nk, key) => nk.storageWrite([{collection: "c", key, userId: user, value: {}}]);
		function write(nk, name) {
			nk.walletUpdate(user, {coins: 1});
			store(nk, name);
			nk.giftSend(name, {coins: 1}, name, "{}", 1, 1, null, true);
		}
		const keep = (ctx, logger, nk, dispatcher, tick, state) => ({state});
		function InitModule(ctx, logger, nk, initializer) {
			write(nk, "load");
			initializer.registerMatch("race", {matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep,
				matchLoop: keep, matchTerminate: keep, matchSignal: keep,
				matchInit(ctx, logger, nk) { write(nk, "match"); return {state: {}, tickRate: 1, label: ""}; }});
			initializer.registerTurnBased("duel", {move() {}, view: () => ({}),
				init(ctx, logger, nk, match) { store(nk, "turn"); return {state: {}, next: match.players}; }});
			initializer.registerCron("prizes", "0 0 * * *", (ctx, logger, nk) => write(nk, "job"));
			initializer.registerRpc("play", (ctx, logger, nk) => {
				nk.matchCreate("race");
				nk.turnMatchCreate("duel", [user]);
				write(nk, "rpc");
			});
		}`})
	w.Call("play", "")
	if err := w.Runtime.RunJob(t.Context(), job.Job{Handler: job.Scheduled, Subject: "prizes"}); err != nil {
		t.Fatal(err)
	}
	for _, source := range []string{grid.StartupFunction, "play", "match:race", "cron:prizes"} {
		if found := w.Audit.Found(source); found != nk.Wallets|nk.Objects|nk.Gifts {
			t.Errorf("a search for %s finds only the writes %b", source, found)
		}
	}
	if found := w.Audit.Found("turn_init:duel"); found != nk.Objects { // its rules cannot pay
		t.Errorf("a search for the turn-based game finds the writes %b", found)
	}
}
