package purchase

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

func TestGooglePurchases(t *testing.T) {
	w := newWorld(t)
	sell := func(token string, o object) string { return w.SellGoogle(token, object{"acknowledgementState": 1}, o) }
	unity := storetest.JSON(object{"Payload": storetest.JSON(object{"json": sell("a", nil)})})
	for _, c := range [][2]string{
		{sell("a", nil), "a gems production 1700000000 user=1 seen=false"},
		{unity, "seen=true"},
		{sell("b", object{"purchaseState": 1}), "cancelled"},
		{sell("c", object{"purchaseState": 2}), "pending"},
		{sell("d", object{"purchaseType": 0}), "iap_sandbox"},
		{sell("e", object{"productId": "cheap"}), "another product"},
		{storetest.GoogleReceipt("unknown"), "does not know"},
		{storetest.GoogleReceipt("a", object{"packageName": "com.other"}), "iap_google_packages"},
		{storetest.GoogleReceipt("a?x"), "token is malformed"},
		{storetest.GoogleReceipt("b", object{"productId": "gems/tokens/a#"}), "product ID is malformed"},
		{"receipt", "must be JSON"},
	} {
		w.want(w.buy(purchase.Google, c[0]), c[1])
	}
	w.RevokeTokens()
	w.want(w.buy(purchase.Google, unity), "seen=true")
	w.want([]int{w.Requests(storetest.GoogleToken),
		w.Requests(storetest.Google + "products/gems/tokens/a:acknowledge")},
		"[2 0]")
	w.want(w.validate(purchase.Receipt{Store: purchase.Google, Data: unity,
		Credentials: purchase.Credentials{Email: "x"}}),
		"rejects the server's credentials")
}

// expectAcknowledgement makes the given number of acknowledgements fail, and returns a function that awaits the next.
func (w *world) expectAcknowledgement(path string, failures int32) (wait func()) {
	var attempts atomic.Int32
	done := make(chan struct{})
	w.Set(storetest.Google+path+":acknowledge", func() any {
		if attempts.Add(1) != failures+1 {
			return 503
		}
		close(done)
		return 204
	})
	return func() {
		select {
		case <-done:
		case <-time.After(time.Minute):
			w.Error("not acknowledged:", path)
		}
	}
}

func TestGoogleAcknowledgement(t *testing.T) {
	w := newWorld(t)
	r := purchase.Receipt{Store: purchase.Google, Data: w.SellGoogle("a")}
	w.want(describe(w.client.Validate(t.Context(), &r, false)), "seen=false")
	w.want(w.Requests(storetest.Google+"products/gems/tokens/a:acknowledge"), "0")
	wait := w.expectAcknowledgement("products/gems/tokens/a", 1)
	w.want(w.validate(r), "seen=false")
	wait()
	w.want(w.stores.Stats()[purchase.Google].AcknowledgeFailures, "1")
}

func TestAcknowledgementOutlivesItsNode(t *testing.T) {
	records, err := memory.New(purchase.Feature.Tables...)
	first, second := newWorld(t), newWorld(t)
	first.want(err, "<nil>")
	backlog := &purchase.Backlog{Services: &grid.Services{Records: records}}
	first.stores.UseBacklog(backlog)
	second.stores.UseBacklog(backlog)
	receipt := first.SellGoogle("a")
	first.Set(storetest.Google+"products/gems/tokens/a:acknowledge", 503)
	first.want(first.buy(purchase.Google, receipt), "seen=false")
	first.stores.Close()

	wait := second.expectAcknowledgement("products/gems/tokens/a", 0)
	go second.stores.ResumeAcknowledging(t.Context())
	wait()
	for left, tick, start := 1, time.Tick(time.Millisecond), time.Now(); left > 0; <-tick {
		left = 0
		err := backlog.Each(t.Context(), func(purchase.Acknowledgement) { left++ })
		if err != nil || time.Since(start) > time.Minute {
			t.Fatalf("the backlog still has %d entries, %v", left, err)
		}
	}
}

