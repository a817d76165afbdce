-- An authoritative match: clients send their input, and this code decides what happens.
-- The first player to take GOAL steps wins.
local nk = require("nakama")

local M = {LEADERBOARD = "wins", GOAL = 3}
local TICK_RATE = 5 -- ticks per second
local TIME_LIMIT = 60 -- seconds

-- Each message has an op code, which identifies its type.
M.STEP = 1 -- from a client, without data
M.POSITIONS = 2 -- to clients: the steps of each player, by user id
M.FINISH = 3 -- to clients: {winner}, or {} if the time ran out

-- The matchmaker calls this function when it has found players, and sends them the match id.
function M.start(context, entries)
  local invited = {}
  for _, entry in ipairs(entries) do
    invited[entry.presence.user_id] = true
  end
  return nk.match_create("race", {invited = invited})
end

function M.match_init(context, params)
  return {invited = params.invited, steps = {}, started = false}, TICK_RATE, "waiting"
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
  state.started = true
  dispatcher.match_label_update("running")
  dispatcher.broadcast_message(M.POSITIONS, nk.json_encode(state.steps))
  return state
end

-- A player who leaves keeps the steps, and may join again.
function M.match_leave(context, dispatcher, tick, state) return state end

function M.match_loop(context, dispatcher, tick, state, messages)
  local moved = {} -- Each player gets one step per tick.
  for _, message in ipairs(messages) do
    local user_id = message.sender.user_id
    if state.started and message.op_code == M.STEP and not moved[user_id] then
      moved[user_id] = true
      state.steps[user_id] = state.steps[user_id] + 1
      if state.steps[user_id] == M.GOAL then
        nk.leaderboard_record_write(M.LEADERBOARD, user_id, message.sender.username, 1)
        dispatcher.broadcast_message(M.FINISH, nk.json_encode({winner = user_id}))
        return nil -- This ends the match.
      end
    end
  end
  if next(moved) then
    dispatcher.broadcast_message(M.POSITIONS, nk.json_encode(state.steps))
  end
  if tick >= TIME_LIMIT * TICK_RATE then
    dispatcher.broadcast_message(M.FINISH, "{}")
    return nil
  end
  return state
end

function M.match_signal(context, dispatcher, tick, state) return state end
function M.match_terminate(context, dispatcher, tick, state) return state end

return M
