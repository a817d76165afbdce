package purchase

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// Receipt is a player's unverified proof of purchase.
type Receipt struct {
	Store        Store
	Subscription bool
	User         grid.ID
	Data         string
	Signature    string // only for Huawei
	Credentials  Credentials

	// These fields are for the store Custom, instead of Data.
	Provider  string
	Payload   map[string]any
	Overrides map[string]any // only the game's server code can set it
}

// Credentials lets a script replace the configured credentials. Empty fields replace nothing.
type Credentials struct {
	Email  string // Google's service account
	Secret string // Apple's shared secret, or the private key of Google's service account
}

// Stores is the interface to the app stores. It is safe for concurrent use.
type Stores interface {
	// Verify returns the one or more purchases that a receipt proves. An invalid receipt gives
	// FAILED_PRECONDITION with the reason, and an outage gives UNAVAILABLE.
	Verify(ctx context.Context, r *Receipt) ([]Purchase, error)
	// Acknowledge confirms a recorded purchase to its store, if the store requires that, and starts
	// the callbacks that waited for its owner. It retries failures in the background. The receipt
	// is empty if the caller no longer has it.
	Acknowledge(ctx context.Context, p *Purchase, r *Receipt)
}

// NotConfigured returns Nakama's error for a store that has no configuration.
func NotConfigured(s Store) error {
	return fault.New(fault.FailedPrecondition, "%s IAP is not configured.", s.Title())
}

// Refusal returns the error for an invalid receipt, with the given reason.
func Refusal(format string, args ...any) error {
	return fault.New(fault.FailedPrecondition, "Invalid Receipt. "+format, args...)
}

// Unavailable returns a retryable error.
func Unavailable(format string, args ...any) error {
	e := fault.New(fault.Unavailable, format, args...)
	e.Retry = time.Second
	return e
}

// Client validates receipts and handles notifications, with backend permissions.
type Client struct {
	Calls  grid.Calls
	Stores Stores // nil if no store is configured
}

var backend = grid.Caller{Server: true, Script: true, Heard: true}

// Validate verifies a receipt and returns at least one purchase. If persist is set, it also records
// and acknowledges the purchases. It never returns a refunded one-time purchase as new.
func (c Client) Validate(ctx context.Context, r *Receipt, persist bool) ([]Purchase, error) {
	if c.Stores == nil {
		return nil, NotConfigured(r.Store)
	}
	all, err := c.Stores.Verify(ctx, r)
	if err != nil {
		return nil, err
	}
	all = addUpRepeats(all)
	for i := range all {
		all[i].User = r.User
	}
	if !persist {
		// Retention finds no row for this purchase, and must not remove a guest who has paid.
		accounts := account.Client{Calls: c.Calls}
		if err := accounts.NeverIdle(ctx, r.User); err != nil {
			return nil, err
		}
	} else {
		stored, err := c.record(ctx, all...)
		if err != nil {
			return nil, err
		}
		for i, p := range stored {
			if p.Response = all[i].Response; !p.Subscription {
				p.User = r.User // as in Nakama, a replayed receipt does not reveal its owner
			}
			p.Quantity = cmp.Or(p.Quantity, all[i].Quantity)
			all[i].Variant = p.Variant
			c.Stores.Acknowledge(ctx, &all[i], r)
			all[i] = p
		}
	}
	all = slices.DeleteFunc(all,
		func(p Purchase) bool { return !p.Subscription && p.Refunded != 0 && !p.SeenBefore })
	if len(all) == 0 {
		return nil, Refusal("The purchase was refunded.")
	}
	return all, nil
}

func (c Client) record(ctx context.Context, all ...Purchase) ([]Purchase, error) {
	reply, err := call.Do(ctx, c.Calls, backend, Record, &RecordRequest{Purchases: all})
	return reply.Purchases, err
}

// List returns a page of purchases or subscriptions.
func (c Client) List(ctx context.Context, r *ListRequest) (ListReply, error) {
	return call.Do(ctx, c.Calls, backend, List, r)
}

// Subscription returns a user's subscription to a product. If there are several, it prefers one
// that is active at the given time, and then the one that expires last.
func (c Client) Subscription(
	ctx context.Context, user grid.ID, product string, now int64,
) (*Purchase, error) {
	r := ListRequest{Subscriptions: true, User: user, Product: product}
	page, err := c.List(ctx, &r)
	if err != nil {
		return nil, err
	}
	if len(page.Purchases) == 0 || product == "" {
		return nil, fault.New(fault.NotFound, "subscription not found")
	}
	latest := &page.Purchases[0]
	for {
		// The list starts with the latest expiry, so only refunded ones precede an active one.
		for i := range page.Purchases {
			p := &page.Purchases[i]
			if p.Active(now) {
				return p, nil
			}
			if p.Expires <= now {
				return latest, nil
			}
		}
		if page.Next == nil {
			return latest, nil
		}
		r.Cursor = page.Next
		page, err = c.List(ctx, &r)
		if err != nil {
			return nil, err
		}
	}
}
