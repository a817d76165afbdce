package tests_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

// callbacks is a Lua module that records each tournament and leaderboard callback. Times are in seconds since the test
// began.
const callbacks = `local nk = require("nakama")
for _, what in ipairs({"tournament_end", "tournament_reset", "leaderboard_reset"}) do
	nk["register_" .. what](function(context, t, closed, reset)
		local records = nk.tournament_records_list(t.id, nil, 10, nil, reset)
		nk.localcache_put("calls", ("%s%s %d %d %d %d;"):format(nk.localcache_get("calls", ""),
			context.execution_mode, closed - t.start_time, math.max(0, reset - t.start_time), #records, t.size))
	end)
end`

const tournamentCases = `local nk, test = require("nakama"), require("throng.test")
local ada, bo, cy = test.player("ada"), test.player("bo"), test.player("cy")
local function refused(text, f, ...)
	local ok, said = pcall(f, ...)
	assert(not ok and tostring(said):find(text, 1, true), tostring(said))
end
local function calls() return nk.localcache_get("calls", "") end

test.case("callbacks of rounds", function()
	nk.tournament_create("cup", false, "desc", "best", 600, "0 * * * *", nil, "", "", 0, 0, os.time() + 3900, 9)
	nk.tournament_record_write("cup", ada, "ada", 1)
	test.advance(599)
	test.equal(calls(), "")
	test.advance(86400)
	test.equal(calls(), "tournament_end 600 3600 1 1;tournament_reset 600 3600 1 1;" ..
		"tournament_end 3900 3900 0 0;tournament_reset 3900 3900 0 0;")
end)

test.case("one without an end is never reset, and one that is deleted never ends", function()
	nk.tournament_create("cup", false, "desc", "best", 600)
	nk.tournament_create("gone", false, "desc", "best", 60)
	nk.tournament_delete("gone")
	nk.tournament_record_write("cup", ada, "ada", 1)
	test.advance(86400)
	test.equal(calls(), "tournament_end 600 0 1 0;")
end)

test.case("the last round is kept", function()
	local ends = os.time() + 60
	nk.tournament_create("cup", true, "desc", "best", 60, "", nil, "", "", 0, 0, ends)
	nk.tournament_record_write("cup", ada, "ada", 1)
	test.advance(400 * 86400)
	refused("has ended", nk.tournament_records_list, "cup", nil, 10)
	test.equal(#nk.leaderboard_records_list("cup", nil, 10, nil, ends), 1)
	test.equal(#nk.tournament_list(), 0)
	test.equal(#nk.tournament_list(0, 0, 0, ends), 1)
end)

test.case("functions", function()
	local now = os.time()
	nk.tournament_create("cup", false, "asc", "best", 600, "", {prize = 5}, "Cup", "Fast", 7, 0, 0, 2, 1, true, true)
	nk.tournament_create("cup", false, "desc", "set", 1) -- is there, and stays as it is
	nk.leaderboard_create("plain")
	nk.tournament_delete("plain")
	refused("error creating tournament", nk.tournament_create, "plain", false, "desc", "best", 60)
	refused("duration", nk.tournament_create, "x")
	refused("no tournament", nk.tournament_join, "plain", ada, "ada")
	refused("not joined", nk.tournament_record_write, "cup", ada, "ada", 50)
	nk.tournament_join("cup", ada, "ada")
	nk.tournament_join("cup", bo, "bo")
	refused("is full", nk.tournament_join, "cup", cy, "cy")
	test.equal(nk.tournament_record_write("cup", ada, "ada", 50).score, 50)
	refused("all attempts", nk.tournament_record_write, "cup", ada, "ada", 40)
	refused("is full", nk.leaderboard_record_write, "cup", cy, "cy", 40)
	nk.tournament_add_attempt("cup", ada, 2)
	local r = nk.tournament_record_write("cup", ada, "ada", 60, 0, nil, "SET")
	test.equal({r.score, r.num_score, r.max_num_score, r.rank}, {60, 2, 3, 1})
	local around = nk.tournament_records_haystack("cup", ada, 5)
	test.equal({#around, around[2].username, around[2].num_score, around[1].max_num_score}, {2, "bo", 0, 3})
	local cup = {id = "cup", title = "Cup", description = "Fast", category = 7, sort_order = "0", operator = "best",
		size = 2, max_size = 2, max_num_score = 1, duration = 600, start_active = now, end_active = now + 600,
		can_enter = false, metadata = {prize = 5}, create_time = now, start_time = now, join_required = true,
		authoritative = false}
	test.equal(nk.tournaments_get_id({"cup", "plain", "cup"}), {cup})
	test.equal(nk.tournament_list(0, 127), {cup})
	nk.tournament_ranks_disable("cup")
	nk.tournament_record_delete("cup", bo)
	nk.tournament_join("cup", cy, "cy")
end)`

func TestTournaments(t *testing.T) {
	results := run(t, harness.Options{}, map[string]string{"a.lua": callbacks, "a_test.lua": tournamentCases})
	for _, r := range results {
		if r.Error != "" {
			t.Errorf("%v: %s", r, r.Error)
		}
	}
	if len(results) != 4 {
		t.Fatalf("%d cases", len(results))
	}
}
