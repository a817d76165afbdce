package leaderboard

import (
	"testing"

	"github.com/thronggrid/throng/grid/core/gridtest"
)

func TestSwappingMovesBytesToDisk(t *testing.T) {
	for name, players := range map[string]int{"idle board": 500, "old periods": 2600} {
		b := history(t, 5, players)
		inMemory := func() int64 {
			boards, records := b.Sizes()
			return boards.Bytes + records.Bytes
		}
		all := inMemory()
		if b.DiskBytes() != 0 {
			t.Errorf("%s: %d bytes are on disk before swapping", name, b.DiskBytes())
		}
		sealAll(t, b, new(gridtest.Segments))
		b.Swap(new(gridtest.Disk))
		if b.DiskBytes() < all/2 || inMemory()+b.DiskBytes() != all {
			t.Errorf("%s: of %d bytes, %d are in memory and %d on disk", name, all, inMemory(), b.DiskBytes())
		}
	}
}
