package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

// googleClaim is the content of a notification from Google. It is unsigned, so it counts only as
// far as Google's API confirms it.
type googleClaim struct {
	googleReceipt
	NotificationType, ProductType, RefundType int
	OrderID, SKU                              string

	message string // Pub/Sub's message ID
	at      time.Time
}

// googleMessage parses a real-time developer notification that Pub/Sub has pushed.
func (s session) googleMessage(body []byte) (*message, error) {
	var push struct {
		Message *struct{ Data, MessageID string }
	}
	var m struct {
		PackageName     string
		EventTimeMillis scalar
		Changed         *googleClaim `json:"subscriptionNotification"`
		Voided          *googleClaim `json:"voidedPurchaseNotification"`
		Bought          *googleClaim `json:"oneTimeProductNotification"`
	}
	if json.Unmarshal(body, &push) != nil || push.Message == nil {
		return nil, errNotPubSub
	}
	if json.Unmarshal(provider.Base64(push.Message.Data), &m) != nil {
		return nil, purchase.Refusal("The message's data must be JSON.")
	}
	c := cmp.Or(m.Changed, m.Voided, m.Bought)
	if c == nil { // a test, or a chargeback under review
		return nil, nil
	}
	c.PackageName, c.ProductID = m.PackageName, c.SKU
	c.message, c.at = push.Message.MessageID, time.Now()
	if at := m.EventTimeMillis.micros(); at != 0 && at < c.at.UnixMicro() {
		c.at = time.UnixMicro(at)
	}
	const subscription, purchased = 1, 1
	id, kind := c.message, cmp.Or(googleRefunds[c.RefundType].callback, purchase.Refunded)
	confirm := s.confirmRefund
	switch {
	case c == m.Changed:
		confirm, kind = s.confirmSubscription, googleEvents[c.NotificationType].callback
	case c == m.Bought && c.NotificationType != purchased:
		return nil, nil // a pending payment was cancelled
	case c == m.Bought:
		confirm = s.confirmPurchase
	case c.ProductType == subscription:
		confirm, kind, id = s.confirmSubscription, purchase.Refunded, c.OrderID
	case kind == purchase.Refunded:
		id = "" // repeated claims share one task, because each attempt uses up Google's quota
	}
	id = fmt.Sprint(c.PurchaseToken, " ", c.NotificationType, " ", id)
	return &message{id, func(ctx context.Context) (report, error) {
		if _, known := googleEvents[c.NotificationType]; c == m.Changed && !known {
			s.warnUnknown(c.NotificationType)
		}
		r, err := confirm(ctx, c, kind)
		if err == errGoogleUnknown && kind == purchase.Refunded && c != m.Bought {
			return s.confirmLateRefund(ctx, c, c == m.Changed || c.ProductType == subscription)
		} else if err == errPending {
			return report{}, nil // Google notifies again when the payment is complete
		}
		return r, err
	}}, s.checkGoogleReceipt(c.googleReceipt)
}

// confirmPurchase records nothing, because the player's receipt must still count as new.
func (s session) confirmPurchase(ctx context.Context, c *googleClaim, _ string) (report, error) {
	all, err := s.fetchGooglePurchase(ctx, c.googleReceipt)
	if err != nil || !needsAcknowledgement(&all[0]) {
		return report{}, err
	}
	r := report{pending: new(acknowledgementOf(&all[0], c.googleReceipt))}
	if s.allows(&all[0], all[0].User) {
		r.buyer = all[0].User
	}
	return r, nil
}

// confirmSubscription returns a notification for each item of a subscription. Their IDs come from
// Google's data, so that a repeated claim cannot run a callback again.
func (s session) confirmSubscription(
	ctx context.Context, c *googleClaim, kind string,
) (r report, _ error) {
	x, err := s.fetchGoogleSubscription(ctx, c.googleReceipt)
	if err != nil {
		return r, err
	}
	var refunds map[int]string
	if kind == purchase.Refunded {
		if refunds, err = s.confirmOrders(ctx, c, &x); err != nil {
			return r, err
		}
	}
	for i, item := range x.items {
		p, order := item.purchase, item.LatestSuccessfulOrderID
		n := purchase.Notification{Type: x.confirmedType(&item, kind), Age: time.Since(c.at),
			Purchase: p, Payload: p.Response, Payment: order}
		id := fmt.Sprint(order, " ", p.Product, " ", item.ExpiryTime.UnixMicro())
		switch refund, refunded := refunds[i]; {
		case refunded:
			n.Type, n.Payment, id = kind, refund, refund
			if refund == order || order == "" { // refunding an earlier period does not end it
				n.Purchase.Refunded = c.at.UnixMicro()
			}
		case n.Type == purchase.Subscribed:
			id = ""
		case n.Type == purchase.Renewed:
			if id = cmp.Or(order, id); len(x.items) == 1 {
				n.OldID = fmt.Sprintf("%s %s %s[{%s %s %v}]", c.PurchaseToken, n.Type,
					x.LatestOrderID, item.ProductID, order, item.ExpiryTime)
			}
		case n.Type == purchase.Cancelled: // a player can cancel several times in one period
			id += c.message
		}
		if n.ID = c.PurchaseToken + " " + n.Type + " " + id; item.unlisted {
			n.ID = p.Transaction + id // the same for all later tokens
		} else if len(x.LineItems) > 1 {
			n.ID += " " + p.Product // not its row, which can differ when a late duplicate arrives
		}
		r.notifications = append(r.notifications, n)
	}
	if p := &x.items[0].purchase; needsAcknowledgement(p) && x.hasItem(googleItem.active) {
		r.pending = new(acknowledgementOf(p, c.googleReceipt))
	}
	return r, nil
}

func (x *googleSubscription) hasItem(f func(googleItem) bool) bool {
	return slices.ContainsFunc(x.items, f)
}

func (i googleItem) active() bool { return i.purchase.Active(i.purchase.AsOf) }

// renewed reports whether the item's order has the suffix that Google gives to renewals.
func (i googleItem) renewed() bool { return strings.Contains(i.LatestSuccessfulOrderID, "..") }

// carriedOver reports whether a change of plan has kept the item without a payment.
func (i googleItem) carriedOver() bool {
	old := i.ItemReplacement
	return i.DeferredItemReplacement != nil || i.DeferredItemRemoval != nil ||
		old.ReplacementMode == "DEFERRED" || old.ReplacementMode == "KEEP_EXISTING" ||
		old.ProductID == i.ProductID && old.ReplacementMode == "WITHOUT_PRORATION"
}

// confirmedType returns the callback for one item, given the type that a notification claims for
// the whole subscription. It leaves refunds to confirmOrders.
func (x *googleSubscription) confirmedType(item *googleItem, kind string) string {
	active := item.active()
	deferred := len(x.items) == 1 &&
		slices.ContainsFunc(x.LineItems, func(i googleItem) bool { return i.ExpiryTime.IsZero() })
	switch {
	case kind == "", active && kind == purchase.Refunded:
		return ""
	case !active && (item.unlisted || x.hasItem(googleItem.active) ||
		kind == purchase.Expired || kind == purchase.Refunded):
		return purchase.Expired
	case kind == purchase.Subscribed && !deferred && !item.carriedOver(),
		kind == purchase.Renewed && (item.renewed() || !x.hasItem(googleItem.renewed)),
		kind == purchase.Cancelled && (!active || x.state == "CANCELED"):
		return kind
	// An item can also resume when another one, whose payment had failed, expires.
	case active && (len(x.items) > 1 || kind == purchase.Updated || kind == purchase.Subscribed):
		return purchase.Updated
	}
	return ""
}
