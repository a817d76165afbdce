package shard

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestQueryReadsTheSwapFileWithoutTheLock(t *testing.T) {
	m, disk := NewMachine(), new(gridtest.Disk)
	create, info := leaderboard.CreateRequest{Board: "b"}, leaderboard.InfoRequest{Board: "b"}
	apply(t, m, entryOf(1, []slot.Command{{Kind: leaderboard.KindCreate, Body: body(create.Fields(), create.Append)}}))
	m.SwapIdle(0, paged.Sweep{Disk: disk})
	disk.OnRead = func() {
		if !m.mu.TryLock() {
			t.Fatal("the shard is locked while the disk is read")
		}
		m.mu.Unlock()
	}
	query := body(info.Fields(), info.Append)
	_, err := m.Query(0, slot.WithoutDisk(leaderboard.KindInfo), query, nil)
	if _, missed := err.(*paged.Miss); !missed || disk.Reads.Load() != 0 {
		t.Errorf("without the disk: %d reads, %v", disk.Reads.Load(), err)
	}
	if _, err := m.Query(0, leaderboard.KindInfo, query, nil); err != nil || disk.Reads.Load() != 1 {
		t.Errorf("%d reads, %v", disk.Reads.Load(), err)
	}
}

// countingDisk counts the values that are swapped out.
type countingDisk struct {
	gridtest.Disk
	puts int
}

func (d *countingDisk) Put(b []byte) swap.Piece {
	d.puts++
	return d.Disk.Put(b)
}

// TestArrivingBoardsAreSwappedLater checks that requests for a frozen slot do not wait for the swap file.
func TestArrivingBoardsAreSwappedLater(t *testing.T) {
	source, target, disk := NewMachine(), NewMachine(), new(countingDisk)
	defer target.Reset()
	target.UseSwap(disk)
	create := leaderboard.CreateRequest{Board: "b"}
	command := slot.Command{Kind: leaderboard.KindCreate, Body: body(create.Fields(), create.Append)}
	apply(t, source, entryOf(1, []slot.Command{command}))
	at := int64(0)
	step := func(kind grid.Kind, b slot.Move) error {
		at, b.Epoch = at+1, 1
		if out := apply(t, target, entryOf(at, []slot.Command{{Kind: kind, Body: b.Append(nil)}})); out[0][0] != 0 {
			t.Fatalf("step %#x: %q", kind, out[0])
		}
		return nil
	}
	parts := Parts{Send: func(n uint64, data []byte) error {
		return step(slot.KindMovePart, slot.Move{Number: n, Data: data})
	}}
	if err := parts.Copy(source.slots.get(0), nil); err != nil {
		t.Fatal(err)
	}
	_ = step(slot.KindMoveInstall, slot.Move{Number: parts.Number, Sum: parts.Sum})
	_ = step(slot.KindMoveActivate, slot.Move{})
	if disk.puts != 0 {
		t.Errorf("the migration wrote %d pages", disk.puts)
	}
	if target.SwapIdle(0, paged.Sweep{Disk: disk}); disk.puts != 1 {
		t.Errorf("a sweep wrote %d pages, want 1", disk.puts)
	}
}
