package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

// TestTurnRules checks valid and invalid return values from a turn-based game's Lua rules. Timeouts and game endings
// are covered by the tic-tac-toe example.
func TestTurnRules(t *testing.T) {
	files := luatest.Function(`
	local a, b = nk.uuid_v4(), nk.uuid_v4()
	local id = nk.turn_match_create("cards", {a, b}, {cards = 3})
	assert(nk.turn_match_get(id, b).view.mine == 3 and nk.turn_match_get(id).state[a] == 3)
	assert(nk.turn_match_get(id, nk.uuid_v4()) == nil)
	for move, want in pairs({refuse = "not so", nothing = "returned no state", fn = "cannot be kept",
		stranger = "not in the match", number = "invalid user id", long = "up to 31536000 seconds",
		large = "more than 131072 bytes", nested = "cannot change matches", pay = "cannot pay",
		batch = "cannot pay", gift = "cannot pay"}) do
		local ok, err = pcall(nk.turn_match_play, id, a, 1, move)
		assert(not ok and err[1]:find(want, 1, true), move .. ": " .. tostring(ok or err[1]))
		assert(move ~= "refuse" or err[2] == 3)
	end
	assert(nk.turn_match_play(id, b, 1, "draw").view.mine == 4)
	local seen = nk.turn_match_play(id, a, 1, "draw")
	assert(seen.turn == 3 and #seen.next == 2 and seen.view.turn == 3)
	nk.turn_match_leave(id, a)
	local list, cursor = nk.turn_match_list(b)
	assert(#list == 1 and list[1].ended and list[1].view.alone and cursor == nil and #nk.turn_match_list(a) == 0)
	nk.turn_match_leave(id, b)
	local left = nk.turn_match_get(id).left
	assert(left[a] and not left[b] and #nk.turn_match_list(b) == 0, "who leaves after the end has not resigned")
	local function keyed(key, ...) return nk.turn_match_create("cards", {...}, {cards = 3}, key) end
	assert(keyed("one", a, b) == keyed("one", a, b) and #nk.turn_match_list(b) == 1)
	assert(keyed("two", a, b) ~= keyed("one", a, b) and select(2, pcall(keyed, "one", b, a))[2] == 6)
	assert(select(2, pcall(nk.turn_match_create, "chess", {a}))[1]:find("no module has rules"))`)
	files["cards.lua"] = `local nk = require("nakama")
	local moves = {
		refuse = function() error({"not so", 3}) end,
		nothing = function() end,
		fn = function() return {print} end,
		stranger = function() return {}, nk.uuid_v4() end,
		number = function() return {}, 1 end,
		long = function(m) return {}, m.next, 1e9 end,
		large = function() return {string.rep("a", 200000)} end,
		nested = function(m, user) nk.turn_match_leave(m.match_id, user) end,
		pay = function(_, user) nk.wallet_update(user, {coins = 1}) end,
		batch = function(_, user) nk.multi_update({}, {}, {}, {{user_id = user, changeset = {coins = 1}}}) end,
		gift = function(_, user) nk.gift_send("fine", {coins = 1}, "Fine", nil, nil, nil, {user}) end,
		draw = function(m, user) m.state[user] = m.state[user] + 1 return m.state, m.next end,
	}
	assert(not pcall(nk.register_turn_based, {init = print, move = print}, "no view"))
	nk.register_turn_based({
		init = function(_, m, p) return {[m.players[1]] = p.cards, [m.players[2]] = p.cards}, m.players end,
		move = function(_, m, user, data) return moves[data](m, user) end,
		view = function(_, m, user) return {mine = m.state[user], turn = m.turn, alone = next(m.left) ~= nil} end,
	}, "cards")`
	luatest.New(t, files).Call("test", "")
}
