package node

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// survey collects the status of all nodes for the admin API.
func (n *Node) survey(ctx context.Context, digests bool) (*admin.Cluster, error) {
	if !n.ready.Load() {
		return nil, n.errNotReady()
	}
	s, err := n.core.Cluster.Survey(ctx, digests)
	if err != nil {
		return nil, err
	}
	c := clusterOf(s, !n.clustered)
	c.Admission = n.admission()
	n.reportRetention(ctx, c)
	if standing := n.standing.Load(); standing != nil {
		setAppliedEarlier(c, standing.appliedEarlier)
	}
	if n.database != nil {
		c.DatabaseAnswers = new(n.database.available())
		if age := n.checkpoints.Load().Age(); age > 0 {
			c.CheckpointAge = new(age.Seconds())
		}
	}
	return c, nil
}

// finalise raises the feature level of the cluster.
func (n *Node) finalise(ctx context.Context, level uint64) error {
	if !n.ready.Load() {
		return n.errNotReady()
	}
	if err := n.core.Cluster.Finalise(ctx, level); err != nil {
		return err
	}
	return n.migrateRecords(ctx, level)
}

// forget removes a dead node from the cluster.
func (n *Node) forget(ctx context.Context, node uint32) error {
	if !n.ready.Load() {
		return n.errNotReady()
	}
	return n.core.Cluster.Forget(ctx, node)
}

// clusterOf builds the admin API's cluster status from the topology and the status that each node
// reported.
func clusterOf(s *cluster.Survey, alone bool) *admin.Cluster {
	t := s.Topology
	c := &admin.Cluster{ID: t.Cluster.String(), Asked: s.Self, Alone: alone, Level: t.Level,
		Replicas: t.Replicas}
	if alone {
		c.Replicas = 1
	}
	reshard := admin.ReshardState{Left: len(t.Table.Migrations()), Paused: t.Table.Pace().Paused}
	if reshard.Left > 0 || reshard.Paused {
		c.Reshard = &reshard
	}
	slots := make([]int, len(t.Shards))
	for i := range grid.Slots {
		slots[t.Table.Shard(grid.Slot(i))]++
	}
	for i := range t.Shards {
		at := &t.Shards[i]
		if at.Retired() {
			continue
		}
		group := groupOf(s, i, at.Replicas, &at.Configuration)
		group.Slots = slots[i]
		c.Shards = append(c.Shards, group)
	}
	voters, _ := meta.Voters(t)
	c.Meta = new(groupOf(s, host.MetaGroup, voters, &t.Meta))
	for i := range t.Nodes {
		c.Nodes = append(c.Nodes, nodeOf(&t.Nodes[i], s.Nodes[t.Nodes[i].Number], c.Shards))
	}
	return c
}

// groupOf returns the status of a Raft group's replicas. The membership comes from the leader if it
// responded, and otherwise from the topology.
func groupOf(
	s *cluster.Survey, number int, wanted []uint32, c *meta.Configuration,
) admin.ClusterShard {
	out := admin.ClusterShard{Shard: number, Replicas: []admin.ClusterReplica{}}
	voters, learners := c.Voters, c.Learners
	said := make(map[uint32]*cluster.Replica)
	for node, sight := range s.Nodes {
		at := slices.IndexFunc(sight.Replicas,
			func(r cluster.Replica) bool { return r.Group == number })
		if at < 0 {
			continue
		}
		r := &sight.Replicas[at]
		said[node] = r
		if r.Leads && r.Term >= out.Term {
			out.Leader, out.Term, out.Applied, out.Bytes = node, r.Term, r.Applied, r.Bytes
			voters, learners = r.Voters, r.Learners
		}
	}
	for _, node := range slices.Concat(voters, learners) {
		r := admin.ClusterReplica{Node: node, Voter: slices.Contains(voters, node),
			Wanted: slices.Contains(wanted, node)}
		if at := said[node]; at != nil {
			r.Answers = true
			r.Applied = at.Applied
			r.Stored = at.Last
			r.Lag = max(out.Applied, r.Applied) - r.Applied
			if d := at.Digest; d.Index != 0 {
				r.Digest, r.DigestAt = digestText(d.Sum), d.Index
			}
		}
		out.Replicas = append(out.Replicas, r)
	}
	slices.SortFunc(out.Replicas, func(a, b admin.ClusterReplica) int {
		return cmp.Compare(a.Node, b.Node)
	})
	return out
}

// nodeOf merges a node's topology entry with its reported status.
func nodeOf(
	n *meta.Node, seen *cluster.NodeStatus, shards []admin.ClusterShard,
) admin.ClusterNode {
	out := admin.ClusterNode{Node: n.Number, State: n.State.String(),
		Since: time.UnixMicro(n.Since).UTC(), Incarnation: n.Incarnation, Answers: seen.Answered,
		Zone: n.Zone, Client: n.Client, HTTP: n.HTTP, Peer: n.Peer, Version: seen.Version,
		LevelMin: n.LevelMin, LevelMax: n.LevelMax, Sessions: seen.Sessions,
		DiskFull: seen.DiskFull, MemoryFull: seen.MemoryFull,
		DatabaseAway: seen.DatabaseDown, Drains: n.Drains, Keys: seen.Fingerprints,
		PublicURL: seen.PublicURL}
	for _, p := range seen.Problems {
		status := admin.StatusDegraded
		if p.Warning {
			status = admin.StatusWarning
		}
		out.Problems = append(out.Problems,
			admin.Problem{Status: status, Check: p.Check, Text: p.Text, Do: p.Remedy})
	}
	if seen.Silent >= 0 {
		out.Silent = new(seen.Silent.Seconds())
	}
	for i := range shards {
		if shards[i].Leader == n.Number {
			out.Leads++
		}
		if slices.ContainsFunc(shards[i].Replicas,
			func(r admin.ClusterReplica) bool { return r.Node == n.Number }) {
			out.Replicas++
		}
	}
	return out
}
