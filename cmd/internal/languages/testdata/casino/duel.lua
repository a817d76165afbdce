local throng = require("throng")

return throng.serve(throng.define_match({
  max_players = 2,
  state = function() return {log = {}} end,
  away = function(match, player) table.insert(match.state.log, "away " .. player.name) end,
  back = function(match, player) table.insert(match.state.log, "back " .. player.name) end,
  leave = function(match) match:finish() end,
  signal = function(match)
    local log = table.concat(match.state.log, ", ")
    match.state.log = {}
    return log
  end,
}))
