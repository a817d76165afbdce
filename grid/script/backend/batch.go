package backend

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// Batch is a set of writes that commit atomically, in the order of the struct's fields. It may hold
// more wallets and objects than a single request allows.
type Batch struct {
	// Purchase is optional. If it cannot be granted, the batch fails with purchase.ErrSeen.
	Purchase *purchase.Purchase
	Wallets  []wallet.Change
	Writes   []storage.Object
	Deletes  []storage.ObjectID
	Profiles []profile.UpdateRequest
	// Reopened lists the stored purchases whose goods a batch from PlanRestore removes.
	Reopened []purchase.Purchase

	replacement *wallet.Change // if set, it is sent in place of the only change in Wallets
	cause       grid.Cause
}

// BatchResult is the result of Commit. It is empty if a job's write succeeded but the reply was
// lost (see job.ReplyDropped).
type BatchResult struct {
	Wallets []wallet.Amounts // the new amounts, one entry for each change that is not skipped
	Whole   bool             // Wallets also lists the currencies that did not change
	Acks    []storage.Ack
}

// skipped returns a function that reports whether a wallet change is left out because it has no
// amounts and nothing to tell the ledger. Modules read a wallet with such a change.
func (c Client) skipped(ctx context.Context) func(wallet.Change) bool {
	notes := c.Script && !c.usesOldForm(ctx)
	return func(c wallet.Change) bool {
		return len(c.Amounts) == 0 && (!notes || c.NoLedger || len(c.Metadata) <= len("{}"))
	}
}

// Commit applies all writes of a batch in one transaction.
func (c Client) Commit(ctx context.Context, b *Batch) (result BatchResult, err error) {
	var parts []bundle.Part
	if b.Purchase != nil {
		parts = append(parts, bundle.Of(purchase.Record,
			&purchase.RecordRequest{Purchases: []purchase.Purchase{*b.Purchase}, OnlyNew: true}))
	}
	walletsStart := len(parts)
	changes := slices.DeleteFunc(slices.Clone(b.Wallets), c.skipped(ctx))
	if err := checkPayment(ctx); err != nil && len(changes) > 0 {
		return result, err
	}
	result.Whole = c.asksWhole(ctx, changes)
	for chunk := range slices.Chunk(changes, wallet.ChangesMax) {
		if q := (&wallet.UpdateRequest{Changes: chunk}); b.replacement != nil {
			q.Changes[0] = *b.replacement
			parts = append(parts, bundle.Of(replaceWallet, replaceRequest{wholeRequest{q}}))
		} else if result.Whole {
			parts = append(parts, bundle.Of(updateWhole, wholeRequest{q}))
		} else {
			parts = append(parts, bundle.Of(wallet.Update, q))
		}
	}
	walletsEnd := len(parts)
	for chunk := range slices.Chunk(b.Writes, storage.BatchObjectsMax) {
		parts = append(parts, bundle.Of(storage.Write, &storage.WriteRequest{Objects: chunk}))
	}
	writesEnd := len(parts)
	for chunk := range slices.Chunk(b.Deletes, storage.BatchObjectsMax) {
		parts = append(parts, bundle.Of(storage.Delete, &storage.DeleteRequest{Objects: chunk}))
	}
	for i := range b.Profiles {
		parts = append(parts, bundle.Of(profile.Update, &b.Profiles[i]))
	}
	for chunk := range slices.Chunk(b.Reopened, purchase.BatchMax) {
		parts = append(parts, bundle.Of(purchase.Record, &purchase.RecordRequest{Purchases: chunk}))
	}
	if len(parts) == 0 {
		return result, nil
	}
	by := grid.Caller{Server: true, Cause: b.cause}
	reply, err := DoAs(ctx, c, by, bundle.Write, &bundle.Request{Writes: parts})
	if err != nil || len(reply.Replies) < writesEnd {
		return result, err
	}
	for _, encoded := range reply.Replies[walletsStart:walletsEnd] {
		r, failed := bundle.ReplyTo(wallet.Update, encoded)
		result.Wallets, err = append(result.Wallets, r.Wallets...), cmp.Or(err, failed)
	}
	for _, encoded := range reply.Replies[walletsEnd:writesEnd] {
		r, failed := bundle.ReplyTo(storage.Write, encoded)
		result.Acks, err = append(result.Acks, r.Acks...), cmp.Or(err, failed)
	}
	return result, err
}
