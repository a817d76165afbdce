package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestBoards(t *testing.T) {
	luatest.Run(t, refused+`
		nk.leaderboard_create("race", true, "ascending", "best", "0 0 * * *", {map = "cave"}, true)
		nk.leaderboard_create("race", false, "desc") -- is there, and stays as it is
		nk.leaderboard_create("sum", false, "desc", "incr")
		local all = nk.leaderboards_get_id({"race", "none", "sum"})
		assert(#all == 2 and all[1].id == "race" and all[1].metadata.map == "cave")
		assert(all[1].authoritative and all[1].sort_order == "0" and all[1].operator == "best")
		assert(all[1].next_reset > 0 and all[2].next_reset == nil)
		assert(all[1].prev_reset < all[1].next_reset and all[2].prev_reset == nil)
		assert(all[2].sort_order == "1" and all[2].operator == "increment")
		assert(#nk.leaderboards_get_id({}) == 0)

		nk.tournament_create("cup", false, "desc", "best", 3600) -- is not listed
		local list, cursor = nk.leaderboard_list(1)
		assert(#list == 1 and list[1].id == "race" and cursor)
		list, cursor = nk.leaderboard_list(1, cursor)
		assert(#list == 1 and list[1].id == "sum" and cursor == nil)
		nk.leaderboard_ranks_disable("race")
		nk.leaderboard_delete("sum")
		assert(#nk.leaderboard_list() == 1)
		nk.leaderboard_create("!first")
		local nakamaCursor = "Lv-VAwEBFUxlYWRlcmJvYXJkTGlzdEN1cnNvcgH_lgABAQEGT2Zmc2V0AQQAAAAF_5YBAgA="
		assert(nk.leaderboard_list(1, nakamaCursor)[1].id == "!first")

		refused("expects a leaderboard ID string", nk.leaderboard_create, "")
		refused("expects sort order to be", nk.leaderboard_create, "x", false, "up")
		refused("expects operator to be", nk.leaderboard_create, "x", false, "asc", "max")
		refused("error creating leaderboard: ", nk.leaderboard_create, "x", false, "asc", "best", "never")
		refused("error disabling leaderboard ranks: ", nk.leaderboard_ranks_disable, "none")
		refused("limit must be 1-100", nk.leaderboard_list, 0)
	`)
}

func TestRecords(t *testing.T) {
	luatest.Run(t, refused+`
		local function user(n) return ("4c2ae592-b2a7-445e-98ec-%012d"):format(n) end
		nk.leaderboard_create("race", false, "desc", "best", "", {}, true)
		for i = 1, 9 do
			nk.leaderboard_record_write("race", user(i), "player" .. i, 100 - i, i, {car = i})
		end
		local r = nk.leaderboard_record_write("race", user(1), nil, 5, 0, nil, "set")
		assert(r.score == 5 and r.num_score == 2 and r.username == "player1" and r.owner_id == user(1))
		assert(r.max_num_score == 1000000 and r.leaderboard_id == "race" and r.expiry_time == nil)

		local all, own, next, prev, count = nk.leaderboard_records_list("race", {user(9), user(2)}, 3)
		assert(#all == 3 and all[1].rank == 1 and all[1].username == "player2" and all[1].metadata.car == 2)
		assert(#own == 2 and own[1].owner_id == user(2) and own[2].rank == 8)
		assert(next and prev == nil and count == 9)
		all, own, next, prev = nk.leaderboard_records_list("race", nil, 3, next)
		assert(#all == 3 and all[1].rank == 4 and #own == 0 and next and prev)
		all = nk.leaderboard_records_list("race", nil, 3, prev)
		assert(#all == 3 and all[1].rank == 1)
		assert(#nk.leaderboard_records_list("race") == 0, "without a limit there is no page")

		assert(nk.leaderboard_records_list_cursor_from_rank("race", 1) == "")
		all = nk.leaderboard_records_list("race", {}, 2, nk.leaderboard_records_list_cursor_from_rank("race", 5))
		assert(#all == 2 and all[1].rank == 5)
		refused("failed to get cursor from rank", nk.leaderboard_records_list_cursor_from_rank, "race", 99)

		all, next, prev, count = nk.leaderboard_records_haystack("race", user(5), 3)
		assert(#all == 3 and all[2].owner_id == user(5) and next and prev and count == 9)
		all = nk.leaderboard_records_haystack("race", user(5), 2, next)
		assert(#all == 2 and all[1].owner_id == user(7))
		assert(#nk.leaderboard_records_haystack("race", user(77)) == 0)

		nk.leaderboard_record_delete("race", user(5))
		nk.leaderboard_record_delete("race", user(5))
		all, own = nk.leaderboard_records_list("race", {user(5)})
		assert(#own == 0)
		refused("error listing leaderboard records: ", nk.leaderboard_records_list, "none", nil, 3)
		refused("cursor invalid", nk.leaderboard_records_list, "race", nil, 3, "abc")
		refused("expects each owner ID to be a valid identifier", nk.leaderboard_records_list, "race", {"x"})
		refused("expects score to be >= 0", nk.leaderboard_record_write, "race", user(1), "", -1)
		refused("error writing leaderboard record: ", nk.leaderboard_record_write, "none", user(1), "", 1)
		refused("error deleting leaderboard record: ", nk.leaderboard_record_delete, "none", user(1))
	`)
}

func TestRanksDisable(t *testing.T) {
	w := luatest.New(t, luatest.Function(`
		local user = "4c2ae592-b2a7-445e-98ec-000000000001"
		nk.leaderboard_create("race", false, "desc", "best", "", {}, true)
		nk.leaderboard_ranks_disable("race")
		local written = nk.leaderboard_record_write("race", user, "ann", 1)
		local _, owned = nk.leaderboard_records_list("race", {user}, 1)
		return written.rank .. " " .. owned[1].rank`),
		func(*script.Options) {})
	if got, err := w.Runtime.Call(t.Context(), &grid.Caller{Server: true}, "test", "", ""); got != "0 0" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestStripes(t *testing.T) {
	w := luatest.New(t, luatest.Function(refused+`
		local function cup(size, stripes)
			nk.tournament_create("cup", false, "desc", "best", 60, "", {}, "", "", 0, 0, 0, size, 0, false, true,
				stripes)
		end
		refused("without stripes, or without a size", cup, 100, 4)
		refused("expects stripes to be 1-64", cup, 0, 65)
		cup(0, 4)
		nk.leaderboard_create("race", false, "desc", "best", "", {}, true, 4)
	`))
	w.Call("test", "")
	for _, board := range []string{"cup", "race"} {
		info, err := leaderboard.ReadSettings(t.Context(), w.Calls, board)
		if err != nil || info.Stripes != 4 {
			t.Errorf("%s has %d stripes: %v", board, info.Stripes, err)
		}
	}
}
