package golang

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/nk"
)

// notificationTypes holds the types that Nakama has. A Go module gets no other notification,
// because runtime.NotificationType cannot name it.
var notificationTypes = map[string]runtime.NotificationType{
	purchase.Subscribed: runtime.IAPNotificationSubscribed,
	purchase.Renewed:    runtime.IAPNotificationRenewed,
	purchase.Expired:    runtime.IAPNotificationExpired,
	purchase.Cancelled:  runtime.IAPNotificationCancelled,
	purchase.Refunded:   runtime.IAPNotificationRefunded,
}

// notified is a function that receives a purchase P with the store's details D.
type notified[P, D any] = func(
	Context, Logger, *sql.DB, Nakama, runtime.NotificationType, *P, *D) error

func registerNotified[P, D any](
	i *initializer, mode string, fn notified[P, D], convert func(*purchase.Purchase) *P,
) error {
	return i.register(mode, "", fn, func(c *call) (any, error) {
		n, details := c.Args[0].(*purchase.Notification), new(D)
		kind, known := notificationTypes[n.Type]
		if !known {
			c.log.Info("a store's notification of the type %s is not passed to Go modules", n.Type)
			return nil, nil
		}
		// Go on after an error: a field of an unexpected type must not hide a refund.
		if err := json.Unmarshal([]byte(cmp.Or(n.Payload, "{}")), details); err != nil {
			c.log.Warn("the details of a store's notification are incomplete: %v", err)
		}
		return nil, fn(c.ctx, c.log, c.db, c.nk, kind, convert(&n.Purchase), details)
	})
}

func subscription(p *purchase.Purchase) *api.ValidatedSubscription {
	return gonk.Subscription(p, time.Now())
}

func (i *initializer) RegisterPurchaseNotificationApple(
	fn notified[api.ValidatedPurchase, runtime.AppleNotificationData],
) error {
	return registerNotified(i, nk.NotificationMode(purchase.Apple, false), fn, gonk.Purchase)
}

func (i *initializer) RegisterSubscriptionNotificationApple(
	fn notified[api.ValidatedSubscription, runtime.AppleNotificationData],
) error {
	return registerNotified(i, nk.NotificationMode(purchase.Apple, true), fn, subscription)
}

func (i *initializer) RegisterPurchaseNotificationGoogle(
	fn notified[api.ValidatedPurchase, runtime.PurchaseV2GoogleResponse],
) error {
	return registerNotified(i, nk.NotificationMode(purchase.Google, false), fn, gonk.Purchase)
}

func (i *initializer) RegisterSubscriptionNotificationGoogle(
	fn notified[api.ValidatedSubscription, runtime.SubscriptionV2GoogleResponse],
) error {
	return registerNotified(i, nk.NotificationMode(purchase.Google, true), fn, subscription)
}
