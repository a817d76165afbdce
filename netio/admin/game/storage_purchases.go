package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/admin/route"
)

// purchasesSince returns the products that a player has bought or renewed since a backup. It reads
// one page of the newest purchases, and one of subscriptions.
func purchasesSince(c *route.Call, user grid.ID, backup time.Time) (products []string, _ error) {
	for _, subscriptions := range []bool{false, true} {
		page, err := route.Do(c, purchase.List,
			&purchase.ListRequest{Subscriptions: subscriptions, User: user})
		if err != nil {
			return nil, err
		}
		for _, p := range page.Purchases {
			if max(p.Created, p.Period) < backup.UnixMicro() {
				continue
			} else if !c.Actor.Sees(route.WalletsRead) {
				return []string{"(hidden from your role)"}, nil
			}
			products = append(products, p.Product)
		}
	}
	return products, nil
}
