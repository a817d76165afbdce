package client

import (
	"context"

	"github.com/thronggrid/throng/grid/purchase"
)

// RecordPurchases stores purchases that the backend has verified. It requires the server key.
func (c *Client) RecordPurchases(
	ctx context.Context, r purchase.RecordRequest,
) (purchase.RecordReply, error) {
	return do(ctx, c, &purchase.Record, &r)
}

// Purchases returns a page of purchases or subscriptions. It requires the server key.
func (c *Client) Purchases(
	ctx context.Context, r purchase.ListRequest,
) (purchase.ListReply, error) {
	return do(ctx, c, &purchase.List, &r)
}
