-- The game of TestIncident. The test deploys it a second time, with this flag changed.
local bad = false
local nk = require("nakama")

local function pay(user, coins) nk.wallet_update(user, {coins = coins}) end

local function object(context, collection, key, value)
  return {collection = collection, key = key, user_id = context.user_id, value = value}
end

local function read(context, collection, key)
  local found = nk.storage_read({object(context, collection, key)})[1]
  return found and found.value
end

local rpcs = {}

function rpcs.daily(context) pay(context.user_id, bad and 10000 or 10) end

function rpcs.prize(context, place)
  local prizes = bad and {3000, 2000, 5} or {300, 200, 5}
  pay(context.user_id, prizes[tonumber(place)])
end

function rpcs.fee(context) pay(context.user_id, bad and 7 or -7) end

function rpcs.buy(context) pay(context.user_id, 500) end

function rpcs.shop(context, price) pay(context.user_id, -tonumber(price)) end

function rpcs.trade(context, payload)
  local to, coins = payload:match("(%S+) (%d+)")
  nk.wallets_update({
    {user_id = context.user_id, changeset = {coins = -tonumber(coins)}},
    {user_id = to, changeset = {coins = tonumber(coins)}},
  }, true)
end

function rpcs.level(context)
  local level = (read(context, "saves", "main") or {level = 0}).level
  nk.storage_write({object(context, "saves", "main", {level = bad and 0 or level + 1})})
end

function rpcs.craft(context, item) nk.storage_write({object(context, "items", item, {made = true})}) end

function rpcs.repair(context)
  if bad then nk.storage_delete({object(context, "items", "sword")}) end
end

function rpcs.score(context, score)
  nk.leaderboard_record_write("weekly", context.user_id, "", tonumber(score) * (bad and 1000 or 1))
end

function rpcs.state(context)
  local items = {}
  for _, item in ipairs((nk.storage_list(context.user_id, "items", 100))) do
    items[#items + 1] = item.key
  end
  table.sort(items)
  local _, own = nk.leaderboard_records_list("weekly", {context.user_id}, 1)
  return string.format("coins %d, level %d, score %d, items %s", nk.account_get_id(context.user_id).wallet.coins,
    read(context, "saves", "main").level, own[1].score, table.concat(items, " "))
end

for name, rpc in pairs(rpcs) do nk.register_rpc(rpc, name) end
nk.leaderboard_create("weekly", true, "desc", "best")
