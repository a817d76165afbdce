package purchase

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

const unknown, sandbox, production = purchase.Unknown, purchase.Sandbox, purchase.Production

// grants checks the products that a receipt grants to ann, or a part of its error.
func (s *shop) grants(reports []purchase.Purchase, want string) {
	s.Helper()
	fresh, err := s.grant(ann, reports)
	if err != nil && len(fresh) == 0 && want != "" && strings.Contains(err.Error(), want) {
		return
	}
	if got := strings.Join(fresh, " "); got != want || err != nil {
		s.Errorf("granted %q, %v; want %q", got, err, want)
	}
}

// listed returns the environments and products of the purchases that a request selects.
func (w *world) listed(r purchase.ListRequest) (all []string) {
	page, err := w.client.List(w.Context(), &r)
	w.want(err, "<nil>")
	for _, p := range page.Purchases {
		all = append(all, fmt.Sprint(p.Environment, " ", p.Product))
	}
	return all
}

func TestRowsOfThePreviousRelease(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	paid := func(order string, environment purchase.Environment) purchase.Purchase {
		return purchase.Purchase{Transaction: order, Environment: environment, Product: "sword",
			User: ann, Response: "{}"}
	}
	s.putOldRow(paid("two", production))
	s.putOldRow(paid("test", sandbox))
	s.putOldRow(paid("unknown", unknown))
	s.putOldRefund(paid("refunded", production))
	s.putOldRow(purchase.Purchase{Transaction: "early", Refunded: 1, Notification: "{}"})

	for _, c := range []struct {
		reports []purchase.Purchase
		want    string
	}{
		{items("two", production, "sword"), ""},
		{items("two", production, "shield", "sword"), "shield"},
		{items("new", production, "sword", "shield"), "sword shield"},
		{items("test", sandbox, "sword"), ""},
		{items("test", production, "sword"), "sword"},
		{items("unknown", production, "sword"), ""},
		{items("refunded", production, "sword", "shield"), ""},
		{items("early", production, "sword", "shield"), ""},
	} {
		s.grants(c.reports, c.want)
		s.grants(c.reports, "")
	}
	w.want(w.listed(purchase.ListRequest{Transaction: "test"}), "[production sword sandbox sword]")
	s.notify(purchase.Refunded, items("refunded", production, "", "sword", "shield"))
	w.told("")
	s.notify(purchase.Refunded, items("two", unknown, "", ""))
	w.told("REFUNDED sword, REFUNDED shield")
}

func TestRefundWithoutEnvironment(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	s.notify(purchase.Refunded, items("early", unknown, ""))
	s.grants(items("early", sandbox, "sword"), "")
	s.grants(items("early", production, "sword"), "")

	s.grants(items("test", sandbox, "toy"), "toy")
	s.notify(purchase.Refunded, items("test", unknown, ""))
	w.told("REFUNDED toy")
	s.grants(items("test", production, "sword"), "sword")
	s.notify(purchase.Refunded, items("test", unknown, ""))
	w.told("REFUNDED sword")
}

func TestOrderWithMoreProductsThanAPage(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	var products []string
	for i := range purchase.PageMax + 1 {
		products = append(products, fmt.Sprint(i))
	}
	s.grants(items("7", production, products...), strings.Join(products, " "))
	s.notify(purchase.Refunded, items("7", production, ""))
	if n := len(w.callbacks()); n != len(products) {
		t.Errorf("%d of %d products were refunded", n, len(products))
	}
}

func plans(environment purchase.Environment, products ...string) []purchase.Purchase {
	all := items("7", environment, products...)
	for i := range all {
		all[i].Subscription = true
		all[i].Expires = 4e15
	}
	return all
}

func (w *world) wantActive(want ...string) {
	w.Helper()
	page, err := w.client.List(w.Context(), &purchase.ListRequest{Subscriptions: true, User: ann})
	var got []string
	for _, p := range page.Purchases {
		if p.Active(w.clock.Micros()) {
			got = append(got, fmt.Sprint(p.Environment, " ", p.Product))
		}
	}
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		w.Errorf("the active subscriptions are %q, %v; want %q", got, err, want)
	}
}

