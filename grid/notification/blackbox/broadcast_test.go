package notification_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
)

// ticking is a clock that advances by a fixed step whenever it is read.
type ticking struct {
	clock.Clock
	now  atomic.Int64
	step int64
}

func (c *ticking) Micros() int64 { return 1_800_000_000_000_000 + c.now.Add(c.step) }

// counting is a record.Store that counts the rows that its Views read.
type counting struct {
	record.Store
	rows atomic.Int64
}

type countingReader struct {
	record.Reader
	rows *atomic.Int64
}

func (c *counting) View(ctx context.Context, f func(record.Reader) error) error {
	var last atomic.Int64 // a database may need several attempts, of which only the last counts
	defer func() { c.rows.Add(last.Load()) }()
	return c.Store.View(ctx, func(r record.Reader) error {
		last.Store(0)
		return f(countingReader{r, &last})
	})
}

func (c countingReader) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	c.rows.Add(1)
	return c.Reader.Get(t, key...)
}

func (c countingReader) GetMany(t *record.Table, keys ...[]record.Value) ([]*record.Row, error) {
	c.rows.Add(int64(len(keys)))
	return c.Reader.GetMany(t, keys...)
}

func (c countingReader) Scan(t *record.Table, r record.Range) (record.Page, error) {
	page, err := c.Reader.Scan(t, r)
	c.rows.Add(int64(len(page.Rows)))
	return page, err
}

// Clock steps in microseconds.
const (
	briefStep = 10        // a whole test happens within one second
	longStep  = 2_000_000 // each request runs out of time after its first few slots
)

func newTickingWorld(t *testing.T, step int64) *world {
	w := newWorld(t)
	w.services.Clock, w.services.Records = &ticking{step: step}, &counting{Store: w.services.Records}
	w.begin()
	return w
}

// register creates an account at the current time.
func (w *world) register(number int) grid.Caller {
	w.shards.SetTime(w.services.Clock.Micros())
	id := account.Identity{Provider: account.Custom, ID: fmt.Sprint("player-", number)}
	accounts := account.Client{Calls: w.services.Calls}
	if _, _, err := accounts.Login(w.Context(), account.Registration{Identity: id, Name: id.ID}, true); err != nil {
		w.Fatal(err)
	}
	return grid.Caller{User: id.User()}
}

func mustDo[Q grid.Request, R any](w *world, op grid.Operation[Q, R], q Q) R {
	w.Helper()
	reply, err := do(w, backend, op, q)
	if err != nil {
		w.Fatal(err)
	}
	return reply
}

// listAll pages through a user's notifications until a page is short.
func (w *world) listAll(c grid.Caller, limit int, cursor []byte) (subjects []string, next []byte) {
	for {
		page, next := w.list(c, limit, cursor)
		if subjects, cursor = append(subjects, strings.Fields(page)...), next; strings.Count(page, " ") < limit {
			return subjects, next
		}
	}
}

// storedRows returns the number of rows in all notification tables.
func (w *world) storedRows() (n int) {
	for _, table := range notification.Feature.Tables {
		for r, more := (record.Range{Limit: record.RowsMax}), true; more; more = r.After != nil {
			var page record.Page
			err := w.services.Records.View(w.Context(), func(v record.Reader) (err error) {
				page, err = v.Scan(table, r)
				return err
			})
			if err != nil {
				w.Fatal(err)
			}
			n, r.After = n+len(page.Rows), page.Next
		}
	}
	return n
}

