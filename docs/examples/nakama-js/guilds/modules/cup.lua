-- A tournament between groups. Members throw dice for their guild, and the three best guilds are
-- paid.
local nk = require("nakama")

local GUILD_CUPS = 1 -- tournament category
local PRIZES = {300, 200, 100} -- coins for each member, by rank
local GUILDS, THROWS = 8, 30 -- per round; a guild's members share the throws
local ADMIN, MEMBER = 1, 2 -- group states; lower numbers have more rights
local NOT_ALLOWED, REFUSED = 7, 9 -- error codes

local cup = {}

-- open creates an authoritative tournament, so clients cannot write scores.
function cup.open(id, seconds, schedule)
  nk.tournament_create(id, true, "desc", "incr", seconds, schedule, {prizes = PRIZES}, "Guild cup", "", GUILD_CUPS,
    0, 0, GUILDS, THROWS, true, true)
end

nk.run_once(function() cup.open("guild-cup", 45, "* * * * *") end)

-- Returns a guild in which the caller has this rank or better.
local function guild_of(context, rank)
  for _, place in ipairs(nk.user_groups_list(context.user_id, 100)) do
    if place.state <= rank then
      return place.group
    end
  end
  error({rank == ADMIN and "Only a guild leader can do that." or "You are in no guild.", NOT_ALLOWED})
end

-- Calls the tournament function f on the requested cup, and passes any error to the player.
local function in_cup(payload, f, ...)
  local found = nk.tournaments_get_id({nk.json_decode(payload).cup})[1]
  if not found or found.category ~= GUILD_CUPS then
    error({"That is not a guild cup.", REFUSED})
  end
  local done, result = pcall(f, found.id, ...)
  if not done then
    error({tostring(result):match("error %a+ tournament[^:]*: ([^:]*)") or "That did not work.", REFUSED})
  end
  return result
end

nk.register_rpc(function(context, payload)
  local guild = guild_of(context, ADMIN)
  in_cup(payload, nk.tournament_join, guild.id, guild.name)
  return "{}"
end, "cup_enter")

nk.register_rpc(function(context, payload)
  local guild, pips = guild_of(context, MEMBER), math.random(6)
  local record = in_cup(payload, nk.tournament_record_submit, guild.id, guild.name, pips)
  return nk.json_encode({pips = pips, left = record.max_num_score - record.num_score})
end, "cup_throw")

-- Block direct joins. Even authoritative tournaments allow them, and players would take the guilds'
-- places.
nk.register_req_before(function(_, request)
  local found = nk.tournaments_get_id({request.tournament_id})[1]
  if found and found.category == GUILD_CUPS then
    error({"This cup is for guilds.", NOT_ALLOWED})
  end
  return request
end, "JoinTournament")

-- This runs as a job. If its node fails, another continues it without paying anyone twice.
nk.register_tournament_end(function(_, tournament, closed, reset)
  if tournament.category ~= GUILD_CUPS then
    return
  end
  local results = {}
  for rank, record in ipairs(nk.tournament_records_list(tournament.id, nil, GUILDS, nil, reset)) do
    local coins = record.num_score > 0 and PRIZES[rank] or 0
    for _, member in ipairs(nk.group_users_list(record.owner_id, 100)) do
      if member.state <= MEMBER then
        local user = member.user.user_id
        if coins > 0 then
          nk.wallet_update(user, {coins = coins}, {cup = tournament.id, closed = closed}, true)
        end
        table.insert(results, {user_id = user, subject = "The cup is over", code = 1, persistent = true,
          content = {cup = tournament.id, rank = rank, coins = coins}})
      end
    end
  end
  if #results > 0 then
    nk.notifications_send(results)
  end
end)

return cup
