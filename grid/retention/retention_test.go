package retention_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/retention"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/wallet"
)

const day = int64(24 * time.Hour / time.Microsecond)

var (
	backend = grid.Caller{Server: true}
	month   = retention.Rules{GuestDays: 30}
)

// world is a game with one node. It is also the worker's clock, whose timers fire at once.
type world struct {
	*slottest.Shards
	t        *testing.T
	now      int64
	services grid.Services
	accounts *account.Client
	report   func(context.Context)
	audited  []string
	// whileMarked runs between the selection of guests and their removal.
	whileMarked func()
	// broken makes deletions fail.
	broken bool
	// restore identifies the latest restore.
	restore int64
	// held is set while the database may have gone back in time.
	held bool
}

func newWorld(t *testing.T) *world {
	w := &world{Shards: slottest.New(), t: t}
	w.CheckAccounts = true
	w.wait(20_000)
	w.services = grid.Services{Records: w.Records(), Clock: w,
		Leads: func(grid.Slot) bool { return true },
		Audit: func(action, details string) { w.audited = append(w.audited, action+" "+details) }}
	w.services.Seen, w.report = retention.NewSeen(&w.services)
	calls := w.Client(w.Timed, func(s *grid.Services) { s.Seen = w.services.Seen })
	w.services.Calls = breakable{calls, w}
	w.accounts = &account.Client{Calls: calls}
	return w
}

type breakable struct {
	*call.Client
	w *world
}

func (b breakable) Call(ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request) ([]byte, error) {
	if b.w.broken && kind == account.KindDeleteAccount {
		return nil, fault.New(fault.Unavailable, "the database is down")
	}
	return b.Client.Call(ctx, c, kind, q)
}

func (w *world) Micros() int64 { return w.now }

func (w *world) AfterFunc(d time.Duration, f func()) clock.Timer {
	if during := w.whileMarked; d == retention.MarkedFor && during != nil {
		during()
	}
	return clock.Real().AfterFunc(0, f)
}

func (w *world) must(err error) {
	w.t.Helper()
	slottest.Must(w.t, err)
}

func (w *world) wait(days int64) {
	w.now += days * day
	w.SetTime(w.now)
}

func device(name string) account.Identity {
	return account.Identity{Provider: account.Device, ID: "device-of-" + name}
}

func (w *world) login(i account.Identity) grid.ID {
	w.t.Helper()
	x, _, err := w.accounts.Login(w.t.Context(), account.Registration{Identity: i}, true)
	w.must(err)
	return x.User
}

func (w *world) guest(name string) grid.ID { return w.login(device(name)) }

func (w *world) useToken(user grid.ID) error {
	_, err := w.accounts.Authorize(w.t.Context(), user, grid.Grant{Version: account.FirstVersion, Refresh: true})
	return err
}

func (w *world) connect(user grid.ID) {
	w.Command(w.t, grid.SlotOf(user[:]), session.KindOpen,
		&session.OpenRequest{User: user, Origin: w.Origin(), Conn: 1, Known: session.ByAccount})
}

func (w *world) disconnect(user grid.ID) {
	w.Command(w.t, grid.SlotOf(user[:]), session.KindDetach,
		&session.DetachRequest{User: user, Origin: w.Origin(), Conn: 1})
}

func (w *world) purchase(user grid.ID) purchase.Purchase {
	return purchase.Purchase{User: user, Store: purchase.Apple, Transaction: user.String(), Product: "gems"}
}

func (w *world) buy(p purchase.Purchase) error {
	_, err := call.Do(w.t.Context(), w.accounts.Calls, backend, purchase.Record,
		&purchase.RecordRequest{Purchases: []purchase.Purchase{p}})
	return err
}

func (w *world) set(r retention.Rules) {
	w.t.Helper()
	w.must(w.client().Set(w.t.Context(), r, w.now))
}

// work runs a new worker, as after a failover.
func (w *world) work() error {
	held := func() bool { return w.held }
	return retention.NewWorker(&w.services, w.restore, held, slog.New(slog.DiscardHandler)).Work(w.t.Context())
}

func (w *world) client() retention.Client {
	return retention.Client{Calls: w.services.Calls, Restore: w.restore}
}

// live lets days pass while the node works.
func (w *world) live(days int) {
	for range days {
		w.wait(1)
		w.must(w.work())
	}
}

