package purchase

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

const newPurchase = "ab gems production 1700000000 user=1 seen=false"

func TestHuawei(t *testing.T) {
	w := newWorld(t)
	data, signature := w.SellHuawei("ab")
	w.want(w.huawei(data, signature), newPurchase)
	w.want(w.huawei(data, ""), "Signature cannot be empty.")
	w.want(w.huawei(data+" ", signature), "signature does not match")
	w.want(w.huawei(w.SellHuawei("b", object{"purchaseState": 2})), "refunded")
	w.want(w.huawei(w.SellHuawei("b", object{"purchaseType": 0})), "iap_sandbox")
	for code, want := range map[string]string{"8": "does not own", "6": "UNAVAILABLE", "0": "not signed"} {
		w.Set(storetest.Huawei+"ab", object{"responseCode": code, "purchaseTokenData": data})
		w.want(w.huawei(data, signature), want)
	}
}

func TestSamsung(t *testing.T) {
	w := newWorld(t)
	w.want(w.buy(purchase.Samsung, w.SellSamsung("ab")), newPurchase)
	w.want(w.buy(purchase.Samsung, w.SellSamsung("AB")), "seen=true")
	w.want(w.buy(purchase.Samsung, "ab&"), "malformed")
	for want, change := range map[string]object{"iap_sandbox": {"mode": "TEST"}, "cancelled": {"status": "cancel"},
		"iap_samsung_packages": {"packageName": ""}, "Code: 9135": {"status": "fail", "errorCode": 9135},
		"UNAVAILABLE": {"status": "fail", "errorCode": 1000}} {
		w.want(w.buy(purchase.Samsung, w.SellSamsung("c", change)), want)
	}
}

func TestFacebookInstant(t *testing.T) {
	w := newWorld(t)
	w.want(w.buy(purchase.FacebookInstant, storetest.FacebookReceipt("other", "ab")), "signature does not match")
	for want, change := range map[string]object{newPurchase: nil, "not a charge": {"payment_action_type": "refund"},
		"no transaction":        {"purchase_token": nil},
		"9007199254740993 gems": {"purchase_token": int64(9007199254740993)}} {
		w.want(w.buy(purchase.FacebookInstant, storetest.FacebookReceipt(storetest.Secret, "ab", change)), want)
	}
}

func TestNotConfigured(t *testing.T) {
	w := newWorld(t)
	w.stores.Configure(new(Settings))
	for store := range purchase.Samsung + 1 {
		w.want(w.buy(store, "x"), "FAILED_PRECONDITION: "+store.Title()+" IAP is not configured.")
	}
	w.want(w.post("apple/notifications/", "{}"), "404")
}

func TestOutagesAreRetryable(t *testing.T) {
	w := newWorld(t)
	data, signature := w.SellHuawei("a")
	for key, r := range map[string]purchase.Receipt{
		storetest.Apple: {Data: "a"}, storetest.Samsung: {Store: purchase.Samsung, Data: "a"},
		storetest.Huawei: {Store: purchase.Huawei, Data: data, Signature: signature},
		storetest.Google + "products/gems/tokens/": {Store: purchase.Google, Data: storetest.GoogleReceipt("a")},
	} {
		for _, response := range []any{302, 401, 403, 429, 503, "<html>", "{}", strings.Repeat(" ", BodyBytesMax+1)} {
			w.Set(key+"a", response)
			_, err := w.stores.Verify(t.Context(), &r)
			w.want(err, "UNAVAILABLE")
			if retry := fault.Of(err).Retry; retry == 0 || response == 429 && retry != 7*time.Second {
				t.Errorf("%v: retry after %v", err, retry)
			}
		}
		w.Set(key+"a", func() any { return <-t.Context().Done() })
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		w.want(describe(w.stores.Verify(ctx, &r)), "UNAVAILABLE")
		cancel()
		w.want(w.stores.Stats()[r.Store].Receipts, "{0 0 9}")
	}
}

// FuzzInput uses arbitrary text as a receipt, a notification and a store's response.
func FuzzInput(f *testing.F) {
	w := newWorld(f)
	for _, seed := range []string{"null", "..", `{"status":0,"lineItems":[{}]}`, w.Transaction("1"),
		w.Notification("REFUND", w.Transaction("1")), storetest.GoogleNotification("subscriptionNotification", nil)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		w.TB = t
		w.Set(storetest.Apple+"a", text)
		w.Set(storetest.Google+"subscriptionsv2/tokens/a", text)
		got := w.post(appleHook, text) + w.post(googleHook, text) + w.buy(purchase.Apple, "a") +
			w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
		for store := range purchase.Store(len(purchase.StoreNames)) {
			got += w.buy(store, text)
		}
		if strings.Contains(got, "INTERNAL") {
			t.Error(got)
		}
	})
}
