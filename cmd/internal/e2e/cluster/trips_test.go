package cluster_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// The most round trips that an operation may take without a reason.
const readTripsMax, writeTripsMax = 1, 2

// tripCase pins the database round trips of one operation.
type tripCase struct {
	limit, trips int
	// name is the name of an API call, a script function or an operation. A comma starts a description of the variant.
	name string
	// given is Lua code that prepares the data. The new players a, b and c exist, and name is a unique string. The code
	// can set g and id. See tripModule for its helpers.
	given string
	// call is one of:
	//   - "METHOD path body", which player a sends
	//   - Lua code that starts with "nk."
	//   - the JSON request of the named operation, which a backend sends
	//   - a func(*fixture) error that uses the binary protocol
	call   any
	reason string // why trips exceeds limit
}

func reads(trips int, name, given string, call any, reason ...string) tripCase {
	return tripCase{readTripsMax, trips, name, given, call, strings.Join(reason, "")}
}

func writes(trips int, name, given string, call any, reason ...string) tripCase {
	return tripCase{writeTripsMax, trips, name, given, call, strings.Join(reason, "")}
}

// Reasons that several cases have.
const (
	inSteps      = "works through each kind of data in turn"
	listsFirst   = "lists the present friends first"
	findsAdmins  = "finds the admins before it reads their notifications"
	findsUser    = "finds the recipient first"
	acknowledges = "also stores the acknowledgement that Google must get"
	bundleItems  = "reads the other items of a bundle first, and " + acknowledges
	addOns       = "reads the subscription's other items first, and " + acknowledges
)

// The data that cases start from.
const (
	profiled   = `for _, u in ipairs({a, b, c}) do nk.account_update_id(u, {level = 1}) end `
	paid       = `nk.wallet_update(a, {coins = 5}, {}, true) id = nk.wallet_ledger_list(a)[1].id `
	saved      = `nk.storage_write({save(a), save(a, "l"), save(b)}) `
	invited    = `nk.friends_add(b, "b", {a}) `
	inviting   = `nk.friends_add(a, "a", {b}) `
	befriended = `befriend(a, b) befriend(b, c) `
	popular    = `befriend(a, c) befriend(b, c) `
	blocking   = `nk.friends_block(a, "a", {b}) `
	owner      = `found(a, true) `
	leader     = owner + `nk.group_user_join(g, b, "b") `
	promoted   = leader + `nk.group_users_promote(g, {b}) `
	applied    = `found(a, false) nk.group_user_join(g, b, "b") `
	openGroup  = `found(b, true) `
	closed     = `found(b, false) `
	member     = openGroup + `nk.group_user_join(g, a, "a") `
	notified   = `nk.notification_send(a, "gift", {}, 1, nil, true) id = nk.notifications_list(a)[1].id `
	announced  = `nk.notification_send_all("news", {}, 1, true) id = nk.notifications_list(a)[1].id `
	bought     = `nk.purchase_validate_apple(a, v.apple) `
	renewing   = `nk.subscription_validate_apple(a, v.apple_sub) `
	linked     = `nk.link_device(a, name) `
	veteran    = profiled + paid + saved + befriended + member + notified + bought + renewing
)

const (
	object  = `{"collection":"$name","key":"k","value":"{\"level\":2}"}`
	objects = `{"objects":[{"collection":"$name","key":"k","owner":"$a"}]}`
	gift    = `"notification":{"subject":"gift","content":"{}","code":1,"persistent":true}`
	members = `{"group":"$g","users":["$b"]}`
)

func second[T any](_ T, err error) error { return err }

