-- main.ts and casino_game_test.go have the same game.
local nk = require("nakama")
local throng = require("throng")

return throng.serve(throng.define_match({
  durable = true,
  state = function() return {pot = 0, points = 0, hits = 0} end,
  join = function(match, player)
    nk.wallet_update(player.id, {coins = -10})
    match.state.pot = match.state.pot + 10
    match.state.first = match.state.first or player.id
  end,
  messages = {
    hit = function(match, player)
      local card = math.random(1e6) + nk.time() % 1e6 + os.time() % 1e6
      nk.wallet_update(player.id, {points = card})
      nk.wallet_update(player.id, {hits = 1})
      match.state.points = match.state.points + card
      match.state.hits = match.state.hits + 1
      return card
    end,
    buy = function(match, player, price)
      match.state.pot = match.state.pot + 1000
      match:after(0, "bomb")
      match:send("bought", 1)
      match:task("pay", player.id)
      match:kick(player)
      match:finish("sold out")
      nk.wallet_update(player.id, {coins = -price})
    end,
    donate = function(match, player)
      nk.wallet_update(player.id, {coins = -5})
      match.state.pot = match.state.pot + 5
      error("thank you")
    end,
    echo = function(_, _, data) return data end,
    wait = function(match, _, seconds) match:after(seconds, "ring") end,
    bomb = function(match) match:after(0, "bomb") end,
    spin = function()
      while true do nk.time() end
    end,
    ["end"] = function(match)
      match:finish()
      return "bye"
    end,
  },
  timers = {
    ring = function(match) match:send("ring", math.floor(match.seconds)) end,
    bomb = function() error("boom") end,
  },
  tasks = {pay = function(_, id) nk.wallet_update(id, {paid = 1}) end},
  ended = function(match, reason)
    local state = match.state
    nk.wallet_update(state.first, {[reason] = 1})
    nk.wallet_update(state.first, {permits = -1})
    nk.wallet_update(state.first, {prize = state.pot, scored = state.points})
  end,
  share = function(state) return {hits = state.hits, points = state.points} end,
}))
