package nakama

import "github.com/thronggrid/throng/grid/purchase"

// The routes end with "validate", because POST /v2/iap/subscription lists subscriptions.
var purchaseProviderMethods = []Method{
	{Name: "ValidatePurchase", Route: "POST /v2/iap/purchase/validate", Body: "*",
		Aliases: []string{"POST /v2/iap/purchase"}, Handler: Handle(validateProviderPurchase)},
	{Name: "ValidateSubscription", Route: "POST /v2/iap/subscription/validate", Body: "*",
		Handler: Handle(validateProviderSubscription)},
}

type providerReceiptRequest struct {
	Provider string `json:"provider" pb:"1" text:"credential"`
	Payload  Object `json:"payload" pb:"2"`
	Persist  *bool  `json:"persist" pb:"3,value"`
}

func (q *providerReceiptRequest) validate(c *Call, subscription bool) ([]purchase.Purchase, error) {
	r := purchase.Receipt{Store: purchase.Custom, Subscription: subscription, User: c.Caller.User,
		Provider: q.Provider, Payload: q.Payload}
	return c.purchases().Validate(c.Context(), &r, valueOr(q.Persist, true))
}

type providerPurchasesReply struct {
	Purchases []ValidatedPurchase `json:"purchase,omitempty" pb:"1"`
}

func validateProviderPurchase(c *Call, q *providerReceiptRequest) (providerPurchasesReply, error) {
	all, err := q.validate(c, false)
	return providerPurchasesReply{convertAll(all, NewValidatedPurchase)}, err
}

type providerSubscriptionReply struct {
	Subscription ValidatedSubscription `json:"subscription" pb:"1"`
}

func validateProviderSubscription(
	c *Call, q *providerReceiptRequest,
) (out providerSubscriptionReply, err error) {
	all, err := q.validate(c, true)
	if err == nil {
		out.Subscription = NewValidatedSubscription(&all[0], c.WallClock().UnixMicro())
	}
	return out, err
}
