package nk

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
)

// The names that scripts see for the values of purchase.Store and purchase.Environment.
var (
	storeNames = []string{"APPLE_APP_STORE", "GOOGLE_PLAY_STORE", "HUAWEI_APP_GALLERY",
		"FACEBOOK_INSTANT_STORE", "SAMSUNG_GALAXY_STORE"}
	environmentNames = []string{"UNKNOWN", "SANDBOX", "PRODUCTION"}
)

var purchaseRules = map[string]fieldRule{
	"store":       {format: func(v reflect.Value) any { return storeName(int(v.Int())) }},
	"environment": {format: func(v reflect.Value) any { return environmentNames[v.Int()] }},
	"create_time": {optional: true}, "update_time": {optional: true},
	"refund_time": {optional: true}, "provider": {optional: true},
}

// storeName returns the name of a built-in store, or a provider's code as text.
func storeName(number int) string {
	if number < len(storeNames) {
		return storeNames[number]
	}
	return strconv.Itoa(number)
}

// storeNumber reverses storeName. It returns -1 for any other text.
func storeNumber(name string) int {
	if code, err := strconv.Atoi(name); err == nil && code >= len(storeNames) {
		return code
	}
	return slices.Index(storeNames, name)
}

var (
	purchaseFields     = via(nakama.NewValidatedPurchase)
	subscriptionFields = converter[nakama.ValidatedSubscription]()
)

// Purchase converts a purchase or subscription to the form that scripts receive.
func (h *Host) Purchase(p *purchase.Purchase) Record {
	if p.Subscription {
		return subscriptionFields(new(nakama.NewValidatedSubscription(p, h.Now().UnixMicro())))
	}
	return append(purchaseFields(p), Field{"quantity", p.Units()})
}

// NotifiedPurchase is like StoredPurchase, for the callback of a store's notification.
func (h *Host) NotifiedPurchase(p *purchase.Purchase) Record {
	if p.Subscription {
		return h.StoredPurchase(p)
	}
	return append(h.StoredPurchase(p), Field{"granted", p.WasGranted()})
}

// StoredPurchase is like Purchase, but refund_time is 0 instead of nil if there was no refund, as
// in Nakama's lists and notifications.
func (h *Host) StoredPurchase(p *purchase.Purchase) Record {
	return h.Purchase(p).set("refund_time", seconds(p.Refunded))
}

// NotificationMode returns the Key.Mode of the callback for a store's notifications.
func NotificationMode(store purchase.Store, subscription bool) string {
	if subscription {
		return "subscription_notification_" + store.String()
	}
	return "purchase_notification_" + store.String()
}

// nk.register_purchase_notification_apple
// nk.register_purchase_notification_google
// nk.register_subscription_notification_apple
// nk.register_subscription_notification_google
// Differs: registers a callback for [refunds and
// renewals](../howto/purchases.md#refunds-and-renewals); Nakama has these functions only in
// JavaScript and Go
func registerNotification(store purchase.Store, subscription bool) Function {
	mode := NotificationMode(store, subscription)
	return whileLoading("register_"+mode, Nothing, registerSingle(mode))
}

// nk.purchase_validate_apple(userId: string, receipt: string, persist?: boolean,
// sharedSecret?: string): ValidatePurchaseResponse - Validates an App Store receipt.
// nk.purchase_validate_google(userId: string, receipt: string, persist?: boolean,
// clientEmail?: string, privateKey?: string): ValidatePurchaseResponse - Validates a Google Play
// receipt.
// nk.purchase_validate_huawei(userId: string, receipt: string, signature: string,
// persist?: boolean): ValidatePurchaseResponse - Validates an AppGallery receipt.
// nk.purchase_validate_facebook_instant(userId: string, signedRequest: string,
// persist?: boolean): ValidatePurchaseResponse - Validates a Facebook Instant Games purchase.
// nk.purchase_validate_samsung(userId: string, purchaseId: string,
// persist?: boolean): ValidatePurchaseResponse - Validates a Galaxy Store purchase.
// nk.subscription_validate_apple(userId: string, receipt: string, persist?: boolean,
// sharedSecret?: string): ValidateSubscriptionResponse - Validates an App Store subscription.
// nk.subscription_validate_google(userId: string, receipt: string, persist?: boolean,
// clientEmail?: string, privateKey?: string): ValidateSubscriptionResponse - Validates a Google
// Play subscription.
// Differs: refuses receipts of other apps and, by default, sandbox receipts; see
// [purchases](../howto/purchases.md)
func validateReceipt(store purchase.Store, subscription bool) func(Call) {
	return func(c Call) {
		r := purchase.Receipt{Store: store, Subscription: subscription, User: c.id(1, "user id")}
		data, flag := 2, 3 // the positions of the receipt and of the persist argument
		switch store {
		case purchase.Apple:
			r.Credentials.Secret = c.OptString(4, "")
		case purchase.Google:
			r.Credentials.Email, r.Credentials.Secret = c.OptString(4, ""), c.OptString(5, "")
		case purchase.Huawei:
			signature := 3
			if !c.JavaScript { // Nakama's Lua function takes the signature first
				data, signature = 3, 2
			}
			r.Signature, flag = c.nonEmpty(signature, "signature"), 4
		}
		r.Data = c.nonEmpty(data, "receipt")
		c.spendBytes(len(r.Data))
		persist := c.OptBool(flag, true)
		all, err := c.api.Validate(c.CallContext(), &r, persist)
		c.check("error validating "+store.Title()+" receipt", err)
		c.returnValidated(all)
	}
}

