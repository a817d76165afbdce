package node

import (
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
)

// TestStateOf checks that the state metrics sum sizes over all shards, and report the age of the oldest pending item in
// any shard.
func TestStateOf(t *testing.T) {
	const now = 50_000_000
	size := func(n int64) grid.Size { return grid.Size{Count: n, Bytes: 100 * n} }
	one := slot.New().Sizes()
	n := int64(0)
	for i := range one.Categories {
		if one.Categories[i].Name != "" { // skip game features that keep no state in slots
			n++
			one.Categories[i].Size = size(n)
		}
	}
	one.Requests, one.Outbox, one.Unarchived = size(n+1), size(n+2), size(11)
	one.OldestOutbox, one.OldestUnarchived = now-7, now-3
	other := one
	other.OldestOutbox, other.OldestUnarchived = now-5, 0
	got := stateOf(sumSizes([]slot.Sizes{one, {}, other}), now)
	var kinds []string
	for i, h := range got.Usage {
		kinds = append(kinds, h.Kind)
		if want := size(2 * int64(i+1)); h.Size != want {
			t.Errorf("of %s there are %v, want %v", h.Kind, h.Size, want)
		}
	}
	want := "boards records sessions tokens streams presences channels messages accounts names " +
		"parties party_members listed_matches listed_parties jobs schedules module_versions " +
		"authoritative_matches match_checkpoints tournaments turn_matches turn_seats tickets matchmaker_players " +
		"staff_and_keys audit_entries requests duties"
	if is := strings.Join(kinds, " "); is != want {
		t.Errorf("the kinds are %s", is)
	}
	if got.Unarchived != size(22) || got.OldestMicros != 7 || got.UnarchivedMicros != 3 {
		t.Errorf("what waits is %+v", got)
	}
	late := stateOf(&slot.Sizes{OldestOutbox: now + 9}, now)
	if late.OldestMicros != 0 || late.UnarchivedMicros != 0 {
		t.Errorf("with a clock that was set back, and of nothing: %+v", late)
	}
}

// TestHealthOf checks that each component's problem appears in the matching health field.
func TestHealthOf(t *testing.T) {
	edge := netio.Stats{Connections: 4, Limit: 5}
	for name, c := range map[string]struct {
		edge   netio.Stats
		space  disk.SpaceStats
		shards host.Health
		want   admin.Health
	}{
		"well": {edge, disk.SpaceStats{}, host.Health{}, admin.Health{}},
		"full": {netio.Stats{Connections: 5, Limit: 5}, disk.SpaceStats{}, host.Health{},
			admin.Health{EdgeFull: true}},
		"stuck":  {netio.Stats{Limit: 5, LoopsStuck: 2}, disk.SpaceStats{}, host.Health{}, admin.Health{LoopsStuck: 2}},
		"low":    {edge, disk.SpaceStats{Low: true}, host.Health{}, admin.Health{DiskFull: true}},
		"brim":   {edge, disk.SpaceStats{Full: true}, host.Health{}, admin.Health{DiskFull: true}},
		"failed": {edge, disk.SpaceStats{}, host.Health{Failed: true}, admin.Health{DiskFailed: true}},
		"shards": {edge, disk.SpaceStats{}, host.Health{Shards: []host.ShardHealth{
			{Shard: 0, Led: true}, {Shard: 1, Leader: "b"}, {Shard: 2, Led: true, Lag: 77}}},
			admin.Health{Shards: []admin.ShardHealth{{Served: true}, {Shard: 1}, {Shard: 2, Served: true, Lag: 77}}}},
	} {
		var got admin.Health
		healthOf(&got, &c.edge, &c.space, &c.shards)
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// TestSampleParts checks that shard and disk statistics end up in the matching metrics.
func TestSampleParts(t *testing.T) {
	var s admin.Sample
	sampleShards(&s, &host.Stats{ // shard 1 has no replica here, and one replica was just added
		Shards: []host.ShardStats{{Shard: 0, QueueCommands: 3}, {Shard: 2, Entries: 9}, {Shard: 4}},
		Log:    wal.Stats{Logs: []wal.LogStats{{Group: 0, Bytes: 7}, {Group: 2, Bytes: 8}}},
	}, []host.ShardHealth{{Shard: 0, Led: true, Lag: 5}, {Shard: 2}})
	want := []admin.Shard{{Served: true, QueueCommands: 3, Lag: 5, LogBytes: 7},
		{Number: 2, Entries: 9, LogBytes: 8}, {Number: 4}}
	if !reflect.DeepEqual(s.Shards, want) {
		t.Errorf("the shards are %+v", s.Shards)
	}
	sampleSpace(&s, &disk.SpaceStats{FreeBytes: 1, TotalBytes: 2, Ballast: true})
	if want := (admin.Space{FreeBytes: 1, TotalBytes: 2, Ballast: true}); s.Space != want {
		t.Errorf("the disk is %+v", s.Space)
	}
	sampleWaiting(&s, &host.Stats{
		Outbox:  host.OutboxStats{Deliveries: 7, Bytes: 8, Resting: 2, Failed: 4},
		Archive: host.ArchiveStats{Rows: 5, Failed: 6, Failing: true},
	})
	if want := (admin.Outbox{InFlight: 5, Resting: 2, Bytes: 8, Failed: 4}); s.Outbox != want {
		t.Errorf("duties are %+v", s.Outbox)
	}
	if want := (admin.Archive{Rows: 5, Failed: 6, Failing: true}); s.Archive != want {
		t.Errorf("the archive is %+v", s.Archive)
	}
}
