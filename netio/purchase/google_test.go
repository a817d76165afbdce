package purchase

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/purchase"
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
		{sell("c", object{"purchaseState": 2}), "UNAVAILABLE: The payment is pending"},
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
	w := newWorld(t)
	receipt := w.SellGoogle("a")
	w.Set(storetest.Google+"products/gems/tokens/a:acknowledge", 503)
	w.want(w.buy(purchase.Google, receipt), "seen=false")
	w.restart()
	wait := w.expectAcknowledgement("products/gems/tokens/a", 0)
	go w.stores.Run(t.Context())
	wait()
	for left, tick, start := 1, time.Tick(time.Millisecond), time.Now(); left > 0; <-tick {
		left = 0
		err := w.backlog.Each(t.Context(), func(purchase.Acknowledgement) { left++ })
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
	w.want(void("a", "PURCHASED"), "200 nothing")
	w.want(w.buy(purchase.Google, w.SellGoogle("a")), "refunded=false")
	void("a", "CANCELLED")
	w.skip(time.Second)
	w.told("REFUNDED gems")
	w.want(void("a", "CANCELLED"), "200 nothing")
	w.want(void("b", "PURCHASED"), "200 REFUNDED b")
	w.want(void("c", "CANCELLED"), "200 nothing") // refunded before it was validated
	w.want(w.buy(purchase.Google, w.SellGoogle("c")), "seen=true refunded=true")
	w.want(w.post(googleHook, storetest.GoogleNotification("testNotification", object{})), "200 nothing")
	w.want(w.post(googleHook, "{}"), "400")
	w.want(w.post(googleHook, `{"message":{"data":"?"}}`), "200 nothing")
	w.want(w.post(googleHook, storetest.GoogleNotification("subscriptionNotification", object{"purchaseToken": "?"})),
		"200 nothing")
}

// acknowledgements waits for those in progress, and returns how often a purchase was acknowledged.
func (w *world) acknowledgements(path string) int {
	w.idle()
	w.stores.running.Wait()
	return w.Requests(storetest.Google + path + ":acknowledge")
}

func TestGoogleAcknowledgesWhatCanBeReceived(t *testing.T) {
	w := newWorld(t)
	player, _, err := (&account.Client{Calls: w.client.Calls}).Login(t.Context(),
		account.Registration{Provider: "device", ID: "0123456789"}, true)
	if err != nil {
		t.Fatal(err)
	}
	w.want(w.buy(purchase.Google, w.SellGoogle("pending", object{"purchaseState": 2})), "pending")
	for token, c := range map[string]struct {
		account string
		want    int
	}{"pending": {"", 1}, "named": {player.User.String(), 1}, "stranger": {bob.String(), 0}, "unknown": {"", 0}} {
		receipt := w.SellGoogle(token, object{"obfuscatedExternalAccountId": c.account})
		w.accept(googleHook, storetest.GoogleNotification("oneTimeProductNotification",
			object{"notificationType": 1, "purchaseToken": token, "sku": "gems"}))
		if got := w.acknowledgements("products/gems/tokens/" + token); got != c.want {
			t.Errorf("%s was acknowledged %d times", token, got)
		}
		w.want(w.buy(purchase.Google, receipt), "seen=false")
	}
	w.told("")

	w.setGoogle("waited", "PENDING", 0, nil)
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("waited")), "pending")
	for token, want := range map[string]string{"waited": "1", "ownerless": "0"} {
		w.setGoogle(token, "ACTIVE", 0, unacknowledged, item("vip", 9, token))
		w.Set(storetest.Google+"subscriptions/vip/tokens/"+token+":acknowledge", 204)
		w.google(token, 4)
		w.want(w.acknowledgements("subscriptions/vip/tokens/"+token), want)
	}
}

var unacknowledged = object{"acknowledgementState": "ACKNOWLEDGEMENT_STATE_PENDING"}

