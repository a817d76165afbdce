local nk = require("nakama")

local function keep(context, dispatcher, tick, state) return state end

return {
  match_init = function(context, params) return {map = params.map, round = 1}, 2, nk.json_encode(params) end,
  match_join_attempt = function(context, dispatcher, tick, state) return state, true end,
  match_join = keep, match_leave = keep, match_loop = keep, match_terminate = keep,
  match_share = function(state, share) share.all("<b>round</b>", state.round) end,
  match_signal = function(context, dispatcher, tick, state) return state, state.map end,
}
