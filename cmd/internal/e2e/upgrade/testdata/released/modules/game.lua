local nk = require("nakama")

nk.register_rpc(function(context, payload) return "hello, " .. payload end, "hello")
nk.register_rpc(function(context, user) nk.wallet_update(user, {gems = 5}) end, "reward")
nk.register_cron(function() end, "new_year", "0 0 1 1 *")
nk.register_storage_index("levels", "saves", "", {"level"}, {}, 100)

-- The second move ends a match, and a job then gives its first player a point.
nk.register_turn_based({
  init = function(context, match, params) return {board = params.board}, match.players[1] end,
  move = function(context, match, user_id, data)
    match.state.last = data
    if match.turn == 2 then return match.state end
    return match.state, match.players[2]
  end,
  view = function(context, match) return {last = match.state.last} end,
  ended = function(context, match)
    nk.leaderboard_record_write(match.state.board, match.players[1], "", 1)
  end,
}, "duel")
