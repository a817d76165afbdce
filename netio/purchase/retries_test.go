package purchase

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

func TestDuplicateOfEarlierReleaseIsIgnored(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(2))
	// Release d3e51e44 ran the callback, and recorded it under Apple's notificationUUID.
	old := purchase.Notification{ID: "uuid-1", Purchase: purchase.Purchase{Store: purchase.Apple}}
	_, err := call.Do(t.Context(), w.client.Calls, grid.Caller{Server: true, Script: true, Heard: true},
		purchase.Deliver, &purchase.DeliverRequest{Notification: old.Key(), Step: purchase.Done})
	w.want(err, "<nil>")
	w.accept(appleHook, storetest.JSON(object{"signedPayload": w.Sign(object{"notificationType": "DID_RENEW",
		"notificationUUID": "uuid-1",
		"data":             object{"bundleId": storetest.App, "signedTransactionInfo": w.period(2)}})}))
	w.told("")
}

// The key is built as release d3e51e44 builds it, from its own form of Google's data.
func TestGoogleRenewalOfEarlierReleaseIsIgnored(t *testing.T) {
	w := newWorld(t)
	renewed := item("vip", 31, "1..0")
	w.setGoogle("a", "ACTIVE", -30, object{"latestOrderId": "1..0"}, renewed)
	w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
	var items []struct {
		ProductID, LatestSuccessfulOrderID string
		ExpiryTime                         time.Time
	}
	w.want(json.Unmarshal([]byte(storetest.JSON([]object{renewed})), &items), "<nil>")
	key := grid.UserID(purchase.Google.String(), "a RENEWED "+fmt.Sprint("1..0", items))
	_, err := call.Do(t.Context(), w.client.Calls, grid.Caller{Server: true, Script: true, Heard: true},
		purchase.Deliver, &purchase.DeliverRequest{Notification: key, Step: purchase.Done})
	w.want(err, "<nil>")
	w.google("a", 2)
	w.told("")
}

func TestEarlyReversalGrantsNothing(t *testing.T) {
	w := newWorld(t)
	w.buy(purchase.Apple, w.Transaction("a"))
	w.apple("REFUND_REVERSED", w.Transaction("a"))
	w.apple("REFUND", w.Transaction("a", object{"revocationDate": days(-1)}))
	w.told("")
}

func TestNodeWithOlderSettingsKeepsMessage(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("a", "ACTIVE", -30, nil, item("vip", 1, "1"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
	w.Set(storetest.Google+"subscriptionsv2/tokens/a", 503)
	w.google("a", 2)
	w.waiting(purchase.Google, 1)
	appleOnly := *w.settings
	appleOnly.GooglePackages, appleOnly.GoogleNotificationIDs = nil, nil
	w.stores.Configure(&appleOnly) // a node that the new configuration has not reached yet
	w.skip(time.Second)
	w.restart()
	w.setGoogle("a", "ACTIVE", -30, nil, item("vip", 31, "1..0"))
	w.skip(time.Hour)
	w.told("RENEWED vip")
}

// fill adds n tasks to the lane of subject, and returns a function that removes them.
func (w *world) fill(subject grid.ID, n int) (empty func()) {
	var all []*purchase.Task
	for i := range n {
		subject[14], subject[15], subject[13] = byte(i>>8), byte(i), 0xee
		w.want(w.backlog.Accept(w.Context(), subject, purchase.Apple, ""), "<nil>")
		task, _ := w.backlog.Take(w.Context(), subject)
		all = append(all, task)
	}
	return func() {
		for _, task := range all {
			w.want(w.backlog.Finish(w.Context(), task), "<nil>")
		}
	}
}

func TestOwnerlessTasksTakeNoRoom(t *testing.T) {
	w := newWorld(t)
	for i := range 50 {
		w.apple("DID_RENEW", w.period(i+1))
	}
	w.waiting(purchase.Apple, 0)
	w.subscribe(purchase.Apple, w.period(50))
	w.want(len(w.callbacks()), "50")
	w.waiting(purchase.Apple, 0)
}

func TestRetriedReversalIsReported(t *testing.T) {
	for _, fails := range []bool{false, true} {
		t.Run(fmt.Sprint("first attempt fails ", fails), func(t *testing.T) {
			w := newWorld(t)
			w.buy(purchase.Apple, w.Transaction("a"))
			w.apple("REFUND", w.Transaction("a", object{"revocationDate": days(-1)}))
			w.told("REFUNDED gems")
			empty := func() {}
			if fails { // stands in for any failure between Save and enqueue
				empty = w.fill((&purchase.Purchase{Transaction: "a"}).Subject(), purchase.TasksMax/16)
			}
			body := w.Notification("REFUND_REVERSED", w.Transaction("a"))
			_, err := w.stores.session(purchase.Apple, purchase.Credentials{}).process(t.Context(), body)
			if (err != nil) != fails {
				t.Fatalf("the first attempt: %v", err)
			}
			empty()
			w.accept(appleHook, body)
			w.skip(time.Minute)
			w.told("REFUND_REVERSED gems")
		})
	}
}

func TestLateReversalPaysOnce(t *testing.T) {
	w := newWorld(t)
	named := object{"appAccountToken": ann.String()}
	w.apple("REFUND", w.Transaction("a", named, object{"revocationDate": days(-1)}))
	gems := 0
	play := func() {
		for _, n := range w.callbacks() {
			if n.Purchase.SeenBefore {
				gems += map[string]int{purchase.Refunded: -100, purchase.RefundReversed: 100}[n.Type]
			}
		}
	}
	play()
	w.during = func() error { return errors.New("the callback fails") }
	w.apple("REFUND_REVERSED", w.Transaction("a", named))
	w.callbacks()
	w.during = nil
	w.want(w.buy(purchase.Apple, w.Transaction("a", named)), "seen=false")
	gems += 100
	w.skip(time.Minute)
	if play(); gems != 100 {
		t.Errorf("one purchase of 100 gems gave %d", gems)
	}
}

func TestLostLeaseStopsCallback(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	running, release := make(chan context.Context, 2), make(chan struct{})
	w.stores.Connect(w.backlog, func(purchase.Store, bool) purchase.Callback {
		return func(ctx context.Context, _ *purchase.Notification) error {
			running <- ctx
			<-release
			return nil
		}
	})
	defer close(release)
	go w.send(appleHook, w.Notification("DID_RENEW", w.period(2)))
	first := <-running
	w.clock.now.Add(purchase.LeaseTime.Microseconds()) // no renewal got through
	w.want(w.stores.poll(t.Context()), "<nil>")
	<-running
	select {
	case <-first.Done():
	case <-time.After(time.Minute):
		t.Error("two callbacks for one subscription keep running")
	}
}
