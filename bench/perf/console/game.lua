local nk = require("nakama")

nk.register_cron(function() end, "nightly", "0 4 * * *")
nk.register_rpc(function() nk.logger_info("granted the daily reward") end, "log")
nk.register_turn_based({
  init = function(_, match) return {}, match.players[1] end,
  move = function() return {} end,
  view = function() return {} end,
}, "duel")

-- Creates global data, and returns a value for each query parameter that an admin route requires.
nk.register_rpc(function()
  nk.notification_send_all("Maintenance", {}, 1, true)
  nk.storage_write({{collection = "saves", key = "slot0", value = {level = 1}}})
  local user_id = nk.users_get_username({"player0"})[1].user_id
  nk.turn_match_create("duel", {user_id}, {})
  return nk.json_encode({
    user_id = user_id,
    group_id = nk.groups_list("Guild 0")[1].id,
    board = "board0", collection = "saves", key = "slot0", kind = "room", channel = "room:room0",
  })
end, "samples")
