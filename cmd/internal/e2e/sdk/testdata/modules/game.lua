local nk = require("nakama")

nk.leaderboard_create("sum", false, "desc", "incr")

-- Running this twice takes two coins, and leaves two ledger entries with the same id.
nk.register_rpc(function(context, payload)
  local wallet = nk.wallet_update(context.user_id, {coins = -1}, {id = payload}, true)
  return nk.json_encode(wallet.coins)
end, "pay")

nk.register_rpc(function() error({"not today", 9}) end, "refuse")

nk.register_rpc(function(context, payload)
  nk.notification_send(context.user_id, nk.json_decode(payload), {}, 1, nil, false)
end, "notify")

nk.register_rpc(function() return nk.json_encode(nk.match_create("echo", {})) end, "echo")

-- Two players add numbers in turn.
local rules = {}
function rules.init(_, match) return {sum = 0}, match.players[1], 3600 end
function rules.move(_, match, user, data)
  return {sum = match.state.sum + tonumber(data)}, match.players[user == match.players[1] and 2 or 1], 3600
end
function rules.timeout(_, match) return match.state end
function rules.leave(_, match) return match.state end
function rules.view(_, match) return match.state end
nk.register_turn_based(rules, "add")

nk.register_rpc(function(context, payload)
  return nk.json_encode(nk.turn_match_create("add", {context.user_id, nk.json_decode(payload)}, {}))
end, "challenge")

-- A player must join this tournament, and has one attempt.
nk.register_rpc(function(_, payload)
  nk.tournament_create(nk.json_decode(payload), false, "desc", "best", 3600, "", {}, "", "", 0, 0, 0, 10, 1, true, true)
  return payload
end, "tournament")
