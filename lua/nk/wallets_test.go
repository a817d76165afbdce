package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestWallets(t *testing.T) {
	luatest.Run(t, refused+`
		local user, other = "4c2ae592-b2a7-445e-98ec-697694478b1c", "5c2ae592-b2a7-445e-98ec-697694478b1c"
		local now, before = nk.wallet_update(user, {coins = 10}, {reason = "daily"}, true)
		assert(now.coins == 10 and before.coins == 0)
		now, before = nk.wallet_update(user, {coins = -3})
		assert(now.coins == 7 and before.coins == 10)
		now, before = nk.wallet_update(user, {gems = 1})
		assert(now.coins == 7 and before.coins == 7 and now.gems == 1, "what is not changed is there, too")
		refused("failed to update user wallet: ", nk.wallet_update, user, {coins = -8})
		refused("expects user_id to be a valid identifier", nk.wallet_update, "nobody", {coins = 1})
		refused("whole numbers", nk.wallet_update, user, {coins = 1.5})

		local all = nk.wallets_update({{user_id = user, changeset = {coins = 1}, metadata = {n = 1}},
			{user_id = other, changeset = {coins = 5}}}, true)
		assert(#all == 2 and all[1].user_id == user and all[1].updated.coins == 8 and all[1].previous.coins == 7)
		assert(all[2].updated.coins == 5 and #nk.wallets_update({}) == 0)
		refused("failed to update", nk.wallets_update, {{user_id = user, changeset = {coins = 1}},
			{user_id = other, changeset = {coins = -6}}})
		assert(nk.wallet_update(user, {}).coins == 8)
		all = nk.wallets_update({{user_id = user, changeset = {}}, {user_id = other, changeset = {keys = 2}}})
		assert(all[1].updated.coins == 8 and all[2].updated.keys == 2 and all[2].previous.keys == 0)
		refused("nakama.get_satori does not exist", nk.get_satori)
		local p = nk.purchase_validate_huawei(nk.uuid_v4(), "signature", "receipt", false).validated_purchases[1]
		assert(p.transaction_id == "receipt" and p.provider_response == "signature" and p.create_time == nil)
		refused("expects changeset to be supplied", nk.wallets_update, {{user_id = user}})

		local items, cursor = nk.wallet_ledger_list(user, 3)
		assert(#items == 3 and items[1].changeset.coins == 1 and items[1].metadata.n == 1 and cursor)
		assert(items[1].user_id == user and items[1].id ~= items[2].id and items[1].create_time)
		items, cursor = nk.wallet_ledger_list(user, 3, cursor)
		assert(#items == 1 and items[1].metadata.reason == "daily" and cursor == "")
		local item = nk.wallet_ledger_update(items[1].id, {reason = "gift"})
		assert(item.metadata.reason == "gift" and item.changeset.coins == 10 and item.id == items[1].id)
		items = nk.wallet_ledger_list(user)
		assert(#items == 4 and items[4].metadata.reason == "gift")
		refused("expects a valid id", nk.wallet_ledger_update, "nothing", {})
		refused("no ledger has the entry", nk.wallet_ledger_update, user, {})
		refused("failed to update user wallet ledger: ", nk.wallet_ledger_update, user .. ".99", {})
		refused("expects limit to be 0-10000", nk.wallet_ledger_list, user, 10001)
	`)
}

// TestWalletResultsAreAtomic checks that each result shows the wallet right after its own change, which a separate read
// could not.
func TestWalletResultsAreAtomic(t *testing.T) {
	luatest.Run(t, `
		local user = "4c2ae592-b2a7-445e-98ec-697694478b1c"
		local changes = {{user_id = user, changeset = {coins = 1}}, {user_id = user, changeset = {gems = 5}}}
		local all = nk.wallets_update(changes)
		assert(all[1].updated.gems == nil and all[2].updated.coins == 1 and all[2].previous.gems == 0)
		local _, all = nk.multi_update(nil, nil, nil, changes)
		assert(all[1].updated.gems == 5 and all[2].updated.coins == 2 and all[2].updated.gems == 10)
		for i = 1, 20 do changes[i] = changes[1] end
		all = nk.wallets_update(changes)
		assert(all[20].updated.coins == 22 and all[20].updated.gems == 10, "a long list is completed by reads")
	`)
}
