package purchase

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ocsp"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

func TestAppleVectors(t *testing.T) {
	w := newWorld(t)
	read := func(name string) string {
		data, err := os.ReadFile("testdata/apple/" + name)
		w.want(err, "<nil>")
		return strings.TrimSpace(string(data))
	}
	var der map[string][]byte
	w.want(json.Unmarshal([]byte(read("certificates.json")), &der), "<nil>")
	w.want(w.buy(purchase.Apple, read("transactionInfo")), "not trusted")
	roots := w.settings.AppleRoots
	for _, name := range []string{"TEST_CA", "ROOT_CA"} {
		root, _ := x509.ParseCertificate(der[name])
		roots.AddCert(root)
	}
	chain := func(roots *x509.CertPool, year int, leaf, issuer string) error {
		_, err := verifyAppleChain([][]byte{der[leaf], der[issuer], nil}, roots,
			time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))
		return err
	}
	w.want(chain(nil, 2026, "REAL_APPLE_SIGNING_CERTIFICATE", "REAL_APPLE_INTERMEDIATE"), "<nil>")
	w.want(chain(nil, 2029, "REAL_APPLE_SIGNING_CERTIFICATE", "REAL_APPLE_INTERMEDIATE"), "expired")
	w.want(chain(nil, 2026, "LEAF_CERT", "REAL_APPLE_INTERMEDIATE"), "not trusted")
	w.want(chain(nil, 2026, "LEAF_CERT", "INTERMEDIATE_CA"), "not trusted")
	w.want(chain(roots, 2026, "LEAF_CERT", "INTERMEDIATE_CA"), "<nil>")
	w.want(chain(roots, 2026, "LEAF_CERT_INVALID_OID", "INTERMEDIATE_CA"), "purpose")
	w.want(chain(roots, 2026, "LEAF_CERT_FOR_INTERMEDIATE_CA_INVALID_OID", "INTERMEDIATE_CA_INVALID_OID"), "purpose")

	// These two signatures are valid, so the refusals concern only the content.
	w.want(w.buy(purchase.Apple, read("transactionInfo")), "no product")
	w.want(w.buy(purchase.Apple, read("renewalInfo")), "belongs to the app")
	for name, want := range map[string]string{"testNotification": "200 nothing",
		"wrongBundleId": "com.example.wrong", "missingX5CHeaderClaim": "three certificates"} {
		w.want(w.post(appleHook, storetest.JSON(object{"signedPayload": read(name)})), want)
	}
}

func TestAppleTransactions(t *testing.T) {
	w := newWorld(t)
	good, other := strings.Split(w.Transaction("1"), "."), strings.Split(w.Transaction("2"), ".")
	for _, c := range [][2]string{
		{w.Transaction("1"), "1 gems production 1700000000 user=1 seen=false"},
		{w.Transaction("1"), "seen=true"},
		{good[0] + "." + other[1] + "." + good[2], "signature does not match"},
		{"eyJhbGciOiJub25lIn0." + other[1] + ".", "must be ES256"},
		{"a.b.c", "malformed"},
		{"", "INVALID_ARGUMENT: Receipt cannot be empty."},
		{strings.Repeat("a", ReceiptBytesMax+1), "at most"},
		{storetest.NewChain().Transaction("2"), "not trusted"},
		{w.Transaction("2", object{"signedDate": days(-400)}), "not yet valid"},
		{w.Transaction("2", object{"bundleId": "com.other"}), "iap_apple_bundle_ids"},
		{w.Transaction("2", object{"expiresDate": days(1)}), "Subscription Receipt."},
		{w.Transaction("2", object{"revocationDate": days(0)}), "was refunded"},
		{w.Transaction("2"), "seen=true refunded=true"},
	} {
		w.want(w.buy(purchase.Apple, c[0]), c[1])
	}
	w.want(w.subscribe(purchase.Apple, w.Transaction("3")), "Purchase Receipt.")
	w.want(w.validate(purchase.Receipt{User: bob, Data: w.Transaction("1")}), "user=2 seen=true")
}

// expireRevocations makes the next receipt ask the responders again.
func (w *world) expireRevocations() {
	for _, r := range w.stores.revocations.byCert {
		r.next = time.Time{}
	}
}

func TestRevokedCertificatesAreRefused(t *testing.T) {
	for at := range 2 {
		w, responder := newWorld(t), fmt.Sprint(storetest.AppleOCSP, at)
		w.want(w.buy(purchase.Apple, w.Transaction("1")), "1 gems")
		w.want(w.buy(purchase.Apple, w.Transaction("2")), "2 gems")
		w.want(fmt.Sprint(w.Requests(responder), " request"), "1 request")

		w.Set(responder, w.OCSP(at, ocsp.Revoked, at+1))
		w.expireRevocations()
		w.want(w.buy(purchase.Apple, w.Transaction("3", object{"signedDate": days(-9)})), "has revoked")
		w.want(w.post(appleHook, w.Notification("REFUND", w.Transaction("1"))), "400 nothing")

		w.Set(responder, 503)
		w.expireRevocations()
		w.want(w.buy(purchase.Apple, w.Transaction("3")), "has revoked")
	}
}

