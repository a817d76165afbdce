local nk = require("nakama")

nk.register_rpc(function(context)
  nk.logger_info("granted the daily reward")
  return nk.json_encode({coins = 50, user_id = context.user_id})
end, "daily_reward")

nk.register_cron(function() end, "rotate_shop", "0 4 * * *")

nk.register_authenticate_provider(function(_, payload) return {provider_user_id = payload.id} end, "discord")
