package node

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin/period"
	"github.com/thronggrid/throng/shard/meta"
)

// periodStore implements period.Store for the whole cluster.
type periodStore struct{ *Node }

var _ period.Store = periodStore{}

// gapsReport lists the periods that this node cannot read.
func (n *Node) gapsReport() (all []period.Gap) {
	for shard, gaps := range n.core.Shards.Files().Gaps() {
		for _, g := range gaps {
			all = append(all, period.NewGap(shard, g))
		}
	}
	return all
}

// periodCopy describes a node's copy of a period that some node cannot read.
type periodCopy struct {
	Intact  bool
	Current bool
}

func (n *Node) copiesReport(gaps []period.Gap) []periodCopy {
	copies := make([]periodCopy, len(gaps))
	for i, g := range gaps {
		copies[i].Intact, copies[i].Current = n.core.Shards.HasPeriod(g.Shard, closed.ID(g.ID()))
	}
	return copies
}

func (s periodStore) Gaps(ctx context.Context) ([]period.Gap, error) {
	reports, _ := gather[[]period.Gap](ctx, s.Node, topicGaps, nil)
	gaps := mergeGaps(reports)
	if len(gaps) == 0 {
		return nil, ctx.Err()
	}
	copies, _ := gather[[]periodCopy](ctx, s.Node, topicCopies, gaps)
	addCopies(gaps, copies, s.core.Topology.Topology())
	return gaps, ctx.Err()
}

// mergeGaps returns one gap for each period that the nodes have reported.
func mergeGaps(reports map[uint32][]period.Gap) []period.Gap {
	byID := map[leaderboard.PeriodID]period.Gap{}
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		for _, g := range reports[node] {
			if first, found := byID[g.ID()]; found {
				g = first
			}
			g.Damaged = append(g.Damaged, node)
			byID[g.ID()] = g
		}
	}
	return slices.SortedFunc(maps.Values(byID), func(a, b period.Gap) int {
		return cmp.Or(cmp.Compare(a.Board, b.Board), a.End.Compare(b.End),
			cmp.Compare(a.Key, b.Key))
	})
}

// addCopies notes in each gap which of the other nodes have, or may have, an intact copy.
func addCopies(gaps []period.Gap, copies map[uint32][]periodCopy, t *meta.Topology) {
	for i := range gaps {
		g := &gaps[i]
		var members []uint32
		if g.Shard < len(t.Shards) { // another node may know of a new shard first
			members = t.Shards[g.Shard].Replicas
		}
		for _, node := range t.Nodes {
			number := node.Number
			switch answer := copies[number]; {
			case slices.Contains(g.Damaged, number):
			case len(answer) != len(gaps):
				// A dead node keeps its files, even after its replicas were rebuilt elsewhere.
				g.Unavailable = append(g.Unavailable, number)
			case answer[i].Intact && answer[i].Current:
				g.Intact = append(g.Intact, number)
			case answer[i].Intact || slices.Contains(members, number):
				g.Unavailable = append(g.Unavailable, number)
			}
		}
	}
}

func (s periodStore) PutBack(
	ctx context.Context, g period.Gap, from io.Reader, acceptOlder bool,
) error {
	shards := s.core.Shards
	if !slices.Contains(g.Damaged, s.core.Cluster.Number()) {
		return fault.New(fault.FailedPrecondition, "this node has no damaged copy of %v: choose "+
			"node %d with --http-addr", g.ID(), g.Damaged[0])
	}
	switch {
	case from != nil:
		return shards.Files().PutBack(g.Shard, closed.ID(g.ID()), from, acceptOlder)
	case s.database == nil:
		return fault.New(fault.FailedPrecondition, "there are no checkpoints without a database")
	}
	// Like an upload, a large period may take longer than a request.
	ctx = context.WithoutCancel(ctx)
	return shards.PutBackFromCheckpoint(ctx, s.database, g.Shard, closed.ID(g.ID()), acceptOlder)
}

// CheckAbandon implements period.Store. A running node abandons a period on all replicas.
func (periodStore) CheckAbandon(period.Gap) error { return nil }

func (s periodStore) Abandon(ctx context.Context, g period.Gap) error {
	if err := leaderboard.Abandon(ctx, s.calls, g.ID()); err != nil {
		return err
	}
	s.core.Cluster.Gather(ctx, topicGaps, nil) // each node then updates its status
	return nil
}
