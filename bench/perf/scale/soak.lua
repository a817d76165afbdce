-- The game that throng bench soak plays. The module is also a match handler.
local nk = require("nakama")
local M = {}

function M.match_init() return {}, 1, "soak" end
function M.match_join_attempt(_, _, _, state) return state, true end
function M.match_join(_, _, _, state) return state end
function M.match_loop(_, _, _, state) return state end
function M.match_signal(_, _, _, state) return state end
function M.match_leave() return nil end
function M.match_terminate() return nil end

nk.register_turn_based({
  init = function(_, match) return {board = string.rep(".", 400)}, match.players[1] end,
  move = function(_, match, _, data)
    if data == "win" then return match.state end
    return match.state, match.players[2]
  end,
  view = function(_, match) return match.state end,
}, "duel")

local function rpc(name, f)
  nk.register_rpc(function(context, payload)
    return nk.json_encode(f(context.user_id, nk.json_decode(payload)) or {})
  end, name)
end

rpc("create_board", function(_, request) nk.leaderboard_create(request.board, false) end)

rpc("create_match", function() return {match_id = nk.match_create("soak", {})} end)

rpc("duel", function(user, request)
  nk.turn_match_play(nk.turn_match_create("duel", {user, request.opponent}, {}), user, 1, request.move)
end)

rpc("duels", function(user) return {count = #(nk.turn_match_list(user))} end)

rpc("reward", function(user)
  nk.wallet_update(user, {coins = 10}, {}, true)
  nk.notification_send(user, "daily reward", {coins = 10}, 1, nil, true)
end)

return M
