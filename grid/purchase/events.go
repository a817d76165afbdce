package purchase

import (
	"cmp"

	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

var (
	purchaseChanged = event.NewType("purchase.changed",
		"user store product transaction environment new refunded",
		"a purchase was recorded or refunded, or its refund was reversed")
	subscriptionChanged = event.NewType("subscription.changed",
		"user store product transaction environment new refunded expires",
		"a subscription was recorded, or its owner, product, expiry time or refund changed")
)

// keepEvent stores an event if p is new or differs from its old state in a field that events have.
func (p *Purchase) keepEvent(tx record.Tx, old *Purchase) error {
	if old != nil && old.User == p.User && old.Product == p.Product &&
		old.Expires == p.Expires && old.Refunded == p.Refunded {
		return nil
	}
	store := cmp.Or(p.Provider, p.Store.String())
	t, values := purchaseChanged, []event.Value{event.ID(p.User), event.Text(store),
		event.Text(p.Product), event.Text(p.Transaction), event.Text(p.Environment.String()),
		event.Bool(old == nil), event.Bool(p.Refunded != 0)}
	if p.Subscription {
		t, values = subscriptionChanged, append(values, event.Time(p.Expires))
	}
	return event.Keep(tx, t, values...)
}
