-- The Lua module of "throng bench peer nakama". Never load it into a production server: it lets any
-- player create leaderboards and coins.
local nk = require("nakama")

-- The measured functions. index.js has the first two as well.

nk.register_rpc(function(context, payload)
  return payload
end, "bench_echo_lua")

nk.register_rpc(function(context, payload)
  local request, user = nk.json_decode(payload), context.user_id
  local save = nk.storage_read({{collection = "bench", key = "save", user_id = user}})[1].value
  save.level = save.level + 1
  nk.storage_write({{collection = "bench", key = "save", user_id = user, value = save,
    permission_read = 1, permission_write = 1}})
  local wallet = nk.wallet_update(user, {coins = 10}, {}, false)
  local record = nk.leaderboard_record_write(request.board, user, context.username, request.score)
  return nk.json_encode({level = save.level, coins = wallet.coins, score = record.score})
end, "bench_play_lua")

nk.register_rpc(function(context, subject)
  nk.notification_send(context.user_id, subject, {coins = 10}, 1, nil, true)
  return nk.json_encode({subject = subject})
end, "bench_notify")

-- The functions that set a run up.

nk.register_rpc(function(context, board)
  nk.leaderboard_create(board, false, "desc", "best", "", {}, true)
  return "{}"
end, "bench_board")

-- By default, Nakama's session tokens expire long before a run ends.
nk.register_rpc(function(context)
  local expires = math.floor(nk.time() / 1000) + 24 * 3600
  return (nk.authenticate_token_generate(context.user_id, context.username, expires))
end, "bench_token")

nk.register_rpc(function()
  nk.sql_exec("ANALYZE")
  return "{}"
end, "bench_analyze")

nk.register_rpc(function()
  local settings = {}
  for _, row in ipairs(nk.sql_query([[
    SELECT name, current_setting(name) AS value FROM pg_settings WHERE name IN (
      'server_version', 'fsync', 'synchronous_commit', 'full_page_writes', 'wal_sync_method',
      'commit_delay', 'shared_buffers', 'max_wal_size', 'checkpoint_timeout',
      'autovacuum', 'random_page_cost')
    UNION ALL SELECT 'backend', pg_backend_pid()::text
    UNION ALL SELECT 'accounts', coalesce(sum(n_live_tup), 0)::text FROM pg_stat_user_tables
      WHERE relname = 'users']])) do
    settings[row.name] = row.value
  end
  return nk.json_encode(settings)
end, "bench_database")
