-- An authoritative match that broadcasts each input in the next tick.
local function keep(_, _, _, state) return state, true end

return {
  checkpoint_seconds = 5,
  match_init = function() return {}, 20, "" end,
  match_join_attempt = keep, match_join = keep, match_leave = keep, match_terminate = keep,
  match_signal = function(_, _, _, state) return state end,
  match_loop = function(_, dispatcher, _, state, messages)
    for _, message in ipairs(messages) do
      dispatcher.broadcast_message(message.op_code, message.data)
    end
    return state
  end,
}
