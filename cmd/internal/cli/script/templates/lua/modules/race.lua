-- An authoritative match: clients send their input, and this code decides what happens.
-- The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
local nk = require("nakama")
local players = require("players")

local M = {GOAL = 50, PENALTY = 5}
local TICK_RATE = 10 -- ticks per second
local IDLE_LIMIT = 120 -- seconds without a step, after which the match ends

-- Each message has an op code, which identifies its type.
M.STEP = 1 -- from a client, without data
M.VIEW = 2 -- to clients: {goal, light, steps, caught, winner, ended}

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

local function set_light(state, tick, light, seconds)
  state.light, state.change_at, state.caught = light, tick + seconds * TICK_RATE, {}
end

local function change_light(state, tick)
  if state.light == "red" then set_light(state, tick, "green", 1.5 + 2 * math.random())
  elseif state.light == "green" then set_light(state, tick, "yellow", 0.6)
  elseif state.light == "yellow" then set_light(state, tick, "red", 1 + math.random())
  end
end

local function step(state, tick, user_id)
  if state.light == "off" or state.caught[user_id] or state.winner then return end
  state.stepped_at = tick
  if state.light == "red" then
    state.caught[user_id] = true
    state.steps[user_id] = math.max(0, state.steps[user_id] - M.PENALTY)
  else
    state.steps[user_id] = state.steps[user_id] + 1
    if state.steps[user_id] == M.GOAL then state.winner = user_id end
  end
end

function M.match_init(context, params)
  local state = {
    invited = params.invited,
    steps = {}, -- by user id, for each player who has joined
    caught = {}, -- by user id, for each player who ran this red light
    light = "off", -- "green", "yellow" or "red" once all players have joined
    change_at = 0, -- the tick at which the light changes
    stepped_at = 0, -- the tick of the last step
  }
  return state, TICK_RATE, "waiting"
end

function M.match_join_attempt(context, dispatcher, tick, state, presence)
  return state, state.invited[presence.user_id] == true, "You are not in this race."
end

function M.match_join(context, dispatcher, tick, state, presences)
  for _, presence in ipairs(presences) do
    state.steps[presence.user_id] = state.steps[presence.user_id] or 0
  end
  for user_id in pairs(state.invited) do
    if not state.steps[user_id] then return state end
  end
  if state.light == "off" then
    set_light(state, tick, "red", 2)
    dispatcher.match_label_update("running")
  end
  return state
end

-- A player who leaves keeps the steps, and may join again.
function M.match_leave(context, dispatcher, tick, state) return state end

function M.match_loop(context, dispatcher, tick, state, messages)
  if tick >= state.change_at then change_light(state, tick) end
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
  if state.winner and not state.rewarded and idle % 1 == 0 then
    local ok, result = pcall(players.reward, context.match_id, state.winner)
    if ok then
      state.winner, state.rewarded = result, true
      dispatcher.match_label_update("finished")
    else
      nk.logger_warn("cannot reward the winner yet: " .. tostring(result))
    end
  end

  -- Every tick sends the whole view, so a player who reconnects is up to date at once.
  local ended = idle >= IDLE_LIMIT
  dispatcher.broadcast_message(M.VIEW, nk.json_encode({goal = M.GOAL, light = state.light,
    steps = state.steps, caught = state.caught, winner = state.winner, ended = ended}))
  if ended then return nil end -- This ends the match.
  return state
end

function M.match_signal(context, dispatcher, tick, state) return state end
function M.match_terminate(context, dispatcher, tick, state) return state end

return M
