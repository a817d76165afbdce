package gift_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/wallet"
)

// code is a function in one deploy of some files.
type code struct {
	grid.Source
	checksum string
}

func (c code) as(function string, version uint64) code {
	return code{grid.Source{Function: function, Version: version}, c.checksum}
}

func (w *world) deploy(files string) code {
	w.wait(time.Hour)
	return w.deployNow(files)
}

func (w *world) deployNow(files string) code {
	modules := module.Client{Calls: w.calls}
	status, err := modules.Status(w.Context())
	slottest.Must(w.T, err)
	version, err := modules.Publish(w.Context(), status.Version, []byte(files), new(job.Plan))
	slottest.Must(w.T, err)
	return code{grid.Source{Function: "event", Version: version}, module.Checksum([]byte(files))}
}

func (w *world) mark(c code) {
	slottest.Must(w.T, module.Client{Calls: w.calls}.Reject(w.Context(), c.Version))
}

func (w *world) trySend(c code, name string, gems int64, users ...grid.ID) (gift.Gift, error) {
	w.wait(time.Second)
	defer w.wait(time.Second)
	return call.Do(module.WithChecksum(w.Context(), c.checksum), w.calls, grid.Caller{Server: true, Source: c.Source},
		gift.Send, &gift.SendRequest{Name: name, Amounts: wallet.Amounts{"gems": gems}, Subject: name, Users: users,
			Everyone: users == nil})
}

func (w *world) sendAs(c code, name string, gems int64, users ...grid.ID) gift.Gift {
	w.Helper()
	g, err := w.trySend(c, name, gems, users...)
	slottest.Must(w.T, err)
	return g
}

// forgetOrigin rewrites a gift as a release below level 7 stores it.
func (w *world) forgetOrigin(name string) {
	slottest.Must(w.T, gift.ForgetOrigin(w.Context(), w.services.Records, name))
}

func names(all []gift.Record) string {
	var out []string
	for _, g := range all {
		out = append(out, g.Name)
	}
	return strings.Join(out, " ")
}

// rollBack stops the marked gifts, and returns the names of the stopped and of the unknown ones.
func (w *world) rollBack(target code) string {
	stopped, unknown, err := gift.StopRolledBack(w.Context(), &w.services, target.Version)
	slottest.Must(w.T, err)
	return names(stopped) + "; " + names(unknown)
}

func (w *world) find(filter grid.Writes) string {
	found, _, err := gift.Find(w.Context(), &w.services, filter, nil)
	slottest.Must(w.T, err)
	return names(found)
}

// paid returns the number of ledger entries that a search finds.
func (w *world) paid(filter grid.Writes) (n int) {
	page, err := tables.Scan(w.Context(), w.services.Records, wallet.Entries, record.Range{Limit: 100})
	slottest.Must(w.T, err)
	for _, row := range page.Rows {
		source, at, err := wallet.Written(row)
		slottest.Must(w.T, err)
		if filter.Has(source, at) {
			n++
		}
	}
	return n
}

func TestEntriesHaveTheSourceAndTimeOfTheirGift(t *testing.T) {
	w := newWorld(t)
	ann, bob := slottest.SignUp(t, w.calls, "ann"), slottest.SignUp(t, w.calls, "bob")
	w.sendAs(w.deploy("good"), "good", 1)
	bad := w.deploy("bad")
	period := grid.Writes{From: w.now}
	w.sendAs(bad, "all", 10)
	w.sendAs(bad, "listed", 100, bob.User)
	w.sendAs(bad, "good", 1) // a repeat keeps the first source
	w.receives(ann, "11 good all")
	period.To = w.now
	w.wait(24 * time.Hour)
	w.sendAs(code{}.as("daily", 0), "native", 1000, ann.User)
	slottest.Must(t, w.send("staff", 10000))
	w.receives(bob, "10111 good all listed staff")

	for _, filter := range []grid.Writes{period, {Source: bad.Source}} {
		slottest.Equal(t, w.find(filter), "all listed")
		slottest.Equal(t, w.paid(filter), 3)
	}
	slottest.Equal(t, w.find(grid.Writes{From: period.To}), "native")
	rule := wallet.Rule{Writes: period}
	rule.Function = bad.Function
	_, err := rule.Apply(t.Context(), &w.services, bob.User, false)
	slottest.Must(t, err)
	w.receives(bob, "10001 good all listed staff")
}

func TestGiftBeforeThePreviousDeployIsNotSuspected(t *testing.T) {
	w := newWorld(t)
	w.sendAs(w.deploy("first"), "older", 1)
	w.forgetOrigin("older")
	good := w.deployNow("good")
	w.sendAs(good, "loading", 1)
	w.forgetOrigin("loading")
	bad := w.deployNow("bad")
	slottest.Equal(t, w.find(grid.Writes{Source: bad.Source}), "loading")
	w.mark(bad)
	slottest.Equal(t, w.rollBack(good), "; loading")
}

