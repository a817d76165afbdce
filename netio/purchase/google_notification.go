package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

// googleTypes maps the type of a subscription notification to the type that scripts receive. Other
// notifications only update the stored subscription.
var googleTypes = map[int]string{1: purchase.Renewed, 2: purchase.Renewed, 3: purchase.Cancelled,
	4: purchase.Subscribed, 12: purchase.Refunded, 13: purchase.Expired}

// googleClaim is the content of a notification from Google. It is unsigned, so it counts only as
// far as Google's API confirms it.
type googleClaim struct {
	googleReceipt
	NotificationType, ProductType, RefundType int
	OrderID                                   string

	message string // Pub/Sub's message ID
	at      time.Time
}

// googleNotification verifies a real-time developer notification that Pub/Sub has pushed. It
// returns nil for a notification that changes nothing.
func (s session) googleNotification(
	ctx context.Context, body []byte,
) (n *purchase.Notification, err error) {
	var push struct {
		Message struct{ Data, MessageID string }
	}
	var m struct {
		PackageName     string
		EventTimeMillis scalar
		Changed         *googleClaim `json:"subscriptionNotification"`
		Voided          *googleClaim `json:"voidedPurchaseNotification"`
	}
	if json.Unmarshal(body, &push) != nil ||
		json.Unmarshal(provider.Base64(push.Message.Data), &m) != nil {
		return nil, purchase.Refusal("It must be a Pub/Sub message with JSON data.")
	}
	const subscription, partialRefund = 1, 2
	c := cmp.Or(m.Changed, m.Voided)
	if c == nil || c.RefundType == partialRefund {
		return nil, nil
	}
	c.PackageName, c.message, c.at = m.PackageName, push.Message.MessageID, time.Now()
	if at := m.EventTimeMillis.micros(); at != 0 && at < c.at.UnixMicro() {
		c.at = time.UnixMicro(at)
	}
	switch err = s.checkGoogleReceipt(c.googleReceipt); {
	case err != nil:
	case m.Changed != nil:
		n, err = s.confirmSubscription(ctx, c, googleTypes[c.NotificationType])
	case c.ProductType == subscription:
		n, err = s.confirmSubscription(ctx, c, purchase.Refunded)
	default:
		n, err = s.confirmRefund(ctx, c)
	}
	if err == errPending {
		return nil, nil
	}
	return n, err
}

func (s session) confirmSubscription(
	ctx context.Context, c *googleClaim, kind string,
) (*purchase.Notification, error) {
	x, err := s.fetchGoogleSubscription(ctx, c.googleReceipt)
	if err != nil {
		return nil, err
	}
	n := &purchase.Notification{Type: kind, Age: time.Since(c.at), Purchase: x.purchase,
		Payload: x.purchase.Response}
	// Derive the ID from Google's data, so that a repeated claim cannot run a callback again.
	confirmed, id := x.purchase.Active(x.purchase.AsOf), fmt.Sprint(x.LatestOrderID, x.LineItems)
	switch kind {
	case purchase.Subscribed:
		id = ""
	case purchase.Expired:
		confirmed = !confirmed
	case purchase.Cancelled: // a player can cancel several times in one period
		confirmed, id = !confirmed || x.state == "CANCELED", id+c.message
	case purchase.Refunded:
		confirmed, id = true, cmp.Or(c.OrderID, x.LatestOrderID)
		current := id == x.LatestOrderID || x.LatestOrderID == ""
		if !current || x.state != "EXPIRED" {
			err = s.findVoided(ctx, c, id)
		}
		if current { // refunding an earlier period does not end the subscription
			n.Purchase.Refunded = c.at.UnixMicro()
		}
	}
	if n.ID = c.PurchaseToken + " " + kind + " " + id; !confirmed {
		n.Type = ""
	}
	return n, err
}

// confirmRefund checks that Google has voided a one-time purchase.
func (s session) confirmRefund(
	ctx context.Context, c *googleClaim,
) (*purchase.Notification, error) {
	var x struct {
		googleAccount
		ProductLineItem        []struct{ ProductID string }
		PurchaseStateContext   struct{ PurchaseState string }
		TestPurchaseContext    *struct{}
		PurchaseCompletionTime time.Time
	}
	text, err := s.callGoogle(ctx, c.PackageName, "productsv2/tokens/"+c.PurchaseToken, "", &x)
	if err != nil || len(x.ProductLineItem) == 0 {
		return nil, cmp.Or(err, s.malformed())
	}
	if x.PurchaseStateContext.PurchaseState != "CANCELLED" {
		err = s.findVoided(ctx, c, "")
	}
	return &purchase.Notification{ID: c.PurchaseToken, Type: purchase.Refunded, Payload: text,
		Purchase: purchase.Purchase{Store: purchase.Google, Transaction: c.PurchaseToken,
			Product: x.ProductLineItem[0].ProductID, Refunded: c.at.UnixMicro(),
			User:        playerID(x.ObfuscatedExternalAccountID, x.ObfuscatedExternalProfileID),
			Environment: environment(x.TestPurchaseContext != nil),
			Purchased:   max(x.PurchaseCompletionTime.UnixMicro(), 0)}}, err
}

// findVoided searches Google's list of voided purchases for the claim's token and the optional
// order ID. That list can lag, so the error for a missing entry is retryable.
func (s session) findVoided(ctx context.Context, c *googleClaim, order string) error {
	const pages = 10                        // of 1,000 purchases each
	query := url.Values{"type": {"1"}}      // include subscriptions
	if time.Since(c.at) < 28*24*time.Hour { // the list reaches back 30 days
		query.Set("startTime", fmt.Sprint(c.at.Add(-24*time.Hour).UnixMilli()))
	}
	for range pages {
		var page struct {
			VoidedPurchases []struct{ PurchaseToken, OrderID string }
			TokenPagination struct{ NextPageToken string }
		}
		_, err := s.callGoogle(ctx, c.PackageName, "voidedpurchases?"+query.Encode(), "", &page)
		if err != nil {
			return err
		}
		for _, v := range page.VoidedPurchases {
			if v.PurchaseToken == c.PurchaseToken && (order == "" || v.OrderID == order) {
				return nil
			}
		}
		if page.TokenPagination.NextPageToken == "" {
			break
		}
		query.Set("token", page.TokenPagination.NextPageToken)
	}
	return purchase.Unavailable("Google does not list the purchase as refunded.")
}
