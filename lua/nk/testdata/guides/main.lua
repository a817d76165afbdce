-- What forums ask for most: a mailbox of notifications, clans, and a shop that only the server sees.
local nk = require("nakama")

nk.register_rpc(require("daily").claim, "claim_daily")

pcall(nk.storage_write, {{collection = "shop", key = "sword", value = {price = 120},
  permission_read = 0, permission_write = 0, version = "*"}})

nk.register_storage_index("owners", "inventory", "", {"item", "price"}, {"price"}, 1000, false)

nk.register_rpc(function(context, payload)
  local wanted = nk.json_decode(payload).item
  for _, offer in ipairs(nk.storage_list(nil, "shop", 100, "")) do
    if offer.key == wanted then
      local _, wallets = nk.multi_update({}, {{collection = "inventory", key = nk.uuid_v4(),
        user_id = context.user_id, value = {item = wanted, price = offer.value.price}}}, {},
        {{user_id = context.user_id, changeset = {coins = -offer.value.price}, metadata = {}}}, true)
      local owners = nk.storage_index_list("owners", "+value.item:" .. wanted, 10, {"-value.price"})
      return string.format("%d left, %d sold", wallets[1].updated.coins, #owners)
    end
  end
  error({"no such item", 5})
end, "buy")

nk.register_rpc(function(context)
  local first = nk.notifications_list(context.user_id, 10, "")[1]
  local mail = nk.notifications_get_id({first.id})[1]
  mail.content.read = true
  nk.notifications_update({{id = first.id, content = mail.content}})
  local again = nk.notifications_get_id({first.id}, context.user_id)[1]
  nk.notifications_delete_id({first.id})
  return ("%s: %s"):format(again.subject, tostring(again.content.read))
end, "open_mail")

nk.register_rpc(function(context, name)
  local user = context.user_id
  local clan = nk.group_create(user, name, user, "en_US", "", "", true, {level = 1}, 100)
  nk.group_update(clan.id, user, clan.name, clan.creator_id, clan.lang_tag, "We fight", clan.avatar_url,
    clan.open, {level = clan.metadata.level + 1}, 50)
  nk.leaderboard_create(clan.id, true, "desc", "incr", "0 0 * * 1", {}, true)
  local board = nk.leaderboards_get_id({clan.id})[1]
  clan = nk.user_groups_list(user)[1].group
  return ("level %d, a season of %d days"):format(clan.metadata.level,
    (board.next_reset - board.prev_reset) / 86400)
end, "found_clan")
