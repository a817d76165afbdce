package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// grantedSince returns the objects that a purchase's grant has written since a backup.
func grantedSince(touches []touch.Touch, backup time.Time) map[TouchTarget]bool {
	granted := map[TouchTarget]bool{}
	for i := range touches {
		if touches[i].Granted >= backup.UnixMicro() {
			granted[targetOf(&touches[i])] = true
		}
	}
	return granted
}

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
