package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/game"
)

// findMatches returns a page of the matches that run one version, on all live nodes.
func (n *Node) findMatches(ctx context.Context, q game.VersionSearch) (all game.VersionPage) {
	reports, missing := gather[game.VersionPage](ctx, n, topicVersion, q)
	for _, r := range reports {
		all.IDs = append(all.IDs, r.IDs...)
		all.Total += r.Total
	}
	all.IDs = firstIDs(all.IDs, q.Limit)
	all.Silent = missing
	return all
}

// ownMatches is this node's part of findMatches.
func (n *Node) ownMatches(q game.VersionSearch) game.VersionPage {
	var ids []string
	for id, origin := range n.matches.Origins {
		if origin.Version() == q.Version && match.Name(id) > q.After {
			ids = append(ids, match.Name(id))
		}
	}
	return game.VersionPage{Total: len(ids), IDs: firstIDs(ids, q.Limit)}
}

func firstIDs(ids []string, limit int) []string {
	slices.Sort(ids)
	ids = slices.Compact(ids) // two nodes report a match that is moving
	return ids[:min(len(ids), limit)]
}

// outdatedReport describes one node's matches that run other files than the active ones.
type outdatedReport struct {
	Counts  map[uint64]int         // by version
	Startup []admin.VersionedMatch // at most matchesNamedMax that the modules created while loading
	// Stuck has at most matchesNamedMax of the StuckTotal that have failed to take the deploy.
	Stuck      []admin.VersionedMatch `json:",omitempty"`
	StuckTotal int                    `json:",omitempty"`
	Refusal    string                 `json:",omitempty"` // the error of one of them
	Switching  bool                   `json:",omitempty"` // some are about to try the deploy
}

func (n *Node) outdatedMatches() outdatedReport {
	r := outdatedReport{Counts: map[uint64]int{}}
	for id, origin := range n.matches.Origins {
		if !origin.Outdated() {
			continue
		}
		version := origin.Version()
		r.Counts[version]++
		named := admin.VersionedMatch{ID: match.Name(id), Module: origin.Module, Version: version}
		switch {
		case origin.IsStuck():
			r.StuckTotal++
			r.Refusal = origin.Refusal
			if len(r.Stuck) < matchesNamedMax {
				r.Stuck = append(r.Stuck, named)
			}
		case origin.TakesDeploys:
			r.Switching = r.Switching || origin.AwaitsDeploy()
		case authoritative.IsFromStartup(id) && len(r.Startup) < matchesNamedMax:
			r.Startup = append(r.Startup, named)
		}
	}
	return r
}

// A deploy's report waits for the matches that take it in this many pauses at most.
const (
	switchPauses = 25
	switchPause  = 200 * time.Millisecond
)

// awaitSwitchingMatches waits briefly for the matches that take a deploy, so that its report does
// not name them as outdated.
func (n *Node) awaitSwitchingMatches(ctx context.Context) {
	isSwitching := func(r outdatedReport) bool { return r.Switching }
	for range switchPauses {
		reports, _ := gather[outdatedReport](ctx, n, topicOutdated, nil)
		if !slices.ContainsFunc(slices.Collect(maps.Values(reports)), isSwitching) {
			return
		}
		if clock.Sleep(ctx, n.clock, switchPause) != nil {
			return
		}
	}
}

// describeOutdatedMatches adds the earlier versions that still have matches to m. It warns of the
// matches that may never end, and of those that cannot resume with their code.
func (n *Node) describeOutdatedMatches(ctx context.Context, log module.Log, m *admin.Modules) {
	if len(log) < 2 {
		return
	}
	reports, _ := gather[outdatedReport](ctx, n, topicOutdated, nil)
	counts := map[uint64]int{}
	var all outdatedReport
	for _, r := range reports {
		all.Startup = append(all.Startup, r.Startup...)
		all.Stuck = append(all.Stuck, r.Stuck...)
		all.StuckTotal += r.StuckTotal
		all.Refusal = cmp.Or(all.Refusal, r.Refusal)
		for version, count := range r.Counts {
			counts[version] += count
		}
	}
	if len(counts) == 0 {
		return
	}
	m.Warnings = slices.Clone(m.Warnings)
	stored, err := module.Client{Calls: n.calls}.Stored(ctx)
	for _, version := range slices.Backward(slices.Sorted(maps.Keys(counts))) {
		m.Earlier = append(m.Earlier,
			admin.EarlierVersion{Version: version, Matches: counts[version]})
		if err == nil && !slices.Contains(stored, log.ChecksumOf(version)) {
			m.Warnings = append(m.Warnings, fmt.Sprintf("the files of version %d are no longer "+
				"kept, so its matches get the active code if they move or restart", version))
		}
	}
	if len(all.Stuck) > 0 {
		m.Warnings = append(m.Warnings, fmt.Sprintf("these matches could not take the deploy, and "+
			"keep their earlier code until the next one: %s. One error is: %s",
			nameMatches(all.Stuck, all.StuckTotal), all.Refusal))
	}
	if len(all.Startup) > 0 {
		m.Warnings = append(m.Warnings, "these matches were created at startup, and keep their "+
			"earlier code until 'throng admin match end' ends them: "+nameMatches(all.Startup, 0))
	}
}

// nameMatches lists up to matchesNamedMax matches, and counts the rest of the total.
func nameMatches(all []admin.VersionedMatch, total int) string {
	slices.SortFunc(all, func(a, b admin.VersionedMatch) int { return cmp.Compare(a.ID, b.ID) })
	var names []string
	for _, x := range all[:min(len(all), matchesNamedMax)] {
		names = append(names, fmt.Sprintf("%s (%s, version %d)", x.ID, x.Module, x.Version))
	}
	if more := max(total, len(all)) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}
