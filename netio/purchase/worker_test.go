package purchase

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

// period returns the transaction of a subscription's nth month. The first ends in nine days.
func (w *world) period(n int, changes ...object) string {
	return w.Transaction("1", append(changes, object{"transactionId": fmt.Sprint(n), "productId": "vip",
		"purchaseDate": 1.7e12 + n, "expiresDate": days(30*n - 21)})...)
}

func (w *world) waiting(store purchase.Store, want int64) {
	w.Helper()
	if n, err := w.backlog.Waiting(w.Context(), store); n != want || err != nil {
		w.Errorf("%d tasks are waiting, want %d (%v)", n, want, err)
	}
}

func TestFailedCallbacksAreRetriedInOrder(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.during = func() error { return errors.New("the callback fails") }
	w.apple("DID_RENEW", w.period(2))
	w.apple("REFUND", w.period(2))
	w.skip(999 * time.Millisecond)
	w.told("RENEWED vip")
	w.skip(time.Hour)
	w.skip(1999 * time.Millisecond)
	w.told("RENEWED vip")
	w.want(w.stores.Stats()[purchase.Apple].Waiting, "2")
	w.restart()
	w.during = nil
	w.skip(time.Millisecond)
	w.told("RENEWED vip, REFUNDED vip")
	w.waiting(purchase.Apple, 0)
}

// pay makes the callback give the player a gem, and then return the given error.
func (w *world) pay(result error) {
	w.stores.Connect(w.backlog, func(purchase.Store, bool) purchase.Callback {
		return func(ctx context.Context, n *purchase.Notification) error {
			_, err := call.Do(ctx, job.WithHistory(w.client.Calls), grid.Caller{Server: true}, wallet.Update,
				&wallet.UpdateRequest{Changes: []wallet.Change{{User: ann, Amounts: wallet.Amounts{"gems": 1}}}})
			return errors.Join(err, w.callback(ctx, n), result)
		}
	})
}

// awaitUnsettled lets all attempts pass, and returns the name of the only unsettled task.
func (w *world) awaitUnsettled() string {
	w.Helper()
	for range job.AttemptsMax {
		w.skip(time.Minute)
	}
	all, _, err := w.backlog.Unsettled(w.Context(), nil, 10)
	if len(all) != 1 || w.stores.Unsettled() != 1 {
		w.Fatalf("%d tasks are listed, and %d counted: %v", len(all), w.stores.Unsettled(), err)
	}
	return all[0].Name()
}

func TestFailingCallbackPaysOnceAndWaitsForAnOperator(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.pay(errors.New("the callback fails"))
	w.apple("DID_RENEW", w.period(2))
	w.apple("DID_RENEW", w.period(3))
	name := w.awaitUnsettled()
	w.restart()
	w.pay(nil)
	w.subscribe(purchase.Apple, w.period(3))
	w.skip(100 * 24 * time.Hour)
	w.want(len(w.callbacks()), fmt.Sprint(job.AttemptsMax))
	_, err := w.backlog.Retry(t.Context(), name)
	w.want(err, "<nil>")
	w.skip(0)
	if all := w.callbacks(); len(all) != 2 || all[0].Purchase.Expires >= all[1].Purchase.Expires {
		t.Errorf("want the first renewal with its first argument, and then the second: %+v", all)
	}
	amounts, err := wallet.OfUser(t.Context(), w.backlog.Services.Records, ann)
	w.want(fmt.Sprint(amounts["gems"], err), "2 <nil>")
	w.waiting(purchase.Apple, 0)
}

func TestFailingCallbackIsRetriedUntilTheUpgradeIsFinalised(t *testing.T) {
	w := newWorld(t)
	w.shards.SetLevel(purchase.GrantLevel - 1)
	w.subscribe(purchase.Apple, w.period(1))
	w.pay(errors.New("the callback fails"))
	w.apple("DID_RENEW", w.period(2))
	for range job.AttemptsMax {
		w.skip(time.Hour)
	}
	w.want(len(w.callbacks()), fmt.Sprint(job.AttemptsMax+1))
	w.shards.SetLevel(purchase.GrantLevel)
	w.skip(time.Hour)
	w.awaitUnsettled()
}

func TestRepeatedDiscardSparesTheNextCallback(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.pay(errors.New("the callback fails"))
	w.apple("DID_RENEW", w.period(2))
	w.apple("DID_RENEW", w.period(3))
	name := w.awaitUnsettled()
	_, err := w.backlog.Discard(t.Context(), name)
	w.want(err, "<nil>")
	w.skip(0)
	w.awaitUnsettled()
	_, err = w.backlog.Discard(t.Context(), name)
	w.want(err, "no such")
}

func TestCallbackWaitsForItsPlayerWithoutLimit(t *testing.T) {
	w := newWorld(t)
	w.apple("DID_RENEW", w.period(2))
	w.skip(400 * 24 * time.Hour)
	w.subscribe(purchase.Apple, w.period(2))
	w.told("RENEWED vip")
}

func TestStoreOutageIsRetried(t *testing.T) {
	w := newWorld(t)
	w.setGoogle("a", "ACTIVE", -30, nil, item("vip", 1, "1"))
	w.subscribe(purchase.Google, storetest.GoogleReceipt("a"))
	w.Set(storetest.Google+"subscriptionsv2/tokens/a", 503)
	w.google("a", 2)
	w.restart()
	w.setGoogle("a", "ACTIVE", -30, nil, item("vip", 31, "1..0"))
	w.skip(time.Second)
	w.told("RENEWED vip")
}

