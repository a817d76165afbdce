package purchase

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
)

// googleSubscription is Google's SubscriptionPurchaseV2 resource.
type googleSubscription struct {
	SubscriptionState, LinkedPurchaseToken, LatestOrderID string

	StartTime                  time.Time
	TestPurchase               *struct{}
	ExternalAccountIdentifiers googleAccount
	OutOfAppPurchaseContext    struct {
		ExpiredPurchaseToken              string
		ExpiredExternalAccountIdentifiers googleAccount
	}
	LineItems []googleItem

	state string       // SubscriptionState without its prefix
	items []googleItem // one for each row; the row that has the plain transaction ID comes first
}

// googleItem is one product of a subscription.
type googleItem struct {
	ProductID, LatestSuccessfulOrderID           string
	ExpiryTime                                   time.Time
	DeferredItemReplacement, DeferredItemRemoval *struct{}
	ItemReplacement                              struct{ ProductID, ReplacementMode string }

	purchase purchase.Purchase
	unlisted bool // the item is known only from its stored row
}

func (s session) getGoogleSubscription(
	ctx context.Context, app, token string,
) (x googleSubscription, text string, err error) {
	text, err = s.callGoogle(ctx, app, "subscriptionsv2/tokens/"+token, "", &x)
	x.state = strings.TrimPrefix(x.SubscriptionState, "SUBSCRIPTION_STATE_")
	return x, text, err
}

func (s session) fetchGoogleSubscription(
	ctx context.Context, r googleReceipt,
) (googleSubscription, error) {
	now := time.Now().UnixMicro()
	x, text, err := s.getGoogleSubscription(ctx, r.PackageName, r.PurchaseToken)
	switch {
	case err != nil:
		return x, err
	case x.state == "PENDING":
		return x, errPending
	case x.state == "PENDING_PURCHASE_CANCELED":
		return x, purchase.Refusal("The pending payment was cancelled.")
	case len(x.LineItems) == 0:
		return x, s.malformed()
	}
	id, err := s.followTokens(ctx, r, x.LinkedPurchaseToken)
	if err != nil {
		return x, retryable(err)
	}
	start := max(x.StartTime.UnixMicro(), 0)
	p := purchase.Purchase{Subscription: true, Store: purchase.Google, Transaction: id,
		Environment: environment(x.TestPurchase != nil), Purchased: start, Period: start,
		AsOf: now, Response: text, User: x.ExternalAccountIdentifiers.player()}
	if old := x.OutOfAppPurchaseContext; plainID.MatchString(old.ExpiredPurchaseToken) {
		expired, err := s.storedItems(ctx, true, old.ExpiredPurchaseToken)
		if err != nil {
			return x, err
		} else if len(expired) > 0 {
			p.User = cmp.Or(p.User, expired[0].User)
		}
	}
	p.User = cmp.Or(p.User, x.OutOfAppPurchaseContext.ExpiredExternalAccountIdentifiers.player())
	stored, err := s.googleItems(ctx, true, id)
	x.assignRows(p, stored)
	return x, retryable(err)
}

// googleItems returns Google's recorded purchases with a transaction ID, or an ItemID based on it.
func (s session) googleItems(
	ctx context.Context, subscription bool, id string,
) ([]purchase.Purchase, error) {
	all, err := s.backlog.Items(ctx, subscription, id)
	otherStore := func(p purchase.Purchase) bool { return p.Store != purchase.Google }
	return slices.DeleteFunc(all, otherStore), err
}

// storedItems returns the recorded purchases that a token belongs to.
func (s session) storedItems(
	ctx context.Context, subscription bool, token string,
) ([]purchase.Purchase, error) {
	id, err := s.backlog.Linked(ctx, token)
	all, itemsErr := s.googleItems(ctx, subscription, cmp.Or(id, token))
	return all, retryable(cmp.Or(err, itemsErr))
}

// followTokens returns the transaction ID of a subscription. Each change of plan and each top-up
// has a new token that links to the previous one. The ID comes from the nearest token that is
// already recorded, or else is the oldest token. Google forgets tokens, so the result is stored.
func (s session) followTokens(ctx context.Context, r googleReceipt, linked string) (string, error) {
	const linksMax = 12
	id, chain := r.PurchaseToken, []string{}
	for plainID.MatchString(linked) || len(chain) > 0 {
		stored, err := s.storedItems(ctx, true, id)
		if err != nil {
			return "", err
		}
		if len(stored) > 0 {
			id = stored[0].Transaction
			break
		}
		if len(chain) > 0 {
			x, _, err := s.getGoogleSubscription(ctx, r.PackageName, id)
			if linked = x.LinkedPurchaseToken; err != nil && err != errGoogleUnknown {
				return "", err
			}
		}
		if !plainID.MatchString(linked) || len(chain) == linksMax {
			break
		}
		id, chain = linked, append(chain, id)
	}
	for _, token := range chain {
		if err := s.backlog.Link(ctx, token, id); err != nil {
			return "", err
		}
	}
	return id, nil
}

// assignRows fills in x.items from the line items, the fields that they have in common, and the
// subscription's stored rows. The first row follows changes of plan, and each add-on has a row of
// its own. A row whose product is no longer listed ends.
func (x *googleSubscription) assignRows(common purchase.Purchase, stored []purchase.Purchase) {
	add := func(item googleItem, id string) {
		p := common
		p.Transaction, p.Product = id, item.ProductID
		p.Expires = max(item.ExpiryTime.UnixMicro(), 0)
		if x.state == "EXPIRED" || x.state == "ON_HOLD" || x.state == "PAUSED" {
			p.Expires = min(p.Expires, p.AsOf)
		}
		item.purchase = p
		x.items = append(x.items, item)
	}
	listed := slices.Clone(x.LineItems)
	// Running items come first, in Google's order, and then the others by their latest expiry.
	rank := func(item googleItem) int64 { return min(item.ExpiryTime.UnixMicro(), common.AsOf+1) }
	slices.SortStableFunc(listed,
		func(a, b googleItem) int { return cmp.Compare(rank(b), rank(a)) })
	running := func(item googleItem) bool { return item.ExpiryTime.UnixMicro() > common.AsOf }
	take := func(row purchase.Purchase) googleItem {
		is := func(item googleItem) bool { return item.ProductID == row.Product }
		i := slices.IndexFunc(listed, is)
		if i < 0 {
			end := time.UnixMicro(min(row.Expires, common.AsOf))
			return googleItem{ProductID: row.Product, ExpiryTime: end, unlisted: true}
		}
		item := listed[i]
		listed = slices.DeleteFunc(listed, is)
		item.LatestSuccessfulOrderID = cmp.Or(item.LatestSuccessfulOrderID, x.LatestOrderID)
		return item
	}
	main := purchase.Purchase{Product: listed[0].ProductID}
	if len(stored) > 0 {
		main = stored[0]
		for _, row := range stored[1:] {
			add(take(row), row.Transaction)
		}
	}
	item := take(main)
	// A deferred change lists both plans: the new one without an expiry, later the old one as over.
	if len(listed) > 0 && !running(item) && !listed[0].ExpiryTime.IsZero() &&
		(item.unlisted || listed[0].ExpiryTime.After(item.ExpiryTime)) {
		item = take(purchase.Purchase{Product: listed[0].ProductID})
	}
	add(item, common.Transaction)
	slices.Reverse(x.items)
	replaced := main.Period > common.Period
	for !replaced && len(listed) > 0 && running(listed[0]) {
		item := take(purchase.Purchase{Product: listed[0].ProductID})
		add(item, purchase.ItemID(common.Transaction, item.ProductID))
	}
}
