package gift_test

import (
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

type world struct {
	*testing.T
	*slottest.Shards
	calls    *call.Client
	services grid.Services
	now      int64
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, Shards: slottest.New()}
	w.wait(time.Hour)
	w.calls = w.Client(w.Timed, func(s *grid.Services) { w.services = *s })
	w.services.Calls = w.calls
	return w
}

func (w *world) wait(d time.Duration) {
	w.now += d.Microseconds()
	w.Tick(w.now)
}

// node returns the Deliverer of a node that has just started.
func (w *world) node() *gift.Deliverer {
	d := gift.NewDeliverer(&w.services, slog.New(slog.DiscardHandler))
	d.Refresh(w.Context())
	return d
}

func (w *world) send(name string, gems int64, users ...grid.ID) error {
	w.wait(time.Second)
	defer w.wait(time.Second)
	_, err := call.Do(w.Context(), w.calls, grid.Caller{Server: true}, gift.Send,
		&gift.SendRequest{Name: name, Amounts: wallet.Amounts{"gems": gems}, Subject: name, Days: 40,
			Users: users, Everyone: users == nil})
	return err
}

// receives lets a player log in on several nodes at once, and checks the gems and notifications.
func (w *world) receives(player grid.Caller, want string, nodes ...*gift.Deliverer) {
	w.Helper()
	var logins sync.WaitGroup
	for _, d := range append(nodes, w.node(), w.node()) {
		logins.Go(func() { d.Await(w.Context(), player.User) })
	}
	logins.Wait()
	has, err := call.Do(w.Context(), w.calls, player, wallet.Get, new(wallet.GetRequest))
	slottest.Must(w.T, err)
	inbox, err := call.Do(w.Context(), w.calls, player, notification.List, new(notification.ListRequest))
	slottest.Must(w.T, err)
	got := fmt.Sprint(has.Amounts["gems"])
	for _, n := range inbox.Notifications {
		got += " " + n.Subject
	}
	slottest.Equal(w.T, got, want)
}

func TestEachPlayerOnce(t *testing.T) {
	w := newWorld(t)
	ann, bob, late := slottest.SignUp(t, w.calls, "ann"), slottest.SignUp(t, w.calls, "bob"),
		slottest.SignUp(t, w.calls, "late")
	slottest.Must(t, w.send("all", 1))
	slottest.Must(t, w.send("all", 1))
	slottest.Equal(t, fault.CodeOf(w.send("all", 2)), fault.AlreadyExists)
	outdated, newcomer := w.node(), slottest.SignUp(t, w.calls, "newcomer")
	slottest.Equal(t, fault.CodeOf(w.send("unknown", 1, ann.User, grid.ID{1})), fault.NotFound)
	slottest.Must(t, w.send("listed", 10, newcomer.User, ann.User, ann.User))
	slottest.Must(t, w.send("listed", 10, ann.User, newcomer.User))
	slottest.Equal(t, fault.CodeOf(w.send("listed", 10, ann.User, bob.User)), fault.AlreadyExists)
	w.receives(ann, "11 all listed", outdated)
	w.receives(ann, "11 all listed")
	w.receives(newcomer, "10 listed", outdated)

	slottest.Must(t, w.send("stopped", 100))
	unaware := w.node()
	w.receives(ann, "111 all listed stopped", unaware)
	_, err := call.Do(t.Context(), w.calls, grid.Caller{Server: true}, gift.Stop, &gift.StopRequest{Name: "stopped"})
	slottest.Must(t, err)
	slottest.Equal(t, fault.CodeOf(w.send("stopped", 100)), fault.AlreadyExists)
	w.wait(31 * 24 * time.Hour)
	w.receives(bob, "1 all", unaware)
	w.wait(10 * 24 * time.Hour)
	w.receives(late, "0", unaware)
}

func TestStopSurvivesADatabaseRollback(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann := slottest.SignUp(t, w.calls, "ann")
	slottest.Must(t, w.send("mistake", 100))
	slottest.Must(t, w.send("good", 1))
	d, before := w.node(), map[*record.Table]record.Page{}
	for _, table := range gift.Feature.Tables {
		before[table], _ = tables.Scan(ctx, w.services.Records, table, record.Range{Limit: 10})
	}
	_, err := call.Do(ctx, w.calls, grid.Caller{Server: true}, gift.Stop, &gift.StopRequest{Name: "mistake"})
	slottest.Must(t, err)
	d.Refresh(ctx)
	for table, page := range before {
		for _, row := range page.Rows {
			slottest.Must(t, w.services.Records.Update(ctx, func(tx record.Tx) error { return tx.Put(table, row) }))
		}
	}
	d.Forget()
	d.Refresh(ctx)
	w.receives(ann, "1 good", d)
	d.Refresh(ctx)
	active, _ := d.Active()
	slottest.Equal(t, active, 1)
}

func TestFullWalletForfeitsOnlyThatGift(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	for i, gems := range []int64{wallet.AmountMax - 1, 2, 1} {
		slottest.Must(t, w.send(fmt.Sprint("gift", i), gems))
	}
	w.receives(ann, fmt.Sprint(wallet.AmountMax, " gift0 gift2"))
}

func TestRefusals(t *testing.T) {
	w := newWorld(t)
	slottest.Equal(t, fault.CodeOf(w.send("", 1)), fault.InvalidArgument)
	slottest.Equal(t, fault.CodeOf(w.send("a fine", -1)), fault.InvalidArgument)
	slottest.Equal(t, fault.CodeOf(w.send("no winners", 1, []grid.ID{}...)), fault.InvalidArgument)
	for i := range gift.ActiveMax {
		slottest.Must(t, w.send(fmt.Sprint(i), 1))
	}
	slottest.Equal(t, fault.CodeOf(w.send("too many", 1)), fault.ResourceExhausted)
}

// BenchmarkOffer measures what an active gift adds to the request of a player who has received it.
func BenchmarkOffer(b *testing.B) {
	shards := slottest.New()
	var s grid.Services
	calls := shards.Client(func(services *grid.Services) { s = *services })
	s.Calls = calls
	user, d := slottest.SignUp(b, calls, "ann").User, gift.NewDeliverer(&s, slog.Default())
	if _, err := call.Do(b.Context(), calls, grid.Caller{Server: true}, gift.Send,
		&gift.SendRequest{Name: "a", Amounts: wallet.Amounts{"gems": 1}, Subject: "a", Everyone: true}); err != nil {
		b.Fatal(err)
	}
	d.Refresh(b.Context())
	d.Await(b.Context(), user)
	for b.Loop() {
		d.Offer(user)
	}
}

func FuzzRequests(f *testing.F) {
	slottest.FuzzServed(f, map[grid.Kind]grid.Request{
		gift.KindSend: &gift.SendRequest{Name: "a", Amounts: wallet.Amounts{"gems": 1}, Subject: "a",
			Users: []grid.ID{slottest.Player()}},
		gift.KindList: &gift.ListRequest{Cursor: []byte("a")},
		gift.KindStop: &gift.StopRequest{Name: "a"},
	})
}
