-- The module "throng". define_match turns a game's definition into an ordinary match handler, whose
-- rules are in grid/authoritative/defined.
local nk = require("nakama")

local TICK_RATE = 20
local SHARE_RATE = 20 -- for matches that tick at least twice as often

local FIELDS = {
  state = "function", restore = "function", accept = "function", join = "function", leave = "function",
  away = "function", back = "function", tick = "function", signal = "function", share = "function",
  share_with = "function", messages = "table", timers = "table", tasks = "table",
  tick_rate = "number", max_players = "number",
  share_rate = "number", share_decimals = "number", checkpoint_seconds = "number", ended = "function",
  durable = "boolean", empty_seconds = "number", match_by = "table", max_spectators = "number", on_deploy = "string",
}
local TABLES_OF_FUNCTIONS = {messages = true, timers = true, tasks = true}
local NONE = {}

local running -- the one match of this Lua state: {definition, match, dispatcher, tick_rate}
local rules -- the functions of grid/script/nk/defined_match.go

-- Checkpoints hold a match, and refer to this table by its name. Do not rename either, or its fields.
local Match = {}
Match.__index = Match
local M = {Match = Match}

local function to_text(value)
  if type(value) == "string" then return value end
  return nk.json_encode(value)
end

local function id_of(player) return type(player) == "table" and player.id or player end

