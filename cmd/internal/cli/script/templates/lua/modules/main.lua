local nk = require("nakama")
local players = require("players")

nk.run_once(function()
  -- Only server code can write to this leaderboard. It keeps the best scores, and shows ranks.
  nk.leaderboard_create(players.LEADERBOARD, true, "desc", "best", nil, nil, true)
end)

nk.register_rpc(players.greet, "greet")
nk.register_req_before(players.check_display_name, "UpdateAccount")
