-- An authoritative match that accepts every player.
local function same(_, _, _, state) return state end
return {
  match_offered = true,
  match_init = function() return {}, 1, "the lobby" end,
  match_join_attempt = function(_, _, _, state) return state, true end,
  match_signal = function(_, _, _, state, data) return state, data end,
  match_join = same, match_leave = same, match_loop = same, match_terminate = same,
}
