package gomodule_test

import (
	"database/sql"
	"errors"
	"io"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/rtapi"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/netio/purchase/storetest"
	"github.com/thronggrid/throng/netio/social/socialtest"
)

const nobody = "11111111-1111-4111-8111-111111111111"

func (g *game) is(want error, results ...any) {
	g.Helper()
	if err, _ := results[len(results)-1].(error); !errors.Is(err, want) {
		g.Errorf("got %s, want the error value %q", describe(results...), want)
	}
}

// last returns a call's error.
func last(results ...any) any { return results[len(results)-1] }

func TestLogins(t *testing.T) {
	providers := socialtest.New(t)
	g, nk, ctx := start(t, nil, providerFlags(t, providers)...)
	ada := g.user("ada")
	apple, google := providers.IDToken("https://appleid.apple.com", "a1", nil),
		providers.IDToken("https://accounts.google.com", "g1", nil)
	ticket, instant := socialtest.App+":7:x", socialtest.PlayerInfo("i1", time.Now())
	p := providers.GameCenter("c1", time.Now())
	g.ok(nk.LinkApple(ctx, ada, apple), nk.LinkCustom(ctx, ada, "another-id"), nk.LinkDevice(ctx, ada, "device-of-ada"),
		nk.LinkEmail(ctx, ada, "ada@example.com", "a password"), nk.LinkFacebook(ctx, ada, "ada", ticket, true),
		nk.LinkFacebookInstantGame(ctx, ada, instant), nk.LinkGoogle(ctx, ada, google),
		nk.LinkGameCenter(ctx, ada, p.PlayerID, p.BundleID, p.Timestamp, p.Salt, p.Signature, p.KeyURL),
		nk.LinkSteam(ctx, ada, "ada", ticket, true), nk.LinkDevice(ctx, ada, "the-last-login"))
	logIn := func(want string) {
		t.Helper()
		g.got(nk.AuthenticateApple(ctx, apple, "", false))(want)
		g.got(nk.AuthenticateCustom(ctx, "another-id", "", false))(want)
		g.got(nk.AuthenticateDevice(ctx, "device-of-ada", "", false))(want)
		g.got(nk.AuthenticateEmail(ctx, "ada@example.com", "a password", "", false))(want)
		g.got(nk.AuthenticateFacebook(ctx, ticket, false, "", false))(want)
		g.got(nk.AuthenticateFacebookInstantGame(ctx, instant, "", false))(want)
		g.got(nk.AuthenticateGameCenter(ctx, p.PlayerID, p.BundleID, p.Timestamp, p.Salt, p.Signature, p.KeyURL, "",
			false))(want)
		g.got(nk.AuthenticateGoogle(ctx, google, "", false))(want)
		g.got(nk.AuthenticateSteam(ctx, ticket, "", false))(want)
	}
	logIn("^" + ada + " ada false$")
	g.got(nk.UsersGetId(ctx, nil, []string{"7"}))("username:ada")
	g.ok(nk.UnlinkApple(ctx, ada, apple), nk.UnlinkCustom(ctx, ada, "another-id"),
		nk.UnlinkDevice(ctx, ada, "device-of-ada"), nk.UnlinkEmail(ctx, ada, "ada@example.com"),
		nk.UnlinkFacebook(ctx, ada, ticket), nk.UnlinkFacebookInstantGame(ctx, ada, instant),
		nk.UnlinkGameCenter(ctx, ada, p.PlayerID, p.BundleID, p.Timestamp, p.Salt, p.Signature, p.KeyURL),
		nk.UnlinkGoogle(ctx, ada, google), nk.UnlinkSteam(ctx, ada, ticket))
	logIn("error: .*User account not found")
	g.got(nk.AuthenticateDevice(ctx, "device-of-bob", "bob", true))(" bob true$")
	expires := time.Now().Unix() + 600
	g.got(nk.AuthenticateTokenGenerate(ada, "ada", expires, nil))(`^ey.*\..* ` + describe(expires) + "$")
}