func TestRollbackStopsOnlyMarkedGifts(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	good := w.deploy("good")
	slottest.Must(t, w.send("older", 1))
	w.forgetOrigin("older")
	w.sendAs(good, "good", 1)
	bad := w.deploy("bad")
	w.sendAs(bad.as(grid.StartupFunction, 0), "start", 100)
	w.sendAs(bad, "bad", 100)
	w.sendAs(bad, "old", 1)
	w.forgetOrigin("old")
	slottest.Must(t, w.send("staff", 1))
	w.sendAs(code{}.as("daily", 0), "native", 1)
	worse := w.deploy("worse")
	w.sendAs(worse, "listed", 100, ann.User)
	unaware := w.node()
	w.mark(bad)
	w.mark(worse)
	for range 2 {
		slottest.Equal(t, w.rollBack(good), "start bad listed; old")
	}
	restored := w.deploy("good")

	late := w.sendAs(bad.as("match:duel", bad.Version), "late", 100, ann.User)
	slottest.Equal(t, late.Stopped, true)
	_, listed, _ := gift.Waiting(t.Context(), &w.services, "listed")
	slottest.Equal(t, len(listed), 1)
	unaware.Await(t.Context(), ann.User)
	w.receives(ann, "5 older good old staff native")
	slottest.Equal(t, w.find(grid.Writes{Version: bad.Version}), "start bad old late")

	_, err := w.trySend(restored, "bad", 1)
	slottest.Equal(t, fault.CodeOf(err), fault.AlreadyExists)
	// The marked files load again, although they repeat their gift. Only their new gifts pay.
	w.sendAs(bad.as(grid.StartupFunction, restored.Version+1), "start", 100)
	w.sendAs(w.deploy("bad"), "again", 10)
	w.receives(ann, "15 older good old staff native again")
}

// away is a record store that can be unavailable, and that can run a function before its next change.
type away struct {
	record.Store
	err    error
	before func()
}

func (a *away) View(ctx context.Context, f func(record.Reader) error) error {
	if a.err != nil {
		return a.err
	}
	return a.Store.View(ctx, f)
}

func (a *away) Update(ctx context.Context, f func(record.Tx) error) error {
	if before := a.before; before != nil {
		a.before = nil
		before()
	}
	if a.err != nil {
		return a.err
	}
	return a.Store.Update(ctx, f)
}

func TestPollFinishesARollback(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	good, bad := w.deploy("good"), w.deploy("bad")
	w.sendAs(bad, "bad", 100)
	store, services := &away{Store: w.services.Records}, w.services
	services.Records = store
	d := gift.NewDeliverer(&services, slog.New(slog.DiscardHandler))
	d.Refresh(t.Context())

	w.mark(bad) // and the node that rolls back crashes, or cannot reach the database
	store.err = errors.New("the database is unavailable")
	d.Refresh(t.Context())
	store.err = nil
	d.Await(t.Context(), ann.User)
	slottest.Equal(t, w.paid(grid.Writes{}), 0)

	d.Refresh(t.Context())
	active, _, _ := gift.Waiting(t.Context(), &w.services, "bad")
	slottest.Equal(t, active, false)
	slottest.Equal(t, w.rollBack(good), "bad; ")
}

func TestGiftThatOvertakesARollbackPaysNobody(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	good, bad := w.deploy("good"), w.deploy("bad")
	store := &away{Store: w.services.Records}
	sender := w.Client(w.Timed, func(s *grid.Services) { s.Records = store })
	store.before = func() { // after the sender has read the marks
		w.mark(bad)
		slottest.Equal(t, w.rollBack(good), "; ")
	}
	g, err := call.Do(t.Context(), sender, grid.Caller{Server: true, Source: bad.Source}, gift.Send,
		&gift.SendRequest{Name: "bad", Amounts: wallet.Amounts{"gems": 1}, Subject: "bad", Everyone: true})
	slottest.Must(t, err)
	slottest.Equal(t, store.before == nil && !g.Stopped, true)
	w.receives(ann, "0")
}

// After a restore of the nodes, the database can hold a gift of other files with the same number.
func TestRollbackSparesAnEarlierVersionWithItsNumber(t *testing.T) {
	w := newWorld(t)
	ann := slottest.SignUp(t, w.calls, "ann")
	good := w.deploy("good")
	w.sendAs(code{checksum: module.Checksum([]byte("lost"))}.as("event", good.Version+1), "kept", 1)
	w.mark(w.deploy("bad"))
	slottest.Equal(t, w.rollBack(good), "; ")
	w.receives(ann, "1 kept")
}