func TestTestSubscriptionWithTheIDOfARealOne(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	// The test has no owner, so its callback waits. That must not hold up the real one's.
	s.notify(purchase.Subscribed, plans(sandbox, "toy"))
	s.notify(purchase.Subscribed, plans(production, "club"))
	_, _ = s.sell(ann, plans(production, "club"))
	w.told("SUBSCRIBED club")
	_, _ = s.sell(ann, plans(sandbox, "toy"))
	w.told("SUBSCRIBED toy")
	s.notify(purchase.Refunded, plans(sandbox, "toy"))
	w.told("REFUNDED toy")
	w.wantActive("production club")

	upgrade := plans(production, "gold")
	upgrade[0].Expires += 1e6
	s.notify(purchase.Renewed, upgrade)
	w.told("RENEWED gold")
	w.wantActive("production gold")
}

func TestSubscriptionLearnsItsEnvironment(t *testing.T) {
	w := newWorld(t)
	s := w.openShop(100)
	s.notify(purchase.Subscribed, plans(unknown, "club"))
	_, _ = s.sell(ann, plans(sandbox, "club"))
	w.told("SUBSCRIBED club")
	w.wantActive("sandbox club")
}

func TestTwoSubscriptionsInOneOrder(t *testing.T) {
	for _, notified := range []bool{false, true} {
		w := newWorld(t)
		s := w.openShop(100)
		if notified {
			s.notify(purchase.Subscribed, plans(production, "club", "pass"))
		}
		_, _ = s.sell(ann, plans(production, "club", "pass"))
		if notified {
			w.told("SUBSCRIBED club, SUBSCRIBED pass")
		}
		_, _ = s.sell(ann, plans(production, "pass", "club"))
		w.wantActive("production club", "production pass")
		s.notify(purchase.Refunded, plans(production, "pass"))
		w.told("REFUNDED pass")
		w.wantActive("production club")
	}
}

func TestAppleSandboxHasItsOwnIDs(t *testing.T) {
	for _, testFirst := range []bool{false, true} {
		w := newWorld(t)
		w.settings.Sandbox = []string{ann.String()}
		test := w.Transaction("1", object{"environment": "Sandbox"})
		if testFirst {
			w.want(w.buy(purchase.Apple, test), "sandbox 1700000000 user=1 seen=false")
		}
		paid := purchase.Receipt{User: bob, Data: w.Transaction("1")}
		w.want(w.validate(paid), "production 1700000000 user=2 seen=false")
		w.want(w.buy(purchase.Apple, test), fmt.Sprint("sandbox 1700000000 user=1 seen=", testFirst))
		w.want(w.post(appleHook, w.Notification("REFUND", test)), "200 REFUNDED 1 gems sandbox")
		w.want(w.validate(paid), "seen=true refunded=false")
		w.want(w.post(appleHook, w.Notification("REFUND", paid.Data)), "200 REFUNDED 1 gems production")
	}
}

func TestBuiltInStoresHaveTheirOwnIDs(t *testing.T) {
	w := newWorld(t)
	for _, want := range []string{"seen=false", "seen=true"} {
		w.want(w.buy(purchase.FacebookInstant, storetest.FacebookReceipt(storetest.Secret, "12")), want)
		w.want(w.buy(purchase.Apple, w.Transaction("12")), want)
		w.want(w.buy(purchase.Google, w.SellGoogle("12")), want)
		w.want(w.buy(purchase.Samsung, w.SellSamsung("12")), want)
		w.want(w.huawei(w.SellHuawei("12")), want)
	}
	w.want(w.post(appleHook, w.Notification("REFUND", w.Transaction("12"))), "200 REFUNDED")
	w.want(w.buy(purchase.FacebookInstant, storetest.FacebookReceipt(storetest.Secret, "12")), "refunded=false")
}

func TestGoogleBundleItemByItem(t *testing.T) {
	w := newWorld(t)
	setBundle := func(swordsLeft int) {
		units := func(left int) object { return object{"quantity": 2, "refundableQuantity": left} }
		w.Set(storetest.Google+"productsv2/tokens/a", object{"productLineItem": []object{
			{"productId": "gems", "productOfferDetails": units(2)},
			{"productId": "sword", "productOfferDetails": units(swordsLeft)}}})
	}
	buy := func(product string) string {
		w.Set(storetest.Google+"products/"+product+"/tokens/a", object{"purchaseState": 0})
		return w.buy(purchase.Google, storetest.GoogleReceipt("a", object{"productId": product}))
	}
	setBundle(2)
	for _, want := range []string{"seen=false", "seen=true"} {
		w.want(buy("gems"), want)
		w.want(buy("sword"), want)
	}
	w.want(buy("castle"), "another product")
	setBundle(1)
	w.accept(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
		object{"purchaseToken": "a", "productType": 2, "refundType": 2}))
	w.told("PARTIALLY_REFUNDED sword")
}
