-- The module "throng". define_match turns a game's rules into an ordinary match handler.
-- grid/script/jsbuild/match.js is its counterpart.
local nk = require("nakama")

local TICK_RATE = 20
local SHARE_RATE = 20 -- for matches that tick at least twice as often
local FIRST_PLAYER_MS = 30000 -- how long a new match waits
local RETURN_MS = 10000 -- how long a player may take to return with a new session
local STEP_MS_MAX = 1000 -- a longer pause, such as a failover, does not count for timers
local FAILURE_TEXTS_MAX = 32 -- further errors are counted together
local DISCONNECTED, REPLACED = 4, 5
local KICKED = -1 -- in place of the time at which a player leaves

local FIELDS = {
  state = "function", accept = "function", join = "function", leave = "function", tick = "function",
  signal = "function", share = "function", share_with = "function", messages = "table", timers = "table",
  tick_rate = "number", max_players = "number", share_rate = "number", share_decimals = "number",
  checkpoint_seconds = "number",
}
local NONE = {}

-- The definition of the match that this Lua state runs.
local rules

-- Checkpoints hold a match, and refer to this table by its name. Do not rename either, or its fields.
local Match = {}
Match.__index = Match
local M = {Match = Match}

local function to_text(value)
  if type(value) == "string" then return value end
  return nk.json_encode(value)
end

local function seat_of(match, player)
  return match._.seats[type(player) == "table" and player.id or player]
end

