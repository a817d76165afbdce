// Package purchase verifies receipts with Apple, Google, Huawei, Samsung and Facebook Instant
// Games, and receives Apple's and Google's notifications. Package grid/purchase stores the results.
// Receipts and notifications for the game's own stores are passed to their providers.
//
// Only a store's signed data and API responses are trusted, and they must name a configured app.
// No URL comes from a client. Errors and logs contain no credentials, URLs or response bodies.
//
// A Stores is safe for concurrent use. Each store has its own budget of concurrent requests, each
// request has a timeout, and an outage is a retryable UNAVAILABLE error.
//
// A notification is stored before it is answered. Workers then confirm it, record it and run its
// callbacks, and retry each stage through purchase.Backlog.
package purchase

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// Stores is the client for all app stores.
type Stores struct {
	http     *http.Client
	budgets  *budget.Set
	log      *slog.Logger
	settings atomic.Pointer[Settings]
	tokens   tokenCache
	voided   atomic.Pointer[voidedList]

	revocations revocations

	backlog   *purchase.Backlog
	callbacks Callbacks
	providers func() purchase.Providers

	// Background work does not start once draining is done, and is interrupted once closed is.
	draining, closed context.Context
	drain, close     context.CancelFunc
	running          sync.WaitGroup
	workers          chan struct{} // holds a value for each busy worker
	unsettled        atomic.Int64

	mu            sync.Mutex
	stats         [purchase.Custom + 1]Stats
	warned        [purchase.Custom + 1]time.Time // when each store's last warning was logged
	acknowledging map[string]bool                // by purchase token
}

var _ purchase.Stores = (*Stores)(nil)

// New returns a Stores on which no store is configured yet.
func New(client *http.Client, budgets *budget.Set, log *slog.Logger) *Stores {
	s := &Stores{http: client, budgets: budgets, log: log, acknowledging: make(map[string]bool)}
	s.closed, s.close = context.WithCancel(context.Background())
	s.draining, s.drain = context.WithCancel(s.closed)
	s.workers = make(chan struct{}, WorkersMax)
	s.Configure(new(Settings))
	s.SetProviders(func() purchase.Providers { return nil })
	return s
}

// Configure replaces the settings, which must not be modified afterwards.
func (s *Stores) Configure(x *Settings) { s.settings.Store(x) }

// A session talks to one store, with one version of the settings.
type session struct {
	*Stores
	*Settings
	store    purchase.Store
	override purchase.Credentials
}

func (s *Stores) session(store purchase.Store, override purchase.Credentials) session {
	return session{s, s.settings.Load(), store, override}
}

// Verify implements purchase.Stores.
func (s *Stores) Verify(ctx context.Context, r *purchase.Receipt) ([]purchase.Purchase, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	all, err := s.session(r.Store, r.Credentials).verify(ctx, r)
	s.count(r.Store, func(x *Stats) { x.Receipts.add(err) })
	if fault.CodeOf(err) == fault.Unavailable && err != errPending {
		s.warn(r.Store, "a receipt could not be verified", err)
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}

// verifiers describes each store.
var verifiers = [len(purchase.StoreNames)]struct {
	verify     func(session, context.Context, *purchase.Receipt) ([]purchase.Purchase, error)
	field      string // Nakama's name for the request field with the receipt
	configured func(session) bool
}{
	purchase.Apple: {session.verifyApple, "Receipt",
		func(s session) bool { return len(s.AppleBundleIDs) > 0 }},
	purchase.Google: {session.verifyGoogle, "Purchase", func(s session) bool {
		return len(s.GooglePackages) > 0 && (s.Google.Secret != "" || s.override.Secret != "")
	}},
	purchase.Huawei: {session.verifyHuawei, "Purchase",
		func(s session) bool { return s.HuaweiKey != nil }},
	purchase.FacebookInstant: {session.verifyFacebook, "SignedRequest",
		func(s session) bool { return len(s.FacebookSecrets) > 0 }},
	purchase.Samsung: {session.verifySamsung, "Purchase ID",
		func(s session) bool { return len(s.SamsungPackages) > 0 }},
}

func (s session) verify(ctx context.Context, r *purchase.Receipt) ([]purchase.Purchase, error) {
	switch {
	case s.store == purchase.Custom:
		return s.providers().Verify(ctx, r)
	case !s.configured():
		return nil, purchase.NotConfigured(s.store)
	case r.Data == "" && r.Subscription:
		return nil, errEmpty("Receipt")
	case r.Data == "":
		return nil, errEmpty(verifiers[s.store].field)
	case len(r.Data)+len(r.Signature) > ReceiptBytesMax:
		return nil, fault.OverLimit("A receipt must have at most %d bytes.", ReceiptBytesMax)
	}
	all, err := verifiers[s.store].verify(s, ctx, r)
	if err != nil {
		return nil, err
	}
	for i := range all {
		if err := checkPurchase(&all[i]); err != nil {
			return nil, err
		}
		if !s.allows(&all[i], r.User) {
			return nil, purchase.Refusal("It is a sandbox purchase, and the server's iap_sandbox " +
				"setting lists neither this store nor this player.")
		}
	}
	return all, nil
}

func (s session) configured() bool { return verifiers[s.store].configured(s) }

// allows reports whether a user may own purchases from p's environment.
func (s session) allows(p *purchase.Purchase, user grid.ID) bool {
	return p.Environment == purchase.Production ||
		slices.Contains(s.Sandbox, s.store.String()) || slices.Contains(s.Sandbox, user.String())
}

func checkPurchase(p *purchase.Purchase) error {
	if p.Transaction == "" || p.Product == "" {
		return purchase.Refusal("It names no transaction or no product.")
	}
	return p.Check()
}

// checkApp refuses an app ID that is not among the values of the named configuration key.
func checkApp(id string, allowed []string, key string) error {
	if !slices.Contains(allowed, id) {
		return purchase.Refusal("It belongs to the app %.100q, which is not in %s.", id, key)
	}
	return nil
}

func environment(sandbox bool) purchase.Environment {
	if sandbox {
		return purchase.Sandbox
	}
	return purchase.Production
}

func errEmpty(field string) error {
	return fault.New(fault.InvalidArgument, "%s cannot be empty.", field)
}

// errWrongCall returns Nakama's error for a receipt that is a subscription although the caller
// wanted a one-time purchase, or the reverse.
func errWrongCall(wantedSubscription bool) error {
	kind := "Subscription"
	if wantedSubscription {
		kind = "Purchase"
	}
	return fault.New(fault.FailedPrecondition,
		"%s Receipt. Use the appropriate function instead.", kind)
}
