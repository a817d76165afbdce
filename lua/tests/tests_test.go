package tests_test

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/lua/tests"
)

const game = `local nk = require("nakama")
nk.register_rpc(function(context)
	if not nk.localcache_get(context.user_id) then
		nk.localcache_put(context.user_id, true, 60)
		return context.username .. " " .. os.date("!%A %H:%M") .. " " .. nk.time() / 1000 - os.time()
	end
	error({"too soon", 9})
end, "greet")
nk.register_req_before(function(_, r) r.record.score = 1 return r end, "WriteLeaderboardRecord")
nk.register_cron(function(_, due)
	assert(os.time() == due and os.date("!%d", due) ~= "05", "a bad day")
	nk.localcache_put("days", nk.localcache_get("days", 0) + 1)
end, "count", "@daily")
nk.register_storage_index("units", "army", "", {"power"}, {}, 100, false) return {answer = 42}`

const cases = `local nk, test = require("nakama"), require("throng.test")
local ada = test.player("ada")
local function army()
	nk.storage_write({{collection = "army", key = "knight", user_id = ada, value = {power = 7}}})
	test.equal(#nk.storage_index_list("units", "+value.power:>5", 10), 1)
end
test.case("time", function()
	test.equal(test.rpc("greet", "", ada), "ada Wednesday 12:00 0")
	test.equal(select(2, pcall(test.rpc, "greet", "", ada)), {"too soon", 9})
	test.advance(2 * 86400 + 120)
	test.equal(test.rpc("greet", "", ada), "ada Friday 12:02 0")
	test.equal(nk.localcache_get("days"), 2)
end)
test.case("a grid of its own", function() test.rpc("greet", "", ada) army() end)
test.case("hook", function()
	test.equal(test.before("WriteLeaderboardRecord", {record = {score = 9}}, ada), {record = {score = 1}})
end)
test.case("unequal", function() test.equal({a = 1, b = 2}, {b = 2}) end)
test.case("job", function() test.advance(3 * 86400) end)`

// run runs the tests among the files.
func run(t *testing.T, o harness.Options, files map[string]string) (all []harness.Result) {
	t.Helper()
	dir := fstest.MapFS{}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
	}
	o.Scripts.Log = slog.New(slog.DiscardHandler)
	o.Logins = func(*call.Client) (nk.Logins, error) { return scripttest.Logins{}, nil }
	o.Compile = func(file string) (harness.Binding, error) { return tests.Compile(dir, file) }
	var err error
	if o.Modules, err = (script.Languages{lua.Read}).Read(script.Directory{FS: dir}); err == nil {
		err = harness.Run(t.Context(), o, func(r harness.Result) { all = append(all, r) })
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func runGame(t *testing.T, only *regexp.Regexp) (all []string) {
	for _, r := range run(t, harness.Options{Only: only}, map[string]string{"game.lua": game, "game_test.lua": cases,
		"plain_test.lua": `assert(require("game").answer == 42)`, "wrong_test.lua": `error({"no", 3})`}) {
		all = append(all, r.String()+" | "+r.Error)
	}
	return all
}

func TestRun(t *testing.T) {
	want := []string{"game_test.lua: time | ", "game_test.lua: a grid of its own | ", "game_test.lua: hook | ",
		`game_test.lua: unequal | game_test.lua:18: got {"a":1,"b":2}, want {"b":2}`,
		"game_test.lua: job | game.lua:11: a bad day (in the job cron of count)",
		"plain_test.lua | ", "wrong_test.lua | wrong_test.lua:1: no (code 3)"}
	if got := runGame(t, nil); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if got := runGame(t, regexp.MustCompile("hook")); !slices.Equal(got, []string{want[2], want[6]}) {
		t.Errorf("of those with a hook, and of files that fail: %q", got)
	}
}

func TestFailuresNameTheModule(t *testing.T) {
	const shop = `local nk = require("nakama")
local function price(how)
	if how == "code" then error({"too dear", 9}) end
	if how == "bare" then error("sold out", 0) end
	while how == "loop" do end
	return how.bag.sword
end
nk.register_rpc(function(_, how) price(how) end, "buy")
nk.register_req_before(function() price("") end, "GetAccount")`
	const rest = " in function price, shop.lua:8 in function buy, shop_test.lua:1"
	for code, want := range map[string][2]string{
		`t.rpc("buy", "")`:                    {"shop.lua:6: attempt to index", "shop.lua:6" + rest},
		`t.rpc("buy", "code")`:                {"shop.lua:3: too dear (code 9)", "shop.lua:3" + rest},
		`assert(pcall(t.rpc, "buy", "bare"))`: {"shop.lua:4: sold out", "shop.lua:4" + rest},
		`t.rpc("buy", "loop")`:                {"shop.lua:5: the script executed too many", "shop.lua:5" + rest},
		`t.before("GetAccount", {})`:          {"shop.lua:6: ", "shop.lua:6 in function price, shop.lua:9"},
		`pcall(t.rpc, "buy") error("mine")`:   {"shop_test.lua:1: mine", "shop_test.lua:1"},
	} {
		var o harness.Options
		o.Scripts.Limits.Steps = 10_000
		got := run(t, o, map[string]string{"shop.lua": shop,
			"shop_test.lua": `local t = require("throng.test") ` + code})[0]
		trace := strings.Join(got.Trace, ", ")
		if !strings.HasPrefix(got.Error, want[0]) || !strings.HasPrefix(trace, want[1]) {
			t.Errorf("%s: got %q at %q, want %q", code, got.Error, trace, want)
		}
	}
}
