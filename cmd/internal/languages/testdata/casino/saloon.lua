-- main.ts and saloon_game_test.go have the same game.
local nk = require("nakama")
local throng = require("throng")

return throng.serve(throng.define_match({
  state = function() return {pot = 0, points = 0, deaths = 0, luck = 0} end,
  join = function(match, player)
    nk.wallet_update(player.id, {coins = -10})
    match.state.pot = match.state.pot + 10
    match.state.first = match.state.first or player.id
  end,
  tick = function(match) match.state.luck = (match.state.luck + math.random(1e6) + nk.time() + os.time()) % 1e6 end,
  messages = {
    hit = function(match, player)
      nk.wallet_update(player.id, {points = 1 + match.state.luck})
      nk.wallet_update(player.id, {hits = 1})
      match.state.points = match.state.points + 1 + match.state.luck
    end,
    die = function(match, player)
      match.state.deaths = match.state.deaths + 1
      match:task("pay", {id = player.id, coins = 1})
    end,
    tip = function(_, player) return pcall(nk.wallet_update, player.id, {tips = 1}) and "paid" or "later" end,
    wait = function(match) match:after(0, "prize") end,
    ["end"] = function(match) match:finish() end,
  },
  timers = {
    prize = function(match)
      match:send("drum", 1)
      nk.wallet_update(match.state.first, {prizes = 1})
      match:send("prize", 1)
    end,
  },
  tasks = {pay = function(server, data) server.wallet_update(data.id, {paid = data.coins}) end},
  signal = function(match)
    nk.wallet_update(match.state.first, {signals = 1})
    return "paid"
  end,
  ended = function(match)
    local state = match.state
    nk.wallet_update(state.first, {coins = state.pot, points = -state.points, died = state.deaths})
  end,
}))
