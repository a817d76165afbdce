package node

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid/match"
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

// unsettledProblems is only a warning, because it is still safe to restart a node. The text has no
// count, because the status shows it only once for all nodes.
func (n *Node) unsettledProblems() []cluster.Problem {
	if n.matches.Stats().Unsettled == 0 {
		return nil
	}
	return []cluster.Problem{{
		Check: "unsettled_matches",
		Text:  "reports unsettled matches: their ended callback keeps failing",
		Remedy: "see 'throng admin match list --unsettled', deploy a fix, " +
			"and run 'throng admin match settle --all'",
		Warning: true,
	}}
}