func TestMetadataMerge(t *testing.T) {
	g, nk, ctx := start(t, nil, "--metadata-bytes-max", "40000")
	merge := nk.(interface {
		AccountMetadataMerge(Ctx, string, map[string]any) (bool, error)
	}).AccountMetadataMerge
	ada := g.user("ada")
	g.got(merge(ctx, ada, object{"big": uint64(1<<64 - 1), "deep": object{"a": 1}, "gone": 1}))("true")
	g.got(merge(ctx, ada, object{"deep": object{"b": 2}, "gone": nil}))("true")
	g.got(merge(ctx, ada, nil))("true")
	g.got(nk.AccountGetId(ctx, ada))("metadata:{big:18446744073709551615,deep:{b:2},gone:null}")
	var callers sync.WaitGroup
	for i := range 30 {
		callers.Go(func() { g.got(merge(ctx, ada, object{"key" + describe(i): strings.Repeat("x", 1000)}))("true") })
	}
	callers.Wait()
	g.got(merge(ctx, ada, object{"more": strings.Repeat("x", 10000)}))("error: .*metadata_bytes_max")
	g.got(nk.AccountGetId(ctx, ada))(`(,key\d+:x+){30}}`)
	g.ok(nk.AccountDeleteId(ctx, ada, false))
	g.got(merge(ctx, ada, object{"late": 1}))("^false$")
	g.got(nk.AccountGetId(ctx, g.user("ada")))("metadata:{}")
}

func TestSQLAdviceNamesMethods(t *testing.T) {
	_, nk, _ := start(t, nil)
	for _, table := range gamesql.NakamaTables() {
		for _, verb := range []string{"", "insert", "update", "delete"} {
			_, names, _ := strings.Cut(gamesql.Use{Table: table, Verb: verb}.Explain(gamesql.Go).Error(), ": use ")
			for name := range strings.SplitSeq(names, " or ") {
				if !reflect.ValueOf(nk).MethodByName(name).IsValid() {
					t.Errorf("%s %s: there is no method %q", verb, table, name)
				}
			}
		}
	}
}

func TestAccounts(t *testing.T) {
	g, nk, ctx := start(t, nil)
	ada, bob := g.user("ada"), g.user("bob")
	g.ok(nk.AccountUpdateId(ctx, ada, "anne", object{"level": 3}, "Anne", "UTC", "Oslo", "nb", "a.png"),
		nk.LinkDevice(ctx, bob, "device-of-bob"))
	g.got(nk.AccountGetId(ctx, ada))("username:anne", "display_name:Anne", "avatar_url:a.png", "lang_tag:nb",
		"location:Oslo", "timezone:UTC", "metadata:{level: ?3}", "wallet:{}", "custom_id:custom-ada")
	g.got(nk.AccountGetId(ctx, nobody))("error: account not found")
	g.got(nk.AccountGetId(ctx, "x"))("error: .*user")
	g.got(nk.AccountsGetId(ctx, []string{ada, nobody}, []string{"device-of-bob"}))("anne", "username:bob")
	g.got(nk.UsersGetId(ctx, []string{bob}, nil))("username:bob", "!anne")
	g.got(nk.UsersGetUsername(ctx, []string{"anne", "none"}))(ada, "!bob")
	g.got(nk.UsersGetRandom(ctx, 5))("anne", "bob")
	g.ok(nk.UsersBanId(ctx, []string{bob}))
	g.got(nk.AuthenticateCustom(ctx, "custom-bob", "", false))("error: .*banned")
	g.ok(nk.UsersUnbanId(ctx, []string{bob}))
	g.got(nk.AuthenticateCustom(ctx, "custom-bob", "", false))(bob)
	exported, err := nk.AccountExportId(ctx, ada)
	g.got(exported, err)("account:", "anne")
	g.got(nk.AccountImportId(ctx, exported, bob))(bob, "level")
	g.ok(nk.AccountDeleteId(ctx, ada, false))
	g.got(nk.UsersGetId(ctx, []string{ada}, nil))(`^\[\]$`)
}

