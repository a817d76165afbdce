//go:build nakama149

package nk

import (
	"github.com/heroiclabs/nakama-common/api"

	"github.com/thronggrid/throng/grid/purchase"
)

func providerReceipt(
	provider, user string, payload map[string]any, overrides []map[string]any,
) *purchase.Receipt {
	expect(provider != "", "expects a provider name")
	r := &purchase.Receipt{Store: purchase.Custom, Provider: provider, User: idOf(user, "user"),
		Payload: payload}
	if len(overrides) > 0 {
		r.Overrides = overrides[0]
	}
	return r
}

func (c *call) purchaseValidate(
	provider, user string, payload map[string]any, persist bool, overrides []map[string]any,
) *api.ValidateIAPPurchaseResponse {
	r := providerReceipt(provider, user, payload, overrides)
	all := ok(c.api.Validate(c.ctx, r, persist))
	return &api.ValidateIAPPurchaseResponse{Purchase: each(all, Purchase)}
}

func (c *call) subscriptionValidate(
	provider, user string, payload map[string]any, persist bool, overrides []map[string]any,
) *api.ValidateIAPSubscriptionResponse {
	r := providerReceipt(provider, user, payload, overrides)
	r.Subscription = true
	all := ok(c.api.Validate(c.ctx, r, persist))
	return &api.ValidateIAPSubscriptionResponse{Subscription: c.subscription(&all[0])}
}
