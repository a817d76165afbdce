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
	Run  func(Call)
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
		whileLoading("register_rpc", registerRPC),
		whileLoading("register_req_before", registerHook(Before, false)),
		whileLoading("register_req_after", registerHook(After, false)),
		whileLoading("register_rt_before", registerHook(Before, true)),
		whileLoading("register_rt_after", registerHook(After, true)),
		whileLoading("run_once", runOnce),
		whileLoading("register_leaderboard_reset", registerSingle(job.BoardReset)),
		whileLoading("register_cron", registerCron),
		whileLoading("register_tournament_end", registerSingle(job.TournamentEnd)),
		whileLoading("register_tournament_reset", registerSingle(job.TournamentReset)),
		whileLoading("register_matchmaker_matched", registerSingle(Matched)),
		whileLoading("register_matchmaker_override", registerSingle(Override)),
		whileLoading("register_storage_index", registerIndex),
		whileLoading("register_storage_index_filter", registerIndexFilter),
		whileLoading("register_authenticate_provider", registerLoginProvider),
		whileLoading("register_shutdown", registerSingle(Shutdown)),
		whileLoading("register_mail", registerSingle(Mail)),
	}},
	{"Server", []Function{
		{"get_context", getContext},
		{"get_config", getConfig},
		{"event", publishEvent},
		{"logger_debug", logDebug},
		{"logger_info", logInfo},
		{"logger_warn", logWarn},
		{"logger_error", logError},
		{"metrics_counter_add", counterAdd},
		{"metrics_gauge_set", gaugeSet},
		{"metrics_timer_record", timerRecord},
		{"localcache_put", cachePut},
		{"localcache_get", cacheGet},
		{"localcache_delete", cacheDelete},
		{"localcache_clear", cacheClear},
		{"http_request", httpRequest},
		{"sql_exec", sqlExec},
		{"sql_query", sqlQuery},
		{"file_read", fileRead},
		{"get_satori", nil},
	}},
	{"Encoding, cryptography and time", []Function{
		{"json_encode", jsonEncode},
		{"json_decode", jsonDecode},
		{"binary_to_string", binaryToString},
		{"string_to_binary", stringToBinary},
		{"base64_encode", base64Encode(base64.StdEncoding)},
		{"base64url_encode", base64Encode(base64.URLEncoding)},
		{"base16_encode", base16Encode},
		{"base16_decode", base16Decode},
		{"base64_decode", base64Decode(base64.RawStdEncoding, "base64")},
		{"base64url_decode", base64Decode(base64.RawURLEncoding, "base64 url")},
		{"uuid_v4", uuidV4},
		{"uuid_bytes_to_string", uuidBytesToString},
		{"uuid_string_to_bytes", uuidStringToBytes},
		{"secure_random_bytes", randomBytes},
		{"aes128_encrypt", aesEncrypt(16)},
		{"aes128_decrypt", aesDecrypt(16)},
		{"aes256_encrypt", aesEncrypt(32)},
		{"aes256_decrypt", aesDecrypt(32)},
		{"md5_hash", md5Hash},
		{"sha256_hash", sha256Hash},
		{"hmac_sha256_hash", hmacHash},
		{"rsa_sha256_hash", rsaHash},
		{"jwt_generate", jwtGenerate},
		{"bcrypt_hash", bcryptHash},
		{"bcrypt_compare", bcryptCompare},
		{"time", unixMillis},
		{"cron_next", cronSearch(cron.Next)},
		{"cron_prev", cronSearch(cron.Prev)},
	}},
	{"Accounts and users", []Function{
		{"account_get_id", accountGet},
		{"accounts_get_id", accountsGet},
		{"account_update_id", accountUpdate},
		{"account_metadata_merge", accountMetadataMerge},
		{"account_delete_id", accountDelete},
		{"account_export_id", accountExport},
		{"account_import_id", accountImport},
		{"users_search", usersSearch},
		{"users_get_id", usersGetID},
		{"users_get_username", usersGetUsername},
		{"users_get_random", usersGetRandom},
		{"users_get_friend_status", friendStatus},
		{"users_ban_id", usersBan(true)},
		{"users_unban_id", usersBan(false)},
	}},
	{"Logins and sessions", []Function{
		{"authenticate_custom", authenticate(account.Custom)},
		{"authenticate_device", authenticate(account.Device)},
		{"authenticate_email", authenticateEmail},
		{"authenticate_apple", social(Call.authenticateSocial, account.Apple)},
		{"authenticate_facebook", social(Call.authenticateSocial, account.Facebook)},
		{"authenticate_facebook_instant_game",
			social(Call.authenticateSocial, account.FacebookInstant)},
		{"authenticate_game_center", social(Call.authenticateSocial, account.GameCenter)},
		{"authenticate_google", social(Call.authenticateSocial, account.Google)},
		{"authenticate_steam", social(Call.authenticateSocial, account.Steam)},
		{"authenticate_token_generate", tokenGenerate},
		{"link_custom", link(account.Custom)},
		{"link_device", link(account.Device)},
		{"link_email", link(account.Email)},
		{"unlink_custom", unlink(account.Custom)},
		{"unlink_device", unlink(account.Device)},
		{"unlink_email", unlink(account.Email)},
		{"link_apple", social(Call.linkSocial, account.Apple)},
		{"link_facebook", social(Call.linkSocial, account.Facebook)},
		{"link_facebook_instant_game", social(Call.linkSocial, account.FacebookInstant)},
		{"link_gamecenter", social(Call.linkSocial, account.GameCenter)},
		{"link_google", social(Call.linkSocial, account.Google)},
		{"link_steam", social(Call.linkSocial, account.Steam)},
		{"unlink_apple", social(Call.unlinkSocial, account.Apple)},
		{"unlink_facebook", social(Call.unlinkSocial, account.Facebook)},
		{"unlink_facebook_instant_game", social(Call.unlinkSocial, account.FacebookInstant)},
		{"unlink_gamecenter", social(Call.unlinkSocial, account.GameCenter)},
		{"unlink_google", social(Call.unlinkSocial, account.Google)},
		{"unlink_steam", social(Call.unlinkSocial, account.Steam)},
		{"authenticate", authenticateWithProvider},
		{"link", linkProvider},
		{"unlink", unlinkProvider},
		{"session_disconnect", sessionDisconnect},
		{"session_logout", sessionLogout},
	}},
	{"Storage and wallets", []Function{
		{"storage_read", storageRead},
		{"storage_write", storageWrite},
		{"storage_delete", storageDelete},
		{"storage_list", storageList},
		{"storage_write_retry", storageWriteRetry},
		{"storage_index_list", storageIndexList},
		{"wallet_update", walletUpdate},
		{"wallets_update", walletsUpdate},
		{"wallet_ledger_list", ledgerList},
		{"wallet_ledger_update", ledgerUpdate},
		{"multi_update", multiUpdate},
	}},
	{"Leaderboards", []Function{
		{"leaderboard_create", boardCreate},
		{"leaderboard_delete", boardDelete},
		{"leaderboard_list", boardList},
		{"leaderboards_get_id", boardsGet},
		{"leaderboard_ranks_disable", boardRanksDisable},
		{"leaderboard_record_write", recordWrite},
		{"leaderboard_records_list", recordsList},
		{"leaderboard_record_delete", recordDelete},
		{"leaderboard_records_list_cursor_from_rank", cursorFromRank},
		{"leaderboard_records_haystack", recordsAround},
	}},
	{"Friends", []Function{
		{"friends_add", friendsChange(friend.Add, "error adding friends")},
		{"friends_delete", friendsChange(friend.Remove, "error deleting friends")},
		{"friends_block", friendsChange(friend.Block, "error blocking friends")},
		{"friends_list", friendsList},
		{"friend_metadata_update", friendMetadataUpdate},
		{"friends_of_friends_list", friendsOfFriends},
	}},
	{"Groups", []Function{
		{"group_create", groupCreate},
		{"group_update", groupUpdate},
		{"group_delete", groupDelete},
		{"groups_get_id", groupsGet},
		{"groups_get_random", groupsRandom},
		{"groups_list", groupsList},
		{"group_user_join", ownMembership(group.Join, "join")},
		{"group_user_leave", ownMembership(group.Leave, "leave")},
		{"group_users_list", groupUsersList},
		{"user_groups_list", userGroupsList},
		{"group_users_add", membersChange(group.Add, "add users into")},
		{"group_users_ban", membersChange(group.Ban, "ban users from")},
		{"group_users_kick", membersChange(group.Kick, "kick users from")},
		{"group_users_promote", membersRank(true, "promote users in")},
		{"group_users_demote", membersRank(false, "demote users in")},
	}},
	{"Notifications", []Function{
		{"notification_send", notificationSend},
		{"notifications_send", notificationsSend},
		{"notification_send_all", notificationSendAll},
		{"notification_withdraw", notificationWithdraw},
		{"notifications_list", notificationsList},
		{"notifications_delete", notificationsDelete},
		{"notifications_get_id", notificationsGet},
		{"notifications_delete_id", notificationsDeleteID},
		{"notifications_update", notificationsUpdate},
	}},
	{"Chat", []Function{
		{"channel_id_build", channelID},
		{"channel_message_send", messageSend},
		{"channel_message_update", messageUpdate},
		{"channel_message_remove", messageRemove},
		{"channel_messages_list", messagesList},
	}},
	{"Streams and status", []Function{
		{"stream_user_join", streamJoin},
		{"stream_user_update", streamUpdate},
		{"stream_user_leave", streamLeave},
		{"stream_user_get", streamGet},
		{"stream_user_list", streamList},
		{"stream_count", streamCount},
		{"stream_close", streamClose},
		{"stream_user_kick", streamKick},
		{"stream_send", streamSend},
		{"stream_send_raw", streamSendRaw},
		{"status_follow", statusChange(true)},
		{"status_unfollow", statusChange(false)},
	}},
	{"Matches, parties and tournaments", []Function{
		{"match_get", matchGet},
		{"match_list", matchList},
		{"match_create", matchCreate},
		{"match_play", matchPlay},
		{"match_signal", matchSignal},
		whileLoading("register_turn_based", registerTurnBased),
		{"turn_match_create", turnCreate},
		{"turn_match_play", turnPlay},
		{"turn_match_leave", turnLeave},
		{"turn_match_get", turnGet},
		{"turn_match_list", turnList},
		{"party_list", partyList},
		{"tournament_create", tournamentCreate},
		{"tournament_list", tournamentList},
		{"tournament_ranks_disable", tournamentRanksDisable},
		{"tournaments_ranks_disable", tournamentRanksDisable}, // as Nakama's JavaScript has it
		{"tournament_record_write", tournamentRecordWrite},
		{"tournament_delete", tournamentDelete},
		{"tournament_add_attempt", tournamentAddAttempts},
		{"tournament_join", tournamentJoin},
		{"tournaments_get_id", tournamentsGet},
		{"tournament_record_delete", tournamentRecordDelete},
		{"tournament_records_list", tournamentRecords},
		{"tournament_records_haystack", tournamentAround},
	}},
	{"Purchases", []Function{
		{"purchase_validate_apple", validateReceipt(purchase.Apple, false)},
		{"purchase_validate_google", validateReceipt(purchase.Google, false)},
		{"purchase_validate_huawei", validateReceipt(purchase.Huawei, false)},
		{"purchase_validate_facebook_instant", validateReceipt(purchase.FacebookInstant, false)},
		{"purchase_validate_samsung", validateReceipt(purchase.Samsung, false)},
		{"subscription_validate_apple", validateReceipt(purchase.Apple, true)},
		{"subscription_validate_google", validateReceipt(purchase.Google, true)},
		{"purchase_get_by_transaction_id", purchaseGet},
		{"subscription_get_by_product_id", subscriptionGet},
		{"purchases_list", listPurchases("purchases")},
		{"subscriptions_list", listPurchases("subscriptions")},
		{"purchase_grant", purchaseGrant},
		registerNotification(purchase.Apple, false),
		registerNotification(purchase.Google, false),
		registerNotification(purchase.Apple, true),
		registerNotification(purchase.Google, true),
		{"purchase_validate", validateWithProvider(false)},
		{"subscription_validate", validateWithProvider(true)},
		whileLoading("register_purchase_provider", registerPurchaseProvider),
		registerProviderNotification("register_purchase_notification", false),
		registerProviderNotification("register_subscription_notification", true),
	}},
}, derived()...)