func TestStorageAndWallets(t *testing.T) {
	g, nk, ctx := start(t, func(_ *game, i runtime.Initializer) error {
		return errors.Join(i.RegisterStorageIndex("levels", "saves", "", []string{"level"}, nil, 100, false),
			i.RegisterStorageIndexFilter("levels",
				func(_ Ctx, _ Log, _ *sql.DB, _ Nakama, w *runtime.StorageWrite) bool { return w.Key != "hidden" }))
	})
	ada := g.user("ada")
	save := func(key, value, version string) []*runtime.StorageWrite {
		return []*runtime.StorageWrite{{Collection: "saves", Key: key, UserID: ada, Value: value, Version: version,
			PermissionRead: 1}}
	}
	read := []*runtime.StorageRead{{Collection: "saves", Key: "a", UserID: ada}}
	g.got(nk.StorageWrite(ctx, save("a", `{"level":1,"big":9007199254740993}`, "*")))("key:a", `version:\w`)
	g.is(runtime.ErrStorageRejectedVersion, last(nk.StorageWrite(ctx, save("a", "{}", "*"))))
	g.got(nk.StorageWrite(ctx, save("a", "[]", "")))("error: .*JSON")
	g.got(nk.StorageRead(ctx, read))("9007199254740993", "permission_read:1", "!permission_write")
	tries := 0
	g.got(nk.StorageWriteRetry(ctx, read, func(found []*api.StorageObject) ([]*runtime.StorageWrite, error) {
		if tries++; tries == 1 {
			g.got(nk.StorageWrite(ctx, save("a", `{"level":2}`, "")))()
		}
		return save("a", `{"level":3}`, found[0].Version), nil
	}, 3))("key:a")
	g.got(tries)("^2$")
	g.got(nk.StorageWrite(ctx, save("hidden", `{"level":3}`, "")))()
	g.got(nk.StorageList(ctx, "", ada, "saves", 1, ""))("key:a", `\] \S+$`, "!hidden")
	g.got(nk.StorageList(ctx, g.user("bob"), ada, "saves", 10, ""))("!key")
	program.Eventually(t, "the index has the object", func() bool {
		return matches(describe(nk.StorageIndexList(ctx, "", "levels", "+value.level:3", 10, nil, "")),
			[]string{"key:a", "!hidden"})
	})
	g.ok(nk.StorageDelete(ctx, []*runtime.StorageDelete{{Collection: "saves", Key: "a", UserID: ada}}))
	g.got(nk.StorageRead(ctx, read))(`^\[\]$`)

	coins := func(n int64) []*runtime.WalletUpdate {
		return []*runtime.WalletUpdate{{UserID: ada, Changeset: map[string]int64{"coins": n}}}
	}
	g.got(nk.WalletUpdate(ctx, ada, map[string]int64{"coins": 5}, object{"why": "gift"}, true))("^{coins:5} ")
	g.got(nk.WalletsUpdate(ctx, coins(2), false))("Updated:{coins:7}", "Previous:{coins:5}")
	_, _, err := nk.MultiUpdate(ctx, nil, save("a", "{}", ""), nil, coins(-8), false)
	if e, _ := errors.AsType[*runtime.WalletNegativeError](err); !reflect.DeepEqual(e,
		&runtime.WalletNegativeError{UserID: ada, Path: "coins", Current: 7, Amount: -8}) {
		t.Errorf("an overdraft gave %#v", err)
	}
	g.got(nk.StorageRead(ctx, read))(`^\[\]$`)
	g.got(nk.MultiUpdate(ctx, []*runtime.AccountUpdate{{UserID: ada, DisplayName: "Ada"}}, save("a", "{}", ""), nil,
		coins(-7), false))("key:a", "Updated:{coins:0}")
	ledger, _, err := nk.WalletLedgerList(ctx, ada, 10, "")
	g.ok(err)
	g.got(len(ledger), ledger[0].GetChangeset(), ledger[0].GetMetadata())("^1 {coins:5} {why:gift}$")
	item, err := nk.WalletLedgerUpdate(ctx, ledger[0].GetID(), object{"by": "us"})
	g.ok(err)
	g.got(item.GetUserID(), item.GetMetadata())(ada, "by:us")
}