func TestPurchasesOutlastTheResponder(t *testing.T) {
	w, responder := newWorld(t), storetest.AppleOCSP+"0"
	hangs := func() any {
		<-t.Context().Done()
		return 503
	}
	for cause, response := range map[string]any{
		"HTTP status 503": 503, "HTTP status 404": nil, "is invalid": "junk", "timed out": hangs,
		"does not know": w.OCSP(0, ocsp.Unknown, 1), "another purpose": w.OCSP(0, ocsp.Revoked, 0),
		"bad OCSP signature": w.OCSP(0, ocsp.Revoked, 2),
	} {
		w.restart()
		w.Set(responder, response)
		before := w.Requests(responder)
		for range 2 {
			w.want(w.buy(purchase.Apple, w.Transaction("1")), "1 gems")
		}
		if !strings.Contains(w.logged, cause) || w.Requests(responder) != before+1 {
			t.Errorf("%s: %d requests, and the log %s", cause, w.Requests(responder)-before, w.logged)
		}
	}
	w.Set(responder, w.OCSP(0, ocsp.Revoked, 1))
	w.expireRevocations()
	w.want(w.buy(purchase.Apple, w.Transaction("2")), "has revoked")
}

func TestSandbox(t *testing.T) {
	for allowed, accepted := range map[string]bool{
		"google": false, bob.String(): false, "apple": true, ann.String(): true,
	} {
		w := newWorld(t)
		w.settings.Sandbox = []string{allowed}
		jws, receipt, refund := w.Transaction("1", object{"environment": "Sandbox"}), "iap_sandbox", "200 nothing"
		if accepted {
			receipt, refund = "1 gems sandbox", "200 REFUNDED"
		}
		w.want(w.buy(purchase.Apple, jws), receipt)
		w.want(w.post(appleHook, w.Notification("REFUND", jws)), refund)
	}
}

func TestAppleOldReceipts(t *testing.T) {
	w := newWorld(t)
	item := func(id string, changes ...object) object {
		return storetest.With(object{"transaction_id": id, "original_transaction_id": "9", "product_id": "gems",
			"purchase_date_ms": "5000"}, changes...)
	}
	receipt := func(app string, items ...object) object {
		return object{"status": 0, "environment": "Production", "receipt": object{"bundle_id": app, "in_app": items}}
	}
	mixed := receipt(storetest.App, item("1"), item("1"), item("2", object{"cancellation_date_ms": "6000"}), item("3"),
		item("4", object{"expires_date_ms": "7000"}),
		item("5", object{"purchase_date_ms": "7000", "expires_date_ms": fmt.Sprint(days(1))}))
	var many []object
	for i := range 500 {
		many = append(many, item(fmt.Sprint("m", i)))
	}
	w.Set(storetest.AppleSandbox+"R", storetest.With(mixed, object{"environment": "Sandbox"}))
	for want, response := range map[string]object{
		"seen=false refunded=false active=false;3 gems": mixed,

		"m499 gems": receipt(storetest.App, many...), "com.other": receipt("com.other", item("6")),
		"no purchases": receipt(storetest.App), "iap_sandbox": {"status": 21007}, "malformed": {},
		"Invalid Receipt. Status: 21003": {"status": 21003}, "unavailable: status 21005": {"status": 21005},
		"unavailable: status 21002": {"status": 21002},
		"unavailable: status 21150": {"status": 21150, "is-retryable": true},
	} {
		w.Set(storetest.Apple+"R", response)
		w.want(w.buy(purchase.Apple, "R"), want)
	}
	w.Set(storetest.Apple+"{}", object{"status": 21002})
	w.want(w.buy(purchase.Apple, "{}"), "Invalid Receipt. Status: 21002")
	w.Set(storetest.Apple+"R", mixed)
	w.want(w.subscribe(purchase.Apple, "R"), "9 gems production 7 user=1 seen=false refunded=false active=true")
	w.want(w.validate(purchase.Receipt{Data: "R", Credentials: purchase.Credentials{Secret: "hush"}}), "credentials")
}

