package purchase_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
)

var ann, bob = grid.ID{1}, grid.ID{2}

// world runs the operations directly on a store.
type world struct {
	*testing.T
	grid.Services
}

func newWorld(t *testing.T) *world {
	store, err := stores.New(purchase.Feature.Tables...)
	if err != nil {
		t.Fatal(err)
	}
	return &world{t, grid.Services{Records: store}}
}

func (w *world) run(kind grid.Kind, fields []byte, n int) (reply []byte, err error) {
	op, in := purchase.Feature.Ops(w.Services)[kind-purchase.KindRecord], pack.NewCursor(fields)
	if op.Serve != nil {
		return op.Serve(w.Context(), nil, &in, n, nil)
	}
	_, body, err := op.Accept(&grid.Caller{Server: true}, &in, n, nil)
	if err != nil {
		return nil, err
	}
	err = w.Records.Update(w.Context(), func(tx record.Tx) (err error) {
		reply, err = op.Commit(tx, 1000, body, nil)
		return err
	})
	return reply, err
}

func do[Q grid.Request, R any](w *world, op grid.Operation[Q, R], q Q) (r R, err error) {
	reply, err := w.run(op.Kind, q.Append(nil), q.Fields())
	if err != nil {
		return r, err
	}
	return op.Decode(new(pack.NewCursor(reply)))
}

// record records the purchases and returns the state after the last one.
func (w *world) record(all ...purchase.Purchase) purchase.Purchase {
	r, err := do(w, purchase.Record, &purchase.RecordRequest{Purchases: all})
	if err != nil {
		w.Fatal(err)
	}
	return r.Purchases[len(all)-1]
}

// list checks the transaction IDs in a page.
func (w *world) list(r purchase.ListRequest, want string) purchase.ListReply {
	w.Helper()
	page, err := do(w, purchase.List, &r)
	got := ""
	for _, p := range page.Purchases {
		got += p.Transaction
	}
	if err != nil || got != want {
		w.Fatalf("%+v: %q, %v; want %q", r, got, err, want)
	}
	return page
}

func TestNewOnce(t *testing.T) {
	w := newWorld(t)
	var fresh atomic.Int32
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			if !w.record(purchase.Purchase{Transaction: "a", User: grid.ID{byte(i)}}).SeenBefore {
				fresh.Add(1)
			}
		})
	}
	if all.Wait(); fresh.Load() != 1 {
		t.Errorf("new %d times", fresh.Load())
	}
}

func TestLists(t *testing.T) {
	w := newWorld(t)
	for i, id := range "abcde" {
		w.record(purchase.Purchase{Transaction: string(id), User: ann, Purchased: int64(i / 2)})
	}
	w.record(purchase.Purchase{Transaction: "aa", User: bob, Purchased: 9},
		purchase.Purchase{Subscription: true, Transaction: "s", User: ann, Product: "vip", Expires: 9},
		purchase.Purchase{Subscription: true, Transaction: "t", User: ann, Product: "vip", Expires: 5},
		purchase.Purchase{Subscription: true, Transaction: "u", User: ann, Product: "vip2"})
	w.list(purchase.ListRequest{}, "aaedcba")
	w.list(purchase.ListRequest{Transaction: "a"}, "a")
	w.list(purchase.ListRequest{Subscriptions: true, User: ann, Product: "vip"}, "st")
	page := func(cursor []byte, want string) purchase.ListReply {
		return w.list(purchase.ListRequest{User: ann, Limit: 2, Cursor: cursor}, want)
	}
	last := page(page(page(nil, "ed").Next, "cb").Next, "a")
	first := page(page(last.Previous, "cb").Previous, "ed")
	if last.Next != nil || first.Previous != nil {
		t.Error("a cursor leads past the end")
	}
	if _, err := do(w, purchase.List, &purchase.ListRequest{User: bob, Cursor: first.Next}); err != grid.ErrCursor {
		t.Errorf("another list's cursor: %v", err)
	}
}

