package harness

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/nk"
)

// appStores stands in for the app stores during a test. A receipt is its transaction ID.
type appStores struct {
	providers func() purchase.Providers // the game's own stores, which run as on a server

	mu   sync.Mutex
	sold []sale
}

type sale struct {
	purchase.Purchase
	period int64 // the length of a subscription's period, in microseconds
}

// find returns the purchase with the given receipt, or nil. The caller must hold s.mu.
func (s *appStores) find(receipt string) *sale {
	for i := range s.sold {
		if s.sold[i].Transaction == receipt {
			return &s.sold[i]
		}
	}
	return nil
}

// Verify implements purchase.Stores.
func (s *appStores) Verify(ctx context.Context, r *purchase.Receipt) ([]purchase.Purchase, error) {
	if r.Store == purchase.Custom {
		return s.providers().Verify(ctx, r)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.find(r.Data)
	if p == nil || p.Store != r.Store || p.Subscription != r.Subscription {
		return nil, purchase.Refusal("Use test.receipt to make one for this store and function.")
	}
	return []purchase.Purchase{p.Purchase}, nil
}

// Acknowledge implements purchase.Stores.
func (*appStores) Acknowledge(context.Context, *purchase.Purchase, *purchase.Receipt) {}

// receipt implements test.receipt(store, product, seconds). A duration makes it a subscription.
func (w *World) receipt(c nk.Call) {
	store := slices.Index(purchase.StoreNames[:], c.CheckString(1))
	if store < 0 {
		c.ArgError(1, "expects one of "+strings.Join(purchase.StoreNames[:], ", "))
	}
	now := w.clock.Micros()
	p := purchase.Purchase{Store: purchase.Store(store), Product: c.CheckString(2),
		Environment: purchase.Production, Purchased: now, Period: now, Response: "{}"}
	if seconds := c.OptInt64(3, 0); seconds > 0 {
		p.Subscription, p.Expires = true, now+seconds*1e6
	}
	w.stores.mu.Lock()
	defer w.stores.mu.Unlock()
	p.Transaction = "receipt-" + strconv.Itoa(len(w.stores.sold)+1)
	w.stores.sold = append(w.stores.sold, sale{p, p.Expires - now})
	c.ReturnString(p.Transaction)
}

// notify implements test.notify(receipt, type), which sends a store's notification.
func (w *World) notify(c nk.Call) {
	n := w.stores.change(c, w.clock.Micros())
	callback := w.Runtime.PurchaseCallback(n.Purchase.Store, n.Purchase.Subscription)
	wait(c, func(ctx context.Context) error {
		return purchase.Client{Calls: w.calls}.Notify(ctx, n, callback)
	})
}

// change applies the arguments of test.notify to a purchase, and returns the notification.
func (s *appStores) change(c nk.Call, now int64) purchase.Notification {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, kind := s.find(c.CheckString(1)), c.CheckString(2)
	switch {
	case p == nil:
		c.ArgError(1, "expects a result of test.receipt")
	case kind == purchase.Refunded:
		p.Refunded = now
	case kind == purchase.RefundReversed:
		p.Refunded, p.Reversed = 0, now
	case !p.Subscription && kind != purchase.PartiallyRefunded:
		c.ArgError(2, "expects REFUNDED, PARTIALLY_REFUNDED or REFUND_REVERSED")
	case !p.Subscription:
	case kind == purchase.Renewed:
		p.Period = max(p.Expires, now, p.Period+1)
		p.Expires, p.Refunded = p.Period+p.period, 0
	case kind == purchase.Expired:
		p.Expires = min(p.Expires, now)
	case kind != purchase.Subscribed && kind != purchase.Cancelled && kind != purchase.Updated:
		c.ArgError(2,
			"expects SUBSCRIBED, RENEWED, UPDATED, EXPIRED, CANCELLED, REFUNDED or REFUND_REVERSED")
	}
	n := purchase.Notification{ID: p.Transaction + kind + strconv.FormatInt(p.Expires, 10),
		Type: kind, Purchase: p.Purchase, Payload: "{}", Payment: strconv.FormatInt(p.Period, 10)}
	n.Purchase.Response, n.Purchase.Notification = "", "{}"
	return n
}
