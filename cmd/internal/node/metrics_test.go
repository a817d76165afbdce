package node

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
)

// A node that is starting exports zeros, but no series for shards, peers and other things that it does not have yet.
func TestMetricsWhileStarting(t *testing.T) {
	var labelled []string
	for _, m := range Metrics() {
		if len(m.Labels) == 0 && len(m.Series) != 1 {
			t.Errorf("%s has %d series", m.Name, len(m.Series))
		} else if len(m.Labels) > 0 && len(m.Series) > 0 {
			labelled = append(labelled, fmt.Sprint(m.Name, " ", len(m.Series)))
		}
	}
	want := []string{"throng_build_info 1", "throng_cluster_problem 4",
		"throng_command_seconds 4", "throng_commands_total 6",
		"throng_connections_closed_total 6", "throng_deliveries 2",
		"throng_node_problem 13",
		"throng_records_seconds 2",
		"throng_requests_total 3", "throng_unsettled 3"}
	if !slices.Equal(labelled, want) {
		t.Errorf("the labelled metrics and their numbers of series are %q", labelled)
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