func TestGoogleSubscription(t *testing.T) {
	w := newWorld(t)
	set := func(token, state, order string, expiry int, changes ...object) {
		w.Set(storetest.Google+"subscriptionsv2/tokens/"+token, storetest.With(object{"latestOrderId": order,
			"subscriptionState": "SUBSCRIPTION_STATE_" + state, "startTime": time.Unix(int64(token[0]), 0).UTC(),
			"lineItems": []object{{"productId": "vip_" + token, "expiryTime": time.UnixMilli(days(expiry)).UTC()}}},
			changes...))
	}
	notify := func(token string, kind int) string {
		return w.post(googleHook, storetest.GoogleNotification("subscriptionNotification",
			object{"purchaseToken": token, "notificationType": kind}))
	}
	set("a", "PENDING", "", 0)
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("a")), "pending")
	set("a", "ACTIVE", "1", 1,
		object{"externalAccountIdentifiers": object{"obfuscatedExternalAccountId": ann.String()}})
	w.want(notify("a", 4), "200 SUBSCRIBED a vip_a production 97 user=1")
	set("a", "ACTIVE", "2", 31)
	w.want(notify("a", 2), "200 RENEWED")
	for _, repeatedOrUntrue := range []int{2, 3, 4, 13} {
		w.want(notify("a", repeatedOrUntrue), "200 nothing")
	}
	set("a", "CANCELED", "2", 31)
	w.want(notify("a", 3), "200 CANCELLED")

	// An upgrade replaces token a with token b.
	linked := object{"linkedPurchaseToken": "a"}
	set("a", "EXPIRED", "2", 0)
	set("b", "ACTIVE", "3", 9, linked, object{"acknowledgementState": "ACKNOWLEDGEMENT_STATE_PENDING"})
	wait := w.expectAcknowledgement("subscriptions/vip_b/tokens/b", 0)
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("b")), "a vip_b")
	wait()
	w.want(notify("a", 13), "200 nothing")
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("a")), "active=true")
	set("b", "EXPIRED", "3", 0, linked)
	w.want(notify("b", 12), "refunded=true active=false")
	w.want(w.post(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
		object{"purchaseToken": "b", "productType": 1, "orderId": "3"})), "200 nothing")
}

func TestGoogleRefund(t *testing.T) {
	w := newWorld(t)
	void := func(token, state string) string {
		w.Set(storetest.Google+"productsv2/tokens/"+token, object{"productLineItem": []object{{"productId": "gems"}},
			"purchaseStateContext": object{"purchaseState": state}})
		return w.post(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
			object{"purchaseToken": token, "productType": 2, "refundType": 1}))
	}
	w.Set(storetest.Google+"voidedpurchases", object{"tokenPagination": object{"nextPageToken": "2"}})
	w.Set(storetest.Google+"voidedpurchases2", object{"voidedPurchases": []object{{"purchaseToken": "b"}}})
	w.buy(purchase.Google, w.SellGoogle("a"))
	w.buy(purchase.Google, w.SellGoogle("b"))
	w.want(void("a", "PURCHASED"), "500 nothing")
	w.want(w.buy(purchase.Google, w.SellGoogle("a")), "refunded=false")
	w.want(void("a", "CANCELLED"), "200 REFUNDED a")
	w.want(void("a", "CANCELLED"), "200 nothing")
	w.want(void("b", "PURCHASED"), "200 REFUNDED b")
	w.want(void("c", "CANCELLED"), "200 nothing") // refunded before it was validated
	w.want(w.buy(purchase.Google, w.SellGoogle("c")), "seen=true refunded=true")
	w.want(w.post(googleHook, storetest.GoogleNotification("testNotification", object{})), "200 nothing")
	w.want(w.post(googleHook, "{}"), "400")
}
