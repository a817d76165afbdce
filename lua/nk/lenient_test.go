package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

// TestCallsThatNakamaAccepts checks that unusual calls that succeed on Nakama 3.40 also succeed here.
func TestCallsThatNakamaAccepts(t *testing.T) {
	for name, body := range map[string]string{
		"testing for a function": `assert(not nk.register_match and nk["no" .. payload] == nil)
			if nk.register_match then nk.register_match() end
			refused("nakama.wallet_get does not exist", function() nk.wallet_get() end)`,
		"other forms of an id": `for _, id in ipairs({user:upper(), (user:gsub("-", ""))}) do
			assert(nk.account_get_id(id).user_id == user and #nk.users_get_id({id}) == 1) end`,
		"permission_write 2": `local o = {collection = "c", key = "k", user_id = user, value = {}, permission_write = 2}
			nk.storage_write({o}) assert(nk.storage_read({o})[1].permission_write == 0)`,
		"lists as metadata": `assert(nk.wallet_update(user, {coins = 1}, {"gift"}).coins == 1)
			nk.notification_send(user, "hello", {"a"}, 1) nk.account_update_id(user, {1})
			refused("{items = list}", nk.storage_write, {{collection = "c", key = "k", value = {1}}})`,
		"math.huge in JSON": `local text = nk.json_encode({math.huge, -math.huge})
			assert(text == "[1.7976931348623157e+308,-1.7976931348623157e+308]", text)
			assert(nk.json_decode(text)[1] == math.huge and nk.json_decode(text)[2] == -math.huge)`,
		"functions in JSON": `assert(nk.json_encode({f = print}) == '{"f":"function"}')`,
		"large JSON": `local tiles = nk.json_decode("[" .. ("1,"):rep(60000) .. "2]")
			local o = {collection = "c", key = "k", value = {tiles = tiles}}
			nk.storage_write({o}) assert(nk.storage_read({o})[1].value.tiles[60001] == 2)`,
		"keys in the cache": `nk.localcache_put("k", {"a", [0] = "\255", [5000000] = 2, name = 3})
			local t = nk.localcache_get("k") assert(t[1] .. t[0] .. t[5000000] .. t.name == "a\25523")
			nk.localcache_put("k", setmetatable({a = 1}, {__call = print})) assert(nk.localcache_get("k").a == 1)`,
		"table.concat past the end": `assert(table.concat({1, 2}, ",", 1, 5) == "1,2")
			refused("at index 2", table.concat, {1, {}, 3}, ",", 1, 5)`,
		"no collection": `nk.storage_write({{collection = "c", key = "k", user_id = user, value = {}}})
			assert(#nk.storage_list(user, "") == 0 and #nk.storage_list(user, "c") == 1)`,
		"a note in the ledger": `nk.wallet_update(user, {coins = 1}, nil, false)
			nk.wallet_update(user, {}) nk.wallet_update(user, {}, {}, true) nk.wallet_update(user, {}, {a = 1}, false)
			assert(nk.wallet_update(user, {}, {why = "note"}, true).coins == 1)
			local all = nk.wallet_ledger_list(user) assert(#all == 1 and all[1].metadata.why == "note")`,
		"causes of errors": `nk.group_create(user, "g", user)
			refused("group name in use", nk.group_create, user, "g", user)
			refused("leaderboard not found", nk.leaderboard_record_write, "none", user)
			refused("tournament not found", nk.tournament_join, "none", user, "ada")
			refused("match not found", nk.match_signal, nk.uuid_v4() .. ".node")
			nk.tournament_create("cup", false, "desc", "best", 3600, nil, {}, "", "", 1, 0, 0, 9, 1, true)
			refused("required to join", nk.tournament_record_write, "cup", user, "ada", 1)`,
		"context.node in a match id": `local id = nk.match_create("arena"):sub(1, 37) .. "eu1"
			assert(nk.match_get(id).authoritative)`,
		"a match without params": `nk.match_create("arena")`,
		"package": `package.path = package.path .. ";lib/?.lua" collectgarbage()
			package.preload.made = function(name) package.loaded[name] = 7 end
			assert(require("made") == 7 and package.loaded.nakama == nk)`,
	} {
		t.Run(name, func(t *testing.T) {
			files := luatest.Function(refused + ` local user = nk.authenticate_custom("player-ada") ` + body)
			files["arena.lua"] = `local M = {match_init = function(_, params) return {params.mode}, 1, "" end}
				for name in ("join_attempt join leave loop terminate signal"):gmatch("%S+") do
					M["match_" .. name] = function(_, _, _, state) return state end
				end return M`
			luatest.New(t, files).Call("test", "")
		})
	}
}

func TestScoresMustBeNumbers(t *testing.T) {
	luatest.Run(t, refused+` local user = nk.authenticate_custom("player-ada")
		nk.tournament_create("cup", false, "desc", "best", 3600)
		for _, write in ipairs({nk.leaderboard_record_write, nk.tournament_record_write}) do
			refused("number expected", write, "cup", user, "ada", "many")
			refused("number expected", write, "cup", user, "ada", 1, {level = 2})
		end
		nk.leaderboard_create("board")
		assert(nk.leaderboard_record_write("board", user, "ada", "12").score == 12)`)
}
