package purchase

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// ErrSeen rejects a RecordRequest with OnlyNew if one of its purchases is already recorded.
var ErrSeen = fault.Define(fault.AlreadyExists, "purchase.seen", "the purchase is already recorded")

// RecordRequest stores purchases that the caller has verified, or updates their stored state.
//
//codec:generate request command read=.read required=1
type RecordRequest struct {
	Purchases []Purchase `codec:"checked,max=BatchMax"`
	// OnlyNew makes the request, and a bundle that contains it, fail for a recorded purchase.
	OnlyNew bool
}

func readChecked(in *pack.Cursor) (Purchase, error) {
	p, err := readPurchase(in)
	return p, cmp.Or(err, p.Check())
}

// RecordReply holds the stored state of each purchase in the request. Response is shortened to
// "{}", so that the reply is small enough to be kept for retries.
//
//codec:generate reply
type RecordReply struct{ Purchases []Purchase }

func recordReads(r RecordRequest, want func(*record.Table, ...record.Value)) {
	wantRows := func(p Purchase) {
		for _, variant := range p.variants() {
			p.Variant = variant
			want(tableOf(p.Subscription), record.String(p.rowKey()))
		}
	}
	for _, p := range r.Purchases {
		wantRows(p)
		if other, ok := p.underOtherID(); ok {
			wantRows(other)
		}
	}
}

func commitRecord(tx record.Tx, now int64, r RecordRequest) (RecordReply, error) {
	markParallel(r.Purchases, now)
	for i := range r.Purchases {
		p := &r.Purchases[i]
		product := p.Product
		if err := save(tx, now, p, r.OnlyNew); err != nil {
			return RecordReply{}, err
		}
		if p.hasFixedProduct() {
			p.Product = cmp.Or(product, p.Product) // a refunded order's row covers all products
		}
		if p.Response != "" {
			p.Response = "{}"
		}
	}
	return RecordReply{r.Purchases}, nil
}

// save merges p into its row, and replaces p with the result.
func save(tx record.Tx, now int64, p *Purchase, onlyNew bool) error {
	old, err := p.find(tx)
	if err != nil {
		return err
	}
	p.Created = now
	p.AsOf = cmp.Or(p.AsOf, now)
	p.SeenBefore = false
	if p.Notification == "" {
		p.Response = cmp.Or(p.Response, "{}")
	}
	if old != nil && p.Notification == "" && old.Redeemable() {
		p.mergeRefund(old)
		old = nil
	}
	mayRecord := old == nil
	if mayRecord {
		mayRecord, err = p.joinOrder(tx)
		if err != nil {
			return err
		}
	}
	switch {
	case !mayRecord && onlyNew:
		return ErrSeen
	case old != nil:
		old.SeenBefore = true
		*p = old.merged(p)
		if *p == *old {
			return nil
		}
	case !mayRecord: // another player's order, which looks like any replayed receipt
		p.SeenBefore = true
		p.Updated = now
		return nil
	case p.Variant == "":
		p.noteRefundScope(p, 0)
	}
	accounts, can := tx.(interface{ CheckAccount(grid.ID) error })
	if can && p.User != (grid.ID{}) && (old == nil || old.User != p.User) {
		if err := accounts.CheckAccount(p.User); err != nil {
			return err
		}
	}
	p.Updated = now
	if err := p.keepEvent(tx, old); err != nil {
		return err
	}
	return tx.Put(tableOf(p.Subscription), p.Row())
}
