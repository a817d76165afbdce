local function keep(context, dispatcher, tick, state) return state end

return {
  checkpoint_seconds = 0.5,
  match_init = function(context, params) return {name = params.name}, 2, "" end,
  match_join_attempt = function(context, dispatcher, tick, state) return state, true end,
  match_join = keep, match_leave = keep, match_loop = keep, match_terminate = keep,
  match_signal = function(context, dispatcher, tick, state) return state, state.name end,
}
