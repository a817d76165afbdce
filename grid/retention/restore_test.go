package retention_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/retention"
)

func (w *world) paused() bool {
	s := w.state()
	return s.Paused(w.now)
}

// expectFullMonth checks that a guest is kept for 30 more days, and no longer.
func (w *world) expectFullMonth(user grid.ID) {
	w.t.Helper()
	w.must(w.work())
	w.live(30)
	slottest.Equal(w.t, w.exists(user), true)
	w.live(1)
	slottest.Equal(w.t, w.exists(user), false)
}

func TestRestoreCancelsAPass(t *testing.T) {
	w := newWorld(t)
	guests := map[string]grid.ID{"ann": w.guest("ann"), "bob": w.guest("bob")}
	w.wait(31)
	w.set(month)
	w.broken = true
	slottest.Equal(t, fault.CodeOf(w.work()), fault.Unavailable) // leaves one guest locked
	w.broken = false

	w.restore = 1
	slottest.Equal(t, w.paused(), true)
	slottest.Equal(t, w.preview(month), retention.Counts{})
	w.must(w.work())
	w.must(w.Freeze()())
	w.live(40)
	slottest.Equal(t, w.paused(), true)
	w.expectKept(guests)
	for name, user := range guests {
		slottest.Equal(t, w.guest(name), user)
	}
	w.set(month)
	w.expectFullMonth(guests["ann"])
}

func TestRestoreWithoutRulesCountsAsPlay(t *testing.T) {
	for _, workerIsFirst := range []bool{true, false} {
		t.Run(fmt.Sprint("the worker is first: ", workerIsFirst), func(t *testing.T) {
			w := newWorld(t)
			ann := w.guest("ann")
			w.wait(100)
			w.restore = w.now + 1000*day // its date means nothing
			slottest.Equal(t, w.paused(), false)
			slottest.Equal(t, w.preview(month), retention.Counts{})
			if workerIsFirst {
				w.must(w.work())
			}
			w.set(month)
			w.expectFullMonth(ann)
		})
	}
}

func TestEachRestorePauses(t *testing.T) {
	w := newWorld(t)
	w.set(month)
	for _, w.restore = range []int64{20, 10} {
		w.must(w.work())
		slottest.Equal(t, w.paused(), true)
		w.set(month)
		w.must(w.work())
		slottest.Equal(t, w.paused(), false)
	}
}

func TestRestoreOfAPassFromLevel6(t *testing.T) {
	w := newWorld(t)
	w.SetLevel(6)
	ann := w.guest("ann")
	w.wait(31)
	w.set(month)
	w.broken = true
	slottest.Equal(t, fault.CodeOf(w.work()), fault.Unavailable)
	w.broken = false

	w.restore = 1
	w.SetLevel(7)
	w.must(w.work())
	slottest.Equal(t, w.paused() && w.exists(ann), true)
	w.set(month)
	w.expectFullMonth(ann)
}

func TestDatabaseRollbackPauses(t *testing.T) {
	w := newWorld(t)
	ann := w.guest("ann")
	w.wait(31)
	w.set(month)
	w.whileMarked = func() { w.held = true }
	slottest.Equal(t, fault.CodeOf(w.work()), fault.Aborted)
	w.must(w.work())
	w.whileMarked = nil

	found := w.now - 1
	w.must(w.client().RecordRollback(t.Context(), found, w.now))
	w.held = false
	w.must(w.work())
	slottest.Equal(t, w.paused() && w.exists(ann), true)

	w.set(month)
	w.must(w.client().RecordRollback(t.Context(), found, w.now)) // a slower node
	w.expectFullMonth(ann)
}

func TestRuleFromAWrongClockHoldsUpNoGuest(t *testing.T) {
	w := newWorld(t)
	w.SetLevel(5)
	old := w.guest("old") // has no day
	w.SetLevel(7)
	w.now += 1000 * day
	w.set(month)
	w.now -= 1000 * day
	w.set(month)
	w.expectFullMonth(old)
}

// Level 6 stored a rollback as rules that were set at the time 1.
func TestRollbackFromLevel6StillPauses(t *testing.T) {
	w := newWorld(t)
	w.SetLevel(6)
	ann := w.guest("ann")
	w.wait(31)
	w.must(w.client().Set(t.Context(), month, 1))
	w.SetLevel(7)
	w.must(w.work())
	state := w.state()
	slottest.Equal(t, w.paused() && state.Restored() && w.exists(ann), true)
}
