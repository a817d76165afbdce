package backend

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// Validate verifies a receipt with its store, and records the purchases if persist is set.
func (a *API) Validate(
	ctx context.Context, r *purchase.Receipt, persist bool,
) (all []purchase.Purchase, err error) {
	client := purchase.Client{Calls: a.node.Calls, Stores: a.node.Stores}
	a.vm.Wait(func() { all, err = client.Validate(ctx, r, persist) })
	return all, err
}

// Grant records a purchase, adds to its user's wallet and writes objects, in one transaction. It
// returns false if the purchase was already granted, is refunded, or belongs to another user.
func (a *API) Grant(
	ctx context.Context, p *purchase.Purchase, amounts wallet.Amounts, writes []storage.Object,
) (bool, error) {
	_, err := a.Commit(ctx, &Batch{Purchase: p, Writes: writes,
		Wallets: []wallet.Change{{User: p.User, Amounts: amounts, Metadata: ledgerNote(p)}}})
	seen := errors.Is(err, purchase.ErrSeen)
	if err != nil && !seen {
		return false, err
	}
	if stores := a.node.Stores; stores != nil {
		a.vm.Wait(func() { stores.Acknowledge(ctx, p, new(purchase.Receipt)) })
	}
	return !seen, nil
}

// ledgerNote returns the metadata that links a wallet change to its purchase.
func ledgerNote(p *purchase.Purchase) string {
	note, _ := json.Marshal(map[string]string{ // strings always encode
		"product_id": p.Product, "transaction_id": p.Transaction})
	return string(note)
}
