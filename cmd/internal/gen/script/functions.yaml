# All functions of Nakama's Lua module, in the order of docs/reference/lua.md. The functions in a
# row share one note. `differs` describes how they differ from Nakama's, and `missing` explains why
# they are absent or only raise an error. With neither, they behave like Nakama's. `make generate`
# fails if this list disagrees with the functions in grid/script/nk.
#
# docs/reference/javascript.md has the same rows. There, `javascript` replaces the note, and
# `javascript_only` adds functions that Lua does not have.
- family: Registration
  functions:
    - {names: [register_rpc]}
    - {names: [register_req_before, register_req_after, register_rt_before, register_rt_after], differs: "hooks apply to [all protocols](../howto/hooks.md); an unknown request name is an error, and returning nil does not close the socket"}
    - {names: [run_once], differs: "runs on each node, at startup and on each reload; if `run_once` is called several times, [every function runs](../howto/scripts.md#module-variables), but only an error in the first stops the modules from loading"}
    - {names: [register_leaderboard_reset], differs: "runs as [a job](../howto/jobs.md): once per cluster, even if a node crashes during it"}
    - {names: [register_cron], differs: "Throng only: `(function, name, schedule)` runs [a job](../howto/jobs.md) whenever the schedule is due"}
    - {names: [register_tournament_end, register_tournament_reset], differs: "each runs as [a job](../howto/jobs.md): once per cluster, even if a node crashes during it"}
    - {names: [register_matchmaker_matched], differs: "entries also have a `ticket`; the function is [called again](../howto/matchmaker.md#lua) if its node crashes during the call"}
    - {names: [register_matchmaker_override], differs: "Nakama offers it only in Go; it [chooses among candidate groups](../howto/matchmaker.md#lua)"}
    - {names: [register_storage_index], differs: "must be called while the modules load; every field is sortable; up to 64 [indexes](../howto/storage.md#indexes) of up to 1 GiB each"}
    - {names: [register_storage_index_filter], differs: "each node calls it when it indexes an object, not when the object is written; an error excludes the object"}
    - {names: [register_shutdown], differs: "has the normal time limit of a call; clients are still served while it runs"}

- family: Server
  functions:
    - {names: [get_context]}
    - {names: [get_config], differs: "omits the keys that sign tokens, and the sections for external services, such as social login and purchases, are empty; `server_key` is Throng's `api_key`"}
    - {names: [event], differs: "publishes to [the event stream](../howto/events.md) as `custom.studio` and ignores `external`; up to 100 properties, 8 KiB in total"}
    - {names: [logger_debug, logger_info, logger_warn, logger_error]}
    - {names: [metrics_counter_add], differs: "names begin with `throng_custom_` in Prometheus, and a counter cannot decrease"}
    - {names: [metrics_gauge_set, metrics_timer_record], differs: "names begin with `throng_custom_` in Prometheus"}
    - {names: [localcache_put], differs: "stores a copy of up to 1 MiB, which cannot contain functions; a full cache evicts the least recently used entries", javascript: "also accepts objects, and stores a copy of up to 1 MiB; a full cache evicts the least recently used entries"}
    - {names: [localcache_get], differs: "returns a copy, which the script may change", javascript: ""}
    - {names: [localcache_delete, localcache_clear], javascript: "each language has its own keys, but clearing also removes Lua's entries"}
    - {names: [http_request], differs: "reaches only the hosts in [`script_http_hosts`](configuration.md); a host name may resolve to a private address only with `script_http_private`; responses are limited to 8 MiB; to catch a timeout with `pcall`, pass a timeout shorter than `script_timeout`", javascript: "reaches only the hosts in [`script_http_hosts`](configuration.md); a host name may resolve to a private address only with `script_http_private`; responses are limited to 8 MiB; to catch a timeout, make it shorter than `script_timeout`"}
    - {names: [sql_exec, sql_query], differs: "reach only [the game's own tables](../howto/sql.md#run-sql); each call is one transaction; results are limited to 10,000 rows and 8 MiB"}
    - {names: [file_read], differs: "reads [the files that were loaded with the modules](../howto/modules.md#files); text comes without a byte order mark"}
    - {names: [get_satori], missing: "Throng does not connect to Satori"}