func item(product string, ends int, order string) object {
	return object{"productId": product, "expiryTime": time.UnixMilli(days(ends)), "latestSuccessfulOrderId": order}
}

func (w *world) setGoogle(token, state string, began int, more object, items ...object) {
	w.Set(storetest.Google+"subscriptionsv2/tokens/"+token, storetest.With(object{"lineItems": items,
		"subscriptionState": "SUBSCRIPTION_STATE_" + state, "startTime": time.UnixMilli(days(began))}, more))
}

func (w *world) google(token string, kind int) {
	w.Helper()
	w.accept(googleHook, storetest.GoogleNotification("subscriptionNotification",
		object{"purchaseToken": token, "notificationType": kind}))
}

func (w *world) void(token, order string) {
	w.Helper()
	w.accept(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
		object{"purchaseToken": token, "orderId": order, "productType": 1, "refundType": 1}))
}

func (w *world) listVoided(token, order string) {
	w.Set(storetest.Google+"voidedpurchases",
		object{"voidedPurchases": []object{{"purchaseToken": token, "orderId": order}}})
}

func TestGoogleTokenChain(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("t0", "ACTIVE", -9, nil, item("vip", 1, "0"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("t0"))
	for i := 1; i <= 3; i++ { // top-ups, each after Google has forgotten the previous token
		token, old := fmt.Sprint("t", i), fmt.Sprint("t", i-1)
		w.Set(storetest.Google+"subscriptionsv2/tokens/"+old, 410)
		w.setGoogle(token, "ACTIVE", i-9, storetest.With(unacknowledged, object{"linkedPurchaseToken": old}),
			item("vip", 10*i, token))
		w.google(token, 4)
		w.told("SUBSCRIBED vip")
		w.want(w.acknowledgements("subscriptions/vip/tokens/"+token), "1")
	}
	w.listVoided("t1", "t1")
	w.void("t1", "t1")
	w.want(describe([]purchase.Purchase{w.callbacks()[0].Purchase}, nil), "refunded=false active=true")

	// A deferred change costs nothing until the renewal.
	linked := object{"linkedPurchaseToken": "t3"}
	w.setGoogle("t4", "ACTIVE", 0, linked, item("vip", 30, "t3"), object{"productId": "basic"})
	w.setGoogle("t3", "EXPIRED", -6, object{"linkedPurchaseToken": "t2"}, item("vip", 0, "t3"))
	w.google("t4", 4)
	w.google("t3", 13)
	w.setGoogle("t4", "ACTIVE", 0, linked, item("vip", -1, "t3"), item("basic", 60, "t4..0"))
	w.google("t4", 2)
	w.told("UPDATED vip, RENEWED basic")
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("t4")), "t0 basic")
}

