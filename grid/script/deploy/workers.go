package deploy

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
)

var errRolledBack = errors.New("its version of the modules was rolled back")

// StoppedJob is a job that this node stopped because its version was rolled back. The job resumes
// with the active version, if that has its function.
type StoppedJob struct {
	job.Job
	Version uint64 // the version that ran the job
	Running bool   // its code has not returned yet
}

// A run is a worker's attempt to claim and run one job.
type run struct {
	version *version
	cancel  context.CancelCauseFunc
	ended   chan struct{}
	job     job.Job // zero until a job is claimed; guarded by runs.mu
	stopped bool    // guarded by runs.mu
}

// runs tracks a node's job workers, so that a rollback can stop them.
type runs struct {
	mu      sync.Mutex
	active  []*run // one for each worker
	stopped []*run // not yet reported; at most JobsMax
}

// beginRun registers a run of the current version. The caller must call endRun.
func (n *Node) beginRun(ctx context.Context) (context.Context, *run) {
	all := &n.jobs.runs
	ctx, cancel := context.WithCancelCause(ctx)
	all.mu.Lock()
	defer all.mu.Unlock()
	// Read the version under the lock, so that stopRolledBack misses no run of an earlier one.
	r := &run{version: n.current.Load(), cancel: cancel, ended: make(chan struct{})}
	all.active = append(all.active, r)
	return ctx, r
}

func (all *runs) setJob(r *run, j job.Job) {
	all.mu.Lock()
	defer all.mu.Unlock()
	r.job = j
}

func (all *runs) endRun(r *run) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.active = slices.DeleteFunc(all.active, func(other *run) bool { return other == r })
	r.cancel(nil)
	close(r.ended)
}

// outdated returns the runs of other versions than the current one that were not stopped.
func (all *runs) outdated(current *version) []*run {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(all.active),
		func(r *run) bool { return r.stopped || r.version == current })
}

func (all *runs) stop(r *run) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if len(all.stopped) == JobsMax {
		all.stopped = all.stopped[1:]
	}
	all.stopped = append(all.stopped, r)
	r.stopped = true
	r.cancel(errRolledBack)
}

// stopRolledBack interrupts this node's jobs that run a rolled-back version. It waits up to askMax
// for them to end, so that a rollback returns only after their last write.
func (n *Node) stopRolledBack(ctx context.Context) {
	outdated := n.jobs.runs.outdated(n.current.Load())
	if len(outdated) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	log, err := n.modules.History(ctx)
	if err != nil {
		return // the next poll retries
	}
	rejected := slices.DeleteFunc(outdated, func(r *run) bool {
		// Find the newest deploy of the files: below feature level 6, no other is listed.
		i := slices.IndexFunc(log,
			func(k module.Kept) bool { return k.SHA256 == r.version.checksum })
		return i < 0 || !log[i].RolledBack
	})
	for _, r := range rejected {
		n.jobs.runs.stop(r)
	}
	for _, r := range rejected {
		select {
		case <-r.ended:
		case <-ctx.Done():
		}
	}
}

// TakeStoppedJobs returns the jobs that this node has stopped since the previous call.
func (n *Node) TakeStoppedJobs() (jobs []StoppedJob) {
	all := &n.jobs.runs
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, r := range all.stopped {
		if r.job.Handler != "" {
			jobs = append(jobs, StoppedJob{r.job, r.version.number, slices.Contains(all.active, r)})
		}
	}
	all.stopped = nil
	return jobs
}