// TestBroadcastIsStoredOnce checks the rows, recipients and pushes of a broadcast that is retried.
func TestBroadcastIsStoredOnce(t *testing.T) {
	w := newTickingWorld(t, briefStep)
	for i := range 200 {
		w.register(i)
	}
	early := w.register(200)
	online := w.open(early.User)
	w.open(ann.User) // has no account
	if told, _ := w.sendAll(sample("gift")); told != 201 {
		t.Errorf("%d accounts were notified", told)
	}
	late := w.register(201)
	w.sendAll(sample("gift"))
	if rows := w.storedRows(); rows != 2 {
		t.Errorf("%d rows, want the broadcast and the roster", rows)
	}
	for user, want := range map[grid.ID]string{early.User: "gift ", late.User: "", ann.User: ""} {
		if got, _ := w.list(grid.Caller{User: user}, 0, nil); got != want {
			t.Errorf("%v has %q, want %q", user, got, want)
		}
	}
	if len(w.pushed) != 1 || len(w.pushed[online]) != 1 {
		t.Errorf("pushed %+v", w.pushed)
	}
	_, err := do(w, backend, notification.Get, &notification.GetRequest{IDs: []grid.ID{sample("gift").ID}})
	if fault.CodeOf(err) != fault.InvalidArgument {
		t.Errorf("a lookup without a user: %v", err)
	}
}

// TestInterruptedBroadcast checks that a retry pushes only to the recipients that the first attempt did not reach. The
// first attempt lets the server choose the notification's id, so the cursor must carry that id.
func TestInterruptedBroadcast(t *testing.T) {
	w := newTickingWorld(t, longStep/100)
	for i := range 30 {
		w.open(w.register(i).User)
	}
	r := notification.SendRequest{Notification: sample("gift")}
	r.Notification.ID = grid.ID{}
	for range 2 {
		r.Cursor = mustDo(w, notification.Send, &r).Next
	}
	if len(w.pushed) == 0 || len(w.pushed) == 30 {
		t.Fatalf("the first attempt reached %d users", len(w.pushed))
	}
	for i := range 30 {
		w.open(w.register(30 + i).User)
	}
	for _, got := range w.pushed {
		r.Notification.ID = got[0].ID
	}
	w.sendAll(r.Notification)
	for at, got := range w.pushed {
		if len(got) != 1 || len(w.pushed) != 30 || w.storedRows() != 2 {
			t.Fatalf("%d users were reached, and %+v received %+v", len(w.pushed), at, got)
		}
	}
}

// TestBroadcastModel compares broadcasts with a model that keeps a separate copy for each account.
func TestBroadcastModel(t *testing.T) {
	type kept struct {
		notification.Notification
		listed, broadcast bool
	}
	type player struct {
		grid.Caller
		has    []kept
		cursor []byte
	}
	w, random := newTickingWorld(t, longStep), rand.New(rand.NewPCG(1, 2))
	var players []*player
	var sent []notification.Notification
	for step := range 600 {
		if step%150 == 0 {
			players = append(players, &player{Caller: w.register(step)})
		}
		p, fresh := players[random.IntN(len(players))], sample(fmt.Sprint("n", step))
		old := append(sent, fresh)[max(0, len(sent)-random.IntN(12))]
		at := slices.IndexFunc(p.has, func(k kept) bool { return k.ID == old.ID })
		switch random.IntN(8) {
		case 0, 1:
			w.send(fresh)
			sent = append(sent, fresh)
			for _, p := range players {
				p.has = append(p.has, kept{Notification: fresh, broadcast: true})
			}
		case 2:
			w.send(fresh, p.User)
			sent, p.has = append(sent, fresh), append(p.has, kept{Notification: fresh})
		case 3:
			if w.send(old, p.User); at < 0 {
				p.has = append(p.has, kept{Notification: old})
			}
		case 4:
			mustDo(w, notification.Delete, &notification.DeleteRequest{User: p.User, IDs: []grid.ID{old.ID, old.ID}})
			p.has = slices.DeleteFunc(p.has, func(k kept) bool { return k.ID == old.ID })
		case 5:
			mustDo(w, notification.Edit, &notification.EditRequest{
				Changes: []notification.Change{{User: p.User, ID: old.ID, Subject: fresh.Subject}}})
			got := mustDo(w, notification.Get, &notification.GetRequest{User: p.User, IDs: []grid.ID{old.ID}})
			if n := got.Notifications; len(n) != min(at+1, 1) || at >= 0 && n[0].Subject != fresh.Subject {
				t.Fatalf("step %d: found %+v", step, n)
			} else if at >= 0 {
				p.has[at].Subject = fresh.Subject
			}
		case 6:
			if mustDo(w, notification.Withdraw, &notification.WithdrawRequest{ID: old.ID}).Found {
				w.send(old) // a late retry
			}
			for _, p := range players {
				p.has = slices.DeleteFunc(p.has, func(k kept) bool { return k.ID == old.ID && k.broadcast })
			}
		case 7:
			var got, want []string
			if random.IntN(3) == 0 {
				p.cursor = nil
			}
			for i := range p.has {
				if k := &p.has[i]; !k.listed || p.cursor == nil {
					want, k.listed = append(want, k.Subject), true
				}
			}
			if got, p.cursor = w.listAll(p.Caller, 1+random.IntN(20), p.cursor); !slices.Equal(got, want) {
				t.Fatalf("step %d: listed %v, want %v", step, got, want)
			}
		}
	}
}

