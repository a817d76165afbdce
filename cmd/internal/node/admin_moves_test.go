package node

import (
	"encoding/json"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// swapOneSlot returns a table with two shards, and moves in which each gives the other one slot.
func swapOneSlot() (*shard.Table, []shard.Destination) {
	table := shard.NewTable(2)
	other := grid.Slot(1)
	for table.Shard(other) == table.Shard(0) {
		other++
	}
	return table, []shard.Destination{{Slot: 0, To: table.Shard(other)}, {Slot: other, To: table.Shard(0)}}
}

func TestPlanUsesEachSlotsSize(t *testing.T) {
	table, moves := swapOneSlot()
	known, old := table.Shard(0), 1-table.Shard(0) // an older release leads the second shard
	now := &admin.Cluster{Shards: []admin.ClusterShard{{Shard: known, Slots: 2048, Bytes: 4096},
		{Shard: old, Slots: 2048, Bytes: 2048 * 7}}}
	p := planOf(&meta.Topology{Table: table}, &meta.Reshard{Moves: moves}, now, slotSizes{known: {0: 99_000, 9: 500}})
	if p.Bytes != 99_007 || p.Shards[0].Bytes != 99_500 || p.Shards[0].BytesAfter != 507 {
		t.Errorf("%+v", p)
	}
}

func TestProgressOfAllNodes(t *testing.T) {
	table, moves := swapOneSlot()
	table = table.Reshard(1, 0, moves)
	report := func(number int, bytes int64, speed float64) movesReport {
		return movesReport{Shards: []int{number}, Bytes: bytes, Speed: speed}
	}
	first, failing := report(0, 600, 100), report(1, 50, 5)
	failing.Failing = &admin.FailingMove{Slot: 4}
	for name, c := range map[string]struct {
		reports []movesReport
		want    string // bytes, seconds and failing moves
	}{
		"the slowest decides": {[]movesReport{first, report(1, 50, 5)}, "[650,10,0]"},
		"one has finished":    {[]movesReport{first, report(1, 0, 0)}, "[600,6,0]"},
		"one has no speed":    {[]movesReport{first, report(1, 50, 0)}, "[650,null,0]"},
		"one keeps failing":   {[]movesReport{first, failing}, "[650,null,1]"},
		"one is older":        {[]movesReport{first}, "[null,null,0]"},
	} {
		var m admin.Moves
		addProgress(&m, table, c.reports)
		got, err := json.Marshal([]any{m.BytesLeft, m.SecondsLeft, len(m.Failing)})
		if err != nil || string(got) != c.want {
			t.Errorf("%s: got %s, want %s: %v", name, got, c.want, err)
		}
	}
}
