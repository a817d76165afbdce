-- An authoritative match that sends each message to all players.
local function keep(_, _, _, state) return state end

return {
  checkpoint_seconds = 1,
  match_init = function() return {}, 10, "echo" end,
  match_join_attempt = function(_, _, _, state, _, metadata)
    return state, (metadata or {}).pass ~= "wrong", "wrong password"
  end,
  match_loop = function(_, dispatcher, _, state, messages)
    for _, m in ipairs(messages) do dispatcher.broadcast_message(m.op_code, m.data) end
    return state
  end,
  match_join = keep, match_leave = keep, match_terminate = keep, match_signal = keep,
}
