package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for in-app purchases and subscriptions.
var (
	ListPurchases = route.New(route.Spec{Name: "purchase.list", Pattern: "GET /admin/purchases",
		Doc: "List purchases or subscriptions", Scope: route.WalletsRead}, listPurchases)
	MarkRefund = route.New(route.Spec{Name: "purchase.refund",
		Pattern: "POST /admin/purchases/refund", Doc: "Mark a purchase as refunded, or as paid",
		Scope: route.WalletsWrite, Changes: true}, markRefund)

	purchaseRoutes = route.List(ListPurchases, MarkRefund)
)

// PurchasesRequest selects purchases by player or by transaction id, or selects all of them.
type PurchasesRequest struct {
	Subscriptions bool     `json:"subscriptions,omitempty"` // instead of one-time purchases
	User          route.ID `json:"user_id,omitzero" audit:"target"`
	Transaction   string   `json:"transaction_id,omitempty"`
	route.Page
}

// Purchase is a one-time purchase or a subscription.
type Purchase struct {
	Transaction  string    `json:"transaction_id"`
	User         route.ID  `json:"user_id,omitzero"` // omitted if the buyer is unknown or deleted
	Username     string    `json:"username,omitempty"`
	Product      string    `json:"product_id"`
	Store        string    `json:"store"`
	Environment  string    `json:"environment"`
	Status       string    `json:"status"` // "paid", "active", "expired" or "refunded"
	Purchased    time.Time `json:"purchased,omitzero"`
	Expires      time.Time `json:"expires,omitzero"`
	Refunded     time.Time `json:"refunded,omitzero"`
	Response     string    `json:"response"`     // the store's reply to the validation
	Notification string    `json:"notification"` // the store's latest notification
}

// PurchaseList is a page of purchases, newest first.
type PurchaseList struct {
	Purchases []Purchase `json:"purchases"`
	Cursor    string     `json:"cursor,omitempty"`
}

func listPurchases(c *route.Call, q *PurchasesRequest) (PurchaseList, error) {
	cursor, err := decodeCursor(q.Cursor)
	if err != nil {
		return PurchaseList{}, err
	}
	page, err := route.Do(c, purchase.List, &purchase.ListRequest{Subscriptions: q.Subscriptions,
		User: grid.ID(q.User), Transaction: q.Transaction, Limit: q.Limit, Cursor: cursor})
	if err != nil {
		return PurchaseList{}, err
	}
	names, err := usernames(c,
		convert(page.Purchases, func(p purchase.Purchase) grid.ID { return p.User }))
	return PurchaseList{convert(page.Purchases, func(p purchase.Purchase) Purchase {
		return Purchase{Transaction: p.Transaction, User: route.ID(p.User), Username: names[p.User],
			Product: p.Product, Store: p.StoreTitle(), Environment: p.Environment.String(),
			Status: purchaseStatus(&p), Purchased: timeOf(p.Purchased), Expires: timeOf(p.Expires),
			Refunded: timeOf(p.Refunded), Response: p.Response, Notification: p.Notification}
	}), encodeCursor(page.Next)}, err
}

func purchaseStatus(p *purchase.Purchase) string {
	switch {
	case p.Refunded != 0:
		return "refunded"
	case !p.Subscription:
		return "paid"
	case p.Active(time.Now().UnixMicro()):
		return "active"
	}
	return "expired"
}

// RefundRequest corrects the record of a purchase. It neither contacts the store nor runs scripts.
type RefundRequest struct {
	Subscription bool   `json:"subscription,omitempty" audit:"detail"`
	Transaction  string `json:"transaction_id" audit:"target"`
	Refunded     bool   `json:"refunded" audit:"detail"`
	// Store is the purchase's store, as it is listed. It is needed if several have the same id.
	Store string `json:"store,omitempty" audit:"detail"`
	// Environment is as it is listed. It is needed if a test order has the id of a real one.
	Environment string `json:"environment,omitempty" audit:"detail"`
	// Product is needed if the order has several products.
	Product *string `json:"product_id,omitempty"`
}

func (q *RefundRequest) selects(p *purchase.Purchase) bool {
	switch {
	case q.Store != "" && q.Store != p.StoreTitle():
		return false
	case q.Environment != "" && q.Environment != p.Environment.String():
		return false
	}
	return q.Product == nil || *q.Product == p.Product
}

// findPurchase returns the only purchase that the request selects.
func findPurchase(c *route.Call, q *RefundRequest) (*purchase.Purchase, error) {
	if q.Transaction == "" { // the list would have all purchases
		return nil, fault.New(fault.InvalidArgument, "name the purchase's transaction id")
	}
	var found []purchase.Purchase
	list := purchase.ListRequest{Subscriptions: q.Subscription, Transaction: q.Transaction}
	for {
		page, err := route.Do(c, purchase.List, &list)
		if err != nil {
			return nil, err
		}
		for _, p := range page.Purchases {
			if q.selects(&p) {
				found = append(found, p)
			}
		}
		if page.Next == nil {
			break
		}
		list.Cursor = page.Next
	}
	switch len(found) {
	case 0:
		return nil, fault.New(fault.NotFound, "no purchase has this transaction id")
	case 1:
		return &found[0], nil
	}
	return nil, fault.New(fault.InvalidArgument,
		"several purchases have this transaction id: name the store, environment and product")
}

func markRefund(c *route.Call, q *RefundRequest) (done route.Empty, _ error) {
	p, err := findPurchase(c, q)
	if err != nil {
		return done, err
	}
	c.Detail("user_id", route.ID(p.User))
	c.Detail("product", p.Product)
	_, _ = affected(c, route.ID(p.User)) // only names the buyer, who may be unknown or deleted
	switch {
	case q.Refunded == (p.Refunded != 0):
		c.Unchanged(true)
		return done, nil
	case q.Refunded: // a refund counts only if it is later than the last reversal
		p.Refunded = max(time.Now().UnixMicro(), p.Reversed+1)
	default:
		p.Reversed, p.Refunded = p.Refunded, 0
	}
	_, err = route.Do(c, purchase.Record,
		&purchase.RecordRequest{Purchases: []purchase.Purchase{*p}})
	return done, err
}