func TestBoards(t *testing.T) {
	g, nk, ctx := start(t, nil)
	ada, bob := g.user("ada"), g.user("bob")
	g.ok(nk.LeaderboardCreate(ctx, "top", true, "desc", "best", "", object{"map": 1}, true))
	g.got(nk.LeaderboardRecordWrite(ctx, "top", ada, "ada", 1<<60+1, 2, object{"car": 3}, nil))(
		"score:1152921504606846977", "subscore:2", "rank:1", "car")
	g.got(nk.LeaderboardRecordWrite(ctx, "top", bob, "bob", 5, 0, nil, nil))("rank:2")
	g.got(nk.LeaderboardRecordWrite(ctx, "top", bob, "bob", 4, 0, nil, new(int(api.Operator_SET))))(`\bscore:4`)
	g.is(runtime.ErrLeaderboardNotFound, last(nk.LeaderboardRecordWrite(ctx, "none", bob, "", 1, 0, nil, nil)))
	g.got(nk.LeaderboardRecordsList(ctx, "top", []string{bob}, 1, "", 0))(`^\[.*ada.*\] \[.*bob.*\] \S+ $`)
	cursor, err := nk.LeaderboardRecordsListCursorFromRank("top", 2, 0)
	g.ok(err)
	g.got(nk.LeaderboardRecordsList(ctx, "top", nil, 1, cursor, 0))("value:bob", "!value:ada")
	g.got(nk.LeaderboardRecordsHaystack(ctx, "top", bob, 2, "", 0))("value:ada.*value:bob")
	g.got(nk.LeaderboardList(10, ""))("id:top", "map")
	g.got(nk.LeaderboardsGetId(ctx, []string{"top", "none"}))("id:top", "authoritative:true", "sort_order:1")
	g.ok(nk.LeaderboardRecordDelete(ctx, "top", ada), nk.LeaderboardRanksDisable(ctx, "top"))
	g.got(nk.LeaderboardRecordWrite(ctx, "top", bob, "bob", 9, 0, nil, nil))("score:9", "!rank:1")
	g.got(nk.LeaderboardRecordsList(ctx, "top", nil, 10, "", 0))("value:bob", "!value:ada")
	g.ok(nk.LeaderboardDelete(ctx, "top"))
	g.got(nk.LeaderboardsGetId(ctx, []string{"top"}))("!top")

	g.ok(nk.TournamentCreate(ctx, "cup", true, "desc", "best", "", nil, "Cup", "", 3, 0, 0, 3600, 10, 1, true, true))
	score := func(n int64) (*api.LeaderboardRecord, error) {
		return nk.TournamentRecordWrite(ctx, "cup", ada, "ada", n, 0, nil, nil)
	}
	g.is(runtime.ErrTournamentWriteJoinRequired, last(score(1)))
	g.ok(nk.TournamentJoin(ctx, "cup", ada, "ada"))
	g.got(score(1))(`\bscore:1`)
	g.is(runtime.ErrTournamentWriteMaxNumScoreReached, last(score(2)))
	g.ok(nk.TournamentAddAttempt(ctx, "cup", ada, 1))
	g.got(score(2))(`\bscore:2`, "max_num_score:2")
	g.got(nk.TournamentsGetId(ctx, []string{"cup"}))("title:Cup", `\bsize:1`, "duration:3600")
	g.got(nk.TournamentList(ctx, 3, 3, 0, 0, 10, ""))("id:cup")
	g.got(nk.TournamentRecordsList(ctx, "cup", nil, 10, "", 0))("value:ada")
	g.got(nk.TournamentRecordsHaystack(ctx, "cup", ada, 3, "", 0))("value:ada")
	g.ok(nk.TournamentRanksDisable(ctx, "cup"), nk.TournamentRecordDelete(ctx, "cup", ada))
	g.got(nk.TournamentRecordsList(ctx, "cup", nil, 10, "", 0))("!ada")
	g.ok(nk.TournamentDelete(ctx, "cup"))
	g.is(runtime.ErrTournamentNotFound, nk.TournamentJoin(ctx, "cup", ada, "ada"))
}

