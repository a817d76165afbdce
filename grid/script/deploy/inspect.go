package deploy

import (
	"errors"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Files returns the deployed files by path. The caller must not modify them.
func (n *Node) Files() map[string][]byte {
	if v := n.current.Load(); v != nil {
		return v.runtime.Host.Files
	}
	return nil
}

// Functions returns the registered functions, with their calls on this node.
func (n *Node) Functions() []script.FunctionStats {
	if v := n.current.Load(); v != nil {
		return v.runtime.Functions()
	}
	return nil
}

// JobStats describes the runs of one schedule, or of another type of job, since the node started.
type JobStats struct {
	nk.Key                       // Mode is the type of job, and Name is set only for a schedule
	Cron                  string // a schedule's cron expression
	Running, Runs, Failed int
	Last                  JobRun
	LastError             script.RecentError
}

// JobRun describes a finished run of a job.
type JobRun struct {
	Started time.Time `json:"started"`
	Seconds float64   `json:"seconds"`
	Subject string    `json:"subject"` // the schedule, leaderboard or match
	Node    uint32    `json:"node"`
	Failed  bool      `json:"failed"`
}

// jobTable holds the statistics of each job that the current modules handle.
type jobTable struct {
	mu    sync.Mutex
	byKey map[nk.Key]*JobStats
}

// setPlan keeps the statistics of the plan's jobs, and drops all others.
func (t *jobTable) setPlan(p *job.Plan) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := map[nk.Key]*JobStats{}
	keep := func(k nk.Key, cron string) {
		if next[k] = t.byKey[k]; next[k] == nil {
			next[k] = &JobStats{Key: k}
		}
		next[k].Cron = cron
	}
	for _, handler := range p.Handlers {
		keep(nk.Key{Mode: handler}, "")
	}
	for _, s := range p.Schedules {
		keep(nk.Key{Mode: job.Scheduled, Name: s.Name}, s.Cron)
	}
	t.byKey = next
}

// trackJob counts a job as running. The returned function records its outcome.
func (n *Node) trackJob(j job.Job) (finish func(error)) {
	t, k, began := &n.jobs.table, nk.Key{Mode: j.Handler}, n.options.Clock.Micros()
	if j.Handler == job.Scheduled {
		k.Name = j.Subject
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.byKey[k]
	if s == nil { // the job was created for an earlier version of the modules
		return func(error) {}
	}
	s.Running++
	return func(err error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if s.Running--; errors.Is(err, job.ErrInterrupted) {
			return // the node that resumes the job counts it
		}
		s.Runs++
		s.Last = JobRun{Started: time.UnixMicro(began), Seconds: n.since(began).Seconds(),
			Subject: j.Subject, Node: n.options.Cluster.Self(), Failed: err != nil}
		if err != nil {
			s.Failed++
			s.LastError = script.NewRecentError(time.UnixMicro(n.options.Clock.Micros()), err)
		}
	}
}

// Jobs returns the jobs that the modules handle, with their runs on this node.
func (n *Node) Jobs() (all []JobStats) {
	t := &n.jobs.table
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.byKey {
		all = append(all, *s)
	}
	return all
}