- family: Encoding, cryptography and time
  functions:
    - {names: [json_encode, json_decode], differs: "up to 100 levels deep; the decoded value must fit in the memory limit of the call"}
    - {javascript_only: [binary_to_string, string_to_binary]}
    - {names: [base64_encode, base64url_encode, base16_encode, base16_decode]}
    - {names: [base64_decode, base64url_decode], differs: "accept input with or without padding, and ignore the second argument"}
    - {names: [uuid_v4, uuid_bytes_to_string, uuid_string_to_bytes], javascript: "Nakama's JavaScript has `uuidv4`, but not the two conversions"}
    - {names: [secure_random_bytes]}
    - {names: [aes128_encrypt, aes128_decrypt, aes256_encrypt, aes256_decrypt]}
    - {names: [md5_hash, sha256_hash, hmac_sha256_hash]}
    - {names: [rsa_sha256_hash, jwt_generate], differs: "RSA keys are limited to 4,096 bits"}
    - {names: [bcrypt_hash], differs: "the cost is 13, as on Nakama; the default instruction limit allows six hashes per script call"}
    - {names: [bcrypt_compare], differs: "takes hashes with a cost of up to 14"}
    - {names: [time]}
    - {names: [cron_next, cron_prev], differs: "raises an error if there is no such time; see [schedules](../howto/jobs.md#schedules)"}

- family: Accounts and users
  functions:
    - {names: [account_get_id, accounts_get_id], differs: "no `verify_time`; the system user has no account"}
    - {names: [account_update_id], differs: "the username, display name and other fields change in separate steps, so an error may leave a partial update"}
    - {names: [account_delete_id], differs: "the second argument has no effect: deletions are not recorded"}
    - {names: [account_export_id], differs: "up to 8 MiB; [`throng admin user export`](commands.md) has no such limit"}
    - {names: [account_import_id], differs: "objects get new timestamps, and the ledger gets an entry; a new account needs a custom ID, a device or a social login, may get a different user ID, and has no email address"}
    - {names: [users_search], differs: "Throng only: `(text, field, limit, cursor)` [finds players](../howto/sql.md#search-for-players) by name or email address"}
    - {names: [users_get_id]}
    - {names: [users_get_username, users_get_random, users_get_friend_status]}
    - {names: [users_ban_id, users_unban_id]}

- family: Logins and sessions
  functions:
    - {names: [authenticate_custom, authenticate_device, authenticate_email]}
    - {names: [authenticate_apple, authenticate_facebook, authenticate_facebook_instant_game, authenticate_game_center, authenticate_google, authenticate_steam], differs: "the provider must be configured, and [more is checked](../howto/social-login.md)"}
    - {names: [authenticate_token_generate], differs: "the account must exist; its username is used if none is given"}
    - {names: [link_custom, link_device, link_email, unlink_custom, unlink_device, unlink_email]}
    - {names: [link_apple, link_facebook, link_facebook_instant_game, link_gamecenter, link_google, link_steam], differs: "never changes the email address"}
    - {names: [unlink_apple, unlink_facebook, unlink_facebook_instant_game, unlink_gamecenter, unlink_google, unlink_steam], differs: "an email address without a password does not count as a remaining login"}
    - {names: [session_disconnect], differs: "the reason has no effect"}
    - {names: [session_logout]}