// apply sets the rules and makes a pass.
func (w *world) apply(r retention.Rules) retention.Counts {
	w.t.Helper()
	w.set(r)
	w.must(w.work())
	return w.state().Pass.Removed
}

func (w *world) state() retention.State {
	s, err := w.client().Get(w.t.Context())
	w.must(err)
	return s
}

func (w *world) preview(r retention.Rules) (sum retention.Counts) {
	var cursor []byte
	for {
		page, next, err := w.client().Preview(w.t.Context(), w.services.Records, r, w.now, cursor)
		w.must(err)
		sum.Messages += page.Messages
		sum.Guests += page.Guests
		if next == nil {
			return sum
		}
		cursor = next
	}
}

func (w *world) exists(user grid.ID) bool {
	_, err := w.accounts.Get(w.t.Context(), user)
	if fault.CodeOf(err) != fault.NotFound {
		w.must(err)
	}
	return err == nil
}

func (w *world) expectKept(users map[string]grid.ID) {
	w.t.Helper()
	for name, user := range users {
		if !w.exists(user) {
			w.t.Errorf("the player %q was removed", name)
		}
	}
}

// oneReceipt is a store that confirms any receipt.
type oneReceipt struct{ purchase.Stores }

func (oneReceipt) Verify(context.Context, *purchase.Receipt) ([]purchase.Purchase, error) {
	return []purchase.Purchase{{Transaction: "1", Product: "gems"}}, nil
}

func TestGuestWithUnrecordedPurchaseIsKept(t *testing.T) {
	w := newWorld(t)
	idle, buyer := w.guest("idle"), w.guest("buyer")
	shop := purchase.Client{Calls: w.accounts.Calls, Stores: oneReceipt{}}
	_, err := shop.Validate(t.Context(), &purchase.Receipt{User: buyer}, false)
	w.must(err)
	w.set(month)
	w.live(1)
	w.connect(buyer) // a later day of play must not replace the mark
	w.disconnect(buyer)
	w.live(40)
	if w.exists(idle) || !w.exists(buyer) {
		t.Errorf("the idle guest exists: %v; the buyer exists: %v", w.exists(idle), w.exists(buyer))
	}
}

func TestOnlyIdleGuestsAreRemoved(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	idle := w.guest("idle")
	_, err := call.Do(ctx, w.accounts.Calls, backend, wallet.Update, &wallet.UpdateRequest{
		Changes: []wallet.Change{{User: idle, Amounts: map[string]int64{"coins": 5}}}})
	w.must(err)
	kept := map[string]grid.ID{"custom": w.login(account.Identity{Provider: account.Custom, ID: "custom-id"})}
	for name := range strings.FieldsSeq(
		"email devices buyer subscriber banned shadowed unbanned login script token socket connected left") {
		kept[name] = w.guest(name)
	}
	subscription := w.purchase(kept["subscriber"])
	subscription.Subscription = true
	subscription.Expires = w.now + day
	w.must(errors.Join(
		w.accounts.Link(ctx, kept["email"], account.Identity{Provider: account.Email, ID: "a@example.com"}, nil),
		w.accounts.Link(ctx, kept["devices"], device("tablet"), nil),
		w.buy(w.purchase(kept["buyer"])), w.buy(subscription), w.accounts.Shadow(ctx, kept["shadowed"], true),
		w.accounts.Ban(ctx, kept["banned"], true), w.accounts.Ban(ctx, kept["unbanned"], true)))
	w.connect(kept["connected"])
	w.connect(kept["left"])

	w.wait(30)
	slottest.Equal(t, w.preview(month), retention.Counts{})
	w.guest("login")
	script := &account.Client{Calls: job.WithHistory(w.accounts.Calls)}
	_, _, err = script.Login(ctx, account.Registration{Identity: device("script")}, false)
	w.must(err)
	w.must(w.useToken(kept["token"]))
	w.report(ctx)
	w.connect(kept["socket"])
	w.disconnect(kept["socket"])
	w.disconnect(kept["left"])
	w.must(w.accounts.Ban(ctx, kept["unbanned"], false))
	w.wait(1)
	w.Tick(w.now)
	w.must(w.Freeze()())

	w.must(w.work())
	slottest.Equal(t, w.preview(month), retention.Counts{Guests: 1})
	slottest.Equal(t, w.exists(idle), true)
	slottest.Equal(t, w.apply(month), retention.Counts{Guests: 1})
	slottest.Equal(t, w.exists(idle), false)
	w.expectKept(kept)
	left, err := call.Do(ctx, w.accounts.Calls, backend, wallet.Get, &wallet.GetRequest{User: idle})
	if strings.Contains(fmt.Sprint(left), "coins") {
		t.Errorf("the guest's wallet is still there: %+v, %v", left, err)
	}
	slottest.Equal(t, strings.Join(w.audited, "; "),
		"retention.start chat_days=0 guest_days=30; retention.finish messages=0 guests=1")
	if w.guest("idle") == idle {
		t.Error("the device got its old user id again")
	}
}

