-- The module of the restore drill in docs/operate/backup.md.
local nk = require("nakama")

nk.run_once(function() nk.leaderboard_create("wins", true, "desc", "incr") end)

nk.register_rpc(function(context, name)
  local user = nk.authenticate_custom(name, name, true)
  nk.leaderboard_record_submit("wins", user, name, 1)
  nk.wallet_update(user, {coins = 10})
  nk.storage_write({{collection = "saves", key = "hero", user_id = user, value = {name = name}}})
  nk.channel_message_send(nk.channel_id_build(user, name, 1), {text = "hello"}, user, name, true)
  return name .. "\n"
end, "play")

nk.register_rpc(function(context, name)
  local user = nk.authenticate_custom(name, name, false)
  local _, records = nk.leaderboard_records_list("wins", {user})
  assert(records[1].score == 1)
  assert(nk.account_get_id(user).wallet.coins == 10)
  local saves = nk.storage_read({{collection = "saves", key = "hero", user_id = user}})
  assert(saves[1].value.name == name)
  assert(#nk.channel_messages_list(nk.channel_id_build(user, name, 1)) == 1)
  return name .. "\n"
end, "check")
