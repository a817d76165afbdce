package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestExport(t *testing.T) {
	luatest.Run(t, `
		local ann = nk.authenticate_device("a-phone-of-ann", "ann")
		local bob = nk.authenticate_custom("bob-0001", "bob")
		nk.wallet_update(ann, {coins = 10})
		nk.friends_add(ann, "ann", {bob})
		nk.friends_add(bob, "bob", {ann})
		nk.group_create(ann, "Red")
		nk.storage_write({{collection = "saves", key = "one", user_id = ann, value = {level = 3}}})
		nk.leaderboard_create("arena", false)
		nk.leaderboard_record_write("arena", ann, "ann", 7)
		nk.notification_send(ann, "Hello", {}, 1, nil, true)

		local all = nk.json_decode(nk.account_export_id(ann))
		assert(all.account.user.id == ann and all.account.devices[1].id == "a-phone-of-ann")
		assert(all.account.wallet == '{"coins":10}' and all.account.email == nil)
		assert(#all.friends == 1 and all.friends[1].state == 0 and all.friends[1].user.id == bob)
		assert(#all.groups == 1 and all.groups[1].name == "Red" and all.groups[1].open == false)
		assert(#all.objects == 1 and nk.json_decode(all.objects[1].value).level == 3)
		assert(#all.leaderboard_records == 1 and all.leaderboard_records[1].score == "7")
		local subjects = {}
		for _, n in ipairs(all.notifications) do subjects[n.subject] = n.code end
		assert(subjects.Hello == 1)
		assert(#all.wallet_ledgers == 1 and all.wallet_ledgers[1].changeset == '{"coins":10}')
		assert(all.messages == nil)
		assert(not pcall(nk.account_export_id, "4c2ae592-b2a7-445e-98ec-697694478b1c"), "no account")
	`)
}

// Nakama exports the system user's account and objects, but none of its other lists.
func TestExportSystemUser(t *testing.T) {
	luatest.Run(t, `
		local system = "00000000-0000-0000-0000-000000000000"
		local ann = nk.authenticate_device("a-phone-of-ann", "ann")
		nk.storage_write({{collection = "saves", key = "one", user_id = ann, value = {}, permission_read = 2},
			{collection = "config", key = "hidden", value = {}, permission_read = 0},
			{collection = "news", key = "public", value = {}, permission_read = 2}})
		nk.wallet_update(system, {coins = 10}, {}, true)

		local all = nk.json_decode(nk.account_export_id(system))
		assert(all.account.user.id == system and all.account.wallet == '{"coins":10}')
		assert(#all.objects == 2 and all.objects[1].key == "hidden" and all.objects[2].key == "public")
		assert(all.objects[1].user_id == system and all.wallet_ledgers == nil)
	`)
}
