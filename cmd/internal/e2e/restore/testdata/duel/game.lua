-- The game of TestTwoBadVersions. The test deploys it three times, and changes this number.
local version = 1
local nk, throng = require("nakama"), require("throng")

-- Version 2 pays tenfold prizes and scores, triples a price, and sends too large a gift.
-- Version 3 pays prizes in gems, resets the counts of items, and shortchanges purchases.
local PRIZE = version == 2 and 1000 or 100
local PRIZE_CURRENCY = version == 3 and "gems" or "coins"
local SCORE_FACTOR = version == 2 and 10 or 1
local PRICE = version == 2 and 90 or 30
local PRODUCTS = {pouch = {gems = version == 3 and 50 or 500}, purse = {coins = 200}}

local function item(user, key, value) return {collection = "items", key = key, user_id = user, value = value} end

local function count(user, key)
  local found = nk.storage_read({item(user, key)})[1]
  return found and found.value.count or 0
end

local rpcs = {}

function rpcs.bonus(context) nk.wallet_update(context.user_id, {coins = 40}, {reason = "import"}) end

function rpcs.shop(context, key)
  local owned = version == 3 and 0 or count(context.user_id, key)
  nk.wallet_update(context.user_id, {coins = -PRICE})
  nk.storage_write({item(context.user_id, key, {count = owned + 1})})
end

function rpcs.skin(context) nk.wallet_update(context.user_id, {gems = -80}) end

function rpcs.order(context, id)
  for _, purchase in ipairs(nk.purchase_validate("webshop", context.user_id, {id = id}, false).validated_purchases) do
    nk.purchase_grant(purchase, PRODUCTS[purchase.product_id])
  end
end

function rpcs.event() nk.gift_send("spring", {coins = 5000}, "Spring", "{}", 1, 30, nil, true) end

function rpcs.decide(_, payload) return nk.match_signal(nk.json_decode(payload).match, payload) end

function rpcs.state(context)
  local user = context.user_id
  local wallet = nk.account_get_id(user).wallet
  local _, own = nk.leaderboard_records_list("weekly", {user}, 1)
  return nk.json_encode({
    wallet = {coins = wallet.coins or 0, gems = wallet.gems or 0, petals = wallet.petals},
    items = {potion = count(user, "potion"), arrow = count(user, "arrow")},
    score = own[1] and own[1].score or 0,
  })
end

for name, rpc in pairs(rpcs) do nk.register_rpc(rpc, name) end
nk.leaderboard_create("weekly", true, "desc", "best")

nk.register_purchase_provider({name = "webshop", code = 100, validate_purchase = function(_, order)
  return {{transaction_id = order.id, product_id = "pouch"}, {transaction_id = order.id, product_id = "purse"}}
end})

-- A duel answers with the version that has paid for it.
return throng.serve(throng.define_match({
  max_players = 2,
  state = function() return {} end,
  signal = function(match, data)
    local result = nk.json_decode(data)
    for _, user in ipairs({result.winner, result.loser}) do
      nk.wallet_update(user, {[PRIZE_CURRENCY] = user == result.winner and PRIZE or 0})
    end
    nk.leaderboard_record_write("weekly", result.winner, "", result.score * SCORE_FACTOR)
    match:finish()
    return tostring(version)
  end,
}))
