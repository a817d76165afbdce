package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestAccountImport(t *testing.T) {
	luatest.Run(t, refused+`
		local ada, bob = nk.authenticate_custom("player-ada", "ada"), nk.authenticate_custom("player-bob", "bob")
		nk.link_device(ada, "device-of-ada")
		nk.account_update_id(ada, {vip = true}, nil, "Ada L.", nil, "London")
		nk.wallet_update(ada, {coins = 7})
		nk.wallet_update(bob, {coins = 2, gems = 1})
		local function save(user, key, read)
			return {collection = "saves", key = key, user_id = user, value = {of = user}, permission_read = read}
		end
		nk.storage_write({save(ada, "a", 0), save(bob, "a"), save(bob, "b")})
		local export = nk.account_export_id(ada)

		local x = nk.account_import_id(export, bob)
		assert(x.user.username == "bob" and x.user.metadata.vip and x.wallet.coins == 7 and (x.wallet.gems or 0) == 0)
		local saves = nk.storage_list(bob, "saves")
		assert(#saves == 1 and saves[1].value.of == ada and saves[1].permission_read == 0)
		assert(nk.account_import_id(export, bob).wallet.coins == 7)

		refused("User identifier already exists.", nk.account_import_id, export)
		nk.account_delete_id(ada)
		local broken = nk.json_decode(export)
		broken.objects[1].value, broken.account.user.username = "[]", "ada2"
		refused("Value must be a JSON object", nk.account_import_id, nk.json_encode(broken))
		assert(not pcall(nk.authenticate_custom, "player-ada", nil, false))

		broken = nk.json_decode(export)
		broken.account.user.username = "ada3"
		x = nk.account_import_id(nk.json_encode(broken))
		assert(x.user.username == "ada3" and x.user.display_name == "Ada L." and x.user.location == "London")
		assert(x.wallet.coins == 7 and #nk.storage_list(x.user.user_id, "saves") == 1)
		assert(nk.authenticate_device("device-of-ada", nil, false) == x.user.user_id)

		refused("a valid account export format", nk.account_import_id, "{}")
		refused("no custom id and no device", nk.account_import_id, '{"account": {"user": {}}}')
		refused("error importing account", nk.account_import_id, export, nk.uuid_v4())
	`)
}
