package purchase

import (
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// The types of notification that scripts receive. The names match Nakama's.
const (
	Subscribed = "SUBSCRIBED"
	Renewed    = "RENEWED"
	Expired    = "EXPIRED"
	Cancelled  = "CANCELLED"
	Refunded   = "REFUNDED"
)

// Notification is a store's verified report of a refund or of a change to a subscription.
type Notification struct {
	ID       string        // the same for all duplicates of the notification
	Type     string        // such as Renewed; empty if the change has no callback
	Age      time.Duration // the time since the store first sent the notification
	Purchase Purchase
	Payload  string // the store's details as JSON, for scripts
}

// Callback runs the game's code for a notification.
type Callback func(context.Context, *Notification) error

// claimTime is how long the notification of a new subscription waits for a player to validate the
// receipt, if the store does not name the player.
const claimTime = 10 * time.Minute

// Notify records a notification. Unless the notification is a duplicate, is outdated or has no
// player, Notify then passes it to the callback, with the stored state of its purchase. The
// callback may be nil. After an error, the store must send the notification again.
func (c Client) Notify(ctx context.Context, n Notification, callback Callback) error {
	stored, err := c.record(ctx, n.Purchase)
	if fault.CodeOf(err) == fault.NotFound { // the store's account ID does not belong to a player
		n.Purchase.User = grid.ID{}
		stored, err = c.record(ctx, n.Purchase)
	}
	if err != nil || callback == nil || n.Type == "" {
		return err
	}
	p := stored[0]
	if n.Type == Subscribed && p.unclaimed() && n.Age < claimTime {
		return Unavailable("no player has validated the subscription yet")
	}
	if p.User == (grid.ID{}) || n.outdatedBy(&p) {
		return nil
	}
	p.SeenBefore, p.Response = p.Response != "", n.Payload
	n.Purchase = p
	step := func(s Step) error {
		_, err := call.Do(ctx, c.Calls, backend, Deliver,
			&DeliverRequest{grid.UserID(p.Store.String(), n.ID), s})
		return err
	}
	if err := step(Begin); fault.CodeOf(err) == fault.AlreadyExists {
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

// outdatedBy reports whether the stored state contradicts the notification, so that acting on the
// notification would be a mistake.
func (n *Notification) outdatedBy(stored *Purchase) bool {
	switch n.Type {
	case Expired, Cancelled:
		return stored.Expires > n.Purchase.Expires
	case Refunded:
		return stored.Reversed != 0 && stored.Reversed >= n.Purchase.Refunded
	}
	return stored.Refunded != 0
}
