package client

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/wallet"
)

// Users returns public profiles by id and username, omitting duplicates and unknown users.
func (c *Client) Users(ctx context.Context, r profile.GetRequest) ([]profile.User, error) {
	reply, err := do(ctx, c, &profile.Get, &r)
	return reply.Users, err
}

// UpdateProfile changes the fields set in r. Players may change their own profile, except its
// metadata.
func (c *Client) UpdateProfile(ctx context.Context, r profile.UpdateRequest) error {
	return exec(ctx, c, &profile.Update, &r)
}

// Wallet returns a user's balances. Players pass their own id or the zero id.
func (c *Client) Wallet(ctx context.Context, user grid.ID) (wallet.Amounts, error) {
	r, err := do(ctx, c, &wallet.Get, &wallet.GetRequest{User: user})
	return r.Amounts, err
}

// UpdateWallets applies credits and debits atomically. For each change, it returns the new balances
// of the affected currencies. It requires the server key.
func (c *Client) UpdateWallets(
	ctx context.Context, changes ...wallet.Change,
) ([]wallet.Amounts, error) {
	r, err := do(ctx, c, &wallet.Update, &wallet.UpdateRequest{Changes: changes})
	return r.Wallets, err
}

// Ledger returns a page of a user's wallet history, newest first. It requires the server key.
func (c *Client) Ledger(
	ctx context.Context, r wallet.LedgerRequest,
) (wallet.LedgerReply, error) {
	return do(ctx, c, &wallet.Ledger, &r)
}

// Annotate updates a ledger entry's metadata and returns the entry. It requires the server key.
func (c *Client) Annotate(ctx context.Context, r wallet.AnnotateRequest) (wallet.Entry, error) {
	reply, err := do(ctx, c, &wallet.Annotate, &r)
	return reply.Entry, err
}

// Bundle applies storage, profile and wallet writes atomically. Build each part with bundle.Of. It
// requires the server key.
func (c *Client) Bundle(ctx context.Context, writes ...bundle.Part) (bundle.Reply, error) {
	return do(ctx, c, &bundle.Write, &bundle.Request{Writes: writes})
}
