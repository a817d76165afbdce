local throng = require("throng")

return throng.serve(throng.define_match({
  max_players = 3,
  match_by = {"mode"},
  max_spectators = 2,
  empty_seconds = 100,
  state = function() return {log = {}} end,
  join = function(match, player)
    table.insert(match.state.log, "join " .. player.name .. (player.party and " with " .. player.party or ""))
  end,
  leave = function(match, player) table.insert(match.state.log, "leave " .. player.name) end,
  messages = {
    shout = function(match) match:send("shout", 1) end,
    whisper = function(match, player) match:send("whisper", 1, player) end,
  },
  signal = function(match)
    local log = table.concat(match.state.log, ", ")
    match.state.log = {}
    return log
  end,
  share = function() return {common = 1} end,
  share_with = function() return {secret = 1} end,
}))
