package nakama

import (
	"cmp"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
)

var subscriptionMethods = []Method{
	{Name: "ValidateSubscriptionApple", Route: "POST /v2/iap/subscription/apple", Body: "*",
		Handler: validateSubscription(purchase.Apple)},
	{Name: "ValidateSubscriptionGoogle", Route: "POST /v2/iap/subscription/google", Body: "*",
		Handler: validateSubscription(purchase.Google)},
	{Name: "ListSubscriptions", Route: "POST /v2/iap/subscription", Body: "*",
		Handler: Handle(listSubscriptions)},
	{Name: "GetSubscription", Route: "GET /v2/iap/subscription/{product_id}",
		Handler: Handle(getSubscription)},
}

// ValidatedSubscription is a subscription that its store has confirmed.
type ValidatedSubscription struct {
	UserID                string    `json:"user_id,omitempty" pb:"1"`
	ProductID             string    `json:"product_id,omitempty" pb:"2"`
	OriginalTransactionID string    `json:"original_transaction_id" pb:"3"`
	Store                 int       `json:"store,omitempty" pb:"4"`
	PurchaseTime          time.Time `json:"purchase_time" pb:"5"`
	CreateTime            time.Time `json:"create_time,omitzero" pb:"6"`
	UpdateTime            time.Time `json:"update_time,omitzero" pb:"7"`
	Environment           int       `json:"environment,omitempty" pb:"8"`
	ExpiryTime            time.Time `json:"expiry_time" pb:"9"`
	RefundTime            time.Time `json:"refund_time,omitzero" pb:"10"`
	ProviderResponse      string    `json:"provider_response,omitempty" pb:"11"`
	ProviderNotification  string    `json:"provider_notification,omitempty" pb:"12"`
	Active                bool      `json:"active,omitempty" pb:"13"`
	Provider              string    `json:"provider,omitempty" pb:"14"`
}

// NewValidatedSubscription converts a subscription. now is the current time in Unix microseconds.
func NewValidatedSubscription(p *purchase.Purchase, now int64) ValidatedSubscription {
	// Nakama returns a stored subscription's messages as JSON inside a JSON string. Imported
	// messages already have Nakama's form.
	quoted := func(message string) string {
		if p.Created == 0 || p.AsOf == 0 || strings.HasPrefix(message, `"`) {
			return message
		}
		return string(quoteJSON(cmp.Or(message, "{}")))
	}
	return ValidatedSubscription{alias.IDText(p.User), p.Product, p.Transaction, p.StoreNumber(),
		exactTime(p.Purchased), timeIfSet(p.Created), timeIfSet(p.Updated), int(p.Environment),
		exactTime(p.Expires), timeIfSet(p.Refunded), quoted(p.Response), quoted(p.Notification),
		p.Active(now), p.Provider}
}

type subscriptionReply struct {
	Subscription ValidatedSubscription `json:"validated_subscription" pb:"1"`
}

func validateSubscription(store purchase.Store) Handler {
	return Handle(func(c *Call, q *receiptRequest) (out subscriptionReply, err error) {
		all, err := c.purchases().Validate(c.Context(), &purchase.Receipt{Store: store,
			Subscription: true, User: c.Caller.User, Data: q.Receipt}, valueOr(q.Persist, true))
		if err == nil {
			out.Subscription = NewValidatedSubscription(&all[0], c.WallClock().UnixMicro())
		}
		return out, err
	})
}

type subscriptionList struct {
	Subscriptions []ValidatedSubscription `json:"validated_subscriptions,omitempty" pb:"1"`
	Cursor        string                  `json:"cursor,omitempty" pb:"2"`
	PrevCursor    string                  `json:"prev_cursor,omitempty" pb:"3"`
}

func listSubscriptions(c *Call, q *pagination) (out subscriptionList, err error) {
	r := &purchase.ListRequest{Subscriptions: true, User: c.Caller.User}
	if r.Limit, r.Cursor, err = q.parse(purchase.PageMax, purchase.PageMax); err != nil {
		return out, err
	}
	page, err := c.purchases().List(c.Context(), r)
	all := convertAll(page.Purchases, func(p *purchase.Purchase) ValidatedSubscription {
		s := NewValidatedSubscription(p, c.WallClock().UnixMicro())
		s.RefundTime = exactTime(p.Refunded) // Nakama's lists show 1970 for "not refunded"
		return s
	})
	return subscriptionList{all, alias.OfCursor(page.Next), alias.OfCursor(page.Previous)}, err
}

type getSubscriptionRequest struct {
	ProductID string `json:"product_id" pb:"1"`
}

func getSubscription(c *Call, q *getSubscriptionRequest) (out ValidatedSubscription, err error) {
	now := c.WallClock().UnixMicro()
	p, err := c.purchases().Subscription(c.Context(), c.Caller.User, q.ProductID, now)
	if err != nil {
		return out, err
	}
	if p.AsOf == 0 {
		// Nakama ignores refunds in this call. An imported subscription keeps that answer until the
		// store reports on it again, so that a migration takes nothing away from a player.
		p.Refunded = 0
	}
	return NewValidatedSubscription(p, now), nil
}
