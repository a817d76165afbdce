package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestAccounts(t *testing.T) {
	luatest.Run(t, `
		local ann = nk.authenticate_device("a-phone-of-ann", "ann")
		local bob = nk.authenticate_custom("bob-0001", "bob")
		nk.wallet_update(ann, {coins = 10})
		nk.link_email(ann, "ann@example.com", "a long password")
		local a = nk.account_get_id(ann)
		assert(a.user_id == ann and a.username == "ann" and a.user.username == "ann")
		assert(a.wallet.coins == 10 and a.email == "ann@example.com" and a.custom_id == nil)
		assert(#a.devices == 1 and a.devices[1].id == "a-phone-of-ann" and a.disable_time == nil)
		assert(a.lang_tag == "en" and next(a.metadata) == nil and a.online == false)

		nk.account_update_id(ann, {level = 3}, "anna", "Ann A.", "CET", "Oslo", "no", "a.png")
		a = nk.account_get_id(ann)
		assert(a.metadata.level == 3 and a.username == "anna" and a.display_name == "Ann A.")
		assert(a.timezone == "CET" and a.location == "Oslo" and a.lang_tag == "no")
		assert(a.avatar_url == "a.png")
		nk.account_update_id(ann, nil, nil, "", nil, "Bergen")
		a = nk.account_get_id(ann)
		assert(a.display_name == "Ann A." and a.location == "Bergen" and a.timezone == "CET")
		local done, err = pcall(nk.account_update_id, ann, {level = 4}, "bob")
		assert(not done and err:find("Username is already in use", 1, true), err)
		assert(nk.account_get_id(ann).metadata.level == 3, "all or nothing")
		nk.account_update_id(ann)
		assert(nk.account_metadata_merge(ann, {seen = 5}) == true and nk.account_metadata_merge(ann, {}))
		assert(not pcall(nk.account_metadata_merge, ann, {1}) and not pcall(nk.account_metadata_merge, ann))
		a = nk.account_get_id(ann)
		assert(a.metadata.level == 3 and a.metadata.seen == 5)

		local all = nk.accounts_get_id({bob, "4c2ae592-b2a7-445e-98ec-697694478b1c"},
			{"a-phone-of-ann", "no-such-phone"})
		assert(#all == 2 and all[1].user_id == bob and all[2].user_id == ann)
		assert(#nk.accounts_get_id() == 0)

		nk.account_delete_id(bob)
		nk.account_delete_id(bob, true)
		done, err = pcall(nk.account_get_id, bob)
		assert(not done and err:find("User account not found", 1, true), err)
		assert(not pcall(nk.account_get_id, "bob"), "no id")
		nk.account_update_id(bob, {level = 1})
		assert(#nk.users_get_id({bob}) == 0, "an update has revived the account")
	`)
}

func TestUsers(t *testing.T) {
	luatest.Run(t, `
		local ann = nk.authenticate_custom("ann-0001", "ann")
		local bob = nk.authenticate_custom("bob-0001", "bob")
		local all = nk.users_get_id({ann, bob, ann, "4c2ae592-b2a7-445e-98ec-697694478b1c"})
		assert(#all == 2 and all[1].username == "ann" and all[2].user_id == bob)
		assert(all[1].edge_count == 0 and all[1].online == false and all[1].wallet == nil)
		all = nk.users_get_username({"bob", "nobody"})
		assert(#all == 1 and all[1].user_id == bob)
		assert(#nk.users_get_username({}) == 0 and #nk.users_get_id() == 0)
		assert(not pcall(nk.users_get_username), "no names")
		assert(not pcall(nk.users_get_username, {""}), "an empty name")

		assert(#nk.users_get_random(1) == 1 and #nk.users_get_random(5) == 2 and #nk.users_get_random() == 0)
		assert(not pcall(nk.users_get_random, 1001), "too many")

		local system = "00000000-0000-0000-0000-000000000000"
		all = nk.users_get_id({system, ann})
		assert(#all == 2 and all[2].user_id == system and all[2].username == "")

		nk.users_ban_id({"4c2ae592-b2a7-445e-98ec-697694478b1c", bob})
		assert(nk.account_get_id(bob).disable_time ~= nil)
		local done, err = pcall(nk.authenticate_custom, "bob-0001")
		assert(not done and err:find("User account banned", 1, true), err)
		nk.users_unban_id({bob})
		assert(nk.authenticate_custom("bob-0001") == bob)
	`)
}
