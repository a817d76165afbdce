package game

import (
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/admin/route"
)

type exportedPurchase struct {
	purchaseName
	Ungranted bool
}

// purchaseName identifies one of a player's purchases.
type purchaseName struct {
	Transaction string `json:"transaction_id"`
	Product     string `json:"product_id"`
	Store       int
	Environment int
}

// laterPurchases returns the player's purchases whose goods are not in the export. Their receipts
// must pay again, because the import removes those goods.
func (r *restorer) laterPurchases() (later []purchase.Purchase, _ error) {
	if r.Purchases == nil { // the file does not tell
		return nil, nil
	}
	wasUngranted := make(map[purchaseName]bool)
	for _, p := range r.Purchases {
		wasUngranted[p.purchaseName] = p.Ungranted
	}
	q := purchase.ListRequest{User: r.user}
	for more := true; more; more = q.Cursor != nil {
		page, err := route.Do(r.Call, purchase.List, &q)
		if err != nil {
			return nil, err
		}
		q.Cursor = page.Next
		for _, p := range page.Purchases {
			name := purchaseName{p.Transaction, p.Product, p.StoreNumber(), int(p.Environment)}
			ungranted, listed := wasUngranted[name]
			grantedLater := ungranted && !p.Ungranted
			isPaid := p.Response != "" && p.Refunded == 0
			switch {
			case !isPaid, listed && !grantedLater:
			case !r.Calls.AtLevel(purchase.GrantLevel):
				r.skipped("the later purchase %.64q of %q: its receipt stays used, unless you "+
					"finalise the upgrade and import again", p.Transaction, p.Product)
			default:
				r.changed("let the later purchase %.64q of %q be granted again",
					p.Transaction, p.Product)
				p.Response = "" // keeps the transaction small
				p.Notification = ""
				later = append(later, p)
			}
		}
	}
	return later, nil
}
