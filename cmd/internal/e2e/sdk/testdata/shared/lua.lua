-- Shares the parts of its latest signal.
local nk = require("nakama")
local function same(_, _, _, state) return state, true end

return {
  checkpoint_seconds = 1,
  match_init = function() return {}, 20, "" end,
  match_join_attempt = same, match_join = same, match_leave = same, match_loop = same, match_terminate = same,
  match_signal = function(_, _, _, _, data) return nk.json_decode(data) end,
  match_share = function(parts, share)
    for _, part in ipairs(parts) do share.to(part.To, part.Name, part.Value) end
  end,
}
