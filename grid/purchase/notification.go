package purchase

import (
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// The types of notification that scripts receive. The first five match Nakama's.
const (
	Subscribed = "SUBSCRIBED"
	Renewed    = "RENEWED"
	Expired    = "EXPIRED"
	Cancelled  = "CANCELLED"
	Refunded   = "REFUNDED"

	Updated           = "UPDATED" // a subscription's expiry or product changed without a payment
	RefundReversed    = "REFUND_REVERSED"
	PartiallyRefunded = "PARTIALLY_REFUNDED" // some units of a one-time purchase were refunded
)

// Notification is a store's verified report of a refund or of a change to a subscription.
type Notification struct {
	ID       string        // the same for all duplicates of the notification
	Type     string        // such as Renewed; empty if the change has no callback
	Age      time.Duration // the time since the store first sent the notification
	Purchase Purchase
	Payload  string // the store's details as JSON, for scripts
	Payment  string // the store's ID of the payment that the notification is about
	// OldID is the ID that release 0.3.0 gave a payment's notification, if it is different. That
	// release's marks are still stored, so both IDs are checked and recorded.
	OldID string `json:"-"`
}

// Key returns a UUID that is the same for all duplicates of the notification.
func (n *Notification) Key() grid.ID { return n.keyOf(n.ID) }

// keyOf includes the variant, because a notification's ID may contain only the transaction ID.
func (n *Notification) keyOf(id string) grid.ID {
	if n.Purchase.Variant != "" {
		id += n.Purchase.keySuffix()
	}
	return grid.UserID(n.Purchase.Store.String(), id)
}

// PaymentKey returns a UUID that is the same for a payment, its refunds and their reversals.
func (n *Notification) PaymentKey() grid.ID {
	return grid.UserID("payment", n.Purchase.rowKey()+" "+n.Payment)
}

// eachKey calls f with each key that marks the notification as handled, until f fails.
func (n *Notification) eachKey(f func(grid.ID) error) error {
	if err := f(n.Key()); err != nil || n.OldID == "" || n.OldID == n.ID {
		return err
	}
	return f(n.keyOf(n.OldID))
}

// Callback runs the game's code for a notification.
type Callback func(context.Context, *Notification) error

// claimTime is how long Notify waits for a player to validate the receipt of a new subscription, if
// the store does not name the player.
const claimTime = 10 * time.Minute

// Save records a store's report and returns the stored purchase. It ignores the report's user if
// there is no such player.
func (c Client) Save(ctx context.Context, report Purchase) (*Purchase, error) {
	stored, err := c.record(ctx, report)
	if fault.CodeOf(err) == fault.NotFound {
		report.User = grid.ID{}
		stored, err = c.record(ctx, report)
	}
	if err != nil {
		return nil, err
	}
	return &stored[0], nil
}

// Notify handles a notification without a queue, for example in script tests. It records
// the notification and runs the callback, which may be nil, unless the notification is a duplicate,
// is outdated or has no player. After an error, the store must send the notification again.
func (c Client) Notify(ctx context.Context, n Notification, callback Callback) error {
	p, err := c.Save(ctx, n.Purchase)
	if err != nil || callback == nil || n.Type == "" {
		return err
	}
	if n.Type == Subscribed && p.User == (grid.ID{}) && n.Age < claimTime {
		return Unavailable("no player has validated the subscription yet")
	}
	if p.User == (grid.ID{}) || n.outdatedBy(p) {
		return nil
	}
	n.describe(p)
	step := func(s Step) error {
		return n.eachKey(func(key grid.ID) error {
			_, err := call.Do(ctx, c.Calls, backend, Deliver, &DeliverRequest{key, s})
			return err
		})
	}
	if err := step(Begin); fault.CodeOf(err) == fault.AlreadyExists {
		_ = step(Done) // release the first key if only the second was marked
		return nil
	} else if err != nil {
		return err
	}
	if err := callback(ctx, &n); err != nil {
		return cmp.Or(err, step(Failed))
	}
	// If this step fails, still report success: a retry would run the callback a second time.
	_ = step(Done)
	return nil
}

// describe replaces the reported purchase with the stored one, in the form that callbacks receive.
func (n *Notification) describe(stored *Purchase) {
	n.Purchase = *stored
	n.Purchase.SeenBefore, n.Purchase.Response = stored.Response != "", n.Payload
}

// WasGranted reports whether the player had got the goods of a notification's purchase.
func (p *Purchase) WasGranted() bool { return p.SeenBefore && !p.Ungranted }

// movesMoney reports whether the notification is about a payment or a refund. The game needs those
// even if they are late, whereas the others only describe a state.
func (n *Notification) movesMoney() bool {
	return n.Type != Expired && n.Type != Cancelled && n.Type != Updated
}

// outdatedBy reports whether the stored state contradicts the notification, so that acting on the
// notification would be a mistake.
func (n *Notification) outdatedBy(stored *Purchase) bool {
	replaced := n.Purchase.Period != 0 && stored.Period > n.Purchase.Period
	switch n.Type {
	case Expired:
		return stored.Active(stored.AsOf) && (replaced || stored.Expires > n.Purchase.Expires)
	case Cancelled:
		return replaced || stored.Expires > max(n.Purchase.Expires, stored.AsOf)
	case Updated:
		return replaced || !stored.Active(stored.AsOf)
	case Refunded:
		return stored.Reversed != 0 && stored.Reversed >= n.Purchase.Refunded
	}
	return stored.Refunded != 0
}
