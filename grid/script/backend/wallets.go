package backend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// wholeChanges is the most changes for which a reply holds whole wallets, which can be large.
const wholeChanges = 8

// updateWhole is wallet.Update with a reply that lists the unchanged currencies too.
var updateWhole = grid.Operation[wholeRequest, wallet.UpdateReply]{
	Op: wallet.Update.Op, Decode: wallet.Update.Decode}

type wholeRequest struct{ changes *wallet.UpdateRequest }

func (r wholeRequest) Fields() int            { return r.changes.Fields() + 1 }
func (r wholeRequest) Append(b []byte) []byte { return pack.AppendBool(r.changes.Append(b), true) }

// asksWhole reports whether an update should return whole wallets. A job's update does not, because
// its request must match the one that any release recorded, and its reply is stored for retries.
func (c Client) asksWhole(ctx context.Context, changes []wallet.Change) bool {
	return c.Script && len(changes) <= wholeChanges && !job.Recorded(ctx)
}

// UpdateWallets applies up to wallet.ChangesMax non-empty changes atomically.
func (c Client) UpdateWallets(ctx context.Context, changes []wallet.Change) (BatchResult, error) {
	q := &wallet.UpdateRequest{Changes: changes}
	if c.asksWhole(ctx, changes) {
		r, err := Do(ctx, c, updateWhole, wholeRequest{q})
		return BatchResult{Wallets: r.Wallets, Whole: true}, err
	}
	r, err := Do(ctx, c, wallet.Update, q)
	return BatchResult{Wallets: r.Wallets}, err
}
