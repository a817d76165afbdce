# The layout of docs/reference/limits.md. Values and descriptions come from the constants and
# their comments; `bounds` overrides a comment that is unclear outside its file. `hit` describes
# what happens when the limit is exceeded: an error code or a few words. Every exported constant
# ending in Max, Min or Reserve in grid, shard, durable and netio must be in a group or in `none`.
#
# `sections` maps configuration sections to table headings, and `keys` describes what happens
# when each configurable limit is exceeded.
sections:
  Limits: Connections and requests
  Limits on the state: Stored data
  Disk and memory: Disk and memory

# The page omits the constants whose names start with one of these: internal queues and formats,
# sizes that no game reaches, and the defaults and ranges of configuration keys.
internal: [
  durable/backup., durable/snapshot., durable/wal., grid.RequestsMax, grid/account.Rows,
  grid/account.Secret, grid/chat.Ahead, grid/core/bulk.Batch, grid/core/call.Transactions,
  grid/core/call.Workers, grid/core/rate., grid/core/slot., grid/core/telemetry.,
  grid/directory.PageBytes, grid/directory.Steps, grid/leaderboard.Attempts,
  grid/leaderboard.BoardMetadata, grid/leaderboard.Cursor, grid/leaderboard.PageRecords,
  grid/leaderboard.RecordMetadata, grid/leaderboard.StripesMax, grid/leaderboard.StripesPerSlot,
  grid/pack.Chunk, grid/pack.Value, grid/party.Leaving, grid/party.PartiesPerSlot,
  grid/presence.EventNames, grid/presence.MembersPerSlot, grid/presence.StreamsPerSlot,
  grid/presence/follow.Followers, grid/presence/follow.Inbox,
  grid/record., grid/record/commit., grid/script/backend.Senders, grid/script/module.Part,
  grid/script/module.Reason, grid/session.Grace, grid/session.LinksPerSlot, grid/session.Unfollows,
  grid/session.SessionsPerSlot, grid/session.SpentPerSlot, grid/storage.JournalUnused,
  grid/storage.Value, netio.Burst, netio.PerSecond, netio/admin.Head, netio/admin.Import,
  netio/admin/develop.LogBatch, netio/credential.Keys, netio/credential.RefreshLife,
  netio/credential.SessionLife, netio/internal/broadcast.Active, netio/internal/broadcast.Bytes,
  netio/internal/broadcast.Queued, netio/internal/broadcast.StreamsPending,
  netio/internal/conns.Rejected, netio/internal/httpserver.Pipelined, netio/internal/proxy.,
  netio/internal/requests.BlockedMax, netio/internal/sessions., netio/nakama.Body,
  netio/purchase.Acknowledgements, netio/purchase.Body, netio/purchase.Workers, netio/social.Reply,
  netio/websocket.Message, netio/wire.Agent, netio/wire.Frame, netio/wire.Hello, netio/wire.Message,
  netio/wire.Nonce, netio/wire.Streams, shard.Changes, shard/accountcache., shard/forward.,
  shard/host., shard/meta.Address, shard/meta.Key, shard/meta.TokenKeys, shard/meta.Voters,
  shard/peer., shard/peer/mesh.Address, shard/router.]

keys:
  frame_bytes_max: goodbye 2000
  presence_summary_above: each event lists up to 16 joins and 16 leaves
  realtime_message_bytes_max: the socket is closed with 1009
  request_bytes_max: "HTTP status 400, or gRPC status 8"
  connections_max: goodbye 1001
  unauthenticated_max: the oldest connection gets goodbye 1004
  hello_timeout: goodbye 1004
  http_read_timeout: the connection is closed
  http_idle_timeout: the connection is closed
  outgoing_bytes_max: the connection is closed
  connections_per_ip_max: goodbye 1001, or HTTP status 503
  connections_per_ip_exempt: only connections_max applies
  trusted_proxies: their clients are counted by their own addresses
  session_requests_per_second: RESOURCE_EXHAUSTED, and goodbye 1005 for floods
  session_requests_burst: RESOURCE_EXHAUSTED
  user_requests_per_second: RESOURCE_EXHAUSTED, and goodbye 1005 for floods
  user_requests_burst: RESOURCE_EXHAUSTED
  chat_content_bytes_max: INVALID_ARGUMENT
  status_bytes_max: INVALID_ARGUMENT
  board_metadata_bytes_max: INVALID_ARGUMENT
  record_metadata_bytes_max: INVALID_ARGUMENT
  pending_requests_max: RESOURCE_EXHAUSTED
  page_records_max: INVALID_ARGUMENT
  stripes_max: INVALID_ARGUMENT
  storage_value_bytes_max: INVALID_ARGUMENT
  match_data_bytes_max: INVALID_ARGUMENT
  metadata_bytes_max: INVALID_ARGUMENT
  transaction_bytes_max: RESOURCE_EXHAUSTED
  wallet_currencies_max: RESOURCE_EXHAUSTED
  matchmaker_tickets_max: RESOURCE_EXHAUSTED
  matchmaker_patience: a smaller match is accepted
  streams_per_session_max: RESOURCE_EXHAUSTED
  boards_max: RESOURCE_EXHAUSTED
  channels_max: RESOURCE_EXHAUSTED
  chat_evict_after: the chat leaves memory until it is used again
  chat_tail_bytes: older messages are read from the archive
  disk_free_min: RESOURCE_EXHAUSTED
  ballast_bytes: the disk is full
  memory_limit: RESOURCE_EXHAUSTED

