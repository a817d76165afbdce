-- An authoritative match: clients send their input, and this code decides what happens.
-- The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
-- The state and the timers are saved every second, so a race survives the crash of its node.
local nk = require("nakama")
local throng = require("throng")
local players = require("players")

local GOAL, PENALTY, PLAYERS = 50, 5, 2
local IDLE_LIMIT = 120 -- seconds without a step, after which the match ends

local function set_light(match, light, seconds)
  match.state.race.light = light
  match.state.change_at = nk.time() + 1000 * seconds
  for _, runner in pairs(match.state.runners) do runner.caught = false end
  match:after(seconds, "change_light")
end

local race = {max_players = PLAYERS, tick_rate = 10, messages = {}, timers = {}}

function race.state()
  return {
    race = {goal = GOAL, light = "off"}, -- off until all players have joined
    runners = {}, -- by user id
    moved = {}, -- the players who have taken a step in this tick
    change_at = 0, -- the time at which the light changes
    stepped_at = 0, -- the second of the last step
  }
end

function race.join(match, player)
  match.state.runners[player.id] = {steps = 0, caught = false}
  if match.player_count < PLAYERS then return end
  match:lock() -- Nobody takes the seat of a player who leaves.
  match.state.stepped_at = match.seconds
  set_light(match, "red", 2)
end

function race.messages.step(match, player)
  local state = match.state
  local runner = state.runners[player.id]
  if state.race.light == "off" or runner.caught or state.moved[player.id] then return end
  state.moved[player.id] = true
  state.stepped_at = match.seconds
  runner.caught = state.race.light == "red"
  runner.steps = math.max(0, runner.steps + (runner.caught and -PENALTY or 1))
  if runner.steps < GOAL then return end
  state.race.winner = player.id
  match:finish(player.id)
end

function race.timers.change_light(match)
  local light = match.state.race.light
  if light == "red" then set_light(match, "green", 1.5 + 2 * math.random())
  elseif light == "green" then set_light(match, "yellow", 0.6)
  else set_light(match, "red", 1 + math.random())
  end
end

-- This runs after every ending. Its writes apply once, even through a crash or a database outage.
function race.ended(match)
  if match.state.race.winner then players.reward(match.state.race.winner) end
end

function race.tick(match)
  local state = match.state
  state.moved = {}
  if state.race.light ~= "off" and match.seconds - state.stepped_at > IDLE_LIMIT then match:finish() end
end

-- These say who sees what. The server sends only what has changed.
function race.share(state)
  return {race = state.race, runners = state.runners}
end

function race.share_with(state, player)
  return {greenAt = state.runners[player.id].caught and state.change_at or nil}
end

-- Players can find and create this match by the module's name.
return throng.serve(throng.define_match(race))