function Match:send(name, data, to)
  local presences
  if to ~= nil then
    presences = {}
    for _, player in pairs((type(to) ~= "table" or to.id) and {to} or to) do
      local seat = seat_of(self, player)
      if seat then presences[#presences + 1] = seat.presence end
    end
  end
  self._.dispatcher.send_message(name, data, presences)
end

function Match:after(seconds, name, data)
  local is_valid = type(seconds) == "number" and seconds >= 0 -- false for NaN
  if not is_valid then error("match:after needs a number of seconds", 2) end
  if not (rules.timers or NONE)[name] then
    error("match:after needs the name of one of the timers, not " .. tostring(name), 2)
  end
  local timers = self._.timers
  local at = self._.time + math.floor(seconds * 1000 + 0.5)
  local index = #timers + 1
  while index > 1 and timers[index - 1].at > at do index = index - 1 end
  table.insert(timers, index, {at = at, name = name, data = data})
end

function Match:cancel(name)
  local timers = self._.timers
  for index = #timers, 1, -1 do
    if timers[index].name == name then table.remove(timers, index) end
  end
end

function Match:lock(locked)
  self._.dispatcher.match_lock(locked ~= false)
end

function Match:kick(player)
  local seat = seat_of(self, player)
  if not seat then return end
  seat.leaves_at = KICKED
  self._.dispatcher.match_kick({seat.presence})
end

function Match:set_label(label)
  self._.dispatcher.match_label_update(to_text(label))
end

-- It is not called "end", which is a keyword.
function Match:finish(result)
  if self._.ended then return end
  if result ~= nil then self._.dispatcher.match_result(to_text(result)) end
  self._.ended = true
end

-- Logs an error that one player has caused, and returns its text. A player can repeat it, so each
-- text is logged only for the 1st, 2nd, 4th, 8th… time.
local function describe_failure(match, what, problem)
  local inner = match._
  local text = tostring(type(problem) == "table" and problem[1] or problem)
  local key = text:sub(1, 100)
  if not inner.failures[key] then
    inner.failure_texts = inner.failure_texts + 1
    if inner.failure_texts > FAILURE_TEXTS_MAX then key = "" end
  end
  local times = (inner.failures[key] or 0) + 1
  inner.failures[key] = times
  if bit32.band(times, times - 1) == 0 then
    nk.logger_warn(string.format("%s failed (time %d): %s", what, times, text))
  end
  return (text:gsub("^[^%s:]+:%d+: ", ""))
end

local function new_player(presence)
  return {id = presence.user_id, name = presence.username, away = false}
end

local function attempt(match, presence, options)
  match._.applicant = {id = presence.user_id, options = options}
  if not rules.accept or match.players[presence.user_id] then return true end
  local ok, verdict = pcall(rules.accept, match, new_player(presence), options)
  if not ok then return false, describe_failure(match, "accept", verdict) end
  return verdict == true, type(verdict) == "string" and verdict or nil
end

local function forget(match, id)
  match.players[id] = nil
  match._.seats[id] = nil
  match.player_count = match.player_count - 1
end

local function remove(match, id)
  local player = match.players[id]
  forget(match, id)
  if rules.leave and not match._.ended then rules.leave(match, player) end
end

local function remove_leavers(match, time)
  for id, seat in pairs(match._.seats) do
    if seat.leaves_at and seat.leaves_at <= time then
      match._.dispatcher.match_kick({seat.presence}) -- frees the seat that the server holds
      remove(match, id)
    end
  end
end

local function add(match, presence)
  local inner = match._
  local player = new_player(presence)
  if match.player_count >= (rules.max_players or math.huge) then
    remove_leavers(match, math.huge) -- the server has freed a seat
  end
  inner.seats[player.id] = {presence = presence}
  inner.used = true
  match.players[player.id] = player
  match.player_count = match.player_count + 1
  if not rules.join or inner.ended then return end
  local applicant = inner.applicant or NONE
  local ok, problem = pcall(rules.join, match, player, applicant.id == player.id and applicant.options or {})
  if ok then return end
  inner.dispatcher.reject_message(presence, "join", describe_failure(match, "join", problem))
  inner.dispatcher.match_kick({presence})
  forget(match, player.id)
end

-- A user has one seat, which belongs to the newest session.
local function give_seats(match, presences)
  local seats = match._.seats
  for _, presence in ipairs(presences) do
    local id = presence.user_id
    if seats[id] and seats[id].leaves_at == KICKED then remove(match, id) end
    local old = seats[id]
    if old then
      seats[id] = {presence = presence}
      match.players[id].name = presence.username
      match.players[id].away = false
      if old.presence.session_id ~= presence.session_id then match._.dispatcher.match_kick({old.presence}) end
    else
      add(match, presence)
    end
  end
end

local function unseat(match, presence, player, seat)
  local may_return = presence.reason == REPLACED or presence.reason == DISCONNECTED and player.away
  if not may_return or seat.leaves_at == KICKED then return remove(match, player.id) end
  player.away = true
  seat.leaves_at = match._.time + RETURN_MS
end

-- Returns a step that calls f for each of the presences that has its user's seat.
local function each_seated(f)
  return function(match, presences)
    for _, presence in ipairs(presences) do
      local seat = match._.seats[presence.user_id]
      if seat and seat.presence.session_id == presence.session_id then
        f(match, presence, match.players[presence.user_id], seat)
      end
    end
  end
end

local function handle(match, sender, message)
  local handler = (rules.messages or NONE)[message.name]
  if not handler then error("the match has no message with this name", 0) end
  handler(match, match.players[sender.user_id], message.data)
end

local function receive(match, input)
  local dispatcher = match._.dispatcher
  local seat = match._.seats[input.sender.user_id]
  if not seat or seat.leaves_at or seat.presence.session_id ~= input.sender.session_id then return end
  local name = ""
  local ok, result = pcall(dispatcher.read_message, input)
  if ok then
    name = result.name
    ok, result = pcall(handle, match, input.sender, result)
  end
  if not ok then
    local text = describe_failure(match, string.format("the message %q", name), result)
    dispatcher.reject_message(input.sender, name, text)
  end
end

local function run_timers(match)
  local inner = match._
  for _ = 1, #inner.timers do
    local timer = inner.timers[1]
    if inner.ended or not timer or timer.at > inner.time then return end
    table.remove(inner.timers, 1)
    local handler = (rules.timers or NONE)[timer.name]
    if handler then
      handler(match, timer.data)
    else
      nk.logger_warn("the timer " .. timer.name .. " is due, but this version of the match does not have it")
    end
  end
end

local function loop(match, inputs)
  local inner = match._
  local now = nk.time()
  inner.time = inner.time + math.min(math.max(now - inner.ticked_at, 0), STEP_MS_MAX)
  inner.ticked_at = now
  match.seconds = inner.time / 1000
  remove_leavers(match, inner.time)
  for _, input in ipairs(inputs) do
    if not inner.ended then receive(match, input) end
  end
  run_timers(match)
  if rules.tick and not inner.ended then rules.tick(match, 1 / (rules.tick_rate or TICK_RATE)) end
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

local function share(match, out)
  local common = parts_of(rules.share and rules.share(match.state), "share")
  for _, name in ipairs(sorted_names(common)) do out.all(name, common[name]) end
  if not rules.share_with then return end
  for id, player in pairs(match.players) do
    local own = parts_of(rules.share_with(match.state, player), "share_with")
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
  for key, value in pairs(definition) do
    if not FIELDS[key] then
      return "there is no " .. tostring(key) .. "; use " .. table.concat(sorted_names(FIELDS), ", ")
    elseif type(value) ~= FIELDS[key] and not (key == "checkpoint_seconds" and value == false) then
      return key .. " must be a " .. FIELDS[key]
    end
    for name, handler in pairs(FIELDS[key] == "table" and value or NONE) do
      if type(handler) ~= "function" then return key .. "." .. tostring(name) .. " must be a function" end
    end
  end
end

local function new_match(id, state)
  local inner = {seats = {}, timers = {}, time = 0, ticked_at = nk.time(), failures = {}, failure_texts = 0}
  return setmetatable({id = id, state = state, players = {}, player_count = 0, seconds = 0, _ = inner}, Match)
end

function M.define_match(definition)
  local mistake = mistake_in(definition)
  if mistake then error("define_match: " .. mistake, 2) end
  local tick_rate = definition.tick_rate or TICK_RATE
  local function callback(step)
    return function(_, dispatcher, _, match, first, second)
      rules = definition
      match._.dispatcher = dispatcher
      local result, reason = step(match, first, second)
      if match.player_count == 0 and (match._.used or match._.time > FIRST_PLAYER_MS) then match:finish() end
      return not match._.ended and match or nil, result, reason
    end
  end
  return {
    throng_defined = definition,
    match_max_players = definition.max_players,
    checkpoint_seconds = definition.checkpoint_seconds ~= false and (definition.checkpoint_seconds or 1) or nil,
    share_decimals = definition.share_decimals,
    share_rate = definition.share_rate or tick_rate >= 2 * SHARE_RATE and SHARE_RATE or nil,
    match_init = function(context, params)
      rules = definition
      return new_match(context.match_id, definition.state(params or {})), tick_rate, ""
    end,
    match_restore = callback(function(match) match._.ticked_at = nk.time() end),
    match_join_attempt = callback(attempt),
    match_join = callback(give_seats),
    match_leave = callback(each_seated(unseat)),
    match_away = callback(each_seated(function(_, _, player) player.away = true end)),
    match_back = callback(each_seated(function(_, _, player) player.away = false end)),
    match_loop = callback(loop),
    match_signal = callback(function(match, data) return definition.signal and definition.signal(match, data) end),
    match_share = (definition.share or definition.share_with) and share or nil,
  }
end

-- Lets players find and create a handler's matches, by the name of the module that returns it.
function M.serve(handler)
  if type(handler) ~= "table" or not handler.match_init then error("serve needs the result of define_match", 2) end
  handler.match_offered = true
  return handler
end

return M