func TestGroupsAndFriends(t *testing.T) {
	g, nk, ctx := start(t, nil)
	ada, bob, cy := g.user("ada"), g.user("bob"), g.user("cy")
	clan, err := nk.GroupCreate(ctx, ada, "clan", ada, "nb", "ours", "", true, object{"tag": 1}, 3)
	g.got(clan, err)("name:clan", "max_count:3", "edge_count:1", "tag")
	g.is(runtime.ErrGroupNameInUse, last(nk.GroupCreate(ctx, bob, "clan", "", "", "", "", true, nil, 3)))
	g.ok(nk.GroupUpdate(ctx, clan.Id, "", "guild", "", "", "", "", true, nil, 0),
		nk.GroupUserJoin(ctx, clan.Id, bob, "bob"), nk.GroupUsersAdd(ctx, ada, clan.Id, []string{cy}),
		nk.GroupUsersPromote(ctx, ada, clan.Id, []string{bob, cy}), nk.GroupUsersDemote(ctx, "", clan.Id, []string{cy}))
	g.is(runtime.ErrGroupFull, nk.GroupUserJoin(ctx, clan.Id, g.user("dan"), "dan"))
	g.is(runtime.ErrGroupLastSuperadmin, nk.GroupUserLeave(ctx, clan.Id, ada, "ada"))
	g.got(nk.GroupUsersList(ctx, clan.Id, 10, new(1), ""))("username:bob", "!username:(cy|ada)")
	g.got(nk.UserGroupsList(ctx, cy, 10, nil, ""))("name:guild", "state:{value:2}")
	g.got(nk.GroupsList(ctx, "gui%", "", nil, nil, 10, ""))("edge_count:3")
	g.got(nk.GroupsGetRandom(ctx, 2))("guild")
	g.ok(nk.GroupUsersKick(ctx, "", clan.Id, []string{bob}), nk.GroupUsersBan(ctx, "", clan.Id, []string{cy}))
	g.got(nk.GroupsGetId(ctx, []string{clan.Id}))("edge_count:1", "description:ours")
	g.ok(nk.GroupDelete(ctx, clan.Id))
	g.is(runtime.ErrGroupNotFound, nk.GroupUserJoin(ctx, clan.Id, bob, "bob"))

	g.ok(nk.FriendsAdd(ctx, ada, "ada", []string{bob}, nil, nil), nk.FriendsAdd(ctx, bob, "bob", nil,
		[]string{"ada", "cy"}, nil), nk.FriendsAdd(ctx, cy, "cy", []string{bob}, nil, nil),
		nk.FriendMetadataUpdate(ctx, ada, bob, object{"nick": "b"}))
	g.got(nk.FriendsList(ctx, ada, 10, new(0), ""))("username:bob", "nick")
	g.got(nk.FriendsOfFriendsList(ctx, ada, 10, ""))("referrer:"+bob, "username:cy")
	g.ok(nk.FriendsBlock(ctx, ada, "ada", []string{cy}, nil), nk.FriendsDelete(ctx, ada, "ada", []string{bob}, nil))
	g.got(nk.UsersGetFriendStatus(ctx, ada, []string{bob, cy}))("username:cy", "state:{value:3}", "!bob")
}

