local nk = require("nakama")

nk.register_rpc(function(context, text)
  nk.logger_warn(text)
  return text
end, "report")

nk.register_rpc(function(context, item) error("unknown item " .. item) end, "buy_item")

nk.register_rpc(function()
  for i = 1, 300 do nk.logger_info("counted shelf " .. i) end
end, "count_stock")

nk.register_req_before(function(context, request)
  if context.vars and context.vars.build == "old" then error({"update the game", 9}) end
  return request
end, "GetAccount")

nk.register_cron(function() error("the price list is missing") end, "sync_prices", "*/5 * * * * * *")
nk.register_leaderboard_reset(function() end)
