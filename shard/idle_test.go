package shard

import (
	"testing"

	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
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
