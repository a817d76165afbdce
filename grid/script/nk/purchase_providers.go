package nk

import (
	"encoding/json"

	"github.com/thronggrid/throng/grid/purchase"
)

// The values of Key.Mode for a purchase provider's functions. Key.Name is the provider's name.
const (
	ValidatePurchase     = "validate_purchase"
	ValidateSubscription = "validate_subscription"
	HandleNotification   = "handle_notification"
)

// nk.register_purchase_provider
// Differs: Nakama offers it only in Go; it adds [a store of your
// own](../howto/purchases.md#your-own-store)
func registerPurchaseProvider(c Call) {
	f := fields{c.table(1).Table, c, 1}
	p := purchase.Provider{Name: f.required("name"), Code: int(f.number("code", 0)),
		Endpoint: f.optional("notification_endpoint_id")}
	has := func(mode string) bool {
		return f.typed(mode, KindFunction, "a function").Kind != KindNil
	}
	c.expect(has(ValidatePurchase) || has(ValidateSubscription), 1,
		"expects validate_purchase or validate_subscription to be a function")
	c.expect(has(HandleNotification) == (p.Endpoint != ""), 1,
		"expects handle_notification and notification_endpoint_id together")
	all, err := c.PurchaseProviders.With(p)
	c.check("error registering the provider", err)
	c.PurchaseProviders = all
	for _, mode := range []string{ValidatePurchase, ValidateSubscription, HandleNotification} {
		if has(mode) {
			c.register(mode, p.Name, f.Field(mode))
		}
	}
}

// nk.register_purchase_notification
// nk.register_subscription_notification
// Differs: Nakama offers it only in Go; it registers the callback for the notifications of [your
// own stores](../howto/purchases.md#your-own-store)
func registerProviderNotification(name string, subscription bool) Function {
	return whileLoading(name, Nothing,
		registerSingle(NotificationMode(purchase.Custom, subscription)))
}

// nk.purchase_validate(provider: string, userId: string, payload: {[key: string]: any},
// persist?: boolean, overrides?: {[key: string]: any}): ValidatePurchaseResponse - Validates a
// purchase with a registered provider.
// nk.subscription_validate(provider: string, userId: string, payload: {[key: string]: any},
// persist?: boolean, overrides?: {[key: string]: any}): ValidateSubscriptionResponse - Validates a
// subscription with a registered provider.
// Differs: Nakama offers it only in Go; see [your own store](../howto/purchases.md#your-own-store)
func validateWithProvider(subscription bool) func(Call) {
	return func(c Call) {
		r := purchase.Receipt{Store: purchase.Custom, Subscription: subscription,
			Provider: c.nonEmpty(1, "provider name"), User: c.id(2, "user id"),
			Payload: c.jsonObject(3), Overrides: c.jsonObject(5)}
		all, err := c.api.Validate(c.CallContext(), &r, c.OptBool(4, true))
		c.check("error validating "+r.Provider+" receipt", err)
		c.returnValidated(all)
	}
}

// jsonObject copies the table in the optional argument n, so that another VM can receive it.
func (c Call) jsonObject(n int) (object map[string]any) {
	if text := c.tableJSON(n); text != "" {
		c.spendBytes(len(text))
		err := json.Unmarshal([]byte(text), &object)
		c.expect(err == nil, n, "expects a table with string keys")
	}
	return object
}

// ParseEnvironment returns the environment that scripts know by the given name.
func ParseEnvironment(name string) (_ purchase.Environment, ok bool) {
	for i, known := range environmentNames {
		if name == known {
			return purchase.Environment(i), true
		}
	}
	return purchase.Unknown, false
}
