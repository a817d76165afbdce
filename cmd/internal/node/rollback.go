package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/netio/admin"
)

const (
	matchesNamedMax = 10 // how many matches a warning names
	giftsNamedMax   = 50
	stopGiftsMax    = 10 * time.Second
)

// rollBackModules returns all nodes to an earlier version, and reports what that has stopped.
func (n *Node) rollBackModules(ctx context.Context, version uint64) (admin.Modules, error) {
	to, err := n.scripts.Rollback(ctx, version)
	if err != nil {
		return admin.Modules{Restored: to}, err
	}
	n.awaitSwitchingMatches(ctx)
	m, err := n.modules(ctx, false)
	m.Restored = to
	m.Warnings = slices.Clone(m.Warnings)
	n.stopRolledBackGifts(ctx, &m)
	reports, missing := gather[[]deploy.StoppedJob](ctx, n, topicStopped, nil)
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		for _, j := range reports[node] {
			stopped := admin.StoppedJob{Job: j.Handler + ":" + j.Subject, Node: node,
				Version: j.Version, Running: j.Running}
			m.StoppedJobs = append(m.StoppedJobs, stopped)
			m.Warnings = append(m.Warnings, describeStopped(stopped))
		}
	}
	for _, node := range missing {
		m.Warnings = append(m.Warnings, fmt.Sprintf("node %d did not report its jobs and matches, "+
			"so they may still run the rolled-back code: restart that node to stop its jobs, "+
			"and then check 'throng script status'", node))
	}
	return m, err
}

// stopRolledBackGifts stops the gifts of the marked versions, and adds them to m. A failure is only
// a warning, because the modules must be rolled back while the database is unavailable too.
func (n *Node) stopRolledBackGifts(ctx context.Context, m *admin.Modules) {
	if n.services.Gifts == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stopGiftsMax)
	defer cancel()
	stopped, unknown, err := gift.StopRolledBack(ctx, &n.services, m.Restored)
	if err != nil {
		m.Warnings = append(m.Warnings, fmt.Sprintf("gifts of the rolled-back versions may not be "+
			"stopped yet (%v): the nodes keep trying, so check 'throng admin damage list'", err))
	}
	for _, g := range stopped[max(0, len(stopped)-gift.ActiveMax):] { // the newest
		m.StoppedGifts = append(m.StoppedGifts,
			admin.StoppedGift{Name: g.Name, Function: g.Function, Version: g.Version})
	}
	if len(stopped) > 0 {
		m.Warnings = append(m.Warnings, "the rollback has stopped these gifts: "+nameGifts(stopped)+
			"; players keep what they have received, and a corrected gift needs another name")
	}
	if len(unknown) > 0 {
		m.Warnings = append(m.Warnings, "these gifts still pay, because an earlier release has "+
			"not recorded who sent them: "+nameGifts(unknown)+
			"; stop any wrong one with 'throng admin gift stop'")
	}
}

func nameGifts(all []gift.Record) string {
	var names []string
	for _, g := range all[:min(len(all), giftsNamedMax)] {
		name := strconv.Quote(g.Name)
		if g.Sourced {
			name += fmt.Sprintf(" (%s, version %d)", g.Function, g.Version)
		}
		names = append(names, name)
	}
	if len(all) > len(names) {
		names = append(names, fmt.Sprintf("and %d more", len(all)-len(names)))
	}
	return strings.Join(names, ", ")
}

func describeStopped(j admin.StoppedJob) string {
	if j.Running {
		return fmt.Sprintf("the job %q of version %d was cancelled, but still runs on node %d",
			j.Job, j.Version, j.Node)
	}
	return fmt.Sprintf("the job %q of version %d was stopped on node %d: it resumes with the "+
		"active version, if that has its function", j.Job, j.Version, j.Node)
}

// matchesReport lists one node's matches that run one of the requested versions.
type matchesReport struct {
	Total   int
	Matches []admin.VersionedMatch // at most admin.RolledBackMatchesMax
}

func (n *Node) matchesOfVersions(versions []uint64) (r matchesReport) {
	for id, origin := range n.matches.Origins {
		version := origin.Version()
		if !slices.Contains(versions, version) {
			continue
		}
		r.Total++
		if len(r.Matches) < admin.RolledBackMatchesMax {
			r.Matches = append(r.Matches,
				admin.VersionedMatch{ID: match.Name(id), Module: origin.Module, Version: version})
		}
	}
	return r
}

// describeRolledBackMatches adds the matches that still run a rolled-back version to m.
func (n *Node) describeRolledBackMatches(ctx context.Context, log module.Log, m *admin.Modules) {
	var versions []uint64
	for _, k := range log {
		if k.RolledBack && k.Version != m.Version {
			versions = append(versions, k.Version)
		}
	}
	if len(versions) == 0 {
		return
	}
	reports, _ := gather[matchesReport](ctx, n, topicMatches, versions)
	var all []admin.VersionedMatch
	total := 0
	for _, r := range reports {
		total += r.Total
		all = append(all, r.Matches...)
	}
	if total == 0 {
		return
	}
	slices.SortFunc(all, func(a, b admin.VersionedMatch) int { return strings.Compare(a.ID, b.ID) })
	m.RolledBackMatches = all[:min(len(all), admin.RolledBackMatchesMax)]
	m.Warnings = append(slices.Clone(m.Warnings), "these matches still run rolled-back code: "+
		nameMatches(all, total)+"; end them with 'throng admin match end --version N'")
}