var tripCases = []tripCase{
	// Accounts and users
	writes(0, "AuthenticateCustom", "", `POST /v2/account/authenticate/custom {"id":"$name-a"}`),
	writes(0, "AuthenticateDevice, sign-up", "", `POST /v2/account/authenticate/device {"id":"$name"}`),
	writes(0, "LinkDevice", "", `POST /v2/account/link/device {"id":"$name"}`),
	writes(0, "UnlinkDevice", linked, `POST /v2/account/unlink/device {"id":"$name"}`),
	reads(1, "GetAccount, new", "", "GET /v2/account"),
	reads(1, "GetAccount", profiled+paid+befriended, "GET /v2/account"),
	writes(2, "UpdateAccount, first", "", `PUT /v2/account {"location":"Oslo"}`),
	writes(2, "UpdateAccount", profiled, `PUT /v2/account {"location":"Oslo","display_name":"Ann"}`),
	writes(0, "UpdateAccount, username", profiled, `PUT /v2/account {"username":"$name"}`),
	writes(88, "DeleteAccount", veteran, "DELETE /v2/account", inSteps),
	reads(1, "GetUsers", profiled+befriended, "GET /v2/user?ids=$b&ids=$c&usernames=$name-a"),
	writes(0, "nk.authenticate_custom", "", `nk.authenticate_custom(name)`),
	writes(0, "nk.link_device", "", linked),
	writes(0, "nk.unlink_device", linked, `nk.unlink_device(a, name)`),
	reads(1, "nk.account_get_id", profiled+paid, `nk.account_get_id(a)`),
	reads(1, "nk.accounts_get_id", profiled+paid, `nk.accounts_get_id({a, b, c})`),
	writes(2, "nk.account_update_id", profiled, `nk.account_update_id(a, {level = 2}, name)`),
	writes(88, "nk.account_delete_id", veteran, `nk.account_delete_id(a)`, inSteps),
	reads(9, "nk.account_export_id", veteran, `nk.account_export_id(a)`,
		"it reads each kind of data in turn"),
	writes(5, "nk.account_import_id", profiled+paid+saved+`v.export = nk.account_export_id(a)`,
		`nk.account_import_id(v.export, c)`, inSteps),
	reads(1, "nk.users_get_id", profiled, `nk.users_get_id({a, b, c})`),
	reads(1, "nk.users_get_username", profiled, `nk.users_get_username({name .. "-a", name .. "-b"})`),
	reads(1, "nk.users_get_random", profiled, `nk.users_get_random(3)`),
	reads(1, "nk.users_search", profiled, `nk.users_search(name)`),
	writes(0, "nk.users_ban_id", "", `nk.users_ban_id({b})`),
	writes(0, "nk.users_unban_id", `nk.users_ban_id({b})`, `nk.users_unban_id({b})`),
	reads(1, "profile.get", profiled, `{"users":["$a","$b"]}`),
	writes(2, "nk.account_metadata_merge", "", `nk.account_metadata_merge(a, {seen = 1})`),
	writes(2, "profile.merge", profiled, `nk.account_metadata_merge(a, {seen = 2})`),
	writes(2, "profile.update", profiled, func(f *fixture) error {
		return f.player.UpdateProfile(f.ctx, profile.UpdateRequest{Location: new("Oslo")})
	}),

	// Storage
	writes(2, "WriteStorageObjects, first", "", `PUT /v2/storage {"objects":[`+object+`]}`),
	writes(2, "WriteStorageObjects", saved, `PUT /v2/storage {"objects":[`+object+`]}`),
	writes(2, "WriteStorageObjects, with a version", `id = nk.storage_write({save(a)})[1].version`,
		`PUT /v2/storage {"objects":[{"collection":"$name","key":"k","value":"{}","version":"$id"}]}`),
	writes(2, "DeleteStorageObjects", saved,
		`PUT /v2/storage/delete {"object_ids":[{"collection":"$name","key":"k"}]}`),
	reads(1, "ReadStorageObjects", saved,
		`POST /v2/storage {"object_ids":[{"collection":"$name","key":"k","user_id":"$a"}]}`),
	reads(1, "ListStorageObjects, own", saved, "GET /v2/storage/$name?user_id=$a&limit=10"),
	reads(1, "ListStorageObjects, another player's", saved, "GET /v2/storage/$name?user_id=$b&limit=10"),
	reads(1, "ListStorageObjects, public", saved, "GET /v2/storage/$name?limit=10"),
	writes(2, "nk.storage_write", saved, `nk.storage_write({save(a), save(b), save(c)})`),
	writes(3, "nk.storage_write_retry", saved,
		`nk.storage_write_retry({save(a)}, function() return {save(a)} end, 1)`,
		"a read, the script's function, and a write"),
	writes(2, "nk.storage_delete", saved, `nk.storage_delete({save(a), save(b)})`),
	reads(1, "nk.storage_read", saved, `nk.storage_read({save(a), save(b)})`),
	reads(1, "nk.storage_list", saved, `nk.storage_list(a, name, 10)`),
	reads(2, "nk.storage_list, all players", saved, `nk.storage_list(nil, name, 10)`,
		"public objects are listed first, then the others"),
	writes(2, "nk.multi_update", profiled+paid+saved, `nk.multi_update({{user_id = a, location = "Oslo"}}, `+
		`{save(a)}, {save(b)}, {{user_id = a, changeset = {coins = 1}}}, true)`),
	writes(2, "storage.write", saved, func(f *fixture) error {
		return second(f.player.WriteObjects(f.ctx, storage.Object{Collection: f.vars["name"], Key: "k", Value: "{}"}))
	}),
	writes(2, "storage.delete", saved, func(f *fixture) error {
		return f.player.DeleteObjects(f.ctx, storage.ObjectID{Collection: f.vars["name"], Key: "k"})
	}),
	reads(1, "storage.read", saved, objects),
	reads(1, "storage.list", saved, `{"collection":"$name","owner":"$a"}`),
	writes(2, "bundle.write", paid+saved, func(f *fixture) error {
		pay := wallet.Change{User: f.a, Amounts: wallet.Amounts{"coins": -1}}
		sword := storage.Object{Collection: f.vars["name"], Key: "k", Owner: f.a, Value: "{}"}
		return second(f.backend.Bundle(f.ctx,
			bundle.Of(wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{pay}}),
			bundle.Of(storage.Write, &storage.WriteRequest{Objects: []storage.Object{sword}})))
	}),

	// Wallets
	writes(2, "nk.wallet_update, first", "", `nk.wallet_update(a, {coins = 1}, {}, true)`),
	writes(2, "nk.wallet_update", paid, `nk.wallet_update(a, {coins = -1}, {}, true)`),
	writes(2, "nk.wallets_update", paid,
		`nk.wallets_update({{user_id = a, changeset = {coins = -1}}, {user_id = b, changeset = {coins = 1}}}, true)`),
	reads(1, "nk.wallet_ledger_list", paid, `nk.wallet_ledger_list(a)`),
	writes(2, "nk.wallet_ledger_update", paid, `nk.wallet_ledger_update(id, {seen = true})`),
	reads(1, "wallet.get", paid, `{"user":"$a"}`),
	reads(1, "wallet.ledger", paid, `{"user":"$a"}`),
	writes(2, "wallet.update", paid, func(f *fixture) error {
		return second(f.backend.UpdateWallets(f.ctx, wallet.Change{User: f.a, Amounts: wallet.Amounts{"coins": 1}}))
	}),
	writes(2, "wallet.remove_entry", paid, func(f *fixture) error {
		return f.backend.WalletRemoveEntry(f.ctx, wallet.RemoveEntryRequest{User: f.a, Number: 1})
	}),
	writes(2, "wallet.annotate", paid, func(f *fixture) error {
		return second(f.backend.Annotate(f.ctx, wallet.AnnotateRequest{User: f.a, Number: 1, Metadata: `{"seen":1}`}))
	}),

	// Friends and blocks
	writes(2, "AddFriends, first", "", "POST /v2/friend?ids=$b"),
	writes(2, "AddFriends", popular, "POST /v2/friend?ids=$b"),
	writes(2, "AddFriends, two", "", "POST /v2/friend?ids=$b&usernames=$name-c"),
	writes(2, "AddFriends, accept", invited, "POST /v2/friend?ids=$b"),
	writes(2, "AddFriends, again after a refusal", inviting+`nk.friends_delete(b, "b", {a})`, "POST /v2/friend?ids=$b"),
	writes(2, "DeleteFriends", befriended, "DELETE /v2/friend?ids=$b"),
	writes(2, "DeleteFriends, decline", invited, "DELETE /v2/friend?ids=$b"),
	writes(2, "DeleteFriends, withdraw", inviting, "DELETE /v2/friend?ids=$b"),
	writes(2, "DeleteFriends, unblock", blocking, "DELETE /v2/friend?ids=$b"),
	writes(2, "BlockFriends, a stranger", "", "POST /v2/friend/block?ids=$b"),
	writes(2, "BlockFriends, a friend", befriended, "POST /v2/friend/block?ids=$b"),
	writes(2, "BlockFriends, after a request", inviting, "POST /v2/friend/block?ids=$b"),
	writes(3, "ImportFacebookFriends", `acquaint("facebook")`, `POST /v2/friend/facebook {"token":"480:$name:x"}`,
		listsFirst),
	writes(3, "ImportSteamFriends", `acquaint("steam")`, `POST /v2/friend/steam {"token":"480:$name:x"}`, listsFirst),
	reads(1, "ListFriends", profiled+befriended+popular, "GET /v2/friend"),
	reads(1, "ListFriends, one state", profiled+befriended, "GET /v2/friend?state=0"),
	reads(4, "ListFriendsOfFriends", profiled+befriended, "GET /v2/friend/friends",
		"the friends, their lists, the commit and the profiles are separate steps"),
	writes(2, "nk.friends_add", popular, inviting),
	writes(2, "nk.friends_delete", befriended, `nk.friends_delete(a, "a", {b})`),
	writes(2, "nk.friends_block", befriended, blocking),
	writes(2, "nk.friend_metadata_update", befriended, `nk.friend_metadata_update(a, b, {best = true})`),
	reads(1, "nk.friends_list", profiled+befriended, `nk.friends_list(b)`),
	reads(4, "nk.friends_of_friends_list", profiled+befriended, `nk.friends_of_friends_list(a)`,
		"the friends, their lists, the commit and the profiles are separate steps"),
	reads(1, "nk.users_get_friend_status", profiled+befriended, `nk.users_get_friend_status(b, {a, c})`),
	writes(2, "friend.add", popular, func(f *fixture) error {
		return f.player.AddFriends(f.ctx, friend.ChangeRequest{Users: []grid.ID{f.b}})
	}),
	writes(2, "friend.remove", befriended, `{"user":"$a","users":["$b"]}`),
	writes(2, "friend.block", befriended, `{"user":"$a","users":["$b"]}`),
	reads(1, "friend.list", befriended, `{"user":"$b"}`),
	reads(3, "friend.of_friends", befriended, `{"user":"$a"}`,
		"the friends, their lists and the commit are separate steps"),
	reads(1, "friend.count", befriended, `{"users":["$a","$b"]}`),

	// Groups
	writes(2, "CreateGroup", "", `POST /v2/group {"name":"$name","open":true}`),
	writes(2, "UpdateGroup", leader, `PUT /v2/group/$g {"description":"Owls"}`),
	writes(2, "UpdateGroup, rename", leader, `PUT /v2/group/$g {"name":"$name-owls"}`),
	writes(2, "DeleteGroup", leader, "DELETE /v2/group/$g"),
	writes(2, "JoinGroup", openGroup, "POST /v2/group/$g/join"),
	writes(3, "JoinGroup, closed", closed, "POST /v2/group/$g/join", findsAdmins),
	writes(2, "LeaveGroup", member, "POST /v2/group/$g/leave"),
	writes(3, "LeaveGroup, withdraw a request", closed+`nk.group_user_join(g, a, "a")`, "POST /v2/group/$g/leave",
		findsAdmins),
	writes(3, "LeaveGroup, the last member", owner, "POST /v2/group/$g/leave",
		"also finds and deletes the group's requests and bans"),
	writes(2, "AddGroupUsers", owner, "POST /v2/group/$g/add?user_ids=$b&user_ids=$c"),
	writes(2, "AddGroupUsers, accept", applied, "POST /v2/group/$g/add?user_ids=$b"),
	writes(2, "KickGroupUsers", leader, "POST /v2/group/$g/kick?user_ids=$b"),
	writes(2, "KickGroupUsers, decline", applied, "POST /v2/group/$g/kick?user_ids=$b"),
	writes(2, "BanGroupUsers", leader, "POST /v2/group/$g/ban?user_ids=$b"),
	writes(2, "PromoteGroupUsers", leader, "POST /v2/group/$g/promote?user_ids=$b"),
	writes(2, "DemoteGroupUsers", promoted, "POST /v2/group/$g/demote?user_ids=$b"),
	writes(2, "DemoteGroupUsers, a superadmin", promoted+`nk.group_users_promote(g, {b})`,
		"POST /v2/group/$g/demote?user_ids=$b"),
	reads(1, "ListGroups", leader, "GET /v2/group?limit=10"),
	reads(1, "ListGroups, by name", leader, "GET /v2/group?name=$name%25"),
	reads(1, "ListGroups, filtered", leader, "GET /v2/group?open=true&lang_tag=en&members=5&limit=10"),
	reads(1, "ListGroupUsers", profiled+leader, "GET /v2/group/$g/user"),
	reads(1, "ListUserGroups", leader, "GET /v2/user/$a/group"),
	writes(2, "nk.group_create", "", `nk.group_create(a, name)`),
	writes(2, "nk.group_update", leader, `nk.group_update(g, nil, name .. "-owls")`),
	writes(2, "nk.group_delete", leader, `nk.group_delete(g)`),
	writes(2, "nk.group_user_join", openGroup, `nk.group_user_join(g, a, "a")`),
	writes(2, "nk.group_user_leave", member, `nk.group_user_leave(g, a, "a")`),
	writes(2, "nk.group_users_add", owner, `nk.group_users_add(g, {b, c})`),
	writes(2, "nk.group_users_kick", leader, `nk.group_users_kick(g, {b})`),
	writes(2, "nk.group_users_ban", leader, `nk.group_users_ban(g, {b})`),
	writes(2, "nk.group_users_promote", leader, `nk.group_users_promote(g, {b})`),
	writes(2, "nk.group_users_demote", promoted, `nk.group_users_demote(g, {b})`),
	reads(1, "nk.groups_get_id", leader, `nk.groups_get_id({g})`),
	reads(1, "nk.groups_get_random", leader, `nk.groups_get_random(1)`),
	reads(1, "nk.groups_list", leader, `nk.groups_list(name)`),
	reads(1, "nk.group_users_list", profiled+leader, `nk.group_users_list(g)`),
	reads(1, "nk.user_groups_list", leader, `nk.user_groups_list(a)`),
	writes(2, "group.create", "", func(f *fixture) error {
		return second(f.player.CreateGroup(f.ctx, group.CreateRequest{Name: f.vars["name"]}))
	}),
	writes(2, "group.join", openGroup, func(f *fixture) error { return f.player.JoinGroup(f.ctx, f.g, f.a) }),
	writes(2, "group.update", leader, `{"group":"$g","description":"Owls"}`),
	writes(2, "group.delete", leader, `{"group":"$g"}`),
	writes(2, "group.leave", member, `{"group":"$g","user":"$a"}`),
	writes(2, "group.add", owner, members),
	writes(2, "group.kick", leader, members),
	writes(2, "group.ban", leader, members),
	writes(2, "group.rank", leader, `{"group":"$g","users":["$b"],"state":"admin"}`),
	reads(1, "group.list", leader, `{"name":"$name"}`),
	reads(1, "group.get", leader, `{"groups":["$g"]}`),
	reads(1, "group.members", leader, `{"group":"$g"}`),
	reads(1, "group.places", leader, `{"user":"$a"}`),

	// Purchases and subscriptions
	writes(2, "ValidatePurchaseApple", "", `POST /v2/iap/purchase/apple {"receipt":"$apple"}`),
	writes(4, "ValidatePurchaseGoogle", "", `POST /v2/iap/purchase/google {"purchase":"$google"}`, bundleItems),
	writes(2, "ValidatePurchaseHuawei", "",
		`POST /v2/iap/purchase/huawei {"purchase":"$huawei","signature":"$signature"}`),
	writes(2, "ValidatePurchaseFacebookInstant", "",
		`POST /v2/iap/purchase/facebookinstant {"signed_request":"$facebook"}`),
	writes(2, "ValidatePurchaseSamsung", "", `POST /v2/iap/purchase/samsung {"purchase_id":"$samsung"}`),
	writes(2, "ValidateSubscriptionApple", "", `POST /v2/iap/subscription/apple {"receipt":"$apple_sub"}`),
	writes(4, "ValidateSubscriptionGoogle", "", `POST /v2/iap/subscription/google {"receipt":"$google_sub"}`,
		addOns),
	writes(2, "ValidatePurchase", "", `POST /v2/iap/purchase/validate {"provider":"shop","payload":{"id":"$name"}}`),
	writes(2, "ValidateSubscription", "",
		`POST /v2/iap/subscription/validate {"provider":"shop","payload":{"id":"$name"}}`),
	reads(1, "ListSubscriptions", renewing, "POST /v2/iap/subscription {}"),
	reads(1, "GetSubscription", renewing, "GET /v2/iap/subscription/gems"),
	writes(2, "nk.purchase_validate_apple", "", bought),
	writes(4, "nk.purchase_validate_google", "", `nk.purchase_validate_google(a, v.google)`, bundleItems),
	writes(2, "nk.purchase_validate_huawei", "", `nk.purchase_validate_huawei(a, v.signature, v.huawei)`),
	writes(2, "nk.purchase_validate_facebook_instant", "", `nk.purchase_validate_facebook_instant(a, v.facebook)`),
	writes(2, "nk.purchase_validate_samsung", "", `nk.purchase_validate_samsung(a, v.samsung)`),
	writes(2, "nk.purchase_validate", "", `nk.purchase_validate("shop", a, {id = name})`),
	writes(2, "nk.subscription_validate", "", `nk.subscription_validate("shop", a, {id = name})`),
	writes(2, "nk.purchase_grant",
		`v.purchase = nk.json_encode(nk.purchase_validate_apple(a, v.apple, false).validated_purchases[1])`,
		`nk.purchase_grant(nk.json_decode(v.purchase), {gems = 100}, {save(a)})`),
	reads(1, "nk.purchase_get_by_transaction_id", bought, `nk.purchase_get_by_transaction_id(name)`),
	reads(1, "nk.purchases_list", bought, `nk.purchases_list(a)`),
	reads(1, "nk.purchases_list, all players", bought, `nk.purchases_list()`),
	writes(2, "nk.subscription_validate_apple", "", renewing),
	writes(4, "nk.subscription_validate_google", "", `nk.subscription_validate_google(a, v.google_sub)`, addOns),
	reads(1, "nk.subscription_get_by_product_id", renewing, `nk.subscription_get_by_product_id(a, "gems")`),
	reads(1, "nk.subscriptions_list", renewing, `nk.subscriptions_list(a)`),
	writes(2, "purchase.record", "", `{"purchases":[{"transaction":"$name","user":"$a","product":"sword"}]}`),
	reads(1, "purchase.list", bought, `{"user":"$a"}`),

	// Personal notifications
	reads(1, "ListNotifications", notified, "GET /v2/notification?limit=10"),
	writes(2, "DeleteNotifications", notified, "DELETE /v2/notification?ids=$id"),
	writes(1, "nk.notification_send, first", "", `nk.notification_send(a, "gift", {}, 1, nil, true)`),
	writes(1, "nk.notification_send", notified, `nk.notification_send(a, "gift", {}, 1, b, true)`),
	writes(0, "nk.notification_send, not stored", "", `nk.notification_send(a, "gift", {}, 1, nil, false)`),
	writes(2, "nk.notifications_send", notified, `nk.notifications_send({`+
		`{user_id = a, subject = "won", content = {}, code = 1, persistent = true}, `+
		`{user_id = b, subject = "lost", content = {}, code = 2, persistent = true}})`),
	reads(1, "nk.notifications_list", notified, `nk.notifications_list(a)`),
	reads(1, "nk.notifications_get_id", notified, `nk.notifications_get_id({id}, a)`),
	reads(1, "nk.notifications_get_id, no user", notified, `nk.notifications_get_id({id})`),
	writes(3, "nk.notifications_update", notified, `nk.notifications_update({{id = id, subject = "read"}})`,
		findsUser),
	writes(2, "nk.notifications_delete", notified, `nk.notifications_delete({{user_id = a, notification_id = id}})`),
	writes(2, "nk.notifications_delete_id", notified, `nk.notifications_delete_id({id}, a)`),
	writes(3, "nk.notifications_delete_id, no user", notified, `nk.notifications_delete_id({id})`, findsUser),
	writes(1, "notification.send, one user", notified, `{"users":["$a"],`+gift+`}`),
	writes(2, "notification.send", notified, `{"users":["$a","$b"],`+gift+`}`),
	reads(1, "notification.list", notified, `{"user":"$a"}`),
	reads(1, "notification.get", notified, `{"user":"$a","ids":["$id"]}`),
	writes(2, "notification.edit", notified, `{"changes":[{"user":"$a","id":"$id","subject":"read"}]}`),
	writes(2, "notification.delete", notified, func(f *fixture) error {
		id, _ := grid.ParseID(f.vars["id"])
		return f.player.DeleteNotifications(f.ctx, notification.DeleteRequest{IDs: []grid.ID{id}})
	}),

	// Broadcasts come last, so that the cases above run without any.
	writes(7, "nk.notification_send_all", "", `nk.notification_send_all("news", {}, 1, true)`,
		"also records its progress in pushing to online players"),
	reads(2, "ListNotifications, with a broadcast", notified+announced, "GET /v2/notification?limit=10",
		"the list of broadcasts is read only if there are new ones"),
	writes(2, "DeleteNotifications, a broadcast", announced, "DELETE /v2/notification?ids=$id"),
	writes(2, "nk.notification_withdraw", announced, `nk.notification_withdraw(id)`),
	writes(2, "notification.withdraw", announced, `{"id":"$id"}`),
}