// returnValidated returns the result of a validation, which has at least one purchase.
func (c Call) returnValidated(all []purchase.Purchase) {
	if all[0].Subscription {
		c.Return(Record{{"validated_subscription", c.Purchase(&all[0])}})
	} else {
		c.Return(Record{{"validated_purchases", list(all, c.Purchase)}})
	}
}

// nk.purchase_get_by_transaction_id(transactionId: string): ValidatedPurchase - Returns a recorded
// purchase, or null.
// Differs: returns no value for an unknown transaction
func purchaseGet(c Call) {
	r := purchase.ListRequest{Transaction: c.nonEmpty(1, "a transaction ID string")}
	if all := must(c, "error retrieving purchase", purchase.List, &r).Purchases; len(all) > 0 {
		c.Return(c.StoredPurchase(&all[0]))
	} else {
		c.Return(Null)
	}
}

// nk.subscription_get_by_product_id(userId: string, productId: string): ValidatedSubscription -
// Returns a player's subscription, and throws if there is none.
// Differs: a refunded subscription is not active
func subscriptionGet(c Call) {
	p, err := purchase.Client{Calls: c.api.Calls}.Subscription(c.CallContext(),
		c.id(1, "user id"), c.nonEmpty(2, "a product ID string"), c.Now().UnixMicro())
	c.check("error retrieving subscription", err)
	c.Return(c.Purchase(p))
}

// nk.purchases_list(userId?: string, limit?: number, cursor?: string): ValidatedPurchaseList -
// Lists the purchases of one player or all players, newest first.
// nk.subscriptions_list(userId?: string, limit?: number, cursor?: string): SubscriptionList - Lists
// the subscriptions of one player or all players, newest first.
func listPurchases(what string) func(Call) {
	return func(c Call) {
		page := must(c, "error retrieving "+what, purchase.List, &purchase.ListRequest{
			Subscriptions: what == "subscriptions", User: c.optionalID(1, "user ID"),
			Limit: c.limit(2, purchase.PageMax), Cursor: c.cursor(3)})
		c.returnFields(Field{"validated_" + what, list(page.Purchases, c.StoredPurchase)},
			Field{"cursor", nullIfZero(alias.OfCursor(page.Next))},
			Field{"prev_cursor", nullIfZero(alias.OfCursor(page.Previous))})
	}
}

// nk.purchase_grant(purchase: ValidatedPurchase, changeset?: {[currency: string]: number},
// writes?: StorageWriteRequest[]): boolean - Records a purchase and grants its goods atomically.
// Returns false if it was already granted, is refunded, or belongs to another player.
// Differs: Throng only: records a purchase and [grants its
// goods](../howto/purchases.md#grant-the-goods) in one transaction
func purchaseGrant(c Call) {
	granted, err := c.api.Grant(c.CallContext(), readPurchase(fields{c.table(1).Table, c, 1}),
		c.amounts(2, c.optionalTable(2)), readList(c, 3, c.optionalTable(3), "data", readObject))
	c.check("error granting purchase", err)
	c.Return(granted)
}

// readPurchase reads an element of validated_purchases.
func readPurchase(f fields) *purchase.Purchase {
	store := storeNumber(f.required("store"))
	f.expect(store >= 0, "store", "a name such as "+storeNames[0])
	environment, known := ParseEnvironment(f.required("environment"))
	f.expect(known, "environment", "SANDBOX or PRODUCTION")
	p := &purchase.Purchase{Transaction: f.required("transaction_id"), User: f.user(),
		Product: f.required("product_id"), Purchased: f.number("purchase_time", 0) * 1e6,
		Provider: f.optional("provider"), Environment: environment,
		Response: f.optional("provider_response")}
	p.SetStore(store)
	p.SetUnits(int(f.number("quantity", 1)))
	return p
}
