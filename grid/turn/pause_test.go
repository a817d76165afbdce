package turn_test

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/turn"
)

func (w *world) closeAt(starts int64) {
	w.Helper()
	if err := (maintenance.Closure{Starts: starts}).Store(context.Background(), w.calls); err != nil {
		w.Fatal(err)
	}
}

func (w *world) open() { w.closeAt(0) }

func (w *world) hasLeft(id grid.ID, want time.Duration) {
	w.Helper()
	v := do(w, turn.Get, &turn.Request{Match: id, User: users[0]})
	if left := time.Duration(v.Deadline-w.now) * time.Microsecond; left.Round(time.Second) != want {
		w.Fatal("the turn has", left, "left, want", want)
	}
}

func TestClosedTimeIsGivenBack(t *testing.T) {
	w := newWorld(t)
	run := w.wantJobs()
	id := w.create(1, users[:2]...)
	for _, left := range []time.Duration{50 * time.Minute, 40 * time.Minute} {
		starts := w.now + (10 * time.Minute).Microseconds()
		w.closeAt(starts)
		w.pass(3 * time.Hour)
		w.closeAt(starts) // an edit of the closure
		if err := w.shards.Freeze()(); err != nil {
			t.Fatal(err)
		}
		w.pass(3 * time.Hour)
		w.open()
		w.hasLeft(id, left)
	}
	w.pass(39 * time.Minute)
	if run() != 0 {
		t.Fatal("the turn timed out early")
	}
	w.pass(2 * time.Minute)
	if run() != 1 {
		t.Fatal("the turn did not time out")
	}
}

func TestTurnThatBeginsDuringClosure(t *testing.T) {
	w := newWorld(t)
	old := w.create(1, users[:2]...)
	w.closeAt(w.now)
	w.pass(3 * time.Hour)
	if _, err := w.play(old, users[0], 1, "0"); err != nil {
		t.Fatal("a tester cannot move:", err)
	}
	w.hasLeft(old, turnTime)
	young := w.create(2, users[:2]...)
	w.pass(3 * time.Hour)
	w.open()
	w.hasLeft(old, turnTime)
	w.hasLeft(young, turnTime)
}

func TestPlannedClosureChangesNoDeadline(t *testing.T) {
	w := newWorld(t)
	run := w.wantJobs()
	id := w.create(1, users[:2]...)
	w.closeAt(w.now + (30 * time.Minute).Microseconds())
	w.pass(10 * time.Minute)
	w.closeAt(w.now + (24 * time.Hour).Microseconds())
	w.hasLeft(id, 50*time.Minute)
	w.pass(time.Hour)
	if run() != 1 {
		t.Fatal("the turn did not time out")
	}
}

func TestClosureFromAnOldLevelStopsClocks(t *testing.T) {
	w := newWorld(t)
	w.shards.SetLevel(turn.PauseLevel - 1)
	id := w.create(1, users[:2]...)
	w.closeAt(w.now)
	w.pass(10 * time.Minute)
	w.shards.SetLevel(turn.PauseLevel)
	ctx, cancel := context.WithCancel(t.Context())
	gate := maintenance.Gate{Clock: cancelsOnWait{w.shards.Clock(), cancel}}
	gate.Run(ctx, w.calls)
	w.pass(3 * time.Hour)
	w.open()
	w.hasLeft(id, 50*time.Minute)
}

// cancelsOnWait ends a loop after its first round.
type cancelsOnWait struct {
	clock.Clock
	cancel func()
}

func (c cancelsOnWait) AfterFunc(_ time.Duration, f func()) clock.Timer {
	c.cancel()
	return clock.Real().AfterFunc(time.Hour, f)
}
