package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
)

// sameSeries reports whether two orders are payments for the same item. Renewals add a suffix.
func sameSeries(a, b string) bool {
	a, _, _ = strings.Cut(a, "..")
	b, _, _ = strings.Cut(b, "..")
	return a == b
}

// confirmOrders returns the refunded order of each item that a claim is about, by index.
func (s session) confirmOrders(
	ctx context.Context, c *googleClaim, x *googleSubscription,
) (map[int]string, error) {
	orders := map[int]string{}
	for i, item := range x.items {
		order := item.LatestSuccessfulOrderID
		// A revocation names no order. It is about the items that ended with it.
		revoked := !item.active() && item.ExpiryTime.After(c.at.Add(-time.Hour))
		if order != "" && (c.OrderID == "" && revoked || sameSeries(order, c.OrderID)) {
			orders[i] = cmp.Or(c.OrderID, order)
		}
	}
	if len(orders) == 0 {
		orders[0] = cmp.Or(c.OrderID, x.items[0].LatestSuccessfulOrderID)
	}
	for i, order := range orders {
		latest := x.items[i].LatestSuccessfulOrderID
		ended := x.state == "EXPIRED" || !x.items[i].active() && x.hasItem(googleItem.active)
		if !ended || latest != order && latest != "" {
			if err := s.findVoided(ctx, c, order); err != nil {
				return nil, err
			}
		}
	}
	return orders, nil
}

// confirmRefund checks that Google has refunded a one-time purchase, or some of its units.
func (s session) confirmRefund(
	ctx context.Context, c *googleClaim, kind string,
) (r report, _ error) {
	x, all, err := s.fetchGoogleProducts(ctx, c.googleReceipt)
	if err != nil {
		return r, err
	}
	if kind == purchase.PartiallyRefunded {
		return s.confirmPartialRefund(ctx, c, &x, all)
	}
	if x.PurchaseStateContext.PurchaseState != "CANCELLED" {
		err = s.findVoided(ctx, c, "")
	}
	for _, p := range all {
		p.Refunded = c.at.UnixMicro()
		r.notifications = append(r.notifications,
			purchase.Notification{ID: p.Transaction, Type: kind, Payload: p.Response, Purchase: p})
	}
	return r, err
}

// confirmPartialRefund returns a notification for each recorded product that has refunded units.
func (s session) confirmPartialRefund(
	ctx context.Context, c *googleClaim, x *googleProducts, all []purchase.Purchase,
) (r report, _ error) {
	stored, err := s.storedItems(ctx, false, c.PurchaseToken)
	if err != nil || len(stored) == 0 {
		return r, err
	}
	listed := false
	for i, p := range all {
		units := x.ProductLineItem[i].ProductOfferDetails
		if units.RefundableQuantity >= units.Quantity {
			continue
		}
		listed = true
		// Recording a purchase that is not validated yet would cost the player the other units.
		isRecorded := func(row purchase.Purchase) bool { return row.Product == p.Product }
		if !slices.ContainsFunc(stored, isRecorded) {
			continue
		}
		id := fmt.Sprint(c.PurchaseToken, " ", units.RefundableQuantity)
		if i > 0 { // earlier releases reported only the first product, with this ID
			id += " " + p.Product
		}
		r.notifications = append(r.notifications, purchase.Notification{
			ID: id, Type: purchase.PartiallyRefunded, Payload: p.Response, Purchase: p})
	}
	if !listed {
		return r, errUnlisted
	}
	return r, nil
}