-- A recipient that is nil, as after a failed lookup, must not mean everyone.
function Match.send(_, name, data, ...)
  if select("#", ...) == 0 then return rules.send(name, data) end
  local to, ids = ..., {}
  if not to then return rules.send(name, data, false) end
  for _, player in pairs((type(to) ~= "table" or to.id) and {to} or to) do ids[#ids + 1] = id_of(player) end
  rules.send(name, data, ids)
end

function Match:after(seconds, name, data)
  local is_valid = type(seconds) == "number" and seconds >= 0 -- false for NaN
  if not is_valid then error("match:after needs a number of seconds", 2) end
  if not (running.definition.timers or NONE)[name] then
    error("match:after needs the name of one of the timers, not " .. tostring(name), 2)
  end
  self._.timer_data[rules.after(seconds, name)] = {name = name, data = data}
end

function Match:cancel(name)
  for _, id in ipairs(rules.cancel(name)) do self._.timer_data[id] = nil end
end

function Match.task(_, name, data)
  if not (running.definition.tasks or NONE)[name] then
    error("match:task needs the name of one of the tasks, not " .. tostring(name), 2)
  end
  rules.task(name, data)
end

function Match.lock(_, locked) running.dispatcher.match_lock(locked ~= false) end

function Match.kick(_, player) rules.kick(id_of(player)) end

function Match.set_label(_, label) running.dispatcher.match_label_update(to_text(label)) end

-- It is not called "end", which is a keyword.
function Match.finish(_, result)
  if rules.over() then return end
  if result ~= nil then running.dispatcher.match_result(to_text(result)) end
  rules.finish()
end

local function failure_of(problem)
  local text = tostring(type(problem) == "table" and problem[1] or problem)
  return {text = (text:gsub("^[^%s:]+:%d+: ", "")), detail = text}
end

local function call_if_defined(name, ...)
  local callback = running.definition[name]
  if callback then callback(running.match, ...) end
end

-- The functions that the rules call. Those that one player can make fail return the failure.
local game = {}

function game.time(time)
  running.match._.time = time
  running.match.seconds = time / 1000
end

function game.put(id, name, away, party)
  local match = running.match
  if not match.players[id] then
    match.players[id] = {id = id, party = party ~= "" and party or nil}
    match.player_count = match.player_count + 1
  end
  match.players[id].name = name
  match.players[id].away = away
end

function game.drop(id)
  running.match.players[id] = nil
  running.match.player_count = running.match.player_count - 1
end

function game.accept(id, name, party)
  local match, accept = running.match, running.definition.accept
  if not accept then return true end
  local player = {id = id, name = name, away = false, party = party ~= "" and party or nil}
  local ok, verdict = pcall(accept, match, player, match._.applicant.options)
  if not ok then return failure_of(verdict) end
  return type(verdict) == "string" and verdict or verdict == true
end

function game.join(id)
  local applicant = running.match._.applicant or NONE
  local options = applicant.id == id and applicant.options or {}
  local ok, problem = pcall(call_if_defined, "join", running.match.players[id], options)
  if not ok then return failure_of(problem) end
end

function game.leave(id)
  local player = running.match.players[id]
  game.drop(id)
  call_if_defined("leave", player)
end

function game.away(id) call_if_defined("away", running.match.players[id]) end

function game.back(id) call_if_defined("back", running.match.players[id]) end

local function deliver(handler, id, name, data, call)
  local result = handler(running.match, running.match.players[id], data)
  if call then rules.answer(call, name, result) end
end

function game.message(id, name, data, call)
  local handler = (running.definition.messages or NONE)[name]
  if not handler then return failure_of("the match has no message with this name") end
  local ok, problem = pcall(deliver, handler, id, name, data, call)
  if not ok then return failure_of(problem) end
end

function game.timer(_, id)
  local match = running.match
  local timer = match._.timer_data[id]
  match._.timer_data[id] = nil
  local handler = (running.definition.timers or NONE)[timer.name]
  if handler then
    handler(match, timer.data)
  else
    nk.logger_warn("the timer " .. timer.name .. " is due, but this version of the match does not have it")
  end
end

function game.tick() call_if_defined("tick", 1 / running.tick_rate) end

function game.back_to(earlier)
  for key in pairs(running.match) do running.match[key] = nil end
  for key, value in pairs(earlier) do running.match[key] = value end
end

function game.save(state)
  local saved = running.match._
  saved.ended, saved.empty = state.ended, state.empty
  saved.seats, saved.timers = {}, {}
  for _, seat in ipairs(state.seats) do saved.seats[seat.presence.user_id] = seat end
  for index, timer in ipairs(state.timers) do
    local pending = saved.timer_data[timer.id]
    saved.timers[index] = {at = timer.at, name = pending.name, data = pending.data}
  end
end

-- Hands a new or restored match to the rules.
local function open()
  local match = running.match
  local saved = match._
  saved.timer_data = {}
  for id, timer in ipairs(saved.timers) do
    timer.id = id
    saved.timer_data[id] = timer
  end
  for id, seat in pairs(saved.seats) do seat.away = (match.players[id] or NONE).away end
  rules = running.dispatcher.throng_rules
  rules.open(game, saved, running.definition.durable == true)
  match.code = rules.code()
end

local function parts_of(parts, callback)
  if parts ~= nil and (type(parts) ~= "table" or parts[1] ~= nil) then
    error(callback .. " must return a table, with a field for each part", 0)
  end
  return parts or NONE
end

-- The parts are given in a stable order, which keeps the patches small.
local function sorted_names(parts)
  local names = {}
  for name in pairs(parts) do names[#names + 1] = name end
  table.sort(names)
  return names
end

local function share(definition, match, out)
  local common = parts_of(definition.share and definition.share(match.state), "share")
  for _, name in ipairs(sorted_names(common)) do out.all(name, common[name]) end
  if not definition.share_with then return end
  for id, player in pairs(match.players) do
    local own = parts_of(definition.share_with(match.state, player), "share_with")
    for _, name in ipairs(sorted_names(own)) do out.to({id}, name, own[name]) end
  end
end

-- Returns the first mistake in a definition, if there is one.
local function mistake_in(definition)
  if type(definition) ~= "table" or not definition.state then
    return "state must be a function that returns the first state"
  end
  local rate = tonumber(definition.tick_rate or TICK_RATE)
  if not rate or rate % 1 ~= 0 or rate < 1 or rate > 60 then return "tick_rate must be a whole number from 1 to 60" end
  if definition.durable and definition.checkpoint_seconds ~= nil then
    return "a durable match is saved after each change, so leave out checkpoint_seconds"
  end
  for key, value in pairs(definition) do
    if not FIELDS[key] then
      return "there is no " .. tostring(key) .. "; use " .. table.concat(sorted_names(FIELDS), ", ")
    elseif type(value) ~= FIELDS[key] and not (key == "checkpoint_seconds" and value == false) then
      return key .. " must be a " .. FIELDS[key]
    end
    for name, handler in pairs(TABLES_OF_FUNCTIONS[key] and value or NONE) do
      if type(handler) ~= "function" then return key .. "." .. tostring(name) .. " must be a function" end
      if key == "tasks" and type(name) ~= "string" then return "each of the tasks needs a name" end
    end
  end
end

local function new_match(id, state)
  -- The seats and timers are current only in a checkpoint.
  local saved = {time = 0, seats = {}, timers = {}}
  return setmetatable({id = id, state = state, players = {}, player_count = 0, seconds = 0, _ = saved}, Match)
end

local function attempt(presence, options)
  running.match._.applicant = {id = presence.user_id, options = options}
  return rules.attempt(presence)
end

local function signal(data)
  rules.advance()
  return running.definition.signal and running.definition.signal(running.match, data)
end

function M.define_match(definition)
  local mistake = mistake_in(definition)
  if mistake then error("define_match: " .. mistake, 2) end
  local tick_rate = definition.tick_rate or TICK_RATE
  local function attach(context, dispatcher, match)
    if rules then return end
    -- A restored match keeps its rate.
    running = {definition = definition, match = match, dispatcher = dispatcher, tick_rate = context.match_tick_rate}
    open()
  end
  local function callback(step)
    return function(context, dispatcher, _, match, first, second)
      attach(context, dispatcher, match)
      local result, reason = step(first, second)
      return not rules.over() and match or nil, result, reason
    end
  end
  local loop = callback(function(inputs) rules.tick(inputs) end)
  local shares = definition.share or definition.share_with
  local tasks = {}
  for name, task in pairs(definition.tasks or NONE) do
    tasks[name] = function(_, data) task(nk, data) end
  end
  return {
    throng_defined = definition,
    throng_tasks = tasks,
    throng_ended = function(context, dispatcher, _, match, reason)
      attach(context, dispatcher, match)
      definition.ended(match, rules.conclude(reason))
    end,
    match_max_players = definition.max_players,
    checkpoint_seconds = definition.checkpoint_seconds ~= false and (definition.checkpoint_seconds or 1) or nil,
    share_decimals = definition.share_decimals,
    share_rate = definition.share_rate or tick_rate >= 2 * SHARE_RATE and SHARE_RATE or nil,
    match_init = function(context, params)
      return new_match(context.match_id, definition.state(params or {})), tick_rate, ""
    end,
    match_restore = callback(function() call_if_defined("restore") end),
    match_join_attempt = callback(attempt),
    match_join = callback(function(presences) rules.join(presences) end),
    match_leave = callback(function(presences) rules.leave(presences) end),
    match_away = callback(function(presences) rules.away(presences, true) end),
    match_back = callback(function(presences) rules.away(presences, false) end),
    match_loop = loop,
    throng_loop = loop,
    match_signal = callback(signal),
    match_share = shares and function(match, out) share(definition, match, out) end or nil,
  }
end

-- Lets players find and create a handler's matches, by the name of the module that returns it.
function M.serve(handler)
  if type(handler) ~= "table" or not handler.match_init then error("serve needs the result of define_match", 2) end
  handler.match_offered = true
  return handler
end

return M
