package js_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua/luatest"
)

// bothLanguages starts a Lua module and a JavaScript module together, and returns their log.
func bothLanguages(t *testing.T, lua, initModule string) (*scripttest.World, *strings.Builder) {
	t.Helper()
	log := new(strings.Builder)
	const luaMatch = `local function same(_, _, _, state) return state, "lua" end
		return {match_init = function() return {}, 1, "" end, match_join_attempt = same, match_join = same,
			match_leave = same, match_loop = same, match_terminate = same, match_signal = same}`
	w := scripttest.New(t, append(slices.Clone(luatest.Languages), js.Read), map[string]string{
		"main.lua": `local nk = require("nakama") ` + lua, "arena.lua": luaMatch,
		"index.js": `function same(c, l, n, d, tick, state) { return {state, data: "js"} }
			const match = {matchInit: () => ({state: {}, tickRate: 1, label: ""}), matchJoinAttempt: same,
				matchJoin: same, matchLeave: same, matchLoop: same, matchTerminate: same, matchSignal: same};
			function InitModule(ctx, logger, nk, init) {` + initModule + `}`,
	}, func(o *script.Options) {
		o.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	})
	hooks, err := w.Runtime.Hooks()
	if err = errors.Join(err, w.Calls.SetHooks(hooks)); err != nil {
		t.Fatal(err)
	}
	return w, log
}

func TestLuaTakesPrecedence(t *testing.T) {
	w, log := bothLanguages(t, `
		nk.register_rpc(function() return "lua" end, "Both")
		nk.register_cron(print, "tidy", "@daily")
		nk.register_rpc(function(_, name) return nk.match_signal(nk.match_create(name), "") end, "from_lua")`, `
		init.registerRpc("both", () => "js");
		init.registerCron("tidy", "@hourly", same);
		init.registerMatch("arena", match);
		init.registerMatch("duel", match);
		init.registerRpc("from_js", (c, l, nk, name) => nk.matchSignal(nk.matchCreate(name), ""));`)
	if n := strings.Count(log.String(), "only the Lua code is called"); n != 3 {
		t.Errorf("%d warnings: %s", n, log)
	}
	got := fmt.Sprintln(w.Call("both", ""), w.Call("from_lua", "duel"), w.Call("from_js", "arena"),
		w.Runtime.Plan().Schedules, w.Runtime.Stats().Calls)
	if want := "lua js lua [{tidy @daily}] 3\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHooksOfOneRequestInBothLanguages(t *testing.T) {
	w, _ := bothLanguages(t, `
		nk.register_req_after(function(_, _, q) seen = q.objects[1].permission_read end, "WriteStorageObjects")
		nk.register_rpc(function() return tostring(seen) end, "seen")`, `
		init.registerAfterAuthenticateFacebook(same);
		init.registerBeforeValidatePurchaseApple(same);
		init.registerBeforeWriteStorageObjects((c, l, n, q) => {
			q.objects[0].permissionRead = 2 + q.objects[0].version.length;
			return q;
		});`)
	_, err := w.Calls.Call(t.Context(), grid.Caller{User: grid.ID{1}}, storage.Write.Kind,
		&storage.WriteRequest{Objects: []storage.Object{{Collection: "c", Key: "k", Value: "{}"}}})
	if got := w.Call("seen", ""); got != "2" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestMatchesCreatedWhileLanguagesLoad(t *testing.T) {
	bothLanguages(t, `nk.match_create("arena")
		local _, why = pcall(nk.match_create, "duel")
		assert(why:find("JavaScript modules have not loaded yet"), why)`,
		`init.registerMatch("duel", match); nk.matchCreate("arena"); nk.matchCreate("duel");`)
}