- family: Storage and wallets
  functions:
    - {names: [storage_read]}
    - {names: [storage_write, storage_delete], differs: "a value that is a list raises an error, whereas Nakama loses the data; a `permission_write` of 2 is stored as 0; up to 12,800 objects and 8 MiB per call; an owner need not have an account", javascript: "a `permissionWrite` of 2 is stored as 0; up to 12,800 objects and 8 MiB per call; an owner need not have an account"}
    - {names: [storage_list], differs: "if neither a user nor a caller is given, it lists public objects first. To find the others it scans up to 10,000 objects per call, so a short page may still have a cursor. An [index](../howto/storage.md#indexes) is much faster"}
    - {names: [storage_write_retry], differs: "an error in the update function propagates unchanged"}
    - {names: [storage_index_list], differs: "the limit counts only objects that the caller may read; an object's score is the sum of the boosts (such as `^2`) of the query terms that it matches; not available in `run_once`", javascript: "the limit counts only objects that the caller may read; an object's score is the sum of the boosts (such as `^2`) of the query terms that it matches; not available in `InitModule`"}
    - {names: [wallet_update], differs: "every change is recorded in the ledger, regardless of the last argument", javascript: "every change is recorded in the ledger, regardless of the last argument; `previous` has 0 for a new currency"}
    - {names: [wallets_update], differs: "every change is recorded in the ledger; an unknown user fails the whole call, whereas Nakama skips that user; up to 10,000 changes per call"}
    - {names: [wallet_ledger_list], differs: "entry IDs are not UUIDs"}
    - {names: [wallet_ledger_update], differs: "takes an ID from `wallet_ledger_list`"}
    - {names: [multi_update], differs: "usernames and display names change last, one at a time, so the rest may be committed even if a name is rejected; wallets behave as in `wallets_update`; up to 100 parts per call, where a part is one account, 128 objects or 100 wallets"}

- family: Leaderboards
  functions:
    - {names: [leaderboard_create], differs: "finished periods are kept for a week or two periods, whichever is longer, up to 100 periods"}
    - {names: [leaderboard_delete]}
    - {names: [leaderboard_list, leaderboards_get_id], differs: "only leaderboards imported from Nakama have a `create_time`"}
    - {names: [leaderboard_ranks_disable], differs: "does nothing, because ranks use no extra memory"}
    - {names: [leaderboard_record_write], differs: "metadata is limited to 14 KiB; without a username, the record gets the owner's"}
    - {names: [leaderboard_records_list], differs: "an empty table of owners is treated as nil, so the page is still listed", javascript: ""}
    - {names: [leaderboard_record_delete, leaderboard_records_list_cursor_from_rank, leaderboard_records_haystack]}

- family: Friends
  functions:
    - {names: [friends_add], differs: "up to 100 users per call; adding a friend again replaces the metadata"}
    - {names: [friends_delete, friends_block], differs: "up to 100 users per call"}
    - {names: [friends_list, friend_metadata_update]}
    - {names: [friends_of_friends_list], differs: "ordered by when the friendships began; omits players who have blocked the user"}

- family: Groups
  functions:
    - {names: [group_create], differs: "the creator defaults to the first superadmin; up to 10,000 members"}
    - {names: [group_update]}
    - {names: [group_delete, groups_get_id, groups_get_random]}
    - {names: [groups_list], differs: "if no name is given to search for, the largest groups come first; up to 10,000 per call"}
    - {names: [group_user_join], differs: "if a group has become open, a user with a pending request joins by repeating the request"}
    - {names: [group_user_leave, group_users_list, user_groups_list]}
    - {names: [group_users_add, group_users_ban, group_users_kick, group_users_promote, group_users_demote], differs: "up to 100 users per call"}

- family: Notifications
  functions:
    - {names: [notification_send], differs: "the recipient need not have an account; the code must be above 0"}
    - {names: [notifications_send]}
    - {names: [notification_send_all], differs: "a persistent notification is [stored once](../howto/notifications.md#broadcasts); returns after about a second at most, and any remaining online users are notified in the background, unless the node stops first"}
    - {names: [notification_withdraw], differs: "Throng only: `(id)` deletes a notification that was sent to all users, and returns whether it existed"}
    - {names: [notifications_list, notifications_delete]}
    - {names: [notifications_get_id, notifications_delete_id], differs: "a notification sent to all users has a single ID, so the user ID is required for it"}
    - {names: [notifications_update], differs: "a notification sent to all users requires `user_id` in the update; updates are applied in batches of 100"}

