package nk

import (
	"cmp"
	"context"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/wallet"
)

// googleKey replaces the configured credentials for Google Play.
type googleKey = struct{ ClientEmail, PrivateKey string }

func (c *call) validate(r purchase.Receipt, userID, data string, persist bool) []purchase.Purchase {
	expect(data != "", "receipt cannot be empty string")
	r.User, r.Data = idOf(userID, "user"), data
	return ok(c.api.Validate(c.ctx, &r, persist))
}

func appleReceipt(secret []string, subscription bool) purchase.Receipt {
	r := purchase.Receipt{Store: purchase.Apple, Subscription: subscription}
	r.Credentials.Secret = cmp.Or(secret...)
	return r
}

func googleReceipt(keys []googleKey, subscription bool) purchase.Receipt {
	r, key := purchase.Receipt{Store: purchase.Google, Subscription: subscription}, cmp.Or(keys...)
	r.Credentials.Email, r.Credentials.Secret = key.ClientEmail, key.PrivateKey
	return r
}

type validated = *api.ValidatePurchaseResponse

func (c *call) buy(r purchase.Receipt, user, data string, persist bool) validated {
	all := each(c.validate(r, user, data, persist), Purchase)
	return &api.ValidatePurchaseResponse{ValidatedPurchases: all}
}

func (c *call) purchaseValidateApple(user, data string, persist bool, secret []string) validated {
	return c.buy(appleReceipt(secret, false), user, data, persist)
}

func (c *call) purchaseValidateGoogle(user, data string, persist bool, keys []googleKey) validated {
	return c.buy(googleReceipt(keys, false), user, data, persist)
}

func (c *call) purchaseValidateHuawei(user, signature, data string, persist bool) validated {
	return c.buy(purchase.Receipt{Store: purchase.Huawei, Signature: signature}, user, data,
		persist)
}

func (c *call) purchaseValidateFacebookInstant(user, data string, persist bool) validated {
	return c.buy(purchase.Receipt{Store: purchase.FacebookInstant}, user, data, persist)
}

func (c *call) purchaseValidateSamsung(user, data string, persist bool) validated {
	return c.buy(purchase.Receipt{Store: purchase.Samsung}, user, data, persist)
}

func (c *call) subscription(p *purchase.Purchase) *api.ValidatedSubscription {
	return Subscription(p, c.Host.Now())
}

func (c *call) subscriptionValidateApple(
	user, data string, persist bool, secret []string,
) *api.ValidateSubscriptionResponse {
	p := &c.validate(appleReceipt(secret, true), user, data, persist)[0]
	return &api.ValidateSubscriptionResponse{ValidatedSubscription: c.subscription(p)}
}

func (c *call) subscriptionValidateGoogle(
	user, data string, persist bool, keys []googleKey,
) *api.ValidateSubscriptionResponse {
	p := &c.validate(googleReceipt(keys, true), user, data, persist)[0]
	return &api.ValidateSubscriptionResponse{ValidatedSubscription: c.subscription(p)}
}

func (c *call) listPurchases(subs bool, user string, limit int, cursor string) purchase.ListReply {
	return do(c, purchase.List, &purchase.ListRequest{Subscriptions: subs,
		User: optionalID(user, "user"), Limit: between("limit", limit, 1, purchase.PageMax),
		Cursor: cursorOf(cursor, errCursor)})
}

func (c *call) purchasesList(user string, limit int, cursor string) *api.PurchaseList {
	page := c.listPurchases(false, user, limit, cursor)
	return &api.PurchaseList{ValidatedPurchases: each(page.Purchases, Purchase),
		Cursor: alias.OfCursor(page.Next), PrevCursor: alias.OfCursor(page.Previous)}
}

func (c *call) subscriptionsList(user string, limit int, cursor string) *api.SubscriptionList {
	page := c.listPurchases(true, user, limit, cursor)
	return &api.SubscriptionList{ValidatedSubscriptions: each(page.Purchases, c.subscription),
		Cursor: alias.OfCursor(page.Next), PrevCursor: alias.OfCursor(page.Previous)}
}