// confirmLateRefund handles a refund whose token Google no longer knows, which happens 60 days
// after a subscription has ended. The stored purchase takes the place of Google's description.
func (s session) confirmLateRefund(
	ctx context.Context, c *googleClaim, subscription bool,
) (r report, _ error) {
	stored, err := s.storedItems(ctx, subscription, c.PurchaseToken)
	if err != nil || len(stored) == 0 || subscription && c.OrderID == "" {
		return r, cmp.Or(err, errGoogleUnknown)
	}
	ends := true
	if subscription {
		var x googleSubscription
		_ = json.Unmarshal([]byte(stored[0].Response), &x) // without it, blame the first row
		i := slices.IndexFunc(stored, func(p purchase.Purchase) bool {
			return slices.ContainsFunc(x.LineItems, func(item googleItem) bool {
				return item.ProductID == p.Product &&
					sameSeries(item.LatestSuccessfulOrderID, c.OrderID)
			})
		})
		stored = stored[max(i, 0):][:1]
		// A subscription that has continued with a later token stays active.
		ends = !stored[0].Active(time.Now().UnixMicro()) ||
			i >= 0 && x.StartTime.UnixMicro() == stored[0].Period
	}
	payload := encode(map[string]string{"purchaseToken": c.PurchaseToken, "orderId": c.OrderID})
	for _, p := range stored {
		n := purchase.Notification{
			ID: p.Transaction, Type: purchase.Refunded, Purchase: p, Payload: payload}
		if subscription {
			n.ID, n.Payment = c.PurchaseToken+" "+n.Type+" "+c.OrderID, c.OrderID
		}
		if ends {
			n.Purchase.Refunded = c.at.UnixMicro()
		}
		r.notifications = append(r.notifications, n)
	}
	return r, s.findVoided(ctx, c, c.OrderID)
}

// voidedList is the result of a search in an app's voided purchases.
type voidedList struct {
	app      string
	from, at time.Time // the start of the searched period, and when the search began
	entries  []voidedPurchase
}

type voidedPurchase struct{ PurchaseToken, OrderID string }

// errUnlisted is retryable, because Google's data can lag behind its notifications.
var errUnlisted = purchase.Unavailable("Google does not list the purchase as refunded.")

// findVoided searches Google's list of voided purchases for the claim's token and the optional
// order ID. Google allows an app 30 queries in 30 seconds and 6,000 a day, so the cluster sends one
// in 15 seconds after a burst of ten, and each node reuses its latest result.
func (s session) findVoided(ctx context.Context, c *googleClaim, order string) error {
	const pages = 10 // of 1,000 purchases each
	matches := func(v voidedPurchase) bool {
		return v.PurchaseToken == c.PurchaseToken && (order == "" || v.OrderID == order)
	}
	list := &voidedList{app: c.PackageName, at: time.Now()}
	query := url.Values{"type": {"1"}}      // include subscriptions
	if time.Since(c.at) < 28*24*time.Hour { // the list reaches back 30 days
		list.from = c.at.Add(-24 * time.Hour)
		query.Set("startTime", fmt.Sprint(list.from.UnixMilli()))
	}
	if last := s.voided.Load(); last != nil && last.app == list.app {
		if slices.ContainsFunc(last.entries, matches) {
			return nil
		}
		// Old claims that Google never confirms must leave the quota to new ones.
		fresh := time.Since(last.at) < min(time.Since(c.at)/100, 10*time.Minute)
		if fresh && last.from.Before(c.at) {
			return errUnlisted
		}
	}
	for range pages {
		var page struct {
			VoidedPurchases []voidedPurchase
			TokenPagination struct{ NextPageToken string }
		}
		err := s.backlog.Throttle(ctx, "the voided purchases of "+list.app, pages, 15*time.Second)
		if err == nil {
			_, err = s.callGoogle(ctx, list.app, "voidedpurchases?"+query.Encode(), "", &page)
		}
		if err != nil {
			return retryable(err)
		}
		list.entries = append(list.entries, page.VoidedPurchases...)
		next := page.TokenPagination.NextPageToken
		if query.Set("token", next); next == "" || slices.ContainsFunc(list.entries, matches) {
			break
		}
	}
	if s.voided.Store(list); !slices.ContainsFunc(list.entries, matches) {
		return errUnlisted
	}
	return nil
}