// TestManyBroadcasts checks eviction, the cost of listing after many deletions, and deleting the user.
func TestManyBroadcasts(t *testing.T) {
	w := newTickingWorld(t, longStep)
	user := w.register(0)
	var ids []grid.ID
	for i := range notification.KeptMax {
		n := sample(fmt.Sprint(i))
		if w.send(n); i%250 != 0 {
			ids = append(ids, n.ID)
		}
	}
	mustDo(w, notification.Delete, &notification.DeleteRequest{User: user.User, IDs: ids})
	mustDo(w, notification.Edit, &notification.EditRequest{Changes: []notification.Change{
		{User: user.User, ID: sample("0").ID, Subject: "evicted"},
		{User: user.User, ID: sample("500").ID, Subject: "edited"}}})
	w.send(sample("new"))
	w.send(sample("newer"))
	read := &w.services.Records.(*counting).rows
	read.Store(0)
	got, next := w.list(user, 0, nil)
	if got != "250 edited 750 new newer " || read.Load() != 5+3 {
		t.Errorf("listing %q read %d rows", got, read.Load())
	}
	read.Store(0)
	if got, _ := w.list(user, 0, next); got != "" || read.Load() != 0 {
		t.Errorf("listing %q from the cursor read %d rows", got, read.Load())
	}
	err := notification.DeleteUser(t.Context(), w.services.Records, user.User)
	if rows := w.storedRows(); err != nil || rows != notification.KeptMax+1 {
		t.Errorf("%d rows remain: %v", rows, err)
	}
}

// TestBroadcastsAcrossAnUpgrade creates an account, a broadcast and a list cursor at feature level 2. After an upgrade,
// the cursor must still work, and retrying the broadcast must not duplicate it.
func TestBroadcastsAcrossAnUpgrade(t *testing.T) {
	w := newTickingWorld(t, briefStep)
	w.begin()
	w.shards.SetLevel(2)
	user := w.register(0)
	w.send(sample("before"), user.User) // level 2 stored a copy for each account
	got, saved := w.list(user, 0, nil)
	if got != "before " || string(saved) != "\x00\x00\x00\x00\x00\x00\x00\x01" {
		t.Errorf("at level 2: %q, with the cursor %x", got, saved)
	}
	w.shards.SetLevel(7)
	w.sendAll(sample("before"))
	w.sendAll(sample("after"))
	w.send(sample("personal"), user.User)
	if got, _ := w.list(user, 0, saved); got != "after personal " {
		t.Errorf("from the saved cursor: %q", got)
	}
}

// TestLargeNotificationsFillThePage checks that a page is not cut short by the store's limit on the bytes of one scan.
// Exports and scripts take a short page to be the last.
func TestLargeNotificationsFillThePage(t *testing.T) {
	w := newTickingWorld(t, longStep)
	user, want := w.register(0), ""
	for i := range 40 {
		n := sample(fmt.Sprint(i))
		n.Content, want = `{"a":"`+strings.Repeat("x", 32_000)+`"}`, want+n.Subject+" "
		w.send(n, user.User)
	}
	w.send(sample("all"))
	if got, _ := w.list(user, 0, nil); got != want+"all " {
		t.Errorf("listed %q", got)
	}
}
