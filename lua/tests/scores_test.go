package tests_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

// payer is a Lua module that records the winner of each period. Its callback fails for the board "broken".
const payer = `local nk = require("nakama")
local function pay(board, expiry)
	assert(board.id ~= "broken", "cannot pay")
	nk.localcache_put("winner", nk.leaderboard_records_list(board.id, nil, 1, nil, expiry)[1].username)
end
nk.register_leaderboard_reset(function(_, board, reset) pay(board, reset) end)
nk.register_tournament_end(function(_, cup, _, reset) pay(cup, reset) end)`

const scoreCases = `local nk, test = require("nakama"), require("throng.test")
local names, players = {"ada", "bo", "cy", "di", "ed"}, {}
for i, name in ipairs(names) do players[i] = test.player(name) end
local ada, bo = players[1], players[2]
local function scores(r) return {r.score, r.subscore} end
local function order(id, expiry)
	local all = {}
	for i, r in ipairs((nk.leaderboard_records_list(id, nil, 10, nil, expiry))) do all[i] = r.username end
	return table.concat(all, " ")
end

test.case("the earlier score wins a tie, and a worse run changes nothing", function()
	for _, stripes in ipairs({1, 4}) do
		local board, cup = "board" .. stripes, "cup" .. stripes
		nk.leaderboard_create(board, true, "desc", "best", "", nil, true, stripes)
		nk.tournament_create(cup, true, "desc", "best", 86400, "", nil, "", "", 0, 0, 0, 0, 2, false, true, stripes)
		for id, submit in pairs({[board] = nk.leaderboard_record_submit, [cup] = nk.tournament_record_submit}) do
			for i, player in ipairs(players) do
				test.equal(submit(id, player, nil, 500, 1).rank, i)
				test.advance(1) -- stripes share only the clock
			end
			test.equal(scores(submit(id, ada, nil, 5, 99)), {500, 1})
			test.equal(order(id), "ada bo cy di ed")
			assert(not pcall(submit, id, bo), "a submit without a score was accepted")
		end
		assert(not pcall(nk.tournament_record_submit, cup, ada, nil, 900), "a third attempt was accepted")
	end
end)

test.case("a write without a score keeps the score", function()
	for _, operator in ipairs({"best", "set", "incr"}) do
		local board, cup = "board" .. operator, "cup" .. operator
		nk.leaderboard_create(board, true, "asc", operator)
		nk.tournament_create(cup, true, "asc", operator, 600)
		for id, write in pairs({[board] = nk.leaderboard_record_write, [cup] = nk.tournament_record_write}) do
			write(id, ada, "ada", 60, 7)
			test.equal(scores(write(id, ada, "ada")), {60, 7})
			test.equal(scores(write(id, ada, "ada", nil, 3)), {60, operator == "incr" and 10 or 3})
			assert(not pcall(write, id, bo, "bo"), "a record without a score was created")
			test.equal(write(id, bo, "bo", 0).score, 0)
			test.equal(order(id), "bo ada")
		end
	end
end)

test.case("the only racer wins", function()
	for sort, score in pairs({asc = 61, desc = -5}) do
		nk.tournament_create(sort, true, sort, "best", 600, "", nil, "", "", 0, 0, 0, 0, 0, true)
		for i, player in ipairs(players) do nk.tournament_join(sort, player, names[i]) end
		test.equal(nk.tournament_record_write(sort, bo, "bo", score).score, score)
		nk.localcache_put("winner", "")
		test.advance(600)
		test.equal(nk.localcache_get("winner"), "bo")
	end
end)

test.case("a period stays until its callback has succeeded", function()
	local reset
	for _, id in ipairs({"works", "broken"}) do
		nk.leaderboard_create(id, true, "desc", "best", "@daily")
		nk.board_keep(id, 1)
		reset = nk.leaderboard_record_submit(id, ada, nil, 1).expiry_time
	end
	pcall(test.advance, reset - os.time())
	test.advance(3600)
	test.equal({order("works", reset), order("broken", reset)}, {"", "ada"})
end)`

func TestScores(t *testing.T) {
	results := run(t, harness.Options{}, map[string]string{"a.lua": payer, "a_test.lua": scoreCases})
	for _, r := range results {
		if r.Error != "" {
			t.Errorf("%v: %s", r, r.Error)
		}
	}
	if len(results) != 4 {
		t.Fatalf("%d cases", len(results))
	}
}
