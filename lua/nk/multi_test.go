package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestMultiUpdate(t *testing.T) {
	luatest.Run(t, refused+`
		local user = "4c2ae592-b2a7-445e-98ec-697694478b1c"
		local function object(key) return {collection = "things", key = key, user_id = user, value = {}} end
		local function pays(coins) return {{user_id = user, changeset = {coins = coins}}} end
		local acks, wallets = nk.multi_update(
			{{user_id = user, location = "Oslo", metadata = {clan = "owls"}}},
			{object("sword"), object("bow")}, nil, pays(10), true)
		assert(#acks == 2 and acks[2].key == "bow" and #acks[1].version == 32)
		assert(#wallets == 1 and wallets[1].updated.coins == 10 and wallets[1].previous.coins == 0)

		refused("error running multi update: ", nk.multi_update, nil, {object("shield")}, {object("bow")}, pays(-11))
		local stale = {collection = "things", key = "bow", user_id = user, version = "old"}
		refused("error running multi update: ", nk.multi_update, nil, {object("shield")}, {stale}, pays(-1))
		assert(#nk.storage_list(user, "things") == 2, "nothing is done if something is refused")
		assert(nk.wallet_update(user, {coins = 1}).coins == 11)

		acks, wallets = nk.multi_update(nil, nil, {object("bow")})
		assert(acks == nil and wallets == nil and #nk.storage_list(user, "things") == 1)
		assert(nk.multi_update() == nil)
		refused("expects changeset to be supplied", nk.multi_update, nil, nil, nil, {{user_id = user}})
		refused("expects location to be string", nk.multi_update, {{user_id = user, location = 1}})
	`)
}
