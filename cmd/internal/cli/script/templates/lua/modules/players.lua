local nk = require("nakama")

local M = {LEADERBOARD = "wins"}

local INVALID_ARGUMENT, UNAUTHENTICATED = 3, 16 -- error codes

-- An RPC is a function that clients call by name. This one counts each player's visits.
function M.greet(context)
  if not context.user_id then
    error({"Only players can call this.", UNAUTHENTICATED})
  end
  local object = {collection = "stats", key = "visits", user_id = context.user_id}
  local stored = nk.storage_read({object})[1]
  local visits = (stored and stored.value.count or 0) + 1
  object.value = {count = visits}
  object.version = stored and stored.version or "*" -- The write fails if another call was faster.
  object.permission_write = 0 -- Clients cannot change the object.
  nk.storage_write({object})
  return nk.json_encode({message = "Hello, " .. context.username .. ".", visits = visits})
end

-- A before hook can change or reject a client's request.
function M.check_display_name(context, request)
  if (request.display_name or ""):lower():find("admin") then
    error({"That name is reserved.", INVALID_ARGUMENT})
  end
  return request
end

-- Gives a race's winner a trophy.
function M.reward(winner)
  local wallet = nk.wallet_update(winner, {trophies = 1})
  local user = nk.account_get_id(winner).user
  local name = user.display_name ~= "" and user.display_name or user.username
  nk.leaderboard_record_submit(M.LEADERBOARD, winner, name, wallet.trophies)
end

return M
