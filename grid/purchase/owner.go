package purchase

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// orderPageMax is small, because the first row of an order nearly always names its buyer.
const orderPageMax = 8

// validated reports whether a player has presented the receipt of the stored purchase p.
func (p *Purchase) validated() bool { return p.Response != "" }

// sibling returns a validated purchase from the order of the new purchase p, or nil.
func (p *Purchase) sibling(v record.Reader) (*Purchase, error) {
	id := p.orderID()
	rows := record.Range{Limit: orderPageMax}
	switch {
	case id != p.Transaction:
		rows.From = []record.Value{record.String(id)}
		rows.To = []record.Value{record.String(id + "$")} // after every ItemID
	case p.Variant != "":
		rows.From, rows.To = keysOf(id)
	default: // the first purchase with its ID
		return nil, nil
	}
	t := tableOf(p.Subscription)
	for more := true; more; more = rows.After != nil {
		page, err := v.Scan(t, rows)
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			stored, err := parse(t, row)
			if err != nil {
				return nil, err
			}
			if stored.validated() && stored.orderID() == id && stored.SameOrder(p) {
				return stored, nil
			}
		}
		rows.After = page.Next
	}
	return nil, nil
}

// orderID returns the ID that all products of p's order share.
func (p *Purchase) orderID() string {
	if p.Store != Google {
		return p.Transaction
	}
	token, _ := SplitItemID(p.Transaction)
	return token
}

// joinOrder reports whether the new purchase p may be recorded. Another player's product is not, so
// that its buyer can still get it. A subscription is recorded for the buyer instead.
func (p *Purchase) joinOrder(v record.Reader) (bool, error) {
	if !p.validated() {
		return true, nil
	}
	first, err := p.sibling(v)
	switch {
	case first == nil:
		return true, err
	case !p.Subscription:
		return first.User == p.User, nil
	case first.User != (grid.ID{}):
		p.User = first.User
	}
	return true, nil
}

// Unmatched returns the validated purchases with the transaction ID of a refund, if the refund is
// about none of them. The store may then have spelled the product or environment differently.
func (b *Backlog) Unmatched(ctx context.Context, refund *Purchase) ([]Purchase, error) {
	if refund.Subscription { // its product can change
		return nil, nil
	}
	rows, err := b.orderRows(ctx, refund)
	rows = slices.DeleteFunc(rows, func(p Purchase) bool { return !p.validated() })
	isRefunded := func(p Purchase) bool {
		return p.SameOrder(refund) && (refund.Product == "" || p.Product == refund.Product)
	}
	if err != nil || slices.ContainsFunc(rows, isRefunded) {
		return nil, err
	}
	return rows, nil
}
