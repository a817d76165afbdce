package leaderboard

import (
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/swap/paged"
)

// restored returns a copy of b made by encoding and decoding a snapshot. It also loads all of b's boards from disk, to
// compare their sizes with the copy's.
func restored(t gridtest.TB, b *Boards) *Boards {
	before := digest(b)
	b.byName.Ascend("", paged.Any, func(item boardItem) bool {
		b.byName.Get(item.Key)
		return true
	})
	b.Swap(&gridtest.Disk{Full: true})
	got, err := gridtest.Restore(Decode, gridtest.Encode(b))
	if err != nil || digest(got) != before {
		t.Fatal("the snapshot depends on which boards are in memory", err)
	}
	boards, records := b.Sizes()
	boards.Bytes -= b.byName.Swapped().Index
	if x, y := got.Sizes(); x != boards || y != records {
		t.Fatal("the sizes are", boards, records, "but after a restore", x, y)
	}
	return got
}

// guilds returns boards that each have their own players.
func guilds(t *testing.T, boards, players int, schedule string) *Boards {
	b := atLevel{New(), 3}
	for i := range boards {
		r := CreateRequest{Board: fmt.Sprint("guild-", i), Schedule: schedule}
		if schedule != "" {
			r.Keep = 48 * time.Hour
		}
		_, err := b.write(&server, KindCreate, noon*second, &r)
		for k := 0; k < players && err == nil; k++ {
			_, c := actor(i*players + k)
			_, err = b.write(&c, KindWrite, noon*second, &WriteRequest{Board: r.Board, Score: int64(k)})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return b.Boards
}

func TestIdleBoardsLeaveMemory(t *testing.T) {
	const boards = 1000
	empty := gridtest.Heap()
	b := guilds(t, boards, 50, "")
	inUse := (gridtest.Heap() - empty) / boards
	disk := new(gridtest.Disk)
	b.Swap(disk)
	disk.Erase()
	idle := (gridtest.Heap() - empty) / boards
	t.Logf("a board of 50 players takes %.0f bytes, and %.0f when idle", inUse, idle)
	if x, y := b.Sizes(); idle > 300 || x.Count != boards || y.Count != 50*boards || x.Bytes+y.Bytes > 300*boards {
		t.Errorf("sizes %v and %v", x, y)
	}
}

func TestOnlySmallBoardsAreSwapped(t *testing.T) {
	for players, want := range map[int]int64{8000: 1, 10_000: 0} {
		b := guilds(t, 1, players, "")
		before := digest(b)
		if b.Swap(new(gridtest.Disk)); b.byName.Swapped().Count != want || digest(b) != before {
			t.Errorf("%d players: %+v, or the snapshot has changed", players, b.byName.Swapped())
		}
	}
}

func TestBackgroundWorkLeavesIdleBoardsOnDisk(t *testing.T) {
	disk := new(gridtest.Disk)
	b, want := guilds(t, 200, 50, "@daily"), guilds(t, 200, 50, "@daily")
	b.Swap(disk)
	turn := &grid.Turn{Stamp: (noon + 24*3600) * second, FeatureLevel: 3, Outbox: nowhere{}, Swap: disk}
	for _, x := range []*Boards{want, b} {
		for x.Due() <= turn.Stamp {
			x.Tick(turn)
		}
		disk.Reads.Store(0)
		x.DeleteUser(turn, person(777))
		_ = x.place(turn, placeCommand{person(4242), true})
	}
	if reads, idle := disk.Reads.Load(), b.byName.Swapped().Count; reads > 8 || idle != 198 {
		t.Errorf("a deletion and a shadow ban read %d pages, and %d boards are on disk", reads, idle)
	}
	if b.Swap(disk); digest(b) != digest(want) || b.HasUser(person(777)) || !b.HasUser(person(4242)) {
		t.Error("swapping has changed the result")
	}
}
