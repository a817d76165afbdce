package purchase_test

import (
	"errors"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

func from(code int, id string) purchase.Purchase {
	p := purchase.Purchase{Transaction: id, User: ann, Product: "gems"}
	p.SetStore(code)
	return p
}

func TestProvidersHaveTheirOwnTransactionIDs(t *testing.T) {
	w := newWorld(t)
	codes := []int{0, 10, 100, 256}
	for _, seen := range []bool{false, true} {
		for _, code := range codes {
			if p := w.record(from(code, "a")); p.SeenBefore != seen || p.StoreNumber() != code || p.Transaction != "a" {
				t.Errorf("store %d, seen %t: %+v", code, seen, p)
			}
		}
	}
	w.record(from(0, "a\tb"), from(10, "a#b"), from(10, "a\t"))
	for i, p := range w.list(purchase.ListRequest{Transaction: "a"}, "aaaa").Purchases {
		if p.StoreNumber() != codes[i] {
			t.Errorf("purchase %d is from store %d", i, p.StoreNumber())
		}
	}
	if items, err := (&purchase.Backlog{Services: &w.Services}).Items(t.Context(), false, "a"); len(items) != 1 {
		t.Errorf("Google's items: %+v, %v", items, err)
	}
	for _, p := range []purchase.Purchase{from(0, "a\x1f10"), from(10, "a\x1f"), from(-1, "b"), from(1<<15, "b"),
		{Transaction: "b", Store: purchase.Custom}, {Transaction: "b", Code: 10}, {Transaction: "b", Provider: "x"}} {
		_, err := do(w, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{p}})
		if fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%+v: %v", p, err)
		}
	}
	w.record(from(1<<15-1, strings.Repeat("x", purchase.IDBytesMax)))
}

// TestStoresKeepTheirIdentity fails if a new built-in store could be mistaken for a stored provider.
func TestStoresKeepTheirIdentity(t *testing.T) {
	// The names are part of the keys of delivered notifications.
	names := purchase.Custom.Words()
	if got := strings.Join(names[:6], " "); got != "apple google huawei facebook_instant samsung custom" {
		t.Errorf("the released stores are now %s: Words must list a new one after custom", got)
	}
	const firstCode = 5
	if p := from(firstCode, "a"); p.Check() != nil || p.Store != purchase.Custom || p.Code != firstCode {
		t.Errorf("a provider has lost its code: %+v", p)
	}
	for store := range purchase.Store(len(names)) {
		if store == purchase.Custom {
			continue
		}
		p := purchase.Purchase{Transaction: "a", Store: store}
		if err := p.Check(); err != nil {
			t.Errorf("%v: %v", store, err)
		}
		if n := p.StoreNumber(); n >= firstCode && n <= math.MaxInt16 || from(n, "a").Store != store {
			t.Errorf("%v needs a StoreNumber that is not a provider's code, and that SetStore reverses", store)
		}
	}
}

func TestProvidersPurchaseIsGrantedOnce(t *testing.T) {
	w := newWorld(t)
	var granted atomic.Int32
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			r := purchase.RecordRequest{Purchases: []purchase.Purchase{from(100, "a")}, OnlyNew: true}
			if _, err := do(w, purchase.Record, &r); err == nil {
				granted.Add(1)
			} else if !errors.Is(err, purchase.ErrSeen) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if granted.Load() != 1 {
		t.Errorf("granted %d times", granted.Load())
	}
}

func TestReplayDoesNotUndoProvidersRefund(t *testing.T) {
	w := newWorld(t)
	receipt := from(100, "s")
	receipt.Subscription = true
	receipt.Expires = 5000
	w.record(receipt)
	refund := receipt
	refund.Notification = "{}"
	refund.Refunded = 900
	refund.Expires = 900
	w.record(refund)
	if p := w.record(receipt); p.Active(1000) {
		t.Errorf("after a replay: %+v", p)
	}
	expiry := refund
	expiry.Refunded = 0
	w.record(expiry)
	if p := w.record(receipt); p.Active(1000) {
		t.Errorf("after the expiry and a replay: %+v", p)
	}
	renewal := receipt
	renewal.Period = 5000
	renewal.Expires = 9000
	w.record(renewal)
	if p := w.record(receipt); !p.Active(8000) {
		t.Errorf("after a renewal and a replay: %+v", p)
	}
}

func TestInvalidProviders(t *testing.T) {
	all := purchase.Providers{{Name: "shop", Code: 100}}
	for _, p := range []purchase.Provider{{Code: 5}, {Name: "apple", Code: 5}, {Name: "a/b", Code: 5},
		{Name: strings.Repeat("x", purchase.ProviderBytesMax+1), Code: 5}, {Name: "a", Code: 5, Endpoint: "\n"},
		{Name: "a", Code: 4}, {Name: "a", Code: 1 << 15}, {Name: "a", Code: 100}, {Name: "shop", Code: 5}} {
		if _, err := all.With(p); err == nil {
			t.Errorf("%+v is accepted", p)
		}
	}
}
