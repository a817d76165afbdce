-- The module of "throng bench scale --population playing", for both Throng and Nakama. Never load
-- it into a production server: it lets any player create coins.
local nk = require("nakama")

local SEATS = 4
-- An input waits for the next tick. At ten ticks a second, that alone would take up to 100 ms.
local TICK_RATE = 20

local function store(context, save)
  nk.storage_write({{collection = "arena", key = "save", user_id = context.user_id, value = save,
    permission_read = 1, permission_write = 0}})
end

local function score(context, save)
  nk.leaderboard_record_write("arena", context.user_id, context.username,
    save.rating + 100 * save.matches)
end

nk.register_rpc(function()
  nk.leaderboard_create("arena", true, "desc", "best", "", {}, true)
  return "{}"
end, "arena_board")

nk.register_rpc(function(context, payload)
  local save = nk.json_decode(payload)
  store(context, save)
  score(context, save)
  return "{}"
end, "arena_seed")

-- This is deliberately not idempotent, so that any effect of a refused call shows at the end.
nk.register_rpc(function(context)
  local id = {collection = "arena", key = "save", user_id = context.user_id}
  local save = nk.storage_read({id})[1].value
  save.matches = save.matches + 1
  store(context, save)
  nk.wallet_update(context.user_id, {coins = 1}, {}, false)
  score(context, save)
  return "{}"
end, "arena_finish")

nk.register_rpc(function(context, payload)
  local found = nk.match_list(10, true, nil, 0, SEATS - 1, "+label.mode:arena +label.phase:lobby")
  if #found == 0 then
    return nk.json_encode({id = nk.match_create("arena", {})})
  end
  -- A random pick keeps simultaneous searchers from competing for one seat.
  return nk.json_encode({id = found[1 + nk.json_decode(payload).pick % #found].match_id})
end, "arena_find")

-- The slow function. The benchmark chooses the number of rounds that takes about 30 ms.
nk.register_rpc(function(_, rounds)
  local damage = 0
  for round = 1, tonumber(rounds) do
    damage = damage + round % 7
  end
  return nk.json_encode({damage = damage})
end, "arena_battle")

local function label(phase)
  return nk.json_encode({mode = "arena", phase = phase})
end

local M = {}

function M.match_init()
  return {seats = {}, taken = 0, present = 0, started = false}, TICK_RATE, label("lobby")
end

-- Seats are reserved here, because Nakama can accept several players before the first has joined.
function M.match_join_attempt(context, dispatcher, tick, state, presence)
  if state.seats[presence.session_id] then
    return state, true
  end
  if state.started then
    return state, false, "full"
  end
  state.seats[presence.session_id] = true
  state.taken = state.taken + 1
  if state.taken == SEATS then
    state.started = true
    dispatcher.match_label_update(label("running"))
  end
  return state, true
end

function M.match_join(context, dispatcher, tick, state, presences)
  state.present = state.present + #presences
  return state
end

function M.match_leave(context, dispatcher, tick, state, presences)
  for _, presence in ipairs(presences) do
    state.seats[presence.session_id] = nil
  end
  state.taken = state.taken - #presences
  state.present = state.present - #presences
  if state.taken <= 0 then
    return nil
  end
  return state
end

function M.match_loop(context, dispatcher, tick, state, messages)
  if #messages > 0 then
    local inputs = {}
    for i, message in ipairs(messages) do
      inputs[i] = message.data
    end
    dispatcher.broadcast_message(1, table.concat(inputs))
  elseif state.present == 0 and tick > 30 * TICK_RATE then
    return nil
  end
  return state
end

function M.match_signal(context, dispatcher, tick, state)
  return state
end

function M.match_terminate()
  return nil
end

return M
