package purchase_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
)

// worldCalls runs a Client's operations in a world.
type worldCalls struct {
	grid.Calls
	world *world
}

func (c worldCalls) Call(_ context.Context, _ grid.Caller, kind grid.Kind, q grid.Request) ([]byte, error) {
	return c.world.run(kind, q.Append(nil), q.Fields())
}

func TestActiveSubscriptionBehindAPageOfRefunds(t *testing.T) {
	const now = 2000
	subscription := func(transaction string, expires, refunded int64) purchase.Purchase {
		return purchase.Purchase{Subscription: true, Transaction: transaction, User: ann, Product: "gold",
			Expires: expires, Refunded: refunded}
	}
	expired := subscription("expired", now-1, 0)
	all := []purchase.Purchase{expired, subscription("active", now+1, 0)}
	for i := range purchase.PageMax {
		all = append(all, subscription(fmt.Sprint("refunded", i), now+2, 1))
	}
	w := newWorld(t)
	w.record(all...)

	client := purchase.Client{Calls: worldCalls{world: w}}
	found, err := client.Subscription(t.Context(), ann, "gold", now)
	if err != nil || found.Transaction != "active" {
		t.Errorf("got %+v, %v", found, err)
	}

	expiry := purchase.Notification{Type: purchase.Expired, Purchase: expired}
	var outdated bool
	err = w.Records.View(t.Context(), func(v record.Reader) (err error) {
		outdated, err = expiry.Outdated(v, now)
		return err
	})
	if err != nil || !outdated {
		t.Errorf("the expiry is delivered although the player has the product: %v", err)
	}
}
