//go:build nakama149

package golang

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
)

func (i *initializer) RegisterIAPProvider(provider runtime.IAPProvider) error {
	if provider == nil {
		return errors.New("the purchase provider is nil")
	}
	p := purchase.Provider{Name: provider.Name(), Code: provider.Code(),
		Endpoint: provider.NotificationEndpointId()}
	err := i.change(func(r *registered) (err error) {
		r.purchaseProviders, err = r.purchaseProviders.With(p)
		return err
	})
	if err != nil {
		return err
	}
	return cmp.Or(
		registerValidation(i, nk.ValidatePurchase, p.Name, provider.ValidatePurchase, oneTimeOf),
		registerValidation(i, nk.ValidateSubscription, p.Name, provider.ValidateSubscription,
			renewingOf),
		i.register(nk.HandleNotification, p.Name, provider.HandleNotification,
			func(c *call) (any, error) { return nil, handleStoreMessage(c, provider) }))
}

var errNilResult = errors.New("a purchase provider has returned a nil element")

func registerValidation[P any](
	i *initializer, mode, name string,
	fn func(Context, Logger, *sql.DB, Nakama, map[string]any, map[string]any) ([]*P, error),
	convert func(*P) purchase.Purchase,
) error {
	return i.register(mode, name, fn, func(c *call) (any, error) {
		v := c.Args[0].(*callback.Validation)
		all, err := fn(c.ctx, c.log, c.db, c.nk, v.Receipt.Payload, v.Receipt.Overrides)
		if err != nil {
			return nil, err
		}
		for _, p := range all {
			if p == nil {
				return nil, errNilResult
			}
			v.Purchases = append(v.Purchases, convert(p))
		}
		return nil, nil
	})
}

func handleStoreMessage(c *call, provider runtime.IAPProvider) error {
	d := c.Args[0].(*callback.Delivery)
	m := d.Message
	all, err := provider.HandleNotification(c.ctx, c.log, c.db, c.nk, m.Body, m.Header, m.Query)
	if err != nil {
		return err
	}
	for _, update := range all {
		n, err := storeNotificationOf(update)
		if err != nil {
			return err
		}
		d.Notifications = append(d.Notifications, n)
	}
	return nil
}

func storeNotificationOf(u *runtime.IAPProviderNotification) (n purchase.Notification, _ error) {
	switch {
	case u == nil:
		return n, errNilResult
	case (u.Purchase == nil) == (u.Subscription == nil):
		return n, errors.New("a notification needs either a Purchase or a Subscription")
	case u.Purchase != nil:
		n.Purchase = oneTimeOf(u.Purchase)
	default:
		n.Purchase = renewingOf(u.Subscription)
	}
	for name, kind := range notificationTypes {
		if kind == u.Type {
			n.Type = name
		}
	}
	if n.Type == "" && u.Type != 0 {
		return n, fmt.Errorf("unknown notification type %d", u.Type)
	}
	if id, err := grid.ParseID(u.UserId); err == nil { // the recorded owner is enough for a refund
		n.Purchase.User = id
	}
	return n, nil
}

func oneTimeOf(p *runtime.IAPProviderPurchase) purchase.Purchase {
	return purchase.Purchase{Transaction: p.TransactionId, Product: p.ProductId,
		Purchased: purchaseMicros(p.PurchaseTime), Refunded: purchaseMicros(p.RefundTime),
		Environment: storeEnvironment(p.Environment), Response: p.RawResponse}
}

func renewingOf(p *runtime.IAPProviderSubscription) purchase.Purchase {
	return purchase.Purchase{Subscription: true, Transaction: p.OriginalTransactionId,
		Product: p.ProductId, Purchased: purchaseMicros(p.PurchaseTime),
		Expires: purchaseMicros(p.ExpiryTime), Refunded: purchaseMicros(p.RefundTime),
		Environment: storeEnvironment(p.Environment), Response: p.RawResponse}
}

// purchaseMicros returns Unix microseconds, or 0 for the zero time.
func purchaseMicros(t time.Time) int64 { return max(t.UnixMicro(), 0) }

func storeEnvironment(e api.StoreEnvironment) purchase.Environment {
	environment, _ := nk.ParseEnvironment(e.String()) // any other number becomes Unknown
	return environment
}

// providerNotified is a function that receives a provider's notification about a purchase P.
type providerNotified[P any] = func(
	Context, Logger, *sql.DB, Nakama, string, runtime.NotificationType, *P, string) error

func registerProviderNotified[P any](
	i *initializer, mode string, fn providerNotified[P], convert func(*purchase.Purchase) *P,
) error {
	return i.register(mode, "", fn, func(c *call) (any, error) {
		n := c.Args[0].(*purchase.Notification)
		return nil, fn(c.ctx, c.log, c.db, c.nk, n.Purchase.Provider, notificationTypes[n.Type],
			convert(&n.Purchase), n.Payload)
	})
}

func (i *initializer) RegisterIAPPurchaseNotification(
	fn providerNotified[api.ValidatedPurchase],
) error {
	mode := nk.NotificationMode(purchase.Custom, false)
	return registerProviderNotified(i, mode, fn, gonk.Purchase)
}

func (i *initializer) RegisterIAPSubscriptionNotification(
	fn providerNotified[api.ValidatedSubscription],
) error {
	mode := nk.NotificationMode(purchase.Custom, true)
	return registerProviderNotified(i, mode, fn, subscription)
}