func TestMessages(t *testing.T) {
	g, nk, ctx := start(t, nil)
	ada := g.connect("ada")
	g.ok(nk.NotificationSend(ctx, ada.id, "one", object{"n": 1}, 7, "", true))
	one := field(ada.receives("subject:one", "code:7"), "id")
	g.ok(nk.NotificationsSend(ctx, []*runtime.NotificationSend{{UserID: ada.id, Subject: "two", Code: 8,
		Persistent: true}}))
	two := field(ada.receives("subject:two"), "id")
	g.ok(nk.NotificationSendAll(ctx, "all", nil, 9, false))
	ada.receives("subject:all")
	g.ok(nk.NotificationsUpdate(ctx, runtime.NotificationUpdate{Id: one, Subject: new("first")}))
	g.got(nk.NotificationsGetId(ctx, ada.id, []string{one}))("Subject:first", "Content:{n:1}", "!two")
	g.got(nk.NotificationsList(ctx, ada.id, 10, ""))("subject:first.*subject:two")
	g.ok(nk.NotificationsDelete(ctx, []*runtime.NotificationDelete{{UserID: ada.id, NotificationID: one}}),
		nk.NotificationsDeleteId(ctx, "", []string{two}))
	g.got(nk.NotificationsList(ctx, ada.id, 10, ""))("!subject")

	room, err := nk.ChannelIdBuild(ctx, "", "room of ada", runtime.Room)
	g.got(room, err)(`^2\.\.\.room of ada$`)
	ack, err := nk.ChannelMessageSend(ctx, room, object{"say": "hi"}, "", "", true)
	g.ok(err)
	ada.receives("channel_message", "say: ?hi")
	g.got(nk.ChannelMessageUpdate(ctx, room, ack.MessageId, object{"say": "ho"}, "", "", true))("code:{value:1}")
	g.got(nk.ChannelMessagesList(ctx, room, 10, true, ""))("say: ?ho")
	g.got(nk.ChannelMessageRemove(ctx, room, ack.MessageId, "", "", true))("code:{value:2}")
	g.got(nk.ChannelMessagesList(ctx, room, 10, true, ""))("!say")
}

func TestStreamsAndSessions(t *testing.T) {
	const mode = 123
	g, nk, ctx := start(t, nil)
	ada, bob := g.connect("ada"), g.connect("bob")
	g.got(nk.StreamUserJoin(mode, "", "", "s", ada.id, ada.session, false, false, "a"))("^true$")
	g.got(nk.StreamUserJoin(mode, "", "", "s", ada.id, ada.session, true, false, "c"))("^false$")
	g.got(nk.StreamUserList(mode, "", "", "s", false, true))(ada.session)
	g.got(nk.StreamUserJoin(mode, "", "", "s", bob.id, bob.session, true, false, ""))()
	g.ok(nk.StreamUserUpdate(mode, "", "", "s", ada.id, ada.session, false, false, "b"))
	meta, err := nk.StreamUserGet(mode, "", "", "s", ada.id, ada.session)
	g.ok(err)
	g.got(meta.GetUsername(), meta.GetStatus(), meta.GetHidden())("^ada b false$")
	g.got(nk.StreamCount(mode, "", "", "s"))("^2$")
	hidden, err := nk.StreamUserList(mode, "", "", "s", true, false)
	g.got(hidden, err)(bob.session, "!ada")
	g.ok(nk.StreamSend(mode, "", "", "s", "for nobody", hidden[:0], true))
	g.ok(nk.StreamSend(mode, "", "", "s", "for bob", hidden, true), nk.StreamSendRaw(mode, "", "", "s",
		&rtapi.Envelope{Message: &rtapi.Envelope_Rpc{Rpc: &api.Rpc{Id: "raw"}}}, nil, true))
	bob.receives("stream_data", "for bob")
	g.got(ada.receives("raw|for bob|for nobody"))("rpc:{id:raw")
	g.ok(nk.StreamUserKick(mode, "", "", "s", hidden[0]))
	g.got(nk.StreamCount(mode, "", "", "s"))("^1$")
	g.ok(nk.StreamUserLeave(mode, "", "", "s", ada.id, ada.session))
	g.got(nk.StreamUserGet(mode, "", "", "s", ada.id, ada.session))("^null$")
	g.got(nk.StreamUserJoin(mode, "", "", "s", ada.id, ada.session, false, false, ""))("^true$")
	g.ok(nk.StreamClose(mode, "", "", "s"))
	g.got(nk.StreamCount(mode, "", "", "s"))("^0$")

	g.ok(nk.StatusFollow(ada.session, []string{bob.id}))
	bob.ask(`"status_update":{"status":"busy"}`)
	ada.receives("status_presence_event", "busy")
	g.ok(nk.StatusUnfollow(ada.session, []string{bob.id}))
	bob.ask(`"party_create":{"open":true,"max_size":4,"label":"{\"mode\":\"duo\"}"}`)
	program.Eventually(t, "the party is listed", func() bool {
		return matches(describe(nk.PartyList(ctx, 10, new(true), false, "+label.mode:duo", "")), []string{"max_size:4"})
	})
	g.ok(nk.SessionDisconnect(ctx, bob.session), nk.SessionLogout(ada.id, "", ""))
	g.got(io.Copy(io.Discard, bob))()
	g.got(ada.rest("GET", "account", ""))("^401")
}

