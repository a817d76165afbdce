package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/netio/admin"
)

// matchesNamedMax is how many matches a warning names.
const matchesNamedMax = 10

// rollBackModules returns all nodes to an earlier version, and reports the jobs that they stopped.
func (n *Node) rollBackModules(ctx context.Context, version uint64) (admin.Modules, error) {
	to, err := n.scripts.Rollback(ctx, version)
	if err != nil {
		return admin.Modules{Restored: to}, err
	}
	m, err := n.modules(ctx, false)
	m.Restored = to
	m.Warnings = slices.Clone(m.Warnings)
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
			"so they may still run the rolled-back code: restart that node to end them", node))
	}
	return m, err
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
	var names []string
	for _, x := range all[:min(len(all), matchesNamedMax)] {
		names = append(names, fmt.Sprintf("%s (%s, version %d)", x.ID, x.Module, x.Version))
	}
	if total > len(names) {
		names = append(names, fmt.Sprintf("and %d more", total-len(names)))
	}
	m.Warnings = append(slices.Clone(m.Warnings),
		"these matches still run rolled-back code until they end: "+strings.Join(names, ", "))
}
