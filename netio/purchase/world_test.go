package purchase

import (
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

type object = storetest.Object

var ann, bob = grid.ID{1}, grid.ID{2}

// world connects a Stores to the mock and to in-memory tables.
type world struct {
	testing.TB
	*storetest.Server
	settings *Settings
	stores   *Stores
	client   purchase.Client
	during   func() error // if set, runs inside the callback for notifications
}

func newWorld(t testing.TB) *world {
	w := &world{TB: t, Server: storetest.New(t)}
	apps, secret := []string{storetest.App}, []string{storetest.Secret}
	google, err := ParseGoogleCredentials([]byte(w.ServiceAccount()))
	w.want(err, "<nil>")
	w.settings = &Settings{AppleBundleIDs: apps, AppleSecret: secret[0], AppleRoots: x509.NewCertPool(),
		GooglePackages: apps, Google: google, AppleNotificationIDs: secret, GoogleNotificationIDs: secret,
		HuaweiKey: &w.Key.PublicKey, HuaweiClientID: apps[0], HuaweiSecret: secret[0],
		FacebookSecrets: []string{"next", secret[0]}, SamsungPackages: apps}
	w.settings.AppleRoots.AppendCertsFromPEM(w.Root())
	w.stores = New(provider.NewHTTPClient(w.URL), budget.NewSet(clock.Real()), slog.New(slog.NewTextHandler(w, nil)))
	w.stores.Configure(w.settings)
	t.Cleanup(w.stores.Close)
	shards := slottest.New()
	shards.Tick(time.Now().UnixMicro())
	w.client = purchase.Client{Calls: shards.Client(), Stores: w.stores}
	return w
}

// Write receives the log, and checks it for secrets.
func (w *world) Write(line []byte) (int, error) {
	w.want(string(line), "")
	return len(line), nil
}

// want checks that a value contains the given text and no secret.
func (w *world) want(got any, text string) {
	w.Helper()
	if s := fmt.Sprint(got); !strings.Contains(s, text) || strings.Contains(s, "hush") || strings.Contains(s, w.URL) {
		w.Errorf("got %.300s, want %q and no secret", s, text)
	}
}

func describe(all []purchase.Purchase, err error) (text string) {
	if err != nil {
		return err.Error()
	}
	for _, p := range all {
		text += fmt.Sprintf("%s %s %v %d user=%d seen=%t refunded=%t active=%t;",
			p.Transaction, p.Product, p.Environment,
			p.Purchased/1e6, p.User[0], p.SeenBefore, p.Refunded != 0, p.Active(time.Now().UnixMicro()))
	}
	return text
}

func (w *world) validate(r purchase.Receipt) string {
	return describe(w.client.Validate(w.Context(), &r, true))
}

func (w *world) buy(store purchase.Store, data string) string {
	return w.validate(purchase.Receipt{Store: store, User: ann, Data: data})
}

func (w *world) subscribe(store purchase.Store, data string) string {
	return w.validate(purchase.Receipt{Store: store, User: ann, Data: data, Subscription: true})
}

func (w *world) huawei(data, signature string) string {
	return w.validate(purchase.Receipt{Store: purchase.Huawei, User: ann, Data: data, Signature: signature})
}

// post sends a notification. It returns the status, the type that the callback received, and further details.
func (w *world) post(path, body string) string {
	r, called := httptest.NewRecorder(), "nothing"
	w.stores.Notifications(w.client.Calls, func(purchase.Store, bool) purchase.Callback {
		return func(_ context.Context, n *purchase.Notification) error {
			if called = n.Type + " " + describe([]purchase.Purchase{n.Purchase}, nil); w.during != nil {
				return w.during()
			}
			return nil
		}
	}).ServeHTTP(r, httptest.NewRequest("POST", "/v2/console/"+path, strings.NewReader(body)))
	return fmt.Sprint(r.Code, " ", called, " ", r.Body)
}

const appleHook, googleHook = "apple/notifications/" + storetest.Secret, "google/subscriptions/" + storetest.Secret

// days returns a time in Unix milliseconds, relative to now.
func days(n int) int64 { return time.Now().AddDate(0, 0, n).UnixMilli() }