func appleMonth(stores *storetest.Server) (receipt string) {
	return stores.Transaction("a2", object{"productId": "month", "type": "Auto-Renewable Subscription",
		"expiresDate": time.Now().Add(time.Hour).UnixMilli()})
}

func googleYear(stores *storetest.Server) (receipt string) {
	stores.Set(storetest.Google+"subscriptionsv2/tokens/g2", object{"subscriptionState": "SUBSCRIPTION_STATE_ACTIVE",
		"acknowledgementState": "ACKNOWLEDGEMENT_STATE_ACKNOWLEDGED", "startTime": time.Now(),
		"lineItems": []object{{"productId": "year", "expiryTime": time.Now().Add(time.Hour)}}})
	return storetest.GoogleReceipt("g2", object{"productId": "year"})
}

func TestPurchases(t *testing.T) {
	stores := storetest.New(t)
	g, nk, ctx := start(t, func(g *game, i runtime.Initializer) error {
		return errors.Join(
			i.RegisterPurchaseNotificationApple(notified[api.ValidatedPurchase, runtime.AppleNotificationData](g)),
			i.RegisterSubscriptionNotificationApple(
				notified[api.ValidatedSubscription, runtime.AppleNotificationData](g)),
			i.RegisterPurchaseNotificationGoogle(notified[api.ValidatedPurchase, runtime.PurchaseV2GoogleResponse](g)),
			i.RegisterSubscriptionNotificationGoogle(
				notified[api.ValidatedSubscription, runtime.SubscriptionV2GoogleResponse](g)))
	}, stores.Flags(t)...)
	ada, gems := g.user("ada"), "product_id:gems"
	huawei, signature := stores.SellHuawei("h1")
	g.got(nk.PurchaseValidateApple(ctx, ada, stores.Transaction("a1"), true))(gems, "!seen_before")
	g.got(nk.PurchaseValidateApple(ctx, ada, stores.Transaction("a1"), true))("seen_before:true")
	g.got(nk.PurchaseValidateHuawei(ctx, ada, signature, huawei, true))(gems, "store:2")
	g.got(nk.PurchaseValidateSamsung(ctx, ada, stores.SellSamsung("s1"), true))(gems, "store:4")
	g.got(nk.PurchaseValidateFacebookInstant(ctx, ada, storetest.FacebookReceipt(storetest.Secret, "f1"), true))(gems)
	checked, err := nk.PurchaseValidateGoogle(ctx, ada, stores.SellGoogle("g1"), false)
	g.ok(err)
	granter := nk.(interface {
		PurchaseGrant(Ctx, *api.ValidatedPurchase, map[string]int64, []*runtime.StorageWrite) (bool, error)
	})
	for _, granted := range []string{"true", "false"} {
		g.got(granter.PurchaseGrant(ctx, checked.ValidatedPurchases[0], map[string]int64{"gems": 9}, nil))(granted)
	}
	g.got(nk.AccountGetId(ctx, ada))("gems: ?9}")
	g.got(nk.PurchasesList(ctx, ada, 10, ""))("transaction_id:a1", "transaction_id:g1")
	g.got(nk.PurchaseGetByTransactionId(ctx, "g1"))(ada, "store:1")

	month := appleMonth(stores)
	g.got(nk.SubscriptionValidateApple(ctx, ada, month, true))("product_id:month", "active:true")
	g.got(nk.SubscriptionValidateGoogle(ctx, ada, googleYear(stores), true))("product_id:year", "active:true")
	g.got(nk.SubscriptionsList(ctx, ada, 10, ""))("product_id:month", "product_id:year")
	g.got(nk.SubscriptionGetByProductId(ctx, ada, "month"))("original_transaction_id:a2")

	notify := func(store, body string, kind runtime.NotificationType, patterns ...string) {
		t.Helper()
		g.got(fetch(t, "POST", g.Addr, "/v2/console/"+store+"/subscriptions/"+storetest.Secret, body))("^200")
		g.hears(append(patterns, "^"+describe(kind)+" ", ada)...)
	}
	notify("apple", stores.Notification("REFUND", stores.Transaction("a1", object{"revocationDate": 1e12})),
		runtime.IAPNotificationRefunded, "transaction_id:a1", "transactionId:a1")
	notify("apple", stores.Notification("DID_RENEW", month), runtime.IAPNotificationRenewed, "product_id:month")
	notify("google", storetest.GoogleNotification("subscriptionNotification",
		object{"notificationType": 2, "purchaseToken": "g2"}), runtime.IAPNotificationRenewed, "STATE_ACTIVE")
	stores.Set(storetest.Google+"productsv2/tokens/g1", object{"productLineItem": []object{{"productId": "gems"}},
		"purchaseStateContext": object{"purchaseState": "CANCELLED"}})
	notify("google", storetest.GoogleNotification("voidedPurchaseNotification",
		object{"productType": 2, "purchaseToken": "g1"}), runtime.IAPNotificationRefunded, "transaction_id:g1")
}

