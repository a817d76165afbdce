package nk

import (
	"encoding/base64"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/job"
)

// Function is a function that scripts can call.
type Function struct {
	Name string // the name in snake_case, as Lua scripts call it
	// Writes has all that the function can change durably. For a registration, it has what the
	// server stores because of the registered function's result.
	Writes Writes
	Run    func(Call)
}

// Family is a group of related functions, which the references show as one table.
type Family struct {
	Title     string
	Functions []Function // Run is nil for a function of Nakama that Throng does not support
}

// Functions holds all functions of Lua's "nakama" module by name. It must not be modified.
var Functions = indexFunctions(Families, LuaName)

// indexFunctions returns the supported functions by their name in one language.
func indexFunctions(families []Family, nameOf func(string) string) map[string]Function {
	byName := make(map[string]Function)
	for _, family := range families {
		for _, f := range family.Functions {
			if name := nameOf(f.Name); byName[name].Run != nil {
				panic("script function " + name + " is declared twice")
			} else if name != "" && f.Run != nil {
				byName[name] = f
			}
		}
	}
	return byName
}

// Families lists the functions in the order of the references. It must not be modified.
var Families = append([]Family{
	{"Registration", []Function{
		whileLoading("register_rpc", Nothing, registerRPC),
		whileLoading("register_req_before", Requests, registerHook(Before, false)),
		whileLoading("register_req_after", Nothing, registerHook(After, false)),
		whileLoading("register_rt_before", Requests, registerHook(Before, true)),
		whileLoading("register_rt_after", Nothing, registerHook(After, true)),
		whileLoading("run_once", Nothing, runOnce),
		whileLoading("register_leaderboard_reset", Nothing, registerSingle(job.BoardReset)),
		whileLoading("register_cron", Nothing, registerCron),
		whileLoading("register_tournament_end", Nothing, registerSingle(job.TournamentEnd)),
		whileLoading("register_tournament_reset", Nothing, registerSingle(job.TournamentReset)),
		whileLoading("register_matchmaker_matched", Matches, registerSingle(Matched)),
		whileLoading("register_matchmaker_override", Matches, registerSingle(Override)),
		whileLoading("register_storage_index", Nothing, registerIndex),
		whileLoading("register_storage_index_filter", Nothing, registerIndexFilter),
		whileLoading("register_authenticate_provider", Accounts|Credentials|Friends,
			registerLoginProvider),
		whileLoading("register_shutdown", Nothing, registerSingle(Shutdown)),
		whileLoading("register_mail", Nothing, registerSingle(Mail)),
	}},
	{"Server", []Function{
		{"get_context", Nothing, getContext},
		{"get_config", Nothing, getConfig},
		{"event", Events, publishEvent},
		{"logger_debug", Nothing, logDebug},
		{"logger_info", Nothing, logInfo},
		{"logger_warn", Nothing, logWarn},
		{"logger_error", Nothing, logError},
		{"metrics_counter_add", Nothing, counterAdd},
		{"metrics_gauge_set", Nothing, gaugeSet},
		{"metrics_timer_record", Nothing, timerRecord},
		{"localcache_put", Nothing, cachePut},
		{"localcache_get", Nothing, cacheGet},
		{"localcache_delete", Nothing, cacheDelete},
		{"localcache_clear", Nothing, cacheClear},
		{"http_request", HTTP, httpRequest},
		{"sql_exec", SQL, sqlExec},
		{"sql_query", SQL, sqlQuery},
		{"file_read", Nothing, fileRead},
		{"get_satori", Nothing, nil},
	}},
	{"Encoding, cryptography and time", []Function{
		{"json_encode", Nothing, jsonEncode},
		{"json_decode", Nothing, jsonDecode},
		{"binary_to_string", Nothing, binaryToString},
		{"string_to_binary", Nothing, stringToBinary},
		{"base64_encode", Nothing, base64Encode(base64.StdEncoding)},
		{"base64url_encode", Nothing, base64Encode(base64.URLEncoding)},
		{"base16_encode", Nothing, base16Encode},
		{"base16_decode", Nothing, base16Decode},
		{"base64_decode", Nothing, base64Decode(base64.RawStdEncoding, "base64")},
		{"base64url_decode", Nothing, base64Decode(base64.RawURLEncoding, "base64 url")},
		{"uuid_v4", Nothing, uuidV4},
		{"uuid_bytes_to_string", Nothing, uuidBytesToString},
		{"uuid_string_to_bytes", Nothing, uuidStringToBytes},
		{"secure_random_bytes", Nothing, randomBytes},
		{"aes128_encrypt", Nothing, aesEncrypt(16)},
		{"aes128_decrypt", Nothing, aesDecrypt(16)},
		{"aes256_encrypt", Nothing, aesEncrypt(32)},
		{"aes256_decrypt", Nothing, aesDecrypt(32)},
		{"md5_hash", Nothing, md5Hash},
		{"sha256_hash", Nothing, sha256Hash},
		{"hmac_sha256_hash", Nothing, hmacHash},
		{"rsa_sha256_hash", Nothing, rsaHash},
		{"jwt_generate", Nothing, jwtGenerate},
		{"bcrypt_hash", Nothing, bcryptHash},
		{"bcrypt_compare", Nothing, bcryptCompare},
		{"time", Nothing, unixMillis},
		{"cron_next", Nothing, cronSearch(cron.Next)},
		{"cron_prev", Nothing, cronSearch(cron.Prev)},
	}},
	{"Accounts and users", []Function{
		{"account_get_id", Nothing, accountGet},
		{"accounts_get_id", Nothing, accountsGet},
		{"account_update_id", Profiles, accountUpdate},
		{"account_metadata_merge", Profiles, accountMetadataMerge},
		{"account_delete_id", Accounts, accountDelete},
		{"account_export_id", Nothing, accountExport},
		{"account_import_id", Wallets | Objects | Profiles | Accounts | Credentials, accountImport},
		{"users_search", Nothing, usersSearch},
		{"users_get_id", Nothing, usersGetID},
		{"users_get_username", Nothing, usersGetUsername},
		{"users_get_random", Nothing, usersGetRandom},
		{"users_get_friend_status", Nothing, friendStatus},
		{"users_ban_id", Moderation, usersBan(true)},
		{"users_unban_id", Moderation, usersBan(false)},
	}},
	{"Logins and sessions", []Function{
		{"authenticate_custom", Accounts | Credentials, authenticate(account.Custom)},
		{"authenticate_device", Accounts | Credentials, authenticate(account.Device)},
		{"authenticate_email", Accounts | Credentials, authenticateEmail},
		{"authenticate_apple", Accounts | Credentials,
			social(Call.authenticateSocial, account.Apple)},
		{"authenticate_facebook", Accounts | Credentials | Friends,
			social(Call.authenticateSocial, account.Facebook)},
		{"authenticate_facebook_instant_game", Accounts | Credentials,
			social(Call.authenticateSocial, account.FacebookInstant)},
		{"authenticate_game_center", Accounts | Credentials,
			social(Call.authenticateSocial, account.GameCenter)},
		{"authenticate_google", Accounts | Credentials,
			social(Call.authenticateSocial, account.Google)},
		{"authenticate_steam", Accounts | Credentials | Friends,
			social(Call.authenticateSocial, account.Steam)},
		{"authenticate_token_generate", Sessions, tokenGenerate},
		{"link_custom", Credentials, link(account.Custom)},
		{"link_device", Credentials, link(account.Device)},
		{"link_email", Credentials, link(account.Email)},
		{"unlink_custom", Credentials, unlink(account.Custom)},
		{"unlink_device", Credentials, unlink(account.Device)},
		{"unlink_email", Credentials, unlink(account.Email)},
		{"link_apple", Credentials, social(Call.linkSocial, account.Apple)},
		{"link_facebook", Credentials | Friends, social(Call.linkSocial, account.Facebook)},
		{"link_facebook_instant_game", Credentials,
			social(Call.linkSocial, account.FacebookInstant)},
		{"link_gamecenter", Credentials, social(Call.linkSocial, account.GameCenter)},
		{"link_google", Credentials, social(Call.linkSocial, account.Google)},
		{"link_steam", Credentials | Friends, social(Call.linkSocial, account.Steam)},
		{"unlink_apple", Credentials, social(Call.unlinkSocial, account.Apple)},
		{"unlink_facebook", Credentials, social(Call.unlinkSocial, account.Facebook)},
		{"unlink_facebook_instant_game", Credentials,
			social(Call.unlinkSocial, account.FacebookInstant)},
		{"unlink_gamecenter", Credentials, social(Call.unlinkSocial, account.GameCenter)},
		{"unlink_google", Credentials, social(Call.unlinkSocial, account.Google)},
		{"unlink_steam", Credentials, social(Call.unlinkSocial, account.Steam)},
		{"authenticate", Accounts | Credentials, authenticateWithProvider},
		{"link", Credentials, linkProvider},
		{"unlink", Credentials, unlinkProvider},
		{"session_disconnect", Sessions, sessionDisconnect},
		{"session_logout", Sessions, sessionLogout},
	}},
	{"Storage and wallets", []Function{
		{"storage_read", Nothing, storageRead},
		{"storage_write", Objects, storageWrite},
		{"storage_delete", Objects, storageDelete},
		{"storage_list", Nothing, storageList},
		{"storage_write_retry", Objects, storageWriteRetry},
		{"storage_index_list", Nothing, storageIndexList},
		{"wallet_update", Wallets | Unledgered, walletUpdate},
		{"wallets_update", Wallets | Unledgered, walletsUpdate},
		{"wallet_ledger_list", Nothing, ledgerList},
		{"wallet_ledger_update", LedgerMetadata, ledgerUpdate},
		{"multi_update", Wallets | Unledgered | Objects | Profiles, multiUpdate},
	}},
	{"Leaderboards", []Function{
		{"leaderboard_create", Boards, boardCreate},
		{"leaderboard_delete", Scores, boardDelete},
		{"leaderboard_list", Nothing, boardList},
		{"leaderboards_get_id", Nothing, boardsGet},
		{"leaderboard_ranks_disable", Boards, boardRanksDisable},
		{"leaderboard_record_submit", Scores | Boards, recordSubmit},
		{"leaderboard_record_write", Scores | Boards, recordWrite},
		{"leaderboard_records_list", Nothing, recordsList},
		{"leaderboard_record_delete", Scores, recordDelete},
		{"leaderboard_records_list_cursor_from_rank", Nothing, cursorFromRank},
		{"leaderboard_records_haystack", Nothing, recordsAround},
	}},
	{"Friends", []Function{
		{"friends_add", Friends, friendsChange(friend.Add, "error adding friends")},
		{"friends_delete", Friends, friendsChange(friend.Remove, "error deleting friends")},
		{"friends_block", Friends, friendsChange(friend.Block, "error blocking friends")},
		{"friends_list", Nothing, friendsList},
		{"friend_metadata_update", Friends, friendMetadataUpdate},
		{"friends_of_friends_list", Nothing, friendsOfFriends},
	}},
	{"Groups", []Function{
		{"group_create", Groups, groupCreate},
		{"group_update", Groups, groupUpdate},
		{"group_delete", Groups, groupDelete},
		{"groups_get_id", Nothing, groupsGet},
		{"groups_get_random", Nothing, groupsRandom},
		{"groups_list", Nothing, groupsList},
		{"group_user_join", Groups, ownMembership(group.Join, "join")},
		{"group_user_leave", Groups, ownMembership(group.Leave, "leave")},
		{"group_users_list", Nothing, groupUsersList},
		{"user_groups_list", Nothing, userGroupsList},
		{"group_users_add", Groups, membersChange(group.Add, "add users into")},
		{"group_users_ban", Groups, membersChange(group.Ban, "ban users from")},
		{"group_users_kick", Groups, membersChange(group.Kick, "kick users from")},
		{"group_users_promote", Groups, membersRank(true, "promote users in")},
		{"group_users_demote", Groups, membersRank(false, "demote users in")},
	}},
	{"Notifications", []Function{
		{"notification_send", Notifications, notificationSend},
		{"notifications_send", Notifications, notificationsSend},
		{"notification_send_all", Notifications, notificationSendAll},
		{"notification_withdraw", Notifications, notificationWithdraw},
		{"notifications_list", Nothing, notificationsList},
		{"notifications_delete", Notifications, notificationsDelete},
		{"notifications_get_id", Nothing, notificationsGet},
		{"notifications_delete_id", Notifications, notificationsDeleteID},
		{"notifications_update", Notifications, notificationsUpdate},
	}},
	{"Chat", []Function{
		{"channel_id_build", Nothing, channelID},
		{"channel_message_send", Chat, messageSend},
		{"channel_message_update", Chat, messageUpdate},
		{"channel_message_remove", Chat, messageRemove},
		{"channel_messages_list", Nothing, messagesList},
	}},
	{"Streams and status", []Function{
		{"stream_user_join", Nothing, streamJoin},
		{"stream_user_update", Nothing, streamUpdate},
		{"stream_user_leave", Nothing, streamLeave},
		{"stream_user_get", Nothing, streamGet},
		{"stream_user_list", Nothing, streamList},
		{"stream_count", Nothing, streamCount},
		{"stream_close", Nothing, streamClose},
		{"stream_user_kick", Nothing, streamKick},
		{"stream_send", Nothing, streamSend},
		{"stream_send_raw", Nothing, streamSendRaw},
		{"status_follow", Nothing, statusChange(true)},
		{"status_unfollow", Nothing, statusChange(false)},
	}},
	{"Matches, parties and tournaments", []Function{
		{"match_get", Nothing, matchGet},
		{"match_list", Nothing, matchList},
		{"match_create", Matches, matchCreate},
		{"match_play", Matches, matchPlay},
		{"match_play_new_code", Matches, matchPlayNewCode},
		{"match_signal", Matches, matchSignal},
		whileLoading("register_turn_based", Matches, registerTurnBased),
		{"turn_match_create", Matches, turnCreate},
		{"turn_match_play", Matches, turnPlay},
		{"turn_match_leave", Matches, turnLeave},
		{"turn_match_get", Nothing, turnGet},
		{"turn_match_list", Nothing, turnList},
		{"party_list", Nothing, partyList},
		{"tournament_create", Boards, tournamentCreate},
		{"tournament_list", Nothing, tournamentList},
		{"tournament_ranks_disable", Boards, tournamentRanksDisable},
		{"tournaments_ranks_disable", Boards,
			tournamentRanksDisable}, // as Nakama's JavaScript has it
		{"tournament_record_submit", Scores, tournamentRecordSubmit},
		{"tournament_record_write", Scores, tournamentRecordWrite},
		{"tournament_delete", Scores, tournamentDelete},
		{"tournament_add_attempt", Boards, tournamentAddAttempts},
		{"tournament_join", Boards, tournamentJoin},
		{"tournaments_get_id", Nothing, tournamentsGet},
		{"tournament_record_delete", Scores, tournamentRecordDelete},
		{"tournament_records_list", Nothing, tournamentRecords},
		{"tournament_records_haystack", Nothing, tournamentAround},
	}},
	{"Purchases", []Function{
		{"purchase_validate_apple", Purchases, validateReceipt(purchase.Apple, false)},
		{"purchase_validate_google", Purchases, validateReceipt(purchase.Google, false)},
		{"purchase_validate_huawei", Purchases, validateReceipt(purchase.Huawei, false)},
		{"purchase_validate_facebook_instant", Purchases,
			validateReceipt(purchase.FacebookInstant, false)},
		{"purchase_validate_samsung", Purchases, validateReceipt(purchase.Samsung, false)},
		{"subscription_validate_apple", Purchases, validateReceipt(purchase.Apple, true)},
		{"subscription_validate_google", Purchases, validateReceipt(purchase.Google, true)},
		{"purchase_get_by_transaction_id", Nothing, purchaseGet},
		{"subscription_get_by_product_id", Nothing, subscriptionGet},
		{"purchases_list", Nothing, listPurchases("purchases")},
		{"subscriptions_list", Nothing, listPurchases("subscriptions")},
		{"purchase_grant", Wallets | Objects | Purchases, purchaseGrant},
		registerNotification(purchase.Apple, false),
		registerNotification(purchase.Google, false),
		registerNotification(purchase.Apple, true),
		registerNotification(purchase.Google, true),
		{"purchase_validate", Purchases, validateWithProvider(false)},
		{"subscription_validate", Purchases, validateWithProvider(true)},
		whileLoading("register_purchase_provider", Purchases, registerPurchaseProvider),
		registerProviderNotification("register_purchase_notification", false),
		registerProviderNotification("register_subscription_notification", true),
	}},
}, derived()...)