func TestReturningGuestsStay(t *testing.T) {
	// No login is reported in this test, so the slot must learn of it from the mark.
	for name, comeBack := range map[string]func(*world, grid.ID) error{
		"login":    func(w *world, _ grid.ID) error { w.guest("ann"); return nil },
		"token":    (*world).useToken,
		"socket":   func(w *world, user grid.ID) error { w.connect(user); return nil },
		"purchase": func(w *world, user grid.ID) error { return w.buy(w.purchase(user)) },
		"link": func(w *world, user grid.ID) error {
			return w.accounts.Link(w.t.Context(), user, device("tablet"), nil)
		},
		"ban": func(w *world, user grid.ID) error { return w.accounts.Ban(w.t.Context(), user, true) },
		"purchase that checked the account before the mark": func(w *world, user grid.ID) error {
			p := w.purchase(user)
			return w.Records().Update(w.t.Context(), func(tx record.Tx) error {
				return tx.Put(purchase.Purchases, p.Row())
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			ann := w.guest("ann")
			w.wait(31)
			returned := false
			w.whileMarked = func() {
				returned = true
				w.must(comeBack(w, ann))
			}
			slottest.Equal(t, w.apply(month), retention.Counts{})
			slottest.Equal(t, returned && w.exists(ann), true)
		})
	}
}

func TestRecordingWritesOnceADay(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.guest("ann"), w.guest("bob")
	stamp := func(user grid.ID) int64 { return w.Slots()[grid.SlotOf(user[:])].Stamp() } // counts commands
	w.wait(1)
	w.connect(bob)
	annBefore, bobBefore := stamp(ann), stamp(bob)
	w.guest("ann")
	w.guest("bob")
	slottest.Equal(t, stamp(ann), annBefore)
	w.report(t.Context())
	slottest.Equal(t, stamp(ann), w.now)
	w.must(w.useToken(ann))
	w.report(t.Context())
	slottest.Equal(t, stamp(ann), w.now)
	slottest.Equal(t, stamp(bob), bobBefore)
}

func TestUnknownDayCountsFromTheRule(t *testing.T) {
	w := newWorld(t)
	w.SetLevel(5)
	old := w.guest("old")
	w.connect(old)
	w.disconnect(old)
	w.Tick(w.now + day)
	w.SetLevel(7)
	w.wait(500)
	slottest.Equal(t, w.preview(month), retention.Counts{})
	slottest.Equal(t, w.apply(month), retention.Counts{})
	w.live(30)
	slottest.Equal(t, w.exists(old), true)
	w.wait(1)
	slottest.Equal(t, w.apply(month), retention.Counts{Guests: 1})
}

func TestPassesRepeatUntilTheClockJumps(t *testing.T) {
	w := newWorld(t)
	ann := w.guest("ann")
	w.wait(5)
	bob := w.guest("bob")
	w.wait(25)
	w.apply(month)
	for range 4 {
		slottest.Equal(t, w.exists(ann), true)
		w.now += day / 4
		w.must(w.work())
	}
	slottest.Equal(t, w.exists(ann), false)

	w.wait(365)
	w.must(w.work())
	slottest.Equal(t, w.exists(bob), true)
	slottest.Equal(t, strings.Fields(w.audited[len(w.audited)-1])[0], "retention.pause")

	// As after the restore of an old backup, players get the full time to return.
	slottest.Equal(t, w.preview(month), retention.Counts{})
	slottest.Equal(t, w.apply(month), retention.Counts{})
	w.live(30)
	slottest.Equal(t, w.exists(bob), true)
	w.live(1)
	slottest.Equal(t, w.exists(bob), false)
}

func TestRepairedTimeSetsTheDayBack(t *testing.T) {
	w := newWorld(t)
	w.wait(1000)
	w.guest("ann")
	w.wait(-1000)
	w.must(slot.Rewind(t.Context(), w.services.Calls))
	w.wait(31)
	slottest.Equal(t, w.preview(month), retention.Counts{Guests: 1})
}

func TestTurningOffStopsABatch(t *testing.T) {
	w := newWorld(t)
	ann := w.guest("ann")
	w.wait(31)
	w.set(month)
	w.whileMarked = func() { w.set(retention.Rules{}) }
	slottest.Equal(t, fault.CodeOf(w.work()), fault.Aborted)
	w.must(w.work())
	slottest.Equal(t, w.exists(ann), true)
}

func TestInterruptedDeletionIsFinished(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	ann := w.guest("ann")
	w.wait(31)
	w.set(month)
	w.broken = true
	slottest.Equal(t, fault.CodeOf(w.work()), fault.Unavailable)

	// Some of the guest's data may be gone, so nothing may use the account.
	_, _, err := w.accounts.Login(ctx, account.Registration{Identity: device("ann")}, true)
	slottest.Equal(t, fault.CodeOf(err), fault.Aborted)
	slottest.Equal(t, fault.CodeOf(w.accounts.Link(ctx, ann, device("tablet"), nil)), fault.Aborted)
	slottest.Equal(t, errors.Is(w.useToken(ann), grid.ErrRevoked), true)
	slottest.Equal(t, fault.CodeOf(w.buy(w.purchase(ann))), fault.NotFound)

	w.must(w.work())
	slottest.Equal(t, w.state().Pass.Finished != 0, true) // a second failure does not hold up the pass

	w.broken = false
	w.must(w.Freeze()())
	slottest.Equal(t, w.apply(retention.Rules{}), retention.Counts{Guests: 1})
	slottest.Equal(t, w.exists(ann), false)
}

func TestSlotWithManyGuests(t *testing.T) {
	const guests = 510 // more than one page
	w := newWorld(t)
	for i, created := 0, 0; created < guests; i++ {
		id := device(fmt.Sprint(i))
		if user := id.User(); grid.SlotOf(user[:]) == 9 {
			w.login(id)
			created++
		}
	}
	w.wait(31)
	slottest.Equal(t, w.preview(month), retention.Counts{Guests: guests})
}

func TestChatWithoutADatabase(t *testing.T) {
	w := newWorld(t)
	w.services.Records = record.None{}
	room := func(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }
	send := func(name, text string) {
		_, err := call.Do(t.Context(), w.accounts.Calls, chat.Speaker(grid.ID{1}, grid.Names{}), chat.Send,
			&chat.SendRequest{Key: room(name), Content: text})
		w.must(err)
	}
	read := func(name string) (texts []string) {
		page, err := call.Do(t.Context(), w.accounts.Calls, backend, chat.History,
			&chat.HistoryRequest{Key: room(name), Limit: 10})
		w.must(err)
		for _, m := range page.Messages {
			texts = append(texts, fmt.Sprint(m.Seq, ":", m.Content))
		}
		return texts
	}
	for _, name := range []string{"busy", "quiet", "quiet"} {
		send(name, "old")
	}
	w.wait(2)
	send("busy", "new")
	rules := retention.Rules{ChatDays: 1}
	slottest.Equal(t, w.preview(rules), retention.Counts{Messages: 3})
	slottest.Equal(t, w.apply(rules), retention.Counts{Messages: 3})
	slottest.Equal(t, w.preview(rules), retention.Counts{})
	send("quiet", "new")
	slottest.Equal(t, fmt.Sprint(slices.Concat(read("busy"), read("quiet"))), "[2:new 2: 3:new]")
}

func TestBadSettingsAreRefused(t *testing.T) {
	w := newWorld(t)
	for _, r := range []retention.Rules{
		{ChatDays: -1}, {GuestDays: -1}, {GuestDays: retention.GuestDaysMin - 1},
		{ChatDays: retention.DaysMax + 1}, {GuestDays: 1 << 62},
	} {
		slottest.Equal(t, fault.CodeOf(w.client().Set(t.Context(), r, w.now)), fault.InvalidArgument)
		_, _, err := w.client().Preview(t.Context(), nil, r, w.now, nil)
		slottest.Equal(t, fault.CodeOf(err), fault.InvalidArgument)
	}
	for _, cursor := range []string{"x", "\x94\x02\xcd\xff\xff\xc4\x00\x00"} { // the second has slot 65535
		_, _, err := w.client().Preview(t.Context(), nil, month, w.now, []byte(cursor))
		slottest.Equal(t, errors.Is(err, grid.ErrCursor), true)
	}
}