func notified[P, D any](g *game) func(Ctx, Log, *sql.DB, Nakama, runtime.NotificationType, *P, *D) error {
	return func(_ Ctx, _ Log, _ *sql.DB, _ Nakama, kind runtime.NotificationType, p *P, details *D) error {
		g.say(kind, p, details)
		return nil
	}
}

func TestServerFunctions(t *testing.T) {
	g, nk, _ := start(t, func(g *game, i runtime.Initializer) error {
		c, err := i.GetConfig()
		g.got(c.GetSocket().GetServerKey(), c.GetRuntime().GetEnv(), c.GetSession().GetTokenExpirySec())(
			`^defaultkey \[A=b\] 120$`)
		return err
	}, "--script-dir", write(t, "data/items.txt", "a sword"), "--script-env", "A=b", "--session-token-life", "2m")
	g.got(nk.CronNext("0 * * * *", 3601))("^7200$")
	g.got(nk.CronPrev("0 * * * *", 7300))("^7200$")
	f, err := nk.ReadFile("data/items.txt")
	g.ok(err)
	text, err := io.ReadAll(f)
	g.got(string(text), errors.Join(err, f.Close()))("^a sword$")
	nk.MetricsCounterAdd("sold", map[string]string{"item": "sword"}, 2)
	nk.MetricsGaugeSet("stock", nil, 1.5)
	nk.MetricsTimerRecord("haggling", nil, time.Second)
	g.got(fetch(t, "GET", g.AdminAddr, "/metrics", ""))(`sold\S*item=sword\S* 2`, `stock\S* 1.5`, "haggling")
	g.got(nk.GetSatori().EventsPublish(t.Context(), "", nil))("error: .*atori")
	g.got(nk.GetFleetManager())("^$")
}
