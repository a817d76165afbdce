package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/admin"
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
}

// watchStanding updates n.standing until ctx ends. A rolling restart stops the next node once this
// one is ready, and a follower cannot tell from its own log how far behind it is.
func (n *Node) watchStanding(ctx context.Context) {
	var before *admin.Cluster
	for pause := compareCatchingUp; ; {
		if survey, err := n.core.Cluster.QuickSurvey(ctx); err == nil {
			now := clusterOf(survey, false)
			s := standing{laggingReplica(cmp.Or(before, now), now), allFull(now.Nodes)}
			if pause == compareCatchingUp {
				if s.behind = cmp.Or(missingReplica(now), s.behind); s.behind == "" {
					pause = compareEvery
				}
			}
			n.standing.Store(&s)
			before = now
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

func allFull(nodes []admin.ClusterNode) bool {
	return !slices.ContainsFunc(nodes,
		func(n admin.ClusterNode) bool { return n.Answers && !n.DiskFull && !n.MemoryFull })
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
	reached := make(map[int]uint64)
	for _, g := range before.Groups() {
		reached[g.Shard] = g.Applied
	}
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
	h.Behind = s.behind
	if s.allFull {
		h.DiskFull, h.MemoryFull = false, false
	}
}
