package scripttest

import (
	"context"

	"github.com/thronggrid/throng/grid/purchase"
)

// anyReceipt accepts every receipt as a purchase of "gems". The response shows what it received.
// It passes a receipt for one of the game's own stores to its provider.
type anyReceipt struct{ providers func() purchase.Providers }

// Verify implements purchase.Stores.
func (s anyReceipt) Verify(ctx context.Context, r *purchase.Receipt) ([]purchase.Purchase, error) {
	if r.Store == purchase.Custom {
		return s.providers().Verify(ctx, r)
	}
	return []purchase.Purchase{{Subscription: r.Subscription, Store: r.Store, Transaction: r.Data,
		Product: "gems", Environment: purchase.Production, Purchased: 5e6,
		Response: r.Signature + r.Credentials.Email + r.Credentials.Secret}}, nil
}

// Acknowledge implements purchase.Stores.
func (anyReceipt) Acknowledge(context.Context, *purchase.Purchase, *purchase.Receipt) {}
