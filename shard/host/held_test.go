package host

import (
	"runtime"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
)

// A repair visits every period of the shard, so a slot whose files are here must not start one.
func TestArrivingSlotNeedsARepairOnlyForAwaitedFiles(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		n.renameInHistory(100, 0)
		source := n.Group(0).machine
		at := grid.SlotOf("b")
		n.must(n.step(0, at, slot.KindMoveBegin, slot.Move{Epoch: 1}))
		copied, fences := source.TakeCopy(at, 1)

		// arrive gives a new shard the slot's parts, and reports whether the shard asks for a repair.
		arrive := func(number int, prepare func(*Group)) bool {
			n.must(n.Start(number, []uint32{1}))
			g := n.Group(number)
			prepare(g)
			n.pass(0, 8) // for the election
			parts := shard.Parts{Send: func(i uint64, data []byte) error {
				return n.step(number, at, slot.KindMovePart, slot.Move{Epoch: 1, Number: i, Data: data})
			}}
			n.must(parts.Copy(copied, fences))
			return n.awaitsFiles(number)
		}
		if !arrive(1, func(*Group) {}) {
			t.Error("a replica does not look for the files that it was never offered")
		}
		var linked []segment.File
		link := func(g *Group) {
			for _, original := range copied.Segments(nil) {
				f := g.files.Store().Expect(original.Info())
				n.must(g.files.Store().Link(f, n.Group(0).files.Store(), n.Pacer()))
				linked = append(linked, f)
			}
		}
		if arrive(2, link) {
			t.Error("a replica that has all files asks for a repair")
		}
		runtime.KeepAlive(linked)
	})
}

// Each slot of a batch asks for the awaited files, so two failures can follow each other at once.
func TestAwaitedFileIsDamagedOnlyAfterAWhile(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		n.renameInHistory(100, 0)
		at := grid.SlotOf("b")
		n.must(n.step(0, at, slot.KindMoveBegin, slot.Move{Epoch: 1}))
		copied, fences := n.Group(0).machine.TakeCopy(at, 1)
		n.must(n.Start(1, []uint32{1}))
		n.pass(0, 8) // for the election
		n.must(n.disk.RemoveAll(historyDir))
		parts := shard.Parts{Send: func(i uint64, data []byte) error {
			return n.step(1, at, slot.KindMovePart, slot.Move{Epoch: 1, Number: i, Data: data})
		}}
		n.must(parts.Copy(copied, fences))

		fetch := func() []files.Damage {
			n.pass(0, 1) // a sweep asks for the files again
			if !n.awaitsFiles(1) {
				t.Fatalf("the replica does not wait for its files: %+v", n.Files().Damages())
			}
			_ = n.Files().Repair(1, nil) // it fails once there is damage
			return slices.DeleteFunc(n.Files().Damages(), func(d files.Damage) bool { return d.Group != 1 })
		}
		for range 2 {
			if found := fetch(); len(found) > 0 {
				t.Fatalf("damage is reported at once: %v", found[0].Err)
			}
		}
		n.skew.Add(files.FetchGrace.Microseconds())
		if len(fetch()) == 0 {
			t.Error("a file that stays missing is not reported")
		}
	})
}

// awaitsFiles reports whether a shard asks for a repair although it is not damaged.
func (n *agedNode) awaitsFiles(number int) bool {
	isDamaged := slices.ContainsFunc(n.Files().Damages(), func(d files.Damage) bool { return d.Group == number })
	return !isDamaged && slices.Contains(n.Files().Incomplete(), number)
}

// step applies a step of a move to a shard.
func (n *agedNode) step(number int, at grid.Slot, kind grid.Kind, b slot.Move) error {
	done := make(chan error, 1)
	n.ProposeTo(number, &slot.Command{Slot: at, Kind: kind, Body: b.Append(nil)},
		func(_ []byte, err error) { done <- err })
	return <-done
}