// TestRoundTrips counts the database round trips of each operation on players' data. With -v it prints the table.
//
// Every run of a case uses new players. A run with an unexpected count is repeated, because a retry, the previous case
// or the start of a deduplication period can change a single run.
func TestRoundTrips(t *testing.T) {
	t.Parallel()
	const runsMax = 5
	n := startTripNode(t, tripCases)
	var table strings.Builder
	for i, c := range tripCases {
		t.Run(c.name, func(t *testing.T) {
			trips := n.measure(t, i, c)
			for run := 1; run < runsMax && len(trips) != c.trips; run++ {
				t.Logf("run %d took %d round trips", run, len(trips))
				trips = n.measure(t, i, c)
			}
			fmt.Fprintln(&table, strings.TrimSpace(fmt.Sprintf("%-42s %2d  %s", c.name, len(trips), c.reason)))
			switch {
			case len(trips) != c.trips:
				t.Errorf("%d round trips, want %d:%s", len(trips), c.trips, describeTrips(trips))
			case len(trips) > 0 && changesData(trips) != (c.limit == writeTripsMax):
				t.Errorf("a write must change data, and a read must not:%s", describeTrips(trips))
			case strings.Contains(strings.Join(slices.Concat(trips...), ";"), "IN SHARE MODE"):
				t.Errorf("a transaction holds up all other writes:%s", describeTrips(trips))
			case (c.trips > c.limit) != (c.reason != ""):
				t.Errorf("a case needs a reason exactly if it takes more than %d round trips", c.limit)
			}
		})
	}
	t.Logf("round trips to the database:\n%s", &table)
}

