-- A reward for each day, in the manner of Nakama's guide: a library that another module registers.
local nk = require("nakama")

local M = {}

local function midnight()
  local now = os.date("!*t")
  return os.time({year = now.year, month = now.month, day = now.day, hour = 0, min = 0, sec = 0})
end

function M.claim(context, payload)
  if not context.user_id or #context.user_id < 1 then
    error({"only players get rewards", 3})
  end
  local place = {collection = "reward", key = "daily", user_id = context.user_id}
  local ok, objects = pcall(nk.storage_read, {place})
  if not ok then
    nk.logger_error(string.format("storage_read: %q", objects))
    error({"internal error", 13})
  end
  local last = objects[1] or {value = {at = 0}, version = "*"}
  nk.logger_debug(("last reward: %q"):format(last.value))
  if last.value.at >= midnight() then
    return nk.json_encode({coins = 0})
  end
  local changeset = {["coins"] = 500}
  nk.storage_write({{collection = "reward", key = "daily", user_id = context.user_id,
    value = {at = os.time()}, version = last.version, permission_read = 1, permission_write = 0}})
  nk.wallet_update(context.user_id, changeset, {}, false)
  nk.notifications_send({{code = 1001, content = changeset, persistent = true, sender = "",
    subject = "Your reward", user_id = context.user_id}})
  return nk.json_encode(changeset)
end

return M