func TestDeletedOwnerStillBlocksReplays(t *testing.T) {
	w := newWorld(t)
	for _, subscription := range []bool{false, true} {
		p := purchase.Purchase{Subscription: subscription, Transaction: "a", User: ann, Response: `{"name":"Ann"}`}
		w.record(p)
		if err := purchase.Feature.DeleteUser(t.Context(), w.Records, ann); err != nil {
			t.Fatal(err)
		}
		p.User = bob
		seen := w.record(p).SeenBefore
		got := w.list(purchase.ListRequest{Subscriptions: subscription}, "a").Purchases[0]
		restored := subscription && got.User == bob && got.Response == p.Response
		if !seen || !restored && (subscription || got.User != (grid.ID{}) || got.Response != "{}") {
			t.Errorf("seen %t: %+v", seen, got)
		}
	}
}

func TestSubscribingAgainAfterDeletion(t *testing.T) {
	for _, notified := range []bool{false, true} {
		w := newWorld(t)
		report := func(user grid.ID, period int64, notification string) purchase.Purchase {
			return w.record(purchase.Purchase{Subscription: true, Transaction: "a", User: user,
				Period: period, Expires: period + 10, Notification: notification})
		}
		report(ann, 10, "")
		if err := purchase.Feature.DeleteUser(t.Context(), w.Records, ann); err != nil {
			t.Fatal(err)
		}
		if notified && report(grid.ID{}, 50, `{"name":"Ann"}`).Notification != "" {
			t.Error("a notification about a deleted player was stored")
		}
		if report(bob, 50, "").User != bob || report(grid.ID{3}, 60, "").User != bob {
			t.Errorf("notified %t: the new period does not belong to its first player", notified)
		}
	}
}

// TestReportsInAnyOrder delivers each prefix of a subscription's history shuffled and twice. The result must always be
// the state of the prefix's last report.
func TestReportsInAnyOrder(t *testing.T) {
	w, random := newWorld(t), rand.New(rand.NewPCG(1, 2))
	history := []purchase.Purchase{
		{AsOf: 10, Period: 10, Expires: 20},
		{AsOf: 20, Period: 10, Expires: 25}, // a grace period
		{AsOf: 22, Period: 22, Expires: 90},
		{AsOf: 23, Period: 22, Expires: 90, Refunded: 23},
		{AsOf: 24, Period: 22, Expires: 90, Reversed: 24},
		{AsOf: 25, Period: 22, Expires: 90, Refunded: 25},
		{AsOf: 30, Period: 30, Expires: 40}, // a shorter plan
	}
	for round := range 20 * len(history) {
		n := round%len(history) + 1
		var reports []purchase.Purchase
		for _, i := range random.Perm(2 * n) {
			p := history[i/2]
			p.Subscription, p.Transaction, p.Notification = true, fmt.Sprint(round), "{}"
			reports = append(reports, p)
		}
		got, want := w.record(reports...), history[n-1]
		if got.Expires != want.Expires || got.Refunded != want.Refunded {
			t.Fatalf("%+v after %v", got, reports)
		}
	}
}

func FuzzRequests(f *testing.F) {
	for _, q := range []grid.Request{&purchase.RecordRequest{Purchases: []purchase.Purchase{{Transaction: "a"}}},
		&purchase.RecordRequest{Purchases: []purchase.Purchase{{Transaction: "a", Store: 9}}},
		&purchase.ListRequest{Transaction: "\x00"}, &purchase.DeliverRequest{Step: 3}} {
		f.Add(q.Append(nil), uint8(q.Fields()))
	}
	f.Fuzz(func(t *testing.T, fields []byte, n uint8) {
		w := newWorld(t)
		for kind := purchase.KindRecord; kind <= purchase.KindDeliver; kind++ {
			if _, err := w.run(kind, fields, int(n)); fault.CodeOf(err) == fault.Internal {
				t.Error(err)
			}
		}
	})
}