// withoutTripCase matches the API calls and script functions that need no case. The operations of a feature
// need one if the feature has players' data in record tables.
var withoutTripCase = regexp.MustCompile(`^(` + strings.Join([]string{
	// All kinds of login share the code of the ones that have a case.
	`(Authenticate|Link|Unlink).*|nk\.(authenticate|link|unlink)(_.*)?`,
	// These use slots, or the chat archive.
	`Session.*|.*(Leaderboard|Tournament|Channel).*|Event|ListMatches|ListParties|GetMatchmakerStats`,
	`nk\.(session|board|leaderboards?|tournaments?|channel|stream|status|match|party|turn)_.*|nk\.storage_index_list`,
	// These do not use players' data.
	`nk\.(register|json|base\d+(url)?|uuid|aes\d+|bcrypt|logger|metrics|cron|localcache|get|sql)_.*|nk\..*_hash`,
	`nk\.(run_once|secure_random_bytes|jwt_generate|event|time|file_read|http_request)`,
	// These are rare: they serve support tickets.
	`nk\.(recovery|report|note|gift)_.*|nk\.account_(mute|move_login)`,
	// Only the background worker for store notifications sends this.
	`purchase\.deliver`,
}, "|") + `)$`)

// TestRoundTripsCoverAllOperations fails if a new API call, script function or operation is missing from tripCases.
func TestRoundTripsCoverAllOperations(t *testing.T) {
	var names []string
	for _, m := range nakama.Methods {
		names = append(names, m.Name)
	}
	for name := range nk.Functions {
		names = append(names, "nk."+name)
	}
	stored := regexp.MustCompile(`^(profile|storage|bundle|wallet|friend|group|notification|purchase)\.`)
	for _, op := range slot.Ops(&grid.Services{}) {
		if op.Commit != nil || stored.MatchString(op.Name) {
			names = append(names, op.Name)
		}
	}
	for _, name := range names {
		covers := func(c tripCase) bool { return strings.Split(c.name, ",")[0] == name }
		if !slices.ContainsFunc(tripCases, covers) && !withoutTripCase.MatchString(name) {
			t.Errorf("add %s to tripCases, or to withoutTripCase if it does not use players' record tables", name)
		}
	}
}
