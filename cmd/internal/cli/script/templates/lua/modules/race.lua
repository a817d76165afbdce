-- An authoritative match: clients send their input, and this code decides what happens.
-- The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
local nk = require("nakama")
local players = require("players")

local M = {GOAL = 50, PENALTY = 5}
local TICK_RATE = 10 -- ticks per second
local IDLE_LIMIT = 120 -- seconds without a step, after which the match ends
M.STEP = 1 -- the op code of a client's message

-- If the match's node crashes, the match continues from a state that is about this old.
M.checkpoint_seconds = 1

-- The matchmaker calls this function when it has found players, and sends them the match id.
function M.start(context, entries)
  local invited = {}
  for _, entry in ipairs(entries) do
    invited[entry.presence.user_id] = true
  end
  return nk.match_create("race", {invited = invited})
end

local function set_light(state, light, seconds)
  state.race.light, state.change_at = light, nk.time() + 1000 * seconds
  for _, runner in pairs(state.runners) do runner.caught = false end
end

local function change_light(state)
  if state.race.light == "red" then set_light(state, "green", 1.5 + 2 * math.random())
  elseif state.race.light == "green" then set_light(state, "yellow", 0.6)
  elseif state.race.light == "yellow" then set_light(state, "red", 1 + math.random())
  end
end

local function step(state, tick, user_id)
  local race, runner = state.race, state.runners[user_id]
  if race.light == "off" or runner.caught or race.winner then return end
  state.stepped_at, runner.caught = tick, race.light == "red"
  runner.steps = math.max(0, runner.steps + (runner.caught and -M.PENALTY or 1))
  if runner.steps == M.GOAL then race.winner = user_id end
end

function M.match_init(context, params)
  local state = {
    invited = params.invited,
    race = {goal = M.GOAL, light = "off"}, -- off until all players have joined
    runners = {}, -- by user id, for each player who has joined
    change_at = 0, -- the time at which the light changes
    stepped_at = 0, -- the tick of the last step
  }
  return state, TICK_RATE, "waiting"
end

function M.match_join_attempt(context, dispatcher, tick, state, presence)
  return state, state.invited[presence.user_id] == true, "You are not in this race."
end

function M.match_join(context, dispatcher, tick, state, presences)
  for _, presence in ipairs(presences) do
    state.runners[presence.user_id] = state.runners[presence.user_id] or {steps = 0, caught = false}
  end
  for user_id in pairs(state.invited) do
    if not state.runners[user_id] then return state end
  end
  if state.race.light == "off" then
    set_light(state, "red", 2)
    dispatcher.match_label_update("running")
  end
  return state
end

-- A player who leaves keeps the steps, and may join again.
function M.match_leave(context, dispatcher, tick, state) return state end

function M.match_loop(context, dispatcher, tick, state, messages)
  if nk.time() >= state.change_at then change_light(state) end
  local moved = {} -- Each player gets one step per tick.
  for _, message in ipairs(messages) do
    local user_id = message.sender.user_id
    if message.op_code == M.STEP and not moved[user_id] then
      moved[user_id] = true
      step(state, tick, user_id)
    end
  end

  -- An uncaught error would end the match, so a failed reward is retried once a second.
  local idle = (tick - state.stepped_at) / TICK_RATE
  if state.race.winner and idle % 1 == 0 then
    local ok, result = pcall(players.reward, context.match_id, state.race.winner)
    if ok then
      dispatcher.match_result(result)
      return nil -- This ends the match.
    end
    nk.logger_warn("cannot reward the winner yet: " .. tostring(result))
  end
  return idle < IDLE_LIMIT and state or nil
end

-- Says who sees what after each tick. The server sends only what has changed.
function M.match_share(state, share)
  share.all("race", state.race)
  share.all("runners", state.runners)
  for user_id, runner in pairs(state.runners) do
    if runner.caught then share.to({user_id}, "greenAt", state.change_at) end
  end
end

function M.match_signal(context, dispatcher, tick, state) return state end
function M.match_terminate(context, dispatcher, tick, state) return state end

return M
