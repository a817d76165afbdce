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

-- Gives a race's winner a trophy, and returns the winner. A match repeats its last ticks after a
-- crash, so the trophy is written together with a receipt, and only the first winner counts.
function M.reward(match_id, user_id)
  local receipt = {collection = "races", key = match_id} -- No player owns this object.
  local stored = nk.storage_read({receipt})[1]
  local winner = stored and stored.value.winner or user_id
  if not stored then
    receipt.value, receipt.version = {winner = winner}, "*" -- "*" fails if it exists.
    nk.multi_update(nil, {receipt}, nil, {{user_id = winner, changeset = {trophies = 1}}}, true)
  end
  local account = nk.account_get_id(winner)
  local name = account.user.display_name ~= "" and account.user.display_name or account.user.username
  nk.leaderboard_record_write(M.LEADERBOARD, winner, name, account.wallet.trophies)
  return winner
end

return M
