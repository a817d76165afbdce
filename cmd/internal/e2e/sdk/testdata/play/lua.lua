local throng = require("throng")

return throng.serve(throng.define_match({
  max_players = 2,
  state = function() return {seats = {}, rang = 0} end,
  join = function(match, player)
    local seats = match.state.seats
    seats[player.id] = {joins = (seats[player.id] and seats[player.id].joins or 0) + 1}
  end,
  leave = function(match, player) match.state.seats[player.id] = nil end,
  messages = {
    echo = function(match, player, data) match:send("echo", data, player) end,
    constructor = function(match) match:send("constructor", {__proto__ = 1}) end,
    fail = function() error("not your turn") end,
    lock = function(match)
      match:lock()
      match:send("echo", "locked")
    end,
    ring = function(match, _, seconds) match:after(seconds, "ring") end,
    ["end"] = function(match) match:finish("over") end,
  },
  timers = {ring = function(match) match.state.rang = match.state.rang + 1 end},
  share = function(state) return state end,
}))
