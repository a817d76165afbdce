package purchase

import (
	"testing"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

func TestOrderBelongsToItsFirstBuyer(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	s.putOldRow(purchase.Purchase{Transaction: "7", Product: "sword", User: ann, Response: "{}"})
	s.putOldRow(purchase.Purchase{Transaction: "deleted", Product: "sword", Response: "{}"})
	s.putOldRow(purchase.Purchase{Transaction: "8", Product: "toy", Environment: sandbox, User: bob, Response: "{}"})
	s.grants(items("8", production, "sword"), "sword")
	for _, order := range []string{"7", "deleted", "8"} {
		sold, err := s.sell(bob, items(order, production, "shield", "sword"))
		w.want(err, "<nil>")
		granted, err := s.grant(bob, items(order, production, "shield"))
		w.want(err, "<nil>")
		if len(sold)+len(granted) > 0 {
			t.Errorf("order %s: another player got %q and %q", order, sold, granted)
		}
	}
	s.grants(items("7", production, "sword", "shield"), "shield")
	s.grants(items("8", production, "sword", "shield"), "shield")
}

func TestSubscriptionsOfAnOrderBelongToItsFirstBuyer(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	_, _ = s.sell(ann, plans(production, "club"))
	_, _ = s.sell(bob, plans(production, "club", "pass"))
	w.wantActive("production club", "production pass")
}

func TestGoogleBundleBelongsToItsFirstBuyer(t *testing.T) {
	w := newWorld(t)
	units := object{"quantity": 1, "refundableQuantity": 1}
	w.Set(storetest.Google+"productsv2/tokens/a", object{"productLineItem": []object{
		{"productId": "gems", "productOfferDetails": units}, {"productId": "sword", "productOfferDetails": units}}})
	receipt := func(product string) string {
		w.Set(storetest.Google+"products/"+product+"/tokens/a", object{"purchaseState": 0})
		return storetest.GoogleReceipt("a", object{"productId": product})
	}
	w.want(w.buy(purchase.Google, receipt("gems")), "seen=false")
	w.want(w.validate(purchase.Receipt{Store: purchase.Google, User: bob, Data: receipt("sword")}), "seen=true")
	w.want(w.buy(purchase.Google, receipt("sword")), "seen=false")
}

func TestPurchaseWithoutEnvironmentIsNotGrantedAgainAsATest(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	s.putOldRow(purchase.Purchase{Transaction: "7", Product: "sword", User: ann, Response: "{}"})
	s.grants(items("7", sandbox, "sword"), "")
	s.notify(purchase.Refunded, items("7", sandbox, "sword")) // the purchase may have been real
	w.told("")
	w.want(w.logged, "matches no granted product")
}

func TestRefundOfAnUnknownProductIsLogged(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	s.grants(items("7", production, "gems"), "gems")
	s.notify(purchase.Refunded, items("7", production, "GEMS"))
	w.told("")
	w.want(w.logged, `product=GEMS environment=production granted="[gems (production)]"`)
	for _, refund := range append(items("7", production, "", "gems"), items("new", production, "gems")...) {
		refund.SetStore(s.Code)
		rows, err := w.backlog.Unmatched(t.Context(), &refund)
		if len(rows) > 0 || err != nil {
			t.Errorf("the refund of %q is unmatched: %v, %v", refund.Product, rows, err)
		}
	}
}
