-- The game of "throng bench scale --population playing --protocol binary", written as a new game
-- would be. Checkpoints and the rate of shared state keep their defaults.
local throng = require("throng")

local SEATS = 4

return throng.serve(throng.define_match({
  max_players = SEATS,
  tick_rate = 20,
  state = function() return {avatars = {}} end,
  -- An avatar stays after its player has left, so that the others still see its last input.
  join = function(match, player)
    match.state.avatars[player.id] = {x = 0, speed = 0, inputs = 0, due = 0}
    if match.player_count == SEATS then match:lock() end
  end,
  messages = {
    -- From inputs and due, the other players know which inputs a state shows.
    steer = function(match, player, input)
      local avatar = match.state.avatars[player.id]
      avatar.speed = input.speed
      avatar.inputs = avatar.inputs + 1
      avatar.due = input.due
    end,
  },
  tick = function(match)
    for _, avatar in pairs(match.state.avatars) do avatar.x = avatar.x + avatar.speed end
  end,
  share = function(state) return state end,
}))
