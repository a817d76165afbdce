package slot

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// TestMessagesApplyOnceWithoutReceipts checks that each outbox message is applied exactly once while KindSettle frees
// the deduplication state. Commands are delayed and repeated, and the slots' clocks differ.
func TestMessagesApplyOnceWithoutReceipts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const target = 2
		slots, now, floors := []*Slot{New(), New(), New()}, int64(0), []uint64{0}
		drop := func(i grid.Slot, floor uint64) uint64 {
			now += 100
			c := &Command{Slot: i, Kind: KindSettle, Body: AppendSettle(nil, floor)}
			settled, err := ReadSettle(slots[i].Apply(&grid.Turn{FeatureLevel: 3}, now+int64(i)*1000, c, nil)[1:])
			if err != nil {
				t.Fatal(err)
			}
			return settled
		}
		create := leaderboard.CreateRequest{Board: "b", Operator: leaderboard.Incr}
		slots[target].do(target, leaderboard.KindCreate, body(create.Fields(), create.Append))
		var sent [2]int64
		deliveries := []func(){func() {}}
		for range 80 {
			switch from := grid.Slot(rapid.IntRange(0, 1).Draw(t, "source")); rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				drop(from, 0) // begins a command at the current time
				sent[from]++
				r := leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{byte(from + 1)}, Score: 1}
				slots[from].outbox.Send(target, leaderboard.KindSubmit, body(r.Fields(), r.Append))
				slots[from].Deliveries(from, nil, func(_ grid.Slot, last uint64, b []byte) {
					b = slices.Clone(b)
					deliveries = append(deliveries, func() {
						slots[target].do(target, KindDeliver, b)
						slots[from].do(from, KindAcknowledged, AppendAcknowledged(nil, target, last))
					})
				})
			case 1:
				deliveries[rapid.IntRange(0, len(deliveries)-1).Draw(t, "delivery")]()
			case 2:
				floors = append(floors, min(drop(0, 0), drop(1, 0)))
			case 3:
				drop(target, rapid.SampledFrom(floors).Draw(t, "floor"))
				slots[target] = gridtest.Recode(t, Decode, slots[target])
			}
		}
		for range 2 {
			for _, deliver := range deliveries {
				deliver()
			}
			now += 10_000
			drop(target, min(drop(0, 0), drop(1, 0)))
			if got := tally(t, slots[target]); got != sent || slots[target].Receipts() > 0 {
				t.Fatalf("%v were sent and %v applied; %d receipts are left", sent, got, slots[target].Receipts())
			}
		}
	})
}

func TestReceiptsStayBelowLevel3(t *testing.T) {
	c := &Command{Kind: KindSettle, Body: AppendSettle(nil, 1)}
	if got := code(New().Apply(&grid.Turn{FeatureLevel: 2}, 1, c, nil)); got != fault.Unimplemented {
		t.Errorf("got %v", got)
	}
}

func FuzzReadSettle(f *testing.F) {
	f.Add(AppendSettle(nil, 1<<50))
	f.Fuzz(func(_ *testing.T, b []byte) { _, _ = ReadSettle(b) })
}