func TestAppleRefund(t *testing.T) {
	w := newWorld(t)
	jws := w.Transaction("1", object{"appAccountToken": bob.String()})
	w.want(w.post(appleHook, w.Notification("ONE_TIME_CHARGE", jws)), "200 nothing")
	w.want(w.buy(purchase.Apple, jws), "seen=false")
	refund := w.Notification("REFUND", w.Transaction("1", object{"revocationDate": days(-1)}))
	w.want(w.post("apple/notifications/wrong", refund), "404")
	w.want(w.post(appleHook, storetest.NewChain().Notification("REFUND", jws)), "400")
	w.want(w.post(appleHook, w.Notification("REFUND", storetest.NewChain().Transaction("1"))), "400")
	w.want(w.buy(purchase.Apple, jws), "refunded=false")

	w.want(w.post(appleHook, refund), "200 REFUNDED 1 gems production 1700000000 user=1 seen=true refunded=true")
	w.want(w.post(appleHook, refund), "200 nothing")
	w.want(w.buy(purchase.Apple, jws), "seen=true refunded=true")
	w.want(w.post(appleHook, w.Notification("REFUND_REVERSED", jws)), "200 REFUND_REVERSED")
	w.want(w.post(appleHook, w.Notification("REFUND_REVERSED", jws)), "200 nothing")
	w.want(w.post(appleHook, refund), "200 nothing")
	w.want(w.buy(purchase.Apple, jws), "seen=true refunded=false")
	w.want(w.stores.Stats()[purchase.Apple].Notifications, "{6 2 0}")

	// A reversal that overtakes its refund cancels it.
	w.buy(purchase.Apple, w.Transaction("2"))
	w.accept(appleHook, w.Notification("REFUND_REVERSED", w.Transaction("2")))
	w.accept(appleHook, w.Notification("REFUND", w.Transaction("2", object{"revocationDate": days(-1)})))
	w.told("")

	// If the receipt was never validated, the reversal makes it good again.
	w.accept(appleHook, w.Notification("REFUND", w.Transaction("3", object{"revocationDate": days(-1)})))
	w.want(w.buy(purchase.Apple, w.Transaction("3")), "seen=true refunded=true")
	w.accept(appleHook, w.Notification("REFUND_REVERSED", w.Transaction("3")))
	w.want(w.buy(purchase.Apple, w.Transaction("3")), "seen=false refunded=false")
	w.want(w.buy(purchase.Apple, w.Transaction("3")), "seen=true refunded=false")
}

// apple sends a notification, given as its type and subtype.
func (w *world) apple(event, transaction string) {
	w.Helper()
	kind, subtype, _ := strings.Cut(event, " ")
	w.accept(appleHook, storetest.JSON(object{"signedPayload": w.Sign(object{"notificationType": kind,
		"subtype": subtype, "notificationUUID": rand.Text(),
		"data": object{"bundleId": storetest.App, "signedTransactionInfo": transaction}})}))
}

func TestAppleGrantsOnlyForPayments(t *testing.T) {
	w := newWorld(t)
	gold := w.Transaction("1", object{"productId": "gold", "expiresDate": days(9)})
	w.subscribe(purchase.Apple, gold)
	for _, free := range []string{"DID_CHANGE_RENEWAL_PREF DOWNGRADE", "DID_CHANGE_RENEWAL_PREF", "OFFER_REDEEMED",
		"OFFER_REDEEMED DOWNGRADE", "DID_CHANGE_RENEWAL_STATUS AUTO_RENEW_ENABLED", "PRICE_INCREASE", "NOVEL"} {
		w.apple(free, gold)
	}
	w.told("")
	w.want(w.logged, "type NOVEL")
	platinum := w.Transaction("1", object{"transactionId": "2", "productId": "platinum", "purchaseDate": days(0),
		"expiresDate": days(30)})
	w.apple("DID_CHANGE_RENEWAL_PREF UPGRADE", platinum)
	w.apple("OFFER_REDEEMED UPGRADE", platinum)
	w.told("SUBSCRIBED platinum")
}

func TestAppleSubscription(t *testing.T) {
	w := newWorld(t)
	first := w.Transaction("1", object{"purchaseDate": days(-31), "expiresDate": days(-1)})
	second := w.Transaction("1", object{"transactionId": "2", "purchaseDate": days(-1), "expiresDate": days(29)})
	subscribed := w.Notification("SUBSCRIBED", first)
	w.want(w.post(appleHook, subscribed), "200 nothing") // the player is not known yet
	w.want(w.subscribe(purchase.Apple, first), "active=false")
	w.told("SUBSCRIBED gems")
	w.want(w.post(appleHook, subscribed), "200 nothing")
	grace := object{"signedRenewalInfo": w.Sign(object{"gracePeriodExpiresDate": days(3)})}
	w.want(w.post(appleHook, w.Notification("DID_FAIL_TO_RENEW", first, grace)), "200 UPDATED")
	w.want(w.subscribe(purchase.Apple, first), "active=true")
	w.want(w.post(appleHook, w.Notification("DID_RENEW", second)), "200 RENEWED")
	w.want(w.post(appleHook, w.Notification("EXPIRED", first)), "200 nothing")
	w.want(w.post(appleHook, w.Notification("REFUND", first)), "refunded=false active=true")
	w.want(w.post(appleHook, w.Notification("REFUND", second)), "200 REFUNDED")
	w.want(w.validate(purchase.Receipt{Subscription: true, User: bob, Data: second}),
		"user=1 seen=true refunded=true active=false")
}
