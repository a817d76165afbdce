package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/shard/cluster"
)

// findUnsettled returns a page of the unsettled matches of all live nodes.
func (n *Node) findUnsettled(ctx context.Context, q game.UnsettledSearch) game.UnsettledPage {
	reports, missing := gather[[]game.LiveMatch](ctx, n, topicUnsettled, q)
	var all []game.LiveMatch
	for _, matches := range reports {
		all = append(all, matches...)
	}
	return game.UnsettledPage{Matches: firstMatches(all, q.Limit), Silent: missing}
}

// ownUnsettled is this node's part of findUnsettled.
func (n *Node) ownUnsettled(q game.UnsettledSearch) []game.LiveMatch {
	var all []game.LiveMatch
	for u := range n.matches.Unsettled {
		id := match.Name(u.ID)
		if id <= q.After || q.Only != "" && id != q.Only {
			continue
		}
		all = append(all, game.LiveMatch{ID: id, Authoritative: true, Module: u.Module,
			Unsettled: &game.Unsettled{Version: int(u.Version), Reason: u.Reason,
				EndedAt: u.EndedAt.UTC(), Error: u.Error}})
	}
	return firstMatches(all, q.Limit)
}

func firstMatches(all []game.LiveMatch, limit int) []game.LiveMatch {
	slices.SortFunc(all, func(a, b game.LiveMatch) int { return cmp.Compare(a.ID, b.ID) })
	// Two nodes report a match that is moving.
	all = slices.CompactFunc(all, func(a, b game.LiveMatch) bool { return a.ID == b.ID })
	return all[:min(len(all), limit)]
}

// unsettledCount is the number of one owner's unsettled steps.
type unsettledCount struct {
	kind  string
	count int
}

// countUnsettled counts this node's matches, and the whole cluster's jobs and purchases.
func (n *Node) countUnsettled() []unsettledCount {
	matches := 0
	if n.matches != nil {
		matches = n.matches.Stats().Unsettled
	}
	return []unsettledCount{{"job", n.scripts.JobLoad().Unsettled}, {"match", matches},
		{"purchase", int(n.stores.Unsettled())}}
}

func (n *Node) unsettledMetrics(r *metrics.Registry) {
	for _, c := range n.countUnsettled() {
		r.With("kind", c.kind).Gauge("throng_unsettled", "Work that keeps failing, and waits for "+
			"an operator: this node's matches, and the cluster's jobs and purchases.", c.count)
	}
}

// unsettledProblems returns only warnings, because it is still safe to restart a node. The texts
// have no counts, because the status shows each only once for all nodes.
func (n *Node) unsettledProblems() (all []cluster.Problem) {
	add := func(text string) {
		all = append(all, cluster.Problem{Check: "unsettled", Text: text, Warning: true,
			Remedy: "see 'throng admin unsettled list', deploy any fix, " +
				"and run 'throng admin unsettled retry --all'"})
	}
	hasSome := func(c unsettledCount) bool { return c.count > 0 }
	if slices.ContainsFunc(n.countUnsettled(), hasSome) {
		add("reports unsettled work: a job, purchase callback or match keeps failing, or " +
			"was restored")
	}
	load := n.scripts.JobLoad()
	if len(load.Paused) > 0 {
		add(fmt.Sprintf("reports that the schedule %q is paused, because %d of its jobs are "+
			"unsettled", load.Paused[0], job.ScheduleUnsettledMax))
	}
	if load.Refusal() != nil {
		add("refuses new tasks and turn-based matches, because the job queue is at a limit")
	}
	return append(all, n.pastProblems()...)
}