func TestFullQueueAsksTheStoreToRetry(t *testing.T) {
	w := newWorld(t)
	body := w.Notification("SUBSCRIBED", w.period(1))
	m, err := w.stores.session(purchase.Apple, purchase.Credentials{}).parse(body)
	subject, stored := grid.UserID("apple message", m.id), -1
	subject[13]++                // no filler may have the message's own subject
	for ; err == nil; stored++ { // fill the message's share of the queue
		subject[14], subject[15] = byte(stored>>8), byte(stored)
		err = w.backlog.Accept(t.Context(), subject, purchase.Apple, "")
	}
	w.want(fmt.Sprint(16*stored), fmt.Sprint(purchase.TasksMax))
	w.want(w.post(appleHook, body), "500 nothing")
}

func TestDeadNodeLosesItsLease(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.stores.Drain(t.Context())
	p := purchase.Purchase{Subscription: true, Transaction: "1", Product: "vip"}
	_, err := w.backlog.Notify(t.Context(), purchase.Notification{ID: "n", Type: purchase.Renewed, Purchase: p})
	task, takeErr := w.backlog.Take(t.Context(), p.Subject())
	w.restart()
	w.skip(purchase.LeaseTime - time.Second)
	w.want(errors.Join(err, takeErr, w.backlog.Renew(t.Context(), task)), "<nil>")
	w.subscribe(purchase.Apple, w.period(1))
	w.skip(purchase.LeaseTime - time.Second)
	w.told("")
	w.skip(time.Second)
	w.told("RENEWED vip")
}

func TestDrainFinishesRunningCallbacks(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	running, release := make(chan struct{}), make(chan struct{})
	w.during = func() error {
		close(running)
		<-release
		return nil
	}
	go w.send(appleHook, w.Notification("DID_RENEW", w.period(2)))
	<-running
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	w.stores.Drain(impatient)
	w.want(w.send(appleHook, w.Notification("DID_RENEW", w.period(3))).Code, "200")
	close(release)
	w.stores.Drain(t.Context())
	w.waiting(purchase.Apple, 1)
	w.told("RENEWED vip")
	w.restart()
	w.during = nil
	w.skip(0)
	w.told("RENEWED vip")
}

func TestRestoreAfterDeletion(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.during = func() error { return errors.New("the callback fails") }
	w.apple("DID_RENEW", w.period(2))
	w.told("RENEWED vip")
	w.want(purchase.Feature.DeleteUser(t.Context(), w.backlog.Services.Records, ann), "<nil>")
	w.waiting(purchase.Apple, 0)
	w.during = nil
	w.apple("DID_RENEW", w.period(3))
	w.want(w.validate(purchase.Receipt{Subscription: true, User: bob, Data: w.period(1)}),
		"user=2 seen=true refunded=false active=true")
	if all := w.callbacks(); len(all) != 1 || all[0].Purchase.User != bob || all[0].Payload != "{}" {
		t.Errorf("the renewal without an owner gave %+v", all)
	}
	w.want(w.subscribe(purchase.Apple, w.period(3)), "user=2")
}

func TestReviewerGetsEarlyNotification(t *testing.T) {
	w := newWorld(t)
	w.settings.Sandbox = []string{ann.String()}
	jws := w.period(1, object{"environment": "Sandbox", "appAccountToken": bob.String()})
	w.apple("SUBSCRIBED", jws)
	w.told("")
	w.want(w.subscribe(purchase.Apple, jws), "user=1")
	w.told("SUBSCRIBED vip")
}

// TestManualListsEvents compares the tables of events in the manual with those that the server uses.
func TestManualListsEvents(t *testing.T) {
	page, err := os.ReadFile("../../docs/howto/purchases.md")
	if err != nil {
		t.Fatal(err)
	}
	google := map[string]string{}
	for _, table := range []map[int]googleEvent{googleEvents, googleRefunds} {
		for _, e := range table {
			google[e.name] = e.callback
		}
	}
	for store, want := range map[string]map[string]string{"Apple": appleEvents, "Google": google} {
		_, section, _ := strings.Cut(string(page), "### "+store+"'s events\n")
		section, _, _ = strings.Cut(section, "\n#")
		got := map[string]string{}
		rows := regexp.MustCompile("(?m)^\\| (`.*?) \\|.*\\| (?:`(\\w+)`|none) \\|$")
		for _, row := range rows.FindAllStringSubmatch(section, -1) {
			for _, event := range regexp.MustCompile("`(.*?)`").FindAllStringSubmatch(row[1], -1) {
				got[event[1]] = row[2]
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("the manual has these events of %s:\n%v\nwant:\n%v", store, got, want)
		}
	}
}

// TestReversalOvertakesRecordedRefund stops a refund between recording it and queueing its callback, as a crash would.
// The game has taken nothing, so the reversal must give nothing back.
func TestReversalOvertakesRecordedRefund(t *testing.T) {
	w := newWorld(t)
	w.subscribe(purchase.Apple, w.period(1))
	w.stores.Drain(t.Context())
	services, updates := *w.backlog.Services, 0
	services.Records = failingUpdates{services.Records, func() bool { updates++; return updates > 1 }}
	refund := w.Notification("REFUND", w.period(1, object{"revocationDate": days(-1)}))
	w.stores.backlog = &purchase.Backlog{Services: &services}
	_, err := w.stores.session(purchase.Apple, purchase.Credentials{}).process(t.Context(), refund)
	w.want(err, "crashed")
	w.restart()
	w.apple("REFUND_REVERSED", w.period(1))
	w.accept(appleHook, refund)
	w.told("")
}

type failingUpdates struct {
	record.Store
	fails func() bool
}

func (s failingUpdates) Update(ctx context.Context, f func(record.Tx) error) error {
	if s.fails() {
		return errors.New("crashed")
	}
	return s.Store.Update(ctx, f)
}
