package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
)

// How often a node compares itself with its cluster: often while it is catching up, and then
// rarely, because each comparison queries every node.
const (
	compareCatchingUp = 250 * time.Millisecond
	compareEvery      = 5 * time.Second
)

// standing is the part of a node's readiness that depends on the other nodes.
type standing struct {
	behind  string // why the node cannot be relied on for a majority; empty if it can
	allFull bool   // every reachable node is low on disk or memory
	// noDatabase is set if this node does not reach the database, but most others do.
	noDatabase bool
	mostWell   bool            // see mostAreWell
	lost       []int           // shards that no other node serves either
	problems   []admin.Problem // of the whole cluster
	// appliedEarlier holds the leaders' positions by group, from at least compareEvery ago.
	appliedEarlier map[int]uint64
}

// watchStanding updates n.standing until ctx ends. A rolling restart stops the next node once this
// one is ready, and a follower cannot tell from its own log how far behind it is.
func (n *Node) watchStanding(ctx context.Context) {
	var before *admin.Cluster
	for pause := compareCatchingUp; ; {
		if survey, err := n.core.Cluster.QuickSurvey(ctx); err == nil {
			now := clusterOf(survey, false)
			var earlier map[int]uint64
			if pause == compareEvery {
				earlier = appliedByGroup(before)
			}
			setAppliedEarlier(now, earlier)
			now.Diagnose()
			s := standing{behind: laggingReplica(cmp.Or(before, now), now),
				allFull: allFull(now.Nodes), problems: now.Problems,
				mostWell: mostAreWell(now), appliedEarlier: earlier}
			if pause == compareEvery { // ask twice, because some nodes notice a fault late
				s.noDatabase = onlyAway(before) && onlyAway(now) && n.database.Unavailable()
				s.lost = lostShards(before, now)
			}
			if pause == compareCatchingUp {
				if s.behind = cmp.Or(missingReplica(now), s.behind); s.behind == "" {
					pause = compareEvery
				}
			}
			n.standing.Store(&s)
			before = now
		}
		n.recheckHealth()
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// takesPlayers reports whether a node is running, and neither starting, stopping nor cut off.
func takesPlayers(n *admin.ClusterNode) bool {
	return n.Answers && !slices.ContainsFunc(n.Problems, func(p admin.Problem) bool {
		return p.Check == checkServing || p.Check == cluster.CheckCutOff
	})
}

// mostAreWell reports whether most running nodes could take the players of one that is not.
func mostAreWell(c *admin.Cluster) bool {
	balance := 0
	for i := range c.Nodes {
		if n := &c.Nodes[i]; takesPlayers(n) && !n.DiskFull && !n.MemoryFull && !n.DatabaseAway {
			balance++
		} else if n.Answers {
			balance--
		}
	}
	return balance > 0
}

// onlyAway reports whether the asked node is missing the database, unlike most nodes.
func onlyAway(c *admin.Cluster) bool {
	return mostAreWell(c) && slices.Contains(c.WithoutDatabase(), c.Asked)
}

// lostShards returns the shards that had no leader in two surveys of a working cluster.
func lostShards(before, now *admin.Cluster) (lost []int) {
	for _, s := range now.Shards {
		same := func(o admin.ClusterShard) bool { return o.Shard == s.Shard && o.Leader == 0 }
		if s.Leader == 0 && now.Meta.Leader != 0 && slices.ContainsFunc(before.Shards, same) {
			lost = append(lost, s.Shard)
		}
	}
	return lost
}

func allFull(nodes []admin.ClusterNode) bool {
	return !slices.ContainsFunc(nodes,
		func(n admin.ClusterNode) bool { return takesPlayers(&n) && !n.DiskFull && !n.MemoryFull })
}

// missingReplica describes a Raft group that needs this node's vote and does not have it yet. That
// happens when the node has joined with an empty disk, in a new cluster or in place of a lost node.
func missingReplica(c *admin.Cluster) string {
	peers := make(map[uint32]string)
	for i := range c.Nodes {
		peers[c.Nodes[i].Node] = c.Nodes[i].Peer
	}
	for _, g := range c.Groups() {
		var votes, learns, replaces bool
		voters := 0
		for _, r := range g.Replicas {
			switch {
			case r.Node == c.Asked:
				votes, learns = r.Voter, r.Wanted
			case r.Voter && r.Answers:
				voters++
			case r.Voter && peers[r.Node] == peers[c.Asked]:
				replaces = true
			}
		}
		if !votes && (replaces || learns && voters < c.Replicas) {
			return groupName(c, g) + " is still being copied"
		}
	}
	return ""
}

// laggingReplica describes a local replica that is far behind the position that its leader had in
// the previous survey. The current position would also count writes made during the survey.
func laggingReplica(before, now *admin.Cluster) string {
	reached := appliedByGroup(before)
	for _, g := range now.Groups() {
		for _, r := range g.Replicas {
			if r.Node == now.Asked && r.Voter && r.Answers &&
				r.Applied+admin.LagMax < reached[g.Shard] {
				return fmt.Sprintf("%s is %d entries behind its leader", groupName(now, g), r.Lag)
			}
		}
	}
	return ""
}

// appliedByGroup returns the position of each group's leader.
func appliedByGroup(c *admin.Cluster) map[int]uint64 {
	applied := make(map[int]uint64)
	for _, g := range c.Groups() {
		applied[g.Shard] = g.Applied
	}
	return applied
}

func setAppliedEarlier(c *admin.Cluster, applied map[int]uint64) {
	for _, g := range c.Groups() {
		g.AppliedEarlier = applied[g.Shard]
	}
}

func groupName(c *admin.Cluster, g *admin.ClusterShard) string {
	if g == c.Meta {
		return "the meta group"
	}
	return fmt.Sprint("shard ", g.Shard)
}

// apply adds the standing to a node's health. A full node still serves reads and deletions, so it
// stays ready if no other node could serve its clients better.
func (s *standing) apply(h *admin.Health) {
	if s == nil {
		h.Behind = "the node has not compared its replicas with the cluster yet"
		return
	}
	h.Behind, h.NoDatabase = s.behind, s.noDatabase
	h.Shards = slices.DeleteFunc(h.Shards,
		func(x admin.ShardHealth) bool { return slices.Contains(s.lost, x.Shard) })
	if s.allFull {
		h.DiskFull, h.MemoryFull = false, false
	}
}
