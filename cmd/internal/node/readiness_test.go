package node

import (
	"testing"

	"github.com/thronggrid/throng/netio/admin"
)

// surveyed returns node 4's view of a cluster with one shard. Node 1 had the same address.
func surveyed(applied uint64, replicas ...admin.ClusterReplica) *admin.Cluster {
	return &admin.Cluster{Asked: 4, Replicas: 3,
		Nodes: []admin.ClusterNode{
			{Node: 1, Peer: "a"}, {Node: 2, Peer: "b"}, {Node: 3, Peer: "c"},
			{Node: 4, Peer: "a"}, {Node: 5, Peer: "d"}},
		Shards: []admin.ClusterShard{{Shard: 7, Applied: applied, Replicas: replicas}}}
}

func voter(node uint32) admin.ClusterReplica {
	return admin.ClusterReplica{Node: node, Voter: true, Wanted: true, Answers: true}
}

func TestMissingReplica(t *testing.T) {
	learner := admin.ClusterReplica{Node: 4, Wanted: true, Answers: true}
	lost := func(node uint32) admin.ClusterReplica { return admin.ClusterReplica{Node: node, Voter: true} }
	for name, c := range map[string]struct {
		cluster *admin.Cluster
		missing bool
	}{
		"it votes":                      {surveyed(0, voter(2), voter(3), voter(4)), false},
		"it votes, and a node is down":  {surveyed(0, lost(1), voter(3), voter(4)), false},
		"its predecessor still votes":   {surveyed(0, lost(1), voter(2), voter(3)), true},
		"the shard waits for its vote":  {surveyed(0, voter(2), learner), true},
		"a whole shard is moving to it": {surveyed(0, voter(2), voter(3), learner, voter(5)), false},
		"the shard is elsewhere":        {surveyed(0, voter(2), voter(3), lost(5)), false},
	} {
		if got := missingReplica(c.cluster); (got != "") != c.missing {
			t.Errorf("%s: got %q, want a missing replica: %v", name, got, c.missing)
		}
	}
}

func TestLaggingReplica(t *testing.T) {
	const reached, now = 50_000, 90_000
	for applied, want := range map[uint64]string{
		reached - admin.LagMax:     "",
		reached - admin.LagMax - 1: "shard 7 is 41001 entries behind its leader",
	} {
		self := voter(4)
		self.Applied, self.Lag = applied, now-applied
		if got := laggingReplica(surveyed(reached), surveyed(now, voter(2), voter(3), self)); got != want {
			t.Errorf("at entry %d: got %q, want %q", applied, got, want)
		}
	}
}

// A load balancer must not lose all nodes when their replicas fill up together.
func TestFullNodeIsReadyIfNoneHasRoom(t *testing.T) {
	for name, c := range map[string]struct {
		other admin.ClusterNode
		ready bool
	}{
		"the other has room": {admin.ClusterNode{Answers: true}, false},
		"its disk is full":   {admin.ClusterNode{Answers: true, DiskFull: true}, true},
		"its memory is full": {admin.ClusterNode{Answers: true, MemoryFull: true}, true},
		"it is down":         {admin.ClusterNode{}, true},
	} {
		h := admin.Health{DiskFull: true, MemoryFull: true}
		s := standing{allFull: allFull([]admin.ClusterNode{{Answers: true, DiskFull: true}, c.other})}
		if s.apply(&h); h.DiskFull == c.ready || h.MemoryFull == c.ready {
			t.Errorf("%s: %+v, want ready: %v", name, h, c.ready)
		}
	}
}

// A node sends its players away only if most others would serve them better.
func TestOnlyAMinorityStepsAside(t *testing.T) {
	well := admin.ClusterNode{Node: 2, Answers: true}
	away := admin.ClusterNode{Node: 1, Answers: true, DatabaseAway: true}
	cut := admin.ClusterNode{Node: 3, Answers: true, Problems: []admin.Problem{{Check: "cut_off"}}}
	for i, third := range []admin.ClusterNode{well, away, cut, {}} {
		if got := onlyAway(&admin.Cluster{Asked: 1, Nodes: []admin.ClusterNode{away, well, third}}); got != (i == 0) {
			t.Errorf("next to %+v, the node steps aside: %v", third, got)
		}
	}
	c := &admin.Cluster{Meta: &admin.ClusterShard{Leader: 1}, Shards: []admin.ClusterShard{{}, {Shard: 1, Leader: 2}}}
	for number, want := range []bool{true, false} {
		h := admin.Health{Shards: []admin.ShardHealth{{Shard: number}}}
		if (&standing{lost: lostShards(c, c)}).apply(&h); h.Ready() != want {
			t.Errorf("without shard %d, the node is ready: %v", number, !want)
		}
	}
}