func (c *call) purchaseGetByTransactionId(id string) *api.ValidatedPurchase {
	expect(id != "", "expects a transaction id string.")
	if all := do(c, purchase.List, &purchase.ListRequest{Transaction: id}).Purchases; len(all) > 0 {
		return Purchase(&all[0])
	}
	return nil
}

func (c *call) subscriptionGetByProductId(user, product string) *api.ValidatedSubscription {
	expect(product != "", "expects a product id string.")
	client, now := purchase.Client{Calls: c.api.Calls}, c.Host.Now().UnixMicro()
	return c.subscription(ok(client.Subscription(c.ctx, idOf(user, "user"), product, now)))
}

// These unknown fields of api.ValidatedPurchase carry what Nakama's message cannot.
const (
	quantityField  = 1000
	ungrantedField = 1001
)

func addUnknownField(v *api.ValidatedPurchase, number protowire.Number, value uint64) {
	fields := protowire.AppendTag(v.ProtoReflect().GetUnknown(), number, protowire.VarintType)
	v.ProtoReflect().SetUnknown(protowire.AppendVarint(fields, value))
}

// unknownField returns the value from addUnknownField, or 0.
func unknownField(v *api.ValidatedPurchase, wanted protowire.Number) uint64 {
	for fields := v.ProtoReflect().GetUnknown(); len(fields) > 0; {
		number, _, size := protowire.ConsumeField(fields)
		if size < 0 {
			break
		}
		if number == wanted {
			value, _ := protowire.ConsumeVarint(fields[protowire.SizeTag(number):])
			return value
		}
		fields = fields[size:]
	}
	return 0
}

// Purchase converts a one-time purchase.
func Purchase(p *purchase.Purchase) *api.ValidatedPurchase {
	v := purchaseFields(p)
	if units := p.Units(); units > 1 {
		addUnknownField(v, quantityField, uint64(units))
	}
	if p.SeenBefore && p.Ungranted {
		addUnknownField(v, ungrantedField, 1)
	}
	return v
}

// PurchaseQuantity returns how many units of its product a purchase has. Nakama does not have this
// method.
func (m *Module) PurchaseQuantity(v *api.ValidatedPurchase) int64 {
	return max(1, int64(unknownField(v, quantityField)))
}

// PurchaseGranted reports whether PurchaseGrant had given the goods of a notification's purchase.
// Nakama does not have this method.
func (m *Module) PurchaseGranted(v *api.ValidatedPurchase) bool {
	return v.GetSeenBefore() && unknownField(v, ungrantedField) == 0
}

// PurchaseGrant records a validated purchase, changes its user's wallet and writes objects, all in
// one transaction. It returns false if the purchase was already granted, is refunded, or belongs to
// another player. Nakama does not have this method.
func (m *Module) PurchaseGrant(
	ctx context.Context, v *api.ValidatedPurchase, changeset map[string]int64,
	writes []*runtime.StorageWrite,
) (granted bool, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	expect(v != nil, "expects a validated purchase")
	p := purchase.Purchase{Transaction: v.TransactionId, User: idOf(v.UserId, "user"),
		Product: v.ProductId, Purchased: v.GetPurchaseTime().GetSeconds() * 1e6,
		Environment: purchase.Environment(v.Environment), Response: v.ProviderResponse}
	p.SetStore(int(v.Store))
	p.SetUnits(int(m.PurchaseQuantity(v)))
	if named, has := any(v).(interface{ GetProvider() string }); has { // since nakama-common 1.49
		p.Provider = named.GetProvider()
	}
	granted, err = c.api.Grant(c.ctx, &p, changeset, objectsOf(writes))
	check(c.explainOverdraft(err, []wallet.Change{{User: p.User, Amounts: changeset}}))
	return granted, nil
}