groups:
  - title: Frames, connections and hello
    limits:
      - {limit: netio/wire.FrameBytesMin, bounds: "frame size, including the header", hit: goodbye 2000}
      - {limit: netio/wire.FrameBytesMax, bounds: "default size of a client frame, including the header", hit: goodbye 2000}
      - {limit: netio/wire.MessageBytesMax, bounds: "default size of a realtime socket message", hit: the socket is closed with 1009}
      - {limit: netio/wire.HelloBytesMax, bounds: "the first frame of a connection", hit: goodbye 2000}
      - {limit: netio/wire.ServerFrameBytesMax, bounds: "a frame from the backend, unless a higher limit is configured", hit: goodbye 2000}
      - {limit: netio/wire.ReplyBytesMax, bounds: "a frame from the server"}
      - {limit: grid/pack.DepthMax, bounds: "levels of nesting in a field", hit: INVALID_ARGUMENT}
      - {limit: grid.RequestsMax, bounds: "the range of request numbers among a client's pending writes; also the maximum of pending_requests_max", hit: OUT_OF_RANGE}
      - {limit: netio/internal/proxy.HeaderBytesMax, bounds: "the PROXY header of a trusted proxy", hit: goodbye 2000}
      - {limit: netio/listen.FilesReserve, bounds: "file descriptors reserved for uses other than connections", hit: goodbye 1001}
      - {limit: netio/internal/sessions.DetachesMax, bounds: "closed connections per event loop whose sessions are still being detached", hit: RESOURCE_EXHAUSTED}
      - {limit: netio/internal/conns.RejectedMax, bounds: "rejected connections kept open until their first bytes show which protocol to answer in", hit: goodbye 1001 at once}
      - {limit: netio.PerSecondMax, bounds: "a configured rate of requests", hit: the server does not start}
      - {limit: netio.BurstMax, bounds: "a configured burst of requests", hit: the server does not start}
      - {limit: grid/core/rate.RestingMax, bounds: "rate limit counters kept for clients without a connection", hit: "some entries are evicted, which resets their rate limits"}
      - {limit: grid/core/call.WorkersMax, bounds: "requests from HTTP handlers and scripts in flight to each shard, and separately to the database's write queue", hit: "others wait briefly or fail with UNAVAILABLE"}
      - {limit: grid/core/call.TransactionsMax, bounds: "concurrent database reads for requests, and separately transactions", hit: "others wait briefly or fail with UNAVAILABLE"}
      - {limit: grid/script/web.RequestsMax, bounds: "concurrent HTTP requests of scripts to one host and port", hit: "others wait briefly or fail with UNAVAILABLE"}
      - {limit: grid/core/budget.WaitingMax, bounds: "calls that wait for one dependency, such as a function, a shard or the database", hit: UNAVAILABLE}
      - {limit: netio/internal/conns.JobsMax, bounds: "queued jobs of each type: blocking requests, token checks and account creation", hit: "RESOURCE_EXHAUSTED"}
      - {limit: netio/internal/requests.BlockedMax, bounds: "socket requests that wait for a script, a shard or the database, over all dependencies", hit: "others wait, up to 1,024; then RESOURCE_EXHAUSTED"}
      - {limit: netio/internal/deadline.RequestTimeMax, bounds: "the duration of a blocking request, including its wait for a worker; `script_timeout` plus 1 s applies if that is longer", hit: UNAVAILABLE}
      - {limit: grid/core/call.RepeatsBytesMax, bounds: "a node's cache of hook results for retried writes; an entry takes 128 bytes, plus the request if a hook changed it", hit: "the older half is evicted; retrying an evicted write runs its hooks again"}
      - {limit: grid/core/call.RepeatsTimeMax, bounds: "how long a write stays in that cache", hit: "a retry runs the hooks again"}
      - {limit: netio/internal/requests.GatherMax, bounds: "how long a multi-node read waits for the nodes", hit: UNAVAILABLE}
      - {limit: grid/core/telemetry.SlowRequestsMax, bounds: "slow requests waiting to be logged", hit: "others are counted but not logged"}
      - {limit: netio/wire.AgentBytesMax, bounds: "the agent in hello", hit: INVALID_ARGUMENT}
      - {limit: netio/wire.NonceBytesMin, bounds: "the nonce in hello", hit: INVALID_ARGUMENT}
      - {limit: netio/wire.NonceBytesMax, bounds: "the nonce in hello", hit: INVALID_ARGUMENT}
      - {limit: netio/internal/conns.HTTPRequestsMax, bounds: "HTTP requests and gRPC calls in flight; half of them for one route or function, a quarter for one address, an eighth for one address on one route", hit: HTTP status 503}
      - {limit: netio/internal/conns.HTTPInputBytesMax, bounds: "incomplete and pipelined HTTP requests; a quarter for one address", hit: HTTP status 503}
      - {limit: netio/internal/conns.HTTPOutputBytesMax, bounds: "unsent HTTP responses; a quarter for one address", hit: "HTTP status 429 instead of a response over 16 KiB, or 409 if the request may have changed data"}
      - {limit: netio/internal/httpserver.PipelinedBytesMax, bounds: "pipelined HTTP requests of one connection", hit: "the connection is closed after the current response"}
      - {limit: netio/internal/httpserver.HeaderBytesMax, bounds: "the request line and headers of an HTTP request, or the metadata of a gRPC call", hit: HTTP status 431}
      - {limit: netio/internal/conns.HTTP2StreamsMax, bounds: "open gRPC calls and other HTTP/2 requests of one connection", hit: "the client queues further calls"}
      - {limit: netio/internal/conns.HandshakesMax, bounds: "concurrent TLS handshakes; a quarter for one address", hit: "the connection waits, until hello_timeout"}
      - {limit: netio/websocket.HandshakeBytesMax, bounds: "a WebSocket upgrade request, including headers", hit: HTTP status 431}
      - {limit: netio/websocket.MessageBytesMax, bounds: "the payload of a WebSocket message, across all fragments", hit: close code 1009}

  - title: Credentials and tokens
    limits:
      - {limit: grid/account.CustomIDBytesMin, bounds: "a custom id", hit: INVALID_ARGUMENT}
      - {limit: grid/account.CustomIDBytesMax, bounds: "a custom id", hit: INVALID_ARGUMENT}
      - {limit: grid/account.GameProviderBytesMax, bounds: "the name of a game's own login provider, and a player's id with it", hit: the login fails}
      - {limit: grid/script/callback.ProviderFriendsMax, bounds: "friends that a login provider returns", hit: the rest are ignored}
      - {limit: grid/account.DeviceIDBytesMin, bounds: "a device id", hit: INVALID_ARGUMENT}
      - {limit: grid/account.DeviceIDBytesMax, bounds: "a device id", hit: INVALID_ARGUMENT}
      - {limit: netio/wire.ServerKeyBytesMax, bounds: "the server key", hit: "the server does not start"}
      - {limit: netio/wire.TokenBytesMax, bounds: "a token in a hello", hit: INVALID_ARGUMENT}
      - {limit: netio/credential.TokenBytesMax, bounds: "a token in Nakama's API", hit: UNAUTHENTICATED}
      - {limit: netio/credential.SubjectBytesMax, hit: UNAUTHENTICATED}
      - {limit: netio/credential.MembersMax, hit: UNAUTHENTICATED}
      - {limit: netio/credential.SecretBytesMin, bounds: "the secret with which your account service signs tokens", hit: the server does not start}
      - {limit: netio/credential.SecretBytesMax, bounds: "your account service's key file", hit: the server does not start}
      - {limit: netio/credential.RSABitsMin, bounds: "bits in your account service's RSA key", hit: the server does not start}
      - {limit: netio/credential.RSABitsMax, bounds: "bits in your account service's RSA key", hit: the server does not start}
      - {limit: netio/credential.SessionLifeMin, bounds: "the configured lifetime of session tokens", hit: the server does not start}
      - {limit: netio/credential.SessionLifeMax, bounds: "the configured lifetime of session tokens", hit: the server does not start}
      - {limit: netio/credential.RefreshLifeMin, bounds: "the configured lifetime of refresh tokens", hit: the server does not start}
      - {limit: netio/credential.RefreshLifeMax, bounds: "the configured lifetime of refresh tokens", hit: the server does not start}
      - {limit: netio/credential.KeysMax, bounds: "token signing keys: the current and the previous one"}

  - title: Sessions
    limits:
      - {limit: grid/session.SessionsPerUserMax, bounds: "sessions of one user, attached and detached", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.SessionsOfServersMax, bounds: "backend sessions in total", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.SessionsPerSlotMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.StreamsMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.SocketStreamsMax, bounds: "streams that a realtime socket is on, unless streams_per_session_max is lowered", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.FollowedMax, bounds: "users that a realtime socket follows, besides its streams", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.UnfollowsPerSlotMax, bounds: "a backend's recent unfollows that a slot keeps, in case a failover loses their notice", hit: the oldest is forgotten}
      - {limit: grid/presence/follow.FollowersMax, bounds: "realtime sockets of one node that follow users", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/presence/follow.RequestUsersMax, bounds: "users in one presence.follow or presence.unfollow", hit: INVALID_ARGUMENT}
      - {limit: grid/presence/follow.ReplyBytesMax, bounds: "statuses in the reply to one `status_follow`", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/presence/follow.InboxBytesMax, bounds: "status changes that wait on a node; beyond it, the statuses are read again"}
      - {limit: netio/nakama/envelope.PresencesMax, bounds: "presences in the reply to a join on the realtime socket", hit: the others are not listed}
      - {limit: netio/wire.StreamsMax, bounds: "streams listed in a welcome"}
      - {limit: grid/session.SpentPerUserMax, bounds: "used refresh tokens of one user that have not expired", hit: UNAUTHENTICATED}
      - {limit: grid/session.SpentPerSlotMax, bounds: "used refresh tokens of all users who share a slot", hit: UNAUTHENTICATED}
      - {limit: grid/session.ListMax, bounds: "sessions in one reply to session.list"}
      - {limit: grid/session.OnlineMax, bounds: "users in one session.online", hit: INVALID_ARGUMENT}
      - {limit: grid/session.GraceMax, unit: µs, bounds: "the configured grace period of a detached session"}

  - title: Scripts and jobs
    limits:
      - {limit: grid/script/function.NameBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/script/function.PayloadBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/script/function.ReplyBytesMax, hit: INTERNAL}
      - {limit: grid/script/module.ArchiveBytesMax, hit: "the node does not start, or the reload is refused"}
      - {limit: grid/script/module.PartBytesMax, hit: "the node does not start, or the reload is refused"}
      - {limit: grid/script.DataBytesMax, hit: "the node does not start, or the reload is refused"}
      - {limit: grid/script/jsbuild.SourceBytesMax, hit: "the node does not start, or the reload is refused"}
      - {limit: grid/script.CallsMax, hit: "further calls wait, and then fail with UNAVAILABLE"}
      - {limit: grid/script/pool.BytesMax, bounds: "the initial size of the JavaScript VMs that serve a node's calls, and the size of the idle ones", hit: "calls wait for a VM, and idle VMs are dropped"}
      - {limit: grid/script/deploy.JobsMax, hit: "further jobs wait"}
      - {limit: netio/admin/develop.LogLinesMax, hit: "the oldest is dropped, and the console shows a gap"}
      - {limit: netio/admin/develop.LogBatchMax, hit: "the console shows the newest lines and a gap"}
      - {limit: netio/admin/develop.LogTextBytesMax, hit: "the console shows it truncated"}
      - {limit: grid/script/module.ReasonBytesMax, bounds: "the error message of a node that cannot load the modules", hit: "it is truncated"}
      - {limit: grid/script/module.StagedMax, bounds: "how long an unfinished reload blocks other reloads if its node fails"}
      - {limit: grid/script/job.WaitingMax, bounds: "jobs in the queue", hit: "new tasks and turn-based matches get RESOURCE_EXHAUSTED"}
      - {limit: grid/script/job.UnsettledMax, bounds: "unsettled jobs", hit: "new tasks and turn-based matches get RESOURCE_EXHAUSTED"}
      - {limit: grid/script/job.QueueBytesMax, hit: "new tasks and turn-based matches get RESOURCE_EXHAUSTED"}
      - {limit: grid/script/job.AttemptsMax, bounds: "runs of a failing job, purchase callback or ended", hit: "it is unsettled, and waits for an operator"}
      - {limit: grid/script/job.ScheduleUnsettledMax, bounds: "unsettled jobs of one schedule", hit: "the schedule pauses"}
      - {limit: grid/script/job.DataBytesMax, bounds: "the data of a match's task", hit: "an error in the match"}
      - {limit: grid/script/job.SchedulesMax, hit: "the node does not start, or the reload is refused"}
      - {limit: grid/script/job.NameBytesMax, bounds: "the name of a schedule", hit: an error in the module}
      - {limit: grid/script/job.HistoryBytesMax, bounds: "the data recorded so that a job can resume: its writes, and its reads before the last write", hit: an error in the job}
      - {limit: grid/script/cache.EntriesMax, bounds: "entries in a node's script cache", hit: the least recently used are evicted}
      - {limit: grid/script/cache.BytesMax, bounds: "the total size of a node's script cache", hit: the least recently used are evicted}
      - {limit: grid/script/cache.EntryBytesMax, bounds: "one cache key and its value", hit: an error in the script}
      - {limit: grid/script/hook.DepthMax, bounds: "levels of nesting in a hook's result", hit: the request fails}
      - {limit: grid/script/hook.ValuesMax, bounds: "values in a hook's result", hit: the request fails}
      - {limit: grid/script/limit.StringLengthMax, bounds: "a string that a script builds, if script_memory_max is at least four times as much; otherwise down to 8 MiB", hit: "an error in the script"}
      - {limit: grid/script/nk.StringBytesMax, bounds: "a string created by a script function", hit: an error in the script}
      - {limit: grid/script/backend.SendersMax, bounds: "`notification_send_all` calls running in the background on a node", hit: the call keeps sending in the foreground}
      - {limit: grid/script/series.SeriesMax, bounds: "custom metric series per node", hit: the update is dropped and logged}
      - {limit: grid/script/series.TagsMax, bounds: "tags per custom metric series", hit: the update is dropped and logged}
      - {limit: grid/script/series.TextBytesMax, bounds: "a custom metric's name, tag name or tag value", hit: the update is dropped and logged}
      - {limit: grid/script/backend.LedgerEntriesMax, bounds: "entries in one call of `wallet_ledger_list`", hit: "an error in the script"}
      - {limit: grid/script/gamesql.RowsMax, bounds: "rows in the result of `sql_query`", hit: an error in the script}
      - {limit: grid/script/gamesql.BytesMax, bounds: "the result of `sql_query`, and a statement with its parameters", hit: an error in the script}
      - {limit: grid/script/web.BodyBytesMax, bounds: "the decompressed response body of `http_request`", hit: an error in the script}
      - {limit: grid/script/web.HeaderBytesMax, bounds: "the response headers of `http_request`", hit: an error in the script}

  - title: The event stream
    limits:
      - {limit: grid/event/custom.NameBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/event/custom.PropertiesMax, hit: INVALID_ARGUMENT}
      - {limit: durable/spool.WaitingBytesMax, bounds: "events in memory waiting to be written to the disk buffer", hit: new ones are dropped}
      - {limit: durable/spool.DiskLowBytesMax, bounds: "buffered events while the disk is low on space", hit: new ones are dropped}
      - {limit: durable/spool.BatchBytesMax, bounds: "a batch of several events"}
      - {limit: durable/spool.LineBytesMax, bounds: "one event, as JSON", hit: the event is dropped and logged}
      - {limit: netio/webhook.AttemptMax, bounds: "the webhook timeout for one batch", hit: "the batch is retried"}

  - title: Accounts
    limits:
      - {limit: grid.NameBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/account.ImportedIdentitiesMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/account.BcryptCostMax, bounds: "the cost of an imported bcrypt hash", hit: the import reports it}
      - {limit: grid/account.IdentitiesMax, bounds: "identities of one account", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/account.IdentityBytesMax, bounds: "the id of an identity", hit: INVALID_ARGUMENT}
      - {limit: netio/social.CredentialBytesMax, bounds: "a token or signature from a login provider", hit: UNAUTHENTICATED}
      - {limit: netio/social.ReplyBytesMax, bounds: "a reply from a login provider", hit: UNAVAILABLE}
      - {limit: grid/account.PasswordBytesMin, bounds: "password length", hit: INVALID_ARGUMENT}
      - {limit: grid/account.PasswordBytesMax, bounds: "password length", hit: INVALID_ARGUMENT}
      - {limit: grid/account.SecretBytesMax, bounds: "a stored password hash", hit: INVALID_ARGUMENT}
      - {limit: grid/account.BanYearsMax, bounds: "years until a temporary ban ends", hit: INVALID_ARGUMENT}
      - {limit: grid/account.SearchPageMax, bounds: "users on a page of search results", hit: INVALID_ARGUMENT}
      - {limit: grid/account.RowsMax, bounds: "accounts per slot, and usernames per slot including reserved ones", hit: RESOURCE_EXHAUSTED}

  - title: Profiles and wallets
    limits:
      - {limit: grid.TextCharactersMax, bounds: "characters in a display name, and in each profile text field except the avatar URL", hit: INVALID_ARGUMENT}
      - {limit: grid.URLCharactersMax, bounds: "characters of the avatar URL of a user or group", hit: INVALID_ARGUMENT}
      - {limit: grid/profile.UsersMax, bounds: "users per request", hit: INVALID_ARGUMENT}
      - {limit: grid/wallet.AmountMax, hit: OUT_OF_RANGE}
      - {limit: grid/wallet.CurrencyBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/wallet.ChangesMax, bounds: "wallet updates per request", hit: INVALID_ARGUMENT}
      - {limit: grid/wallet.ReplayedEntriesMax, bounds: "entries of a ledger that a reversal corrects", hit: FAILED_PRECONDITION}
      - {limit: grid/wallet.PageEntriesMax, bounds: "changes in one reply to wallet.ledger", hit: INVALID_ARGUMENT}
      - {limit: grid/bundle.WritesMax, bounds: "writes in a backend's bundle", hit: INVALID_ARGUMENT}

  - title: Purchases
    limits:
      - {limit: grid/purchase.IDBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/purchase.ResponseBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/purchase.ProviderBytesMax, hit: "the provider is not registered"}
      - {limit: grid/purchase.BatchMax, hit: INVALID_ARGUMENT}
      - {limit: grid/purchase.PageMax, hit: INVALID_ARGUMENT}
      - {limit: netio/purchase.ReceiptBytesMax, hit: INVALID_ARGUMENT}
      - {limit: netio/purchase.BodyBytesMax, hit: UNAVAILABLE}
      - {limit: netio/purchase.RequestsMax, hit: UNAVAILABLE}
      - {limit: grid/purchase.TasksMax, hit: "the store gets status 500 and retries"}
      - {limit: grid/purchase.MessageAttemptsMax, bounds: "attempts to confirm a notification with its store, over three days", hit: "it is unsettled, and waits for an operator"}
      - {limit: grid/purchase.HistoryBytesMax, bounds: "a callback's writes, and its reads before the last write", hit: an error in the callback}
      - {limit: netio/purchase.WorkersMax, hit: "the notification is stored and handled later"}
      - {limit: netio/purchase.AcknowledgementsMax, hit: "the acknowledgement is stored and sent later"}

  - title: Friends and notifications
    limits:
      - {limit: grid/friend.RelationsMax, bounds: "a user's friends, sent requests, received requests and blocked players, each counted separately", hit: "RESOURCE_EXHAUSTED; for received requests, the oldest is dropped"}
      - {limit: grid/friend.UsersMax, bounds: "players per request", hit: INVALID_ARGUMENT}
      - {limit: grid/friend.PageMax, bounds: "friends in one reply to friend.list", hit: INVALID_ARGUMENT}
      - {limit: grid/friend.AmongMax, bounds: "players that one friend.list selects", hit: INVALID_ARGUMENT}
      - {limit: grid/friend.OfFriendsMax, bounds: "friends of friends in one reply", hit: INVALID_ARGUMENT}
      - {limit: grid/friend.MetadataBytesMax, bounds: "a player's own metadata about a friend; server code may store up to metadata_bytes_max", hit: INVALID_ARGUMENT}
      - {limit: grid/notification.BackendKeptMax, hit: "the oldest is deleted"}
      - {limit: grid/notification.KeptMax, hit: "the oldest is deleted"}
      - {limit: grid/notification.PageMax, bounds: "notifications in one reply", hit: INVALID_ARGUMENT}
      - {limit: grid/notification.DeletedMax, bounds: "notifications that one request deletes", hit: INVALID_ARGUMENT}
      - {limit: grid/notification.UsersMax, bounds: "recipients of one notification.send", hit: INVALID_ARGUMENT}
      - {limit: grid/notification.MoreMax, bounds: "further notifications in one notification.send", hit: INVALID_ARGUMENT}

  - title: Support
    limits:
      - {limit: grid/recovery.MailsMax, hit: the e-mail is not sent}
      - {limit: netio/mail.WaitingMax, bounds: "e-mails that wait on one node", hit: UNAVAILABLE}
      - {limit: netio/mail.DeferredMax, bounds: "e-mails that wait for a retry on one node", hit: the e-mail is not sent}
      - {limit: grid/report.PerDayMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/report.OpenMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/report.DetailsCharactersMax, bounds: "characters in a report's details", hit: INVALID_ARGUMENT}
      - {limit: grid/report.PageMax, hit: INVALID_ARGUMENT}
      - {limit: grid/chat/revision.TextBytesMax, bounds: "one edited or removed text that moderators can read", hit: the rest is cut off}
      - {limit: grid/chat/revision.UserBytesMax, bounds: "such texts of one player", hit: the longest is deleted}
      - {limit: grid/chat/revision.SlotBytesMax, bounds: "such texts in one slot", hit: the oldest is deleted}
      - {limit: grid/note.CharactersMax, bounds: "characters in a note", hit: INVALID_ARGUMENT}
      - {limit: grid/note.PageMax, hit: INVALID_ARGUMENT}
      - {limit: grid/touch.NotesMax, hit: "`admin damage list` reports a gap"}
      - {limit: grid/tombstone.ScoresMax, hit: an import lists the others as not restored}
      - {limit: netio/admin/game.ImportObjectsMax, hit: INVALID_ARGUMENT}
      - {limit: netio/admin/game/sheet.ColumnsMax, hit: INVALID_ARGUMENT}
      - {limit: netio/admin/game/sheet.CellsMax, hit: INVALID_ARGUMENT}
      - {limit: grid/gift.UsersMax, hit: INVALID_ARGUMENT}
      - {limit: grid/gift.ActiveMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/gift.ListedMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/gift.DaysMax, bounds: "days for which a gift waits for its players", hit: INVALID_ARGUMENT}
      - {limit: grid/gift.PageMax, hit: INVALID_ARGUMENT}

  - title: Groups
    limits:
      - {limit: grid/group.MembersMax, hit: INVALID_ARGUMENT}
      - {limit: grid/group.RequestsMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/group.BannedMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/group.GroupsOfUserMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/group.UsersMax, hit: INVALID_ARGUMENT}
      - {limit: grid/group.PageMax, hit: INVALID_ARGUMENT}

  - title: Streams and presence
    limits:
      - {limit: grid.StreamNameBytesMax, bounds: "the name of a stream", hit: INVALID_ARGUMENT}
      - {limit: grid/presence.StatusBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/presence.MembersMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/presence.StreamsPerSlotMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/presence.MembersPerSlotMax, bounds: "presences on all streams that share a slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/presence.PageMembersMax, bounds: "members in one reply to presence.list", hit: INVALID_ARGUMENT}
      - {limit: grid/presence.EventNamesMax, bounds: "sessions in each list of presence.changed"}

  - title: Chat
    limits:
      - {limit: grid/chat.ImportedBytesMax, bounds: "the content of an imported message; also the maximum of chat_content_bytes_max", hit: "the import reports the row"}
      - {limit: grid/chat.TailBytesMax, bounds: "a room's messages waiting to be archived", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/chat.AmendmentsBytesMax, bounds: "a room's pending edits to archived messages", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/chat.ChannelsPerSlotMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid.LoadTimeMax, bounds: "the wait for an evicted chat to be read from the archive", hit: UNAVAILABLE}
      - {limit: shard/host.ParkedBytesMax, bounds: "a node's writes that wait for evicted chats", hit: UNAVAILABLE}
      - {limit: grid/chat.HistoryMessagesMax, bounds: "messages in one reply to chat.history", hit: INVALID_ARGUMENT}
      - {limit: grid/chat.HistoryBytesMax, bounds: "the total size of one chat.history reply; the first message is always returned"}
      - {limit: grid/chat.AheadMessagesMax, bounds: "out-of-order messages that the SDK buffers for a room while it fills a gap"}

  - title: Matches
    limits:
      - {limit: grid.AudienceMax, bounds: "recipients listed in one match message", hit: INVALID_ARGUMENT}

  - title: Hosted matches
    limits:
      - {limit: grid/hosted.PlayersMax, bounds: "the player limit of a hosted match", hit: INVALID_ARGUMENT}
      - {limit: grid/hosted.LabelBytesMax, bounds: "its label", hit: INVALID_ARGUMENT}
      - {limit: grid/hosted.WaitMax, bounds: "its wait for an absent host", hit: INVALID_ARGUMENT}
      - {limit: grid/hosted.SnapshotBytesMax, bounds: "the snapshot that its host stores", hit: INVALID_ARGUMENT}
      - {limit: grid/hosted.StoreBurstMax, bounds: "snapshots that a player stores at once, and then two a second", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/hosted.UpdateBurstMax, bounds: "changes of its settings that a player makes at once, and then two a second", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.HostedMatchesMax, bounds: "hosted matches that one user is in", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/lobby.GuessBurstMax, bounds: "unused codes that a player tries at once on one node, also with play, and then one every two seconds", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/hosted.MatchesPerSlotMax, bounds: "hosted matches per slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/hosted.SnapshotsPerSlotBytesMax, bounds: "the total size of one slot's snapshots", hit: RESOURCE_EXHAUSTED}

  - title: Authoritative matches
    limits:
      - {limit: grid/authoritative.RateMax, bounds: "ticks per second", hit: FAILED_PRECONDITION}
      - {limit: grid/authoritative.LabelBytesMax, bounds: "the label of a match", hit: INVALID_ARGUMENT}
      - {limit: grid/session.ResultBytesMax, bounds: "the result of a match", hit: INVALID_ARGUMENT}
      - {limit: grid/authoritative.ModuleBytesMax, bounds: "the name of a match module", hit: INVALID_ARGUMENT}
      - {limit: grid/authoritative.MetadataBytesMax, bounds: "the metadata of a join", hit: INVALID_ARGUMENT}
      - {limit: grid/authoritative.StateBytesMax, bounds: "the saved state of a match", hit: "the match ends if it has to move, which is logged"}
      - {limit: grid/share.PlayerBytesMax, bounds: "the shared parts that one player sees, encoded", hit: the match fails}
      - {limit: grid/share.MatchBytesMax, bounds: "all shared parts of a match, unless script_memory_max is lower", hit: the match fails}
      - {limit: grid/share.PartsMax, bounds: "shared parts per player", hit: the match fails}
      - {limit: grid/share.NameBytesMax, bounds: "the name of a shared part", hit: the match fails}
      - {limit: grid/share.DepthMax, bounds: "levels of nesting in a shared part", hit: the match fails}
      - {limit: grid/share.DecimalsMax, bounds: "the decimals to which shared numbers are rounded", hit: the match fails}
      - {limit: grid/named.NameBytesMax, bounds: "the name of a named message", hit: an error to its sender}
      - {limit: grid/named.DepthMax, bounds: "levels of nesting in a named message", hit: an error to its sender}
      - {limit: grid/named.ValuesPerTickMax, bounds: "the values in the named messages that a script reads from one session in one tick, plus one for every 16 bytes", hit: an error to their sender}
      - {limit: grid/lobby.CodeBytesMax, bounds: "the code of a match, without spaces", hit: INVALID_ARGUMENT}
      - {limit: grid/lobby.SeatsPerSlotMax, bounds: "players who have found their match with play, per handler", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/authoritative.PlayersMax, bounds: "sessions in a match", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/authoritative.SpectatorsMax, bounds: "a definition's maxSpectators", hit: FAILED_PRECONDITION}
      - {limit: grid/authoritative.SpectatorsPerUserMax, bounds: "one user's sessions that watch a match", hit: match.no_spectators}
      - {limit: grid/authoritative.EmptyTimeMax, bounds: "how long a match that a player has created stays open while it is empty", hit: the match ends}
      - {limit: grid/authoritative.EmptyPerUserMax, bounds: "one player's matches on a node that stay open after 30 s without players", hit: the next one ends}
      - {limit: grid/authoritative.EmptyPerNodeMax, bounds: "all such matches on a node", hit: the next one ends}
      - {limit: grid/authoritative.MatchByMax, bounds: "the options in a definition's matchBy", hit: FAILED_PRECONDITION}
      - {limit: grid/authoritative.MatchByValueBytesMax, bounds: "the value of such an option", hit: INVALID_ARGUMENT}
      - {limit: grid/authoritative.PlayerBytesMax, bounds: "the total size of a session's waiting messages of up to 16 KiB each, per 128 of match_inputs_max", hit: dropped and counted}
      - {limit: grid/authoritative.InputBytesMax, bounds: "the total size of all such messages in a match", hit: dropped and counted}
      - {limit: grid/authoritative.LargeInputBytesMax, bounds: "the total size of the larger waiting messages in a match; a session that has 1 MiB of them can add no more", hit: dropped and counted}
      - {limit: grid/authoritative.RequestsMax, bounds: "queued joins and signals per match", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/named.CallsMax, bounds: "a client's calls to one match that have no answer yet", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/named.CallerBytesMax, bounds: "the name that a client gives itself in its calls", hit: the call is rejected}
      - {limit: grid/authoritative.CallersPerUserMax, bounds: "one user's clients whose calls a match remembers", hit: "the least recently used one is forgotten"}
      - {limit: grid/authoritative.CallersMax, bounds: "all clients whose calls a match remembers", hit: "the least recently used one is forgotten"}
      - {limit: grid/authoritative.AnswersBytesMax, bounds: "the answers that a match keeps for repeated calls", hit: "the oldest are dropped; such a call is not run again, and fails with an unknown outcome"}
      - {limit: grid/authoritative.SignallersMax, bounds: "jobs and callbacks whose latest signal a match remembers", hit: "the oldest one that got its answer in time is forgotten"}
      - {limit: grid/authoritative.TasksMax, bounds: "a match's tasks that are not saved yet; from half as many, the match waits for the save", hit: "`match.task` throws"}
      - {limit: grid/authoritative.TasksBytesMax, bounds: "the total size of those tasks", hit: "`match.task` throws"}
      - {limit: grid/authoritative.TaskNameBytesMax, bounds: "the name of a task", hit: "`match.task` throws"}
      - {limit: grid/authoritative.UnsettledPerNodeMax, bounds: "unsettled matches per node", hit: "creating a match fails with RESOURCE_EXHAUSTED"}
      - {limit: grid/authoritative.MatchesPerSlotMax, bounds: "matches per slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/authoritative.MatchesPerNodeMax, bounds: "matches per node, checked when a match is created", hit: RESOURCE_EXHAUSTED}

  - title: Maintenance and rollbacks
    limits:
      - {limit: grid/maintenance.TextBytesMax, bounds: "the message, and the link to an update", hit: INVALID_ARGUMENT}
      - {limit: grid/maintenance.TestersMax, bounds: "testers", hit: INVALID_ARGUMENT}
      - {limit: grid/script/module.KeptMax, bounds: "earlier versions of the modules", hit: the oldest is dropped}
      - {limit: grid/script/module.KeptForMatchesMax, bounds: "further earlier versions that are kept for their matches", hit: "the oldest is dropped, and its matches resume with the active version"}
      - {limit: grid/script/module.LogMax, bounds: "deploys that `throng script versions` lists", hit: an old one is dropped}
      - {limit: netio/admin.RolledBackMatchesMax, bounds: "matches that a rollback lists", hit: the rest are counted}

  - title: Retention
    limits:
      - {limit: grid/retention.GuestDaysMin, hit: INVALID_ARGUMENT}
      - {limit: grid/retention.DaysMax, hit: INVALID_ARGUMENT}

  - title: Parties
    limits:
      - {limit: grid/party.MembersMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/party.RequestsMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/party.LeavingMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/party.LabelBytesMax, bounds: "the label of a party", hit: INVALID_ARGUMENT}
      - {limit: grid/party.PartiesPerSlotMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/session.LinksPerUserMax, bounds: "matches and parties remembered per user, who may rejoin them after a disconnect even if blocked by a member", hit: the oldest is forgotten}
      - {limit: grid/session.LinksPerSlotMax, bounds: "the same, for all users who share a slot"}
      - {limit: grid/session.PartiesMax, bounds: "parties that one session is in", hit: RESOURCE_EXHAUSTED}

  - title: Turn-based matches
    limits:
      - {limit: grid/turn.PlayersMax, bounds: "the players of a match", hit: INVALID_ARGUMENT}
      - {limit: grid/turn.GameBytesMax, bounds: "the name of a game", hit: INVALID_ARGUMENT}
      - {limit: grid/turn.DataBytesMax, bounds: "a move, the match parameters, or one player's view", hit: "the request fails"}
      - {limit: grid/turn.StateBytesMax, bounds: "the state of a match, including all players' views", hit: INTERNAL}
      - {limit: grid/turn.MatchesMax, bounds: "matches per player, including finished matches that are still stored", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/turn.SlotMatchesMax, bounds: "matches per slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/turn.PageMax, bounds: "matches per page", hit: INVALID_ARGUMENT}
      - {limit: grid/turn.TimeMax, bounds: "the time limit that the rules set for a turn", hit: INTERNAL}

  - title: Matchmaker
    limits:
      - {limit: grid/matchmaker.TicketsMax, bounds: "waiting tickets in the cluster", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/matchmaker.PoolBytesMax, bounds: "the total size of waiting tickets", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/matchmaker.CountMax, hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.PropertiesMax, bounds: "properties of a ticket", hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.PushedBytesMax, bounds: "the size of a ticket's properties multiplied by the square of its maximum player count", hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.StagesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.QueriesBytesMax, bounds: "all queries of a ticket", hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.QueryStepsMax, bounds: "the combined cost of the terms, wildcards and regular expressions in a ticket's query", hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.WaitMax, bounds: "a ticket's `patience`, and the delay before a wider query applies", hit: INVALID_ARGUMENT}
      - {limit: grid/matchmaker.UnconfirmedMax, bounds: "how long a match waits for a player's confirmation", hit: "it is dropped"}
      - {limit: grid/matchmaker.HooksMax, bounds: "concurrent calls of `register_matchmaker_matched`", hit: "the matchmaker waits"}
      - {limit: grid/matchmaker.OfferedMax, bounds: "tickets in one call of a Go module's matchmaker processor", hit: "the oldest are offered"}
      - {limit: grid/matchmaker.ChoicesMax, bounds: "candidate groups per ticket in one call of `register_matchmaker_override`", hit: "the rest are offered later"}

  - title: Lists of matches and parties
    limits:
      - {limit: grid/directory.PageMax, hit: INVALID_ARGUMENT}
      - {limit: grid/directory.EntriesPerHomeMax, bounds: "matches and parties in each of the 16 directory slots", hit: "others are not listed"}
      - {limit: grid/directory.StepsMax, bounds: "comparisons per slot for one page", hit: "the list continues on the next page"}
      - {limit: grid/directory.RoundsMax, bounds: "rounds for one page; a round compares about 4,000 names with a regular expression", hit: "a short page with a cursor; INVALID_ARGUMENT for Nakama's listMatches"}
      - {limit: grid/directory.LabelStepsMax, bounds: "the length of a query's patterns, times the bytes that they read in one label", hit: INVALID_ARGUMENT}
      - {limit: grid/directory.PageBytesMax, bounds: "labels that one slot returns for a page, not counting the last label", hit: "the list continues on the next page"}
      - {limit: grid/internal/query.BytesMax, bounds: "a query string", hit: INVALID_ARGUMENT}
      - {limit: grid/internal/query.TermsMax, bounds: "the terms of a query string", hit: INVALID_ARGUMENT}
      - {limit: grid/internal/query.RegexpStepsMax, bounds: "characters in a query's regular expression, with repetitions expanded", hit: INVALID_ARGUMENT}

  - title: Stored objects
    limits:
      - {limit: grid/storage.NameCharactersMax, bounds: "characters in a collection name or key", hit: INVALID_ARGUMENT}
      - {limit: grid/storage.ValueBytesMax, bounds: "the maximum of storage_value_bytes_max", hit: INVALID_ARGUMENT}
      - {limit: grid/storage.BatchObjectsMax, bounds: "objects in one storage.read", hit: INVALID_ARGUMENT}
      - {limit: grid/storage.ChangedObjectsMax, bounds: "objects that one request writes or deletes, or reads through Nakama's API", hit: INVALID_ARGUMENT}
      - {limit: grid/storage.PageObjectsMax, bounds: "objects in one reply to storage.list", hit: INVALID_ARGUMENT}
      - {limit: grid/storage.ReplyBytesMax, bounds: "the values in one reply; a single value may be larger", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/storage.PageBytesMax, bounds: "the values in one reply to storage.list; a single value may be larger", hit: "the list continues on the next page"}
      - {limit: grid/storage.JournalsMax, bounds: "collections that have an index, or had one in the last day", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/storage.JournalUnusedMax, bounds: "how long a collection's change log, which updates its indexes, is kept once no node indexes it", hit: the change log is deleted}
      - {limit: grid/index.IndexesMax, bounds: "storage indexes", hit: the modules are refused}
      - {limit: grid/index.NameBytesMax, bounds: "the name of an index", hit: the modules are refused}
      - {limit: grid/index.FieldsMax, bounds: "fields of an index", hit: the modules are refused}
      - {limit: grid/index.BytesMax, bounds: "approximate memory per index on each node", hit: "the oldest objects are evicted from the index"}
      - {limit: grid/index.ObjectBytesMax, bounds: "approximate memory per indexed object", hit: "the object is not indexed"}
      - {limit: grid/index.OrderFieldsMax, bounds: "fields by which index.find sorts", hit: INVALID_ARGUMENT}
      - {limit: grid/index.PageObjectsMax, bounds: "objects in one reply to index.find", hit: INVALID_ARGUMENT}
      - {limit: grid/index.StepsMax, bounds: "steps per query: one per object and term, or pattern length times text length for wildcards and regular expressions", hit: RESOURCE_EXHAUSTED}

  - title: Boards
    limits:
      - {limit: grid/leaderboard.BoardNameBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.BoardsPerSlotMax, hit: RESOURCE_EXHAUSTED}
      - {limit: grid/leaderboard.StripesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.StripedPerSlotMax, bounds: "striped boards whose first stripe is in the same slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/leaderboard.StripesPerSlotMax, bounds: "stripes in one slot, not counting each board's first stripe", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/leaderboard.BoardRecordsMax, bounds: "records of one board, or of one of its stripes, in one period", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/leaderboard.BoardMetadataBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.RecordMetadataBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.ScheduleBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.PeriodsMax, bounds: "past periods of a board that does not keep all", hit: "the oldest is deleted"}
      - {limit: grid/leaderboard.ImportedMetadataBytesMax, hit: "the import reports the row"}
      - {limit: grid/leaderboard.ImportedPeriodsMax, hit: "the import reports the oldest records"}
      - {limit: grid/leaderboard.KeepMax, bounds: "how long a board keeps its periods", hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.PageRecordsMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.BoardsListedMax, bounds: "boards in one reply to board.list", hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.OwnersMax, bounds: "owners in one request to board.owners", hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.CursorBytesMax, hit: INVALID_ARGUMENT}

  - title: Tournaments
    limits:
      - {limit: grid/leaderboard.TitleBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.DescriptionBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.CategoryMax, hit: INVALID_ARGUMENT}
      - {limit: grid/leaderboard.AttemptsMax, hit: "INVALID_ARGUMENT at creation; tournament.add_attempts stops at the limit"}
      - {limit: grid/tournament/catalog.FinishedMax, bounds: "listed tournaments, including finished ones", hit: "those that ended first are no longer listed"}
      - {limit: grid/tournament/catalog.EntriesMax, bounds: "listed tournaments that have not ended", hit: "further tournaments work but are not listed"}
      - {limit: grid/tournament.PageMax, bounds: "tournaments in one page", hit: INVALID_ARGUMENT}
      - {limit: grid/tournament.PageBytesMax, bounds: "the tournaments of one page", hit: "the page ends early, with a cursor"}

  - title: Pushes
    limits:
      - {limit: netio/internal/broadcast.BytesMax}
      - {limit: netio/internal/broadcast.StreamBytesMax, bounds: "pending pushes for one stream", hit: "pushes are dropped; a signal fails with RESOURCE_EXHAUSTED"}
      - {limit: netio/internal/broadcast.LargeStreamBytesMax, bounds: "pending pushes for one stream, if one of them is above 18 KiB", hit: "pushes are dropped"}
      - {limit: netio/internal/broadcast.LargePendingBytesMax, bounds: "pending pushes for all such streams, per core, for up to 32 cores", hit: "pushes are dropped"}
      - {limit: netio/internal/broadcast.PendingBytesMax, bounds: "pending pushes for all other streams, per core, for up to 32 cores", hit: "pushes are dropped; a signal fails with RESOURCE_EXHAUSTED"}
      - {limit: netio/internal/broadcast.StreamsPendingMax, bounds: "streams with pending pushes", hit: "pushes are dropped; a signal fails with RESOURCE_EXHAUSTED"}
      - {limit: netio/internal/broadcast.RepairMessagesMax, bounds: "missed room messages that a gateway fetches for realtime sockets", hit: "the affected sockets are closed"}
      - {limit: netio/internal/broadcast.ActiveMax}
      - {limit: netio/internal/broadcast.QueuedPushesMax, bounds: "pushes to individual connections that are queued for one event loop", hit: "pushes are dropped"}
      - {limit: netio/internal/sessions.MovingPlayersMax, bounds: "players of a match who move to its node", hit: "all stay where they are"}
      - {limit: netio/internal/sessions.MovesPerSecondMax, bounds: "moves of players from a node in a second, and to it", hit: "they move later"}
      - {limit: netio/internal/sessions.ArrivalsMax, bounds: "players who are offered a move to one node at once", hit: "they move later"}
      - {limit: netio/internal/broadcast.CaughtMax, bounds: "messages on a player's streams during a move", hit: "the player stays, or gets `missed`"}
      - {limit: netio/internal/broadcast.CaughtBytesMax, bounds: "messages that wait for a moving player", hit: "the player stays, or gets `missed`"}
      - {limit: shard/forward.TapsMax, bounds: "moves of players in a cluster within 10 seconds", hit: "they move later"}
      - {limit: shard/forward.MessageBytesMax, bounds: "a batch of pushes to another node", hit: "the batch is split"}
      - {limit: shard/forward.InboundBytesMax, bounds: "a batch of pushes from another node", hit: "it is dropped and logged"}
      - {limit: shard/forward.SetsMax, bounds: "streams with members on several nodes, as tracked by one gateway", hit: "signals to further streams reach only members on this node"}

  - title: Request ids, outboxes and log queues
    limits:
      - {limit: grid/core/slot.ClientsMax, bounds: "clients with request ids in one slot", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/core/slot.RowsMax, bounds: "clients whose results one slot stores for retries", hit: "a retry of the oldest client fails with ABORTED"}
      - {limit: grid/core/slot.ResultBytesMax, hit: "a retry fails with ABORTED"}
      - {limit: grid/core/slot.KeptBytesMax, bounds: "results that one slot stores for retries", hit: "a retry fails with ABORTED"}
      - {limit: grid/record/commit.QueueBytesMax, bounds: "queued writes to the record tables", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/record/commit.OutcomeBytesMax, bounds: "the stored result of a write to the record tables", hit: "a retry fails with ABORTED"}
      - {limit: grid/core/slot.OutboxBytesMax, bounds: "messages that wait in the outbox of one slot", hit: RESOURCE_EXHAUSTED}
      - {limit: shard/router.NodeBytesMax, bounds: "requests in flight to one other node", hit: RESOURCE_EXHAUSTED}
      - {limit: shard/router.HeldBytesMax, bounds: "a node's requests waiting for a shard to elect a leader", hit: UNAVAILABLE}
      - {limit: shard/router.ReadBytesMax, bounds: "queued reads from other nodes", hit: RESOURCE_EXHAUSTED}
      - {limit: shard/host.QueueBytesMax, bounds: "commands queued for one shard's log", hit: RESOURCE_EXHAUSTED}
      - {limit: shard/host.ConfirmsMax, bounds: "linearizable reads of one shard that wait for a majority", hit: RESOURCE_EXHAUSTED}
      - {limit: shard.ChangesBytesMax, bounds: "unsent changes of a migrating slot", hit: "the copy restarts"}
      - {limit: shard/host.EntryCommandsMax, bounds: "commands per log entry, approximately"}
      - {limit: shard/host.EntryBytesMax, bounds: "the size of a log entry, approximately"}

  - title: The HTTP port
    limits:
      - {limit: netio/admin.ConnectionsMax, bounds: "concurrent connections", hit: "the oldest idle connection is closed; if none is idle, HTTP status 503"}
      - {limit: netio/admin.HeadBytesMax, hit: HTTP status 431}
      - {limit: netio/admin.BodyBytesMax, hit: INVALID_ARGUMENT}
      - {limit: netio/admin.ProfileSecondsMax, bounds: "profile duration, in seconds", hit: INVALID_ARGUMENT}
      - {limit: netio/admin.HotSecondsMax, bounds: "sampling time for hot slots, boards and channels, in seconds", hit: INVALID_ARGUMENT}
      - {limit: netio/admin.LagMax, hit: "/readyz reports not ready"}
      - {limit: netio/admin/route.PageMax, hit: INVALID_ARGUMENT}

  - title: Staff, API keys and the audit log
    limits:
      - {limit: grid/core/staff.DocumentsMax, hit: RESOURCE_EXHAUSTED}
      - {limit: netio/admin/access.PasswordLengthMin, hit: INVALID_ARGUMENT}
      - {limit: netio/admin/access.AttemptsMax, hit: RESOURCE_EXHAUSTED}
      - {limit: netio/admin/access.SessionsMax, hit: the oldest session ends}
      - {limit: netio/admin/access.SessionLifeMax, hit: UNAUTHENTICATED}
      - {limit: netio/admin/access.LinkLifeMax, hit: UNAUTHENTICATED}
      - {limit: grid/core/audit.FieldBytesMax, hit: the field is shortened}
      - {limit: netio/admin/auditlog.BacklogMax, hit: "an entry is kept only in the node's log and the event stream"}

  - title: Nakama's API
    limits:
      - {limit: netio/nakama.BodyBytesMax, bounds: "a REST request body or gRPC message, before and after decompression; the default of `request_bytes_max`", hit: "HTTP status 400, or gRPC status 8"}
      - {limit: netio/nakama.AbandonedBytesMax, bounds: "results that a node keeps for players who have closed a function call", hit: "a retry runs the function again"}
      - {limit: netio/operations.KeyBytesMax, bounds: "a backend request's Idempotency-Key", hit: HTTP status 400}

  - title: Clusters
    limits:
      - {limit: shard/meta.NodesMax, hit: RESOURCE_EXHAUSTED}
      - {limit: shard/meta.NumberMax, hit: RESOURCE_EXHAUSTED}
      - {limit: shard/meta.ReplicasMax, hit: INVALID_ARGUMENT}
      - {limit: shard/meta.VotersMax, bounds: "voters in the meta group; all other nodes are non-voting members"}
      - {limit: shard/meta.AddressBytesMax, bounds: "an address of a node", hit: INVALID_ARGUMENT}
      - {limit: shard/meta.ZoneBytesMax, hit: INVALID_ARGUMENT}
      - {limit: shard/meta.KeyBytesMax, bounds: "a key that all nodes share", hit: INVALID_ARGUMENT}
      - {limit: shard/meta.TokenKeysMax, hit: INVALID_ARGUMENT}
      - {limit: shard/peer.BodyBytesMax, bounds: "a request or reply between nodes", hit: it is not sent}
      - {limit: shard/peer.SilenceMax, bounds: "how long a peer may stay silent", hit: its connection is closed}
      - {limit: grid/core/clock.OffsetMax, bounds: "the difference between a node's clock and the majority's", hit: the node leads nothing and refuses clients}
      - {limit: grid/core/clock.LeadMax, bounds: "how far a cluster's clocks can be set back", hit: the nodes restart one at a time}
      - {limit: durable/backup/store.SkewMax, bounds: "how far in the future a backup is dated", hit: a restore needs the name of its backup}
      - {limit: shard/peer/mesh.AddressBytesMax, bounds: "the address that a node advertises", hit: the server does not start}
      - {limit: shard/peer/mesh.SecretBytesMin, bounds: "the cluster secret", hit: the server does not start}

  - title: Importing from Nakama
    limits:
      - {limit: grid/core/bulk.BatchItemsMax, bounds: "items in one batch", hit: INVALID_ARGUMENT}
      - {limit: grid/core/bulk.ItemBytesMax, bounds: "one imported item", hit: the row is reported as not fitting}
      - {limit: netio/admin.ImportBytesMax, bounds: "a request to /admin/import", hit: INVALID_ARGUMENT}
      - {limit: netio/admin/game.MissedResetsMax, bounds: "callbacks in one run of `throng import resets`", hit: INVALID_ARGUMENT}

  - title: Record tables and file formats
    limits:
      - {limit: grid/record.NameBytesMax}
      - {limit: grid/record.ColumnsMax}
      - {limit: grid/record.IndexesMax}
      - {limit: grid/record.ValueBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/record.KeyBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/record.DocumentBytesMax, hit: INVALID_ARGUMENT}
      - {limit: grid/record.TransactionBytesMax, bounds: "the rows and index entries that one transaction writes and deletes", hit: RESOURCE_EXHAUSTED}
      - {limit: grid/record.RowsMax, bounds: "rows per batch read or page"}
      - {limit: grid/record.PageBytesMax}
      - {limit: grid/record.FirstKeysMax}
      - {limit: grid/pack.ChunkBytesMax, bounds: "a chunk of a snapshot"}
      - {limit: grid/pack.ValueBytesMax, bounds: "a value in a snapshot"}
      - {limit: durable/snapshot.BlockBytesMax, bounds: "the payload of a block of a snapshot file"}
      - {limit: durable/snapshot.MetaBytesMax, bounds: "the metadata of a snapshot file"}
      - {limit: durable/backup.BlockBytesMax, bounds: "the payload of a block of a backup"}
      - {limit: durable/backup.NodeBytesMax, bounds: "the node metadata in a backup, including keys"}
      - {limit: durable/backup.PartsMax, bounds: "parts of a backup: its shards, the records, the node"}
      - {limit: durable/wal.KeyBytesMax, bounds: "a key of the log's stable store"}
      - {limit: durable/wal.ValueBytesMax, bounds: "a value of the log's stable store"}
      - {limit: shard.ShardsMax, bounds: "shards of a node", hit: the server does not start}

none:
  - grid/event/custom.PropertiesBytesMax
  - grid/matchmaker.PropertiesBytesMax
  - grid/storage.ReplacedBytesMax
  - grid/wallet.CurrenciesMax
  - grid/leaderboard.RenamesMax
  - grid/leaderboard/ranking.JournalRecordsMin
  - grid/core/segment.FileBytesMin
  - grid/account/renames.PageMax
  - grid/event/relay.PageMax
  - grid/chat.KeepBytesMax
  - grid/profile.MetadataBytesMax
  - grid/wallet.MetadataBytesMax
  - grid/notification.ContentBytesMax
  - grid/group.MetadataBytesMax
  - grid/chat.ContentBytesMax
  - grid/match.DataBytesMax
  - grid/authoritative/roster.ArrivalMax
  - grid/authoritative.ParamsBytesMax
  - grid/authoritative.BroadcastBytesMax
  - grid/authoritative.InputsPerPlayerMax
  - grid/matchmaker.TicketsPerPlayerMax
  - grid/chat.KeepBytesMin
  - grid/leaderboard/cron.BytesMax
  - grid/leaderboard/ranking.RecordsMax
  - grid/record.UintMax
  - grid/session.TickMax
  - netio/internal/conns.HelloTimeoutMin
  - netio/internal/conns.LoopsMax
  - netio/websocket.ControlBytesMax
  - netio/websocket.HeadBytesMax
  - netio/wire.CustomIDBytesMax
  - netio/wire.CustomIDBytesMin
  - netio/wire.DeviceIDBytesMax
  - netio/wire.DeviceIDBytesMin
  - shard.EntryHeadBytesMax
