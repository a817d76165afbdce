package purchase

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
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
	shards   *slottest.Shards
	backlog  *purchase.Backlog
	clock    skippingClock
	during   func() error // if set, runs inside the callback for notifications

	mu     sync.Mutex
	called []purchase.Notification
	logged string
}

// skippingClock stands still, except that a test can skip ahead.
type skippingClock struct {
	clock.Clock
	now atomic.Int64
}

func (c *skippingClock) Micros() int64 { return c.now.Load() }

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
	w.shards, w.clock.Clock = slottest.New(), clock.Real()
	w.shards.Tick(time.Now().UnixMicro())
	w.clock.now.Store(time.Now().UnixMicro())
	services := grid.Services{Clock: &w.clock, FeatureLevel: w.shards.Level}
	services.Calls = w.shards.Client(func(s *grid.Services) { services.Records = s.Records })
	w.backlog = &purchase.Backlog{Services: &services}
	w.restart()
	return w
}

// restart replaces the node, and keeps the tables.
func (w *world) restart() {
	if w.stores != nil {
		w.stores.Close()
	}
	w.stores = New(provider.NewHTTPClient(w.URL), budget.NewSet(clock.Real(), 1), slog.New(slog.NewTextHandler(w, nil)))
	w.stores.Configure(w.settings)
	w.stores.Connect(w.backlog, func(purchase.Store, bool) purchase.Callback { return w.callback })
	w.Cleanup(w.stores.Close)
	w.client = purchase.Client{Calls: w.backlog.Services.Calls, Stores: w.stores}
}

func (w *world) callback(_ context.Context, n *purchase.Notification) error {
	w.mu.Lock()
	w.called = append(w.called, *n)
	w.mu.Unlock()
	if w.during != nil {
		return w.during()
	}
	return nil
}

// idle waits until no worker is busy.
func (w *world) idle() {
	for range WorkersMax {
		w.stores.workers <- struct{}{}
	}
	for range WorkersMax {
		<-w.stores.workers
	}
}

// callbacks returns the callbacks since it was last called.
func (w *world) callbacks() (all []purchase.Notification) {
	w.idle()
	w.mu.Lock()
	defer w.mu.Unlock()
	all, w.called = w.called, nil
	return all
}

// skip lets time pass, and runs the tasks that are then due.
func (w *world) skip(d time.Duration) {
	w.idle()
	w.clock.now.Add(d.Microseconds())
	w.want(w.stores.poll(w.Context()), "<nil>")
	w.idle()
}

// told checks the types and products of the callbacks since the last check.
func (w *world) told(want string) {
	w.Helper()
	var got []string
	for _, n := range w.callbacks() {
		got = append(got, n.Type+" "+n.Purchase.Product)
	}
	if strings.Join(got, ", ") != want {
		w.Errorf("the callbacks were %q, want %q", got, want)
	}
}

// Write receives the log, and checks it for secrets.
func (w *world) Write(line []byte) (int, error) {
	w.want(string(line), "")
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logged += string(line)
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

// send sends a notification, and returns the response.
func (w *world) send(path, body string) *httptest.ResponseRecorder {
	r := httptest.NewRecorder()
	w.stores.Notifications().ServeHTTP(r, httptest.NewRequest("POST", "/v2/console/"+path, strings.NewReader(body)))
	return r
}

// post sends a notification. It returns the status, the types that the callback received, and further details.
func (w *world) post(path, body string) string {
	r, called := w.send(path, body), ""
	for _, n := range w.callbacks() {
		called += n.Type + " " + describe([]purchase.Purchase{n.Purchase}, nil)
	}
	return fmt.Sprint(r.Code, " ", cmp.Or(called, "nothing"), " ", r.Body)
}

// accept sends a notification, which must get status 200.
func (w *world) accept(path, body string) {
	w.Helper()
	w.want(w.send(path, body).Code, "200")
	w.idle()
}

const appleHook, googleHook = "apple/notifications/" + storetest.Secret, "google/subscriptions/" + storetest.Secret

// days returns a time in Unix milliseconds, relative to now.
func days(n int) int64 { return time.Now().AddDate(0, 0, n).UnixMilli() }
