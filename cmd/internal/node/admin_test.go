package node

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// TestNoSlotsForAShardWithoutALeader checks that a plan to move slots to or from a leaderless shard is rejected,
// because the migration would stall.
func TestNoSlotsForAShardWithoutALeader(t *testing.T) {
	topology := &meta.Topology{Table: shard.NewTable(2), Shards: make([]meta.Shard, 2)}
	now := &admin.Cluster{Shards: []admin.ClusterShard{{Shard: 0, Leader: 1}, {Shard: 1}, {Shard: 2}}}
	for s := range grid.Slot(8) {
		at := topology.Table.Shard(s)
		err := checkLeaders(topology, &meta.Reshard{Moves: []shard.Destination{{Slot: s, To: 1 - at}}}, now)
		if err == nil || !strings.Contains(err.Error(), "shard 1 has no leader") {
			t.Errorf("slot %d may leave shard %d for %d: %v", s, at, 1-at, err)
		}
	}
	now.Shards[1].Leader = 2 // the plan does not involve shard 2
	err := checkLeaders(topology, &meta.Reshard{Moves: []shard.Destination{{Slot: 0, To: 1}, {Slot: 1, To: 0}}}, now)
	if err != nil {
		t.Error(err)
	}
}

// If the replica status that nodes report disagrees with the stored topology, the cluster status shows what the nodes
// report.
func TestClusterOf(t *testing.T) {
	replica := func(group int, leads bool, applied uint64) cluster.Replica {
		return cluster.Replica{Group: group, Term: 2, Leads: leads, Applied: applied,
			Voters: []uint32{1, 2}, Learners: []uint32{3}}
	}
	topology := &meta.Topology{Version: 7, Cluster: grid.ID{1}, Level: 1, Replicas: 3,
		Table: shard.NewTable(1),
		Nodes: []meta.Node{{Number: 1, State: meta.Live}, {Number: 2, State: meta.Live}, {Number: 3, State: meta.Dead}},
		Shards: []meta.Shard{{Replicas: []uint32{1, 3},
			Voters: []uint32{1, 2, 3}}},
		Meta: meta.Configuration{Voters: []uint32{1}}}
	c := clusterOf(&cluster.Survey{Topology: topology, Self: 1, Nodes: map[uint32]*cluster.NodeStatus{
		1: {Answered: true, Silent: -1, Version: "v1", Sessions: 4,
			Replicas: []cluster.Replica{replica(0, true, 50), replica(host.MetaGroup, true, 9)}},
		2: {Answered: true, Silent: time.Second, Replicas: []cluster.Replica{replica(0, false, 40)}},
		3: {Silent: 90 * time.Second},
	}}, false)
	if want := []admin.ClusterReplica{
		{Node: 1, Voter: true, Wanted: true, Answers: true, Applied: 50},
		{Node: 2, Voter: true, Answers: true, Applied: 40, Lag: 10},
		{Node: 3, Wanted: true},
	}; !reflect.DeepEqual(c.Shards[0].Replicas, want) || c.Shards[0].Leader != 1 || c.Shards[0].Slots != grid.Slots {
		t.Errorf("%+v", c.Shards[0])
	}
	if c.Meta.Leader != 1 || c.Nodes[0].Leads != 1 || c.Nodes[0].Version != "v1" || c.Nodes[0].Silent != nil ||
		*c.Nodes[2].Silent != 90 || c.Nodes[2].Replicas != 1 {
		t.Errorf("%+v, %+v", c.Meta, c.Nodes)
	}
}
