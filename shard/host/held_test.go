package host

import (
	"io"
	"runtime"
	"syscall"
	"testing"
	"testing/iotest"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// A new leader's offer replaces a transfer, which then runs out of space in its last write.
func TestReplacedTransferFreesNoFiles(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		g := n.Group(0)
		files := shard.SlotFiles{Files: []segment.Info{{Name: segment.Name{1}, Size: 100}}}
		offer := shard.FileOffer{Slots: []shard.SlotFiles{files}, Sources: []uint32{2}}
		old := &transfer{g: g, offer: offer, status: shard.FileStatus{Credit: 100}}
		n.options.Fetch = func(uint32, Want) io.Reader {
			return readerAfter{func() { g.hold(files, &transfer{g: g, offer: offer}) },
				iotest.ErrReader(syscall.ENOSPC)}
		}
		wanted := g.hold(files, old)
		if err := old.fetchAll([]wantedFile{{File: wanted[0]}}); !disk.IsFull(err) {
			t.Fatalf("the transfer ended with %v", err)
		}
		if len(g.held.offeredFiles()) != 1 {
			t.Error("the newer offer has lost its file")
		}
	})
}

// readerAfter calls a function before each read.
type readerAfter struct {
	before func()
	io.Reader
}

func (r readerAfter) Read(b []byte) (int, error) {
	r.before()
	return r.Reader.Read(b)
}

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
			return g.held.awaits.Load()
		}
		if !arrive(1, func(*Group) {}) {
			t.Error("a replica does not look for the files that it was never offered")
		}
		var linked []segment.File
		link := func(g *Group) {
			for _, original := range copied.Segments(nil) {
				f := g.segments.Expect(original.Info())
				n.must(g.segments.Link(f, n.Group(0).segments.Store, g.pacer()))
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
		g := n.Group(1)
		n.pass(0, 8) // for the election
		n.must(n.disk.RemoveAll(historyDir))
		parts := shard.Parts{Send: func(i uint64, data []byte) error {
			return n.step(1, at, slot.KindMovePart, slot.Move{Epoch: 1, Number: i, Data: data})
		}}
		n.must(parts.Copy(copied, fences))

		g.fetchAwaited()
		g.fetchAwaited()
		if g.damage.first != nil {
			t.Fatalf("damage is reported at once: %v", g.damage.first)
		}
		n.skew.Add(fetchGrace.Microseconds())
		g.fetchAwaited()
		if g.damage.first == nil {
			t.Error("a file that stays missing is not reported")
		}
	})
}

// step applies a step of a move to a shard.
func (n *agedNode) step(number int, at grid.Slot, kind grid.Kind, b slot.Move) error {
	done := make(chan error, 1)
	n.ProposeTo(number, &slot.Command{Slot: at, Kind: kind, Body: b.Append(nil)},
		func(_ []byte, err error) { done <- err })
	return <-done
}
