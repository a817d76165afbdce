-- main.ts and game_test.go have the same game.
local throng = require("throng")

local function note(match, ...) table.insert(match.state.log, string.format(...)) end

local function named(match, name)
  for _, player in pairs(match.players) do
    if player.name == name then return player end
  end
  return nil
end

return throng.serve(throng.define_match({
  max_players = 3,
  tick_rate = 10,
  state = function() return {log = {}, restores = 0, step = 0} end,
  restore = function(match) match.state.restores = match.state.restores + 1 end,
  accept = function(_, _, options)
    if options.pass == "crash" then error("no list of guests") end
    return options.pass ~= "wrong" or "wrong password"
  end,
  join = function(match, player, options)
    if options.team == "none" then error("no such team") end
    note(match, "join %s %d", player.name, match.player_count)
  end,
  leave = function(match, player)
    note(match, "leave %s %d", player.name, match.player_count)
    if player.name ~= "host" then return end
    for _, guest in pairs(match.players) do match:kick(guest) end
  end,
  away = function(match, player) note(match, "away %s %s", player.name, tostring(player.away)) end,
  back = function(match, player) note(match, "back %s %s", player.name, tostring(player.away)) end,
  messages = {
    say = function(match, _, text) match:send("said", text) end,
    whisper = function(match, _, to) match:send("secret", "psst", named(match, to)) end,
    whisperToNone = function(match) match:send("secret", "psst", {}) end,
    after = function(match, _, seconds) match:after(seconds, "ring", {set = seconds}) end,
    again = function(match) match:after(0, "again") end,
    bomb = function(match) match:after(0, "bomb") end,
    cancel = function(match) match:cancel("ring") end,
    kick = function(match, _, name) match:kick(named(match, name)) end,
    lock = function(match) match:lock() end,
    label = function(match) match:set_label({open = true}) end,
    fail = function() error("not your turn") end,
    ["end"] = function(match)
      match:finish({won = true})
      match:finish("twice")
    end,
  },
  timers = {
    ring = function(match, data) note(match, "ring %d at %d", data.set, math.floor(match.seconds)) end,
    again = function(match)
      note(match, "again")
      match:after(0, "again")
    end,
    bomb = function() error("boom") end,
  },
  tick = function(match, seconds) match.state.step = seconds end,
  signal = function(match, data)
    if data == "restores" then return tostring(match.state.restores) end
    if data == "code" then return match.code end
    if data == "step" then return tostring(match.state.step) end
    local log = table.concat(match.state.log, ", ")
    match.state.log = {}
    return log
  end,
  share = function() return {pot = 5} end,
  share_with = function(_, player) return {me = player.name} end,
}))