func TestGoogleResubscription(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("old", "EXPIRED", -40, nil, item("vip", -10, "1"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("old"))
	w.setGoogle("new", "ACTIVE", 0, storetest.With(unacknowledged,
		object{"outOfAppPurchaseContext": object{"expiredPurchaseToken": "old"}}), item("vip", 30, "2"))
	w.google("new", 4)
	w.google("old", 13)
	w.told("SUBSCRIBED vip")
	w.want(w.acknowledgements("subscriptions/vip/tokens/new"), "1")
}

func TestGoogleAddOns(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("a", "ACTIVE", -9, nil, item("vip", 20, "1"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
	linked := object{"linkedPurchaseToken": "a"}
	kept := storetest.With(item("vip", 20, "1"), object{"itemReplacement": object{"replacementMode": "KEEP_EXISTING"}})
	w.setGoogle("b", "ACTIVE", 0, linked, kept, item("extra", 25, "2"))
	w.want(w.validate(purchase.Receipt{Store: purchase.Google, Subscription: true, User: bob,
		Data: storetest.GoogleReceipt("b", object{"productId": "extra"})}), "a#extra extra production")
	w.google("b", 4)
	w.told("UPDATED vip, SUBSCRIBED extra")
	_, err := w.client.Subscription(t.Context(), ann, "extra", 0)
	w.want(err, "<nil>")

	renewed := item("vip", 50, "1..0")
	w.setGoogle("b", "ACTIVE", 0, linked, renewed, item("extra", 25, "2"))
	w.google("b", 2)
	w.told("RENEWED vip, UPDATED extra")
	w.setGoogle("b", "ACTIVE", 0, linked, renewed, item("extra", 0, "2"))
	w.void("b", "2")
	w.google("b", 12)
	w.told("REFUNDED extra")
	w.want(w.subscribe(purchase.Google, storetest.GoogleReceipt("b")),
		"user=1 seen=true refunded=false active=true;a#extra")
}

func TestGoogleBundle(t *testing.T) {
	w := newWorld(t)
	set := func(state string) {
		w.Set(storetest.Google+"productsv2/tokens/a", storetest.With(unacknowledged, object{
			"productLineItem":      []object{{"productId": "sword"}, {"productId": "gems"}},
			"purchaseStateContext": object{"purchaseState": state}}))
	}
	bundle := storetest.GoogleReceipt("a", object{"productId": nil, "productIds": []string{"sword", "gems"}})
	set("PENDING")
	w.want(w.buy(purchase.Google, bundle), "pending")
	set("PURCHASED")
	w.want(w.buy(purchase.Google, w.SellGoogle("a", object{"acknowledgementState": 1})), "a gems")
	w.want(w.buy(purchase.Google, bundle),
		"a#sword sword production 0 user=1 seen=false refunded=false active=false;"+
			"a gems production 1700000000 user=1 seen=true")
	w.want(w.acknowledgements("products/sword/tokens/a"), "1")
	w.Set(storetest.Google+"products/sword/tokens/a", object{"purchaseState": 0})
	w.want(w.buy(purchase.Google, storetest.GoogleReceipt("a", object{"productId": "sword"})), "seen=true")
	set("CANCELLED")
	w.accept(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
		object{"purchaseToken": "a", "productType": 2, "refundType": 1}))
	w.skip(0)
	w.told("REFUNDED sword, REFUNDED gems")
}

func TestGooglePartialRefund(t *testing.T) {
	w := newWorld(t)
	refund := func(left int) {
		w.Set(storetest.Google+"productsv2/tokens/a", object{"productLineItem": []object{{"productId": "gems",
			"productOfferDetails": object{"quantity": 3, "refundableQuantity": left}}}})
		w.accept(googleHook, storetest.GoogleNotification("voidedPurchaseNotification",
			object{"purchaseToken": "a", "productType": 2, "refundType": 2}))
	}
	refund(2)
	w.want(w.buy(purchase.Google, w.SellGoogle("a")), "seen=false")
	refund(1)
	refund(1)
	w.told("PARTIALLY_REFUNDED gems")
	w.want(w.buy(purchase.Google, w.SellGoogle("a")), "refunded=false")
}

func TestVoidedListQuota(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("a", "ACTIVE", -1, nil, item("vip", 29, "1..50"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
	w.listVoided("other", "")
	var all []object
	for i := range 40 {
		w.void("a", fmt.Sprint("1..", i))
		all = append(all, object{"purchaseToken": "a", "orderId": fmt.Sprint("1..", i)})
	}
	w.restart() // the quota is the cluster's
	for range 10 {
		w.skip(3 * time.Second)
	}
	if n := w.Requests(storetest.Google + "voidedpurchases"); n > 12 {
		t.Errorf("%d queries in 30 seconds", n)
	}
	w.told("")
	w.Set(storetest.Google+"voidedpurchases", object{"voidedPurchases": all})
	w.stores.voided.Store(nil) // it expires in real time
	for range 3 {
		w.skip(time.Minute)
	}
	w.want(len(w.callbacks()), "40")
}
