package develop

import (
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ListJobs lists the schedules and the other types of job that the modules handle.
var ListJobs = route.New(route.Spec{Name: "modules.jobs", Pattern: "GET /admin/modules/jobs",
	Doc: "List jobs with their last and next run", Scope: route.ModulesRead}, listJobs)

// Jobs is a page of jobs.
type Jobs struct {
	Jobs    []Job    `json:"jobs"`
	Missing []uint32 `json:"missing"` // nodes that did not reply and are not counted
	Cursor  string   `json:"cursor,omitempty"`
}

// Job is a schedule or another type of job, with its runs since each live node started.
type Job struct {
	Kind      string             `json:"kind"`               // "cron", or an event's name
	Name      string             `json:"name,omitempty"`     // set only for a schedule
	Schedule  string             `json:"schedule,omitempty"` // a cron expression
	Next      time.Time          `json:"next,omitzero"`
	Running   int                `json:"running"`
	Runs      int                `json:"runs"`
	Errors    int                `json:"errors"`
	Last      deploy.JobRun      `json:"last,omitzero"`
	LastError script.RecentError `json:"last_error,omitzero"`
}

func listJobs(c *route.Call, q *NameFilter) (out Jobs, err error) {
	byNode, missing := route.Service[Cluster](c).Jobs(c)
	sums := map[nk.Key]Job{}
	for _, all := range byNode {
		for _, s := range all {
			j := sums[s.Key]
			if s.Last.Started.After(j.Last.Started) {
				j.Last = s.Last
			}
			sums[s.Key] = Job{Kind: s.Mode, Name: s.Name, Schedule: s.Cron, Last: j.Last,
				Running: j.Running + s.Running, Runs: j.Runs + s.Runs, Errors: j.Errors + s.Failed,
				LastError: newer(j.LastError, s.LastError)}
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(sums), nk.Key.Compare) {
		if contains(k.Mode+" "+k.Name, q.Query) {
			out.Jobs = append(out.Jobs, sums[k])
		}
	}
	out.Missing = missing
	out.Jobs, out.Cursor, err = pageOf(out.Jobs, q.Page)
	for i, j := range out.Jobs {
		out.Jobs[i].Next = nextRun(j.Schedule)
	}
	return out, err
}

// nextRun returns when a schedule is next due, or the zero time if it never is.
func nextRun(schedule string) time.Time {
	if schedule == "" {
		return time.Time{}
	}
	at, found := cron.Next(cron.Normalize(schedule), time.Now().Unix())
	if !found {
		return time.Time{}
	}
	return time.Unix(at, 0).UTC()
}
