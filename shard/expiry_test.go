package shard

import (
	"math"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// TestIdleSlotFreesRequestIDs checks that an idle slot's timer fires when its request ids expire, even after a restart.
// The timer must not fire at feature levels that are too old to remove them.
func TestIdleSlotFreesRequestIDs(t *testing.T) {
	const later = 2 * slot.RowLife
	m := NewMachine()
	due := slot.Command{Slot: 7, Kind: slot.KindDue, Body: slot.AppendDue(nil)}
	write := due
	write.ID = grid.RequestID{Client: grid.ID{1}, Seq: 1, Low: 1}
	want := func(when string, m *Machine, now int64, slots ...grid.Slot) {
		t.Helper()
		if got := m.Due(now, nil); !slices.Equal(got, slots) {
			t.Fatalf("%s: slots %v are due, want %v", when, got, slots)
		}
	}
	apply(t, m, entryOf(1, []slot.Command{write}))
	want("before the expiry", m, slot.RowLife)
	want("after the expiry", m, later, 7)
	want("after a restart", restored(t, m), later, 7)
	apply(t, m, entryOf(later, []slot.Command{due}))
	want("after the timer", m, math.MaxInt64-1)
	apply(t, m, entryOf(later, []slot.Command{write}))
	want("after another write", m, 2*later, 7)
}
