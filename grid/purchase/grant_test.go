package purchase_test

import (
	"errors"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
)

func (w *world) grant(p purchase.Purchase) bool {
	_, err := do(w, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{p}, OnlyNew: true})
	if err != nil && !errors.Is(err, purchase.ErrSeen) {
		w.Fatal(err)
	}
	return err == nil
}

func TestValidatedReceiptIsGrantedOnce(t *testing.T) {
	w := newWorld(t)
	receipt := func(id string, user grid.ID) purchase.Purchase {
		return purchase.Purchase{Transaction: id, User: user, Product: "gems", Quantity: 3}
	}
	w.record(receipt("early", ann))
	if again := w.record(receipt("early", ann)); !again.SeenBefore || again.Units() != 3 {
		t.Errorf("the second validation: %+v", again)
	}
	w.record(receipt("refunded", ann))
	w.record(purchase.Purchase{Transaction: "refunded", Refunded: 5, Notification: "{}"})
	w.FeatureLevel = func() uint64 { return purchase.GrantLevel - 1 }
	w.record(receipt("old", ann))
	w.FeatureLevel = nil
	w.record(receipt("old", ann))

	if w.grant(receipt("early", bob)) {
		t.Error("another player got the goods")
	}
	if !w.grant(receipt("early", ann)) {
		t.Error("the owner did not get the goods")
	}
	w.record(receipt("early", ann))
	for _, id := range []string{"early", "refunded", "old"} {
		if w.grant(receipt(id, ann)) {
			t.Errorf("the purchase %q was granted", id)
		}
	}
}
