package scripttest

import (
	"context"

	"github.com/thronggrid/throng/grid/purchase"
)

// anyReceipt accepts every receipt as a purchase of "gems". The response shows what it received.
type anyReceipt struct{}

// Verify implements purchase.Stores.
func (anyReceipt) Verify(_ context.Context, r *purchase.Receipt) ([]purchase.Purchase, error) {
	return []purchase.Purchase{{Subscription: r.Subscription, Store: r.Store, Transaction: r.Data,
		Product: "gems", Environment: purchase.Production, Purchased: 5e6,
		Response: r.Signature + r.Credentials.Email + r.Credentials.Secret}}, nil
}

// Acknowledge implements purchase.Stores.
func (anyReceipt) Acknowledge(context.Context, *purchase.Purchase, *purchase.Receipt) {}
