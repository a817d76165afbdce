package purchase

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// GrantLevel is the feature level from which a row stores a quantity and whether it was granted.
const GrantLevel = 8

// ErrSeen rejects a RecordRequest with OnlyNew if one of its purchases cannot be granted.
var ErrSeen = fault.Define(fault.AlreadyExists, "purchase.seen", "the purchase is already recorded")

// RecordRequest stores purchases that the caller has verified, or updates their stored state.
//
//codec:generate request command read=.read required=1
type RecordRequest struct {
	Purchases []Purchase `codec:"checked,max=BatchMax"`
	// OnlyNew makes the request, and a bundle that contains it, fail for a recorded purchase,
	// unless that belongs to the same user and is neither granted nor refunded. It is then granted.
	OnlyNew bool
}

// recordCommand is a RecordRequest as the server executes it.
//
//codec:generate command
type recordCommand struct {
	purchases []Purchase `codec:"max=BatchMax"`
	onlyNew   bool
	// tracks is set from GrantLevel on, and the other flags only together with it.
	tracks bool `codec:"omitempty"`
	// bundled is set if a backend's bundle grants the goods.
	bundled bool `codec:"omitempty"`
	// reopens is set if the transaction removes the goods of these stored purchases.
	reopens bool `codec:"omitempty"`
}

type recorder struct{ services *grid.Services }

func (x recorder) prepare(c *grid.Caller, r RecordRequest) (recordCommand, error) {
	command := recordCommand{purchases: r.Purchases, onlyNew: r.OnlyNew}
	if x.services.AtLevel(GrantLevel) {
		command.tracks = true
		command.bundled = c.Cause == grid.CausePurchase
		command.reopens = c.Cause == grid.CauseImport
	}
	return command, nil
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

func recordReads(r recordCommand, want func(*record.Table, ...record.Value)) {
	wantRows := func(p Purchase) {
		for _, variant := range p.variants() {
			p.Variant = variant
			want(tableOf(p.Subscription), record.String(p.rowKey()))
		}
	}
	for _, p := range r.purchases {
		wantRows(p)
		if other, ok := p.underOtherID(); ok {
			wantRows(other)
		}
	}
}

func commitRecord(tx record.Tx, now int64, r recordCommand) (RecordReply, error) {
	if r.reopens {
		return RecordReply{}, reopen(tx, now, r.purchases)
	}
	markParallel(r.purchases, now)
	for i := range r.purchases {
		p := &r.purchases[i]
		product := p.Product
		if err := r.save(tx, now, p); err != nil {
			return RecordReply{}, err
		}
		if p.hasFixedProduct() {
			p.Product = cmp.Or(product, p.Product) // a refunded order's row covers all products
		}
		if p.Response != "" {
			p.Response = "{}"
		}
	}
	return RecordReply{r.purchases}, nil
}

// save merges p into its row, and replaces p with the result.
func (r *recordCommand) save(tx record.Tx, now int64, p *Purchase) error {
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
	grants := r.onlyNew || r.bundled
	isReceipt := p.Notification == "" && !p.Subscription
	p.Ungranted = r.tracks && isReceipt && !grants
	if !r.tracks {
		p.Quantity = 0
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
	claims := isReceipt && old != nil && old.isOwedTo(p)
	switch {
	case !mayRecord && !claims && r.onlyNew:
		return ErrSeen
	case old != nil:
		old.SeenBefore = true
		*p = old.merged(p)
		if claims {
			p.Ungranted = !grants
			p.SeenBefore = !old.unseen && !grants
			p.unseen = false
		}
		if *p == *old {
			return nil
		}
	case !mayRecord: // another player's order, which looks like any replayed receipt
		p.SeenBefore = true
		p.Ungranted = false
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

// isOwedTo reports whether the user who presents a receipt is yet to get the goods of the stored
// purchase p.
func (p *Purchase) isOwedTo(receipt *Purchase) bool {
	isOwner := p.User != (grid.ID{}) && p.User == receipt.User
	return isOwner && p.Ungranted && p.Refunded == 0 && receipt.Refunded == 0
}

// reopen lets the owners of stored purchases have them granted again.
func reopen(tx record.Tx, now int64, all []Purchase) error {
	for i := range all {
		p, err := get(tx, false, all[i].rowKey())
		if err != nil {
			return err
		}
		if p == nil || p.User != all[i].User {
			continue
		}
		p.Ungranted = true
		p.unseen = true
		p.Updated = now
		if err := tx.Put(Purchases, p.Row()); err != nil {
			return err
		}
	}
	return nil
}