- family: Chat
  functions:
    - {names: [channel_id_build], differs: "does not check that the player or group exists, or whether a player is blocked"}
    - {names: [channel_message_send], differs: "content is limited to 16 KiB; as on Nakama, a message is stored only if the fifth argument is true", javascript: "content is limited to 16 KiB; the result's `code` and `persistent` are plain values, not wrapper objects"}
    - {names: [channel_message_update, channel_message_remove], differs: "the last argument has no effect: the change is stored only if the original message was stored"}
    - {names: [channel_messages_list]}

- family: Streams and status
  functions:
    - {names: [stream_user_join, stream_user_update], differs: "`persistence` is always true for a presence with a status"}
    - {names: [stream_user_leave]}
    - {names: [stream_user_get], differs: "for a hidden presence it reports only that it is hidden"}
    - {names: [stream_user_list, stream_count, stream_close], differs: "a hidden presence has no status; on status streams, hidden presences are left out"}
    - {names: [stream_user_kick], differs: "takes a table of presences, too", javascript: "takes an array of presences, too"}
    - {names: [stream_send], differs: "up to 16 KiB of data; always reliable"}
    - {names: [stream_send_raw], differs: "up to 16 KiB; always reliable; the envelope must be `stream_data`, `stream_presence_event`, `status_presence_event`, `channel_message`, `channel_presence_event` or `notifications`"}
    - {names: [status_follow, status_unfollow], differs: "the session must be connected, and cannot follow its own user"}

- family: Matches, parties and tournaments
  functions:
    - {names: [match_get, match_list], differs: "results are ordered by ID, not by query score"}
    - {names: [match_create, match_signal], differs: "the match runs on [a lightly loaded node](../howto/authoritative.md)"}
    - {names: [register_turn_based, turn_match_create, turn_match_play, turn_match_leave, turn_match_get, turn_match_list], differs: "Throng only: see [turn-based matches](../howto/turns.md)"}
    - {names: [party_list], differs: "never lists hidden parties; each result also has `party_id` and `max_size`", javascript: "never lists hidden parties"}
    - {names: [tournament_create], differs: "finished rounds are kept for a week or two rounds, whichever is longer, and the last round is kept forever; see [tournaments](../howto/tournaments.md)"}
    - {names: [tournament_list], differs: "start and end are optional; without them it lists the tournaments that have not ended", javascript: ""}
    - {names: [tournament_ranks_disable], differs: "does nothing, because ranks use no extra memory", javascript_only: [tournaments_ranks_disable]}
    - {names: [tournament_record_write], differs: "raises an error when no attempts are left, whereas Nakama raises none if the tournament requires joining"}
    - {names: [tournament_delete, tournament_add_attempt, tournament_join, tournaments_get_id, tournament_record_delete, tournament_records_list, tournament_records_haystack]}

- family: Purchases
  functions:
    - {names: [purchase_validate_apple, purchase_validate_google, purchase_validate_huawei, purchase_validate_facebook_instant, purchase_validate_samsung, subscription_validate_apple, subscription_validate_google], differs: "refuses receipts of other apps and, by default, sandbox receipts; see [purchases](../howto/purchases.md)"}
    - {names: [purchase_get_by_transaction_id], differs: "returns no value for an unknown transaction"}
    - {names: [subscription_get_by_product_id], differs: "a refunded subscription is not active"}
    - {names: [purchases_list, subscriptions_list]}
    - {names: [purchase_grant], differs: "Throng only: records a purchase and [grants its goods](../howto/purchases.md#grant-the-goods) in one transaction"}
    - {names: [register_purchase_notification_apple, register_purchase_notification_google, register_subscription_notification_apple, register_subscription_notification_google], differs: "registers a callback for [refunds and renewals](../howto/purchases.md#refunds-and-renewals); Nakama has these functions only in JavaScript and Go"}
