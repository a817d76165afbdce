package node

import (
	"sync"
	"testing"

	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

const shopProvider = `
local nk = require("nakama")
local function sell(context, order)
  assert(context.user_id, "no buyer")
  return {{transaction_id = order.id, original_transaction_id = order.id, product_id = "gems", expiry_time = 4e9}}
end
nk.register_purchase_provider({name = "shop", code = 1000, notification_endpoint_id = "secret",
  validate_purchase = sell, validate_subscription = sell,
  handle_notification = function(_, body)
    return {{type = "REFUNDED", purchase = {transaction_id = nk.json_decode(body).id}}}
  end})
nk.register_rpc(function(context, id)
  local p = nk.purchase_validate("shop", context.user_id, {id = id}, false).validated_purchases[1]
  return tostring(nk.purchase_grant(p, {gems = 100}))
end, "buy")
nk.register_purchase_notification(function(_, p, _, type)
  nk.wallet_update(p.user_id, {[p.provider .. p.store .. type] = 1})
end)
nk.register_req_before(function(_, q) return q end, "ValidatePurchase")`

func TestPurchaseProviderOverHTTP(t *testing.T) {
	c := testConfig(t)
	c.Scripts.Dir = t.TempDir()
	writeSocialFile(t, c.Scripts.Dir, "shop.lua", shopProvider)
	ann := socialPlayer{t: t, node: startNode(t, c)}.login("custom", mock.Object{"id": "player"})
	order := mock.Object{"provider": "shop", "payload": mock.Object{"id": "a"}}
	ann.expect("iap/purchase/validate", order, 200, `"purchase":[`, `"store":1000`, `"provider":"shop"`, "!seen_before")
	ann.expect("iap/purchase", order, 200, `"transaction_id":"a"`, `"seen_before":true`)
	ann.expect("iap/subscription/validate", order, 200, `"subscription":{`, `"active":true`)
	ann.expect("iap/subscription", mock.Object{}, 200, `"store":1000`, `"provider":"shop"`)
	ann.expect("iap/purchase/validate", mock.Object{"provider": "apple"}, 400, "No purchase provider")

	var buyers sync.WaitGroup
	for range 4 {
		buyers.Go(func() { ann.send("rpc/buy", "b") })
	}
	buyers.Wait()
	for range 2 {
		ann.expect("console/shop/notifications/secret", mock.Object{"id": "b"}, 200)
	}
	ann.expect("account", nil, 200, `gems\": 100`, `shop1000REFUNDED\": 1}`)
	ann.expect("rpc/buy", "b", 200, "false")
}

const orderProvider = `
local nk = require("nakama")
nk.register_purchase_provider({name = "shop", code = 1000, notification_endpoint_id = "secret",
  validate_purchase = function(_, order)
    return {{transaction_id = "7", product_id = "sword", environment = order.environment},
            {transaction_id = "7", product_id = "shield", environment = order.environment}}
  end,
  handle_notification = function(_, body)
    return {{type = "REFUNDED", purchase = {transaction_id = "7", environment = nk.json_decode(body).environment}}}
  end})
nk.register_purchase_notification(function(_, p)
  nk.wallet_update(p.user_id, {[p.environment .. p.product_id] = 1})
end)`

func TestOrderWithTwoProductsOverHTTP(t *testing.T) {
	c := testConfig(t)
	c.Scripts.Dir = t.TempDir()
	writeSocialFile(t, c.Scripts.Dir, "shop.lua", orderProvider)
	ann := socialPlayer{t: t, node: startNode(t, c)}.login("custom", mock.Object{"id": "player"})
	for _, environment := range []string{"SANDBOX", "PRODUCTION"} {
		order := mock.Object{"provider": "shop", "payload": mock.Object{"environment": environment}}
		ann.expect("iap/purchase/validate", order, 200, `"sword"`, `"shield"`, "!seen_before")
	}
	for range 2 {
		ann.expect("console/shop/notifications/secret", mock.Object{"environment": "SANDBOX"}, 200)
	}
	ann.expect("account", nil, 200, `SANDBOXsword\": 1`, `SANDBOXshield\": 1`, "!PRODUCTION")
}
