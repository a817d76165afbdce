package deploy

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/job"
)

// JobsMax is how many jobs a node runs at a time. It is high, so that jobs waiting for a slow HTTP
// host do not hold up the rest. As many workers again run only the tasks of matches.
const JobsMax = 64

const (
	taskPollEvery = 20 * time.Millisecond // poll interval while this node expects a task
	taskPolls     = 100                   // how many such polls follow each announcement
)

// jobs holds a node's job workers and counters.
type jobs struct {
	forAll       pool
	forTasks     pool // so that a task never waits for long jobs
	room         *job.Room
	stopping     atomic.Bool // no more jobs are claimed
	done, failed atomic.Uint64
	table        jobTable
	runs         runs
}

// A pool is a group of up to JobsMax workers.
type pool struct {
	onlyTasks bool
	running   atomic.Int64
}

func (all *jobs) isIdle() bool { return all.forAll.running.Load()+all.forTasks.running.Load() == 0 }

// JobLoad returns the state of the cluster's job queue, which is up to a second old.
func (n *Node) JobLoad() *job.Load {
	if n == nil {
		return new(job.Load)
	}
	return n.jobs.room.Load()
}

// StartJobs makes the node look for jobs now, instead of within a second.
func (n *Node) StartJobs() { n.pollNow() }

// watchLoad refreshes the node's job.Room until ctx ends.
func (n *Node) watchLoad(ctx context.Context) {
	for ctx.Err() == nil {
		asking, cancel := context.WithTimeout(ctx, askMax)
		_ = n.jobs.room.Refresh(asking, n.calls) // the previous answer stays
		cancel()
		if l := n.JobLoad(); l.Jobs > l.Unsettled { // for unexpected tasks, such as retries
			n.startWorker(ctx, &n.jobs.forTasks)
		}
		_ = clock.Sleep(ctx, n.options.Clock, pollEvery)
	}
}

// watchTasks polls quickly after a match of this node has asked for a task, until ctx ends.
func (n *Node) watchTasks(ctx context.Context) {
	for {
		select {
		case <-n.jobs.room.Expected():
		case <-ctx.Done():
			return
		}
		for range taskPolls {
			if clock.Sleep(ctx, n.options.Clock, taskPollEvery) != nil {
				return
			}
			n.startWorker(ctx, &n.jobs.forTasks)
		}
	}
}

// startWorker starts one more worker, unless the pool is full. It runs jobs until none is left.
func (n *Node) startWorker(ctx context.Context, p *pool) {
	if n.current.Load() == nil {
		return
	}
	if p.running.Add(1) > JobsMax {
		p.running.Add(-1)
		return
	}
	n.done.Go(func() {
		defer p.running.Add(-1)
		for !n.jobs.stopping.Load() && n.runJob(ctx, p) {
		}
	})
}

// runJob runs the next job, and reports whether to look for another.
func (n *Node) runJob(nodeCtx context.Context, p *pool) bool {
	ctx, r := n.beginRun(nodeCtx)
	defer n.jobs.runs.endRun(r)
	v := r.version
	runner := job.Runner{Calls: n.calls, Clock: n.options.Clock, OnlyTasks: p.onlyTasks,
		Past: n.options.Past}
	var step *job.Step
	finish := func(error) {}
	j, err := runner.RunNext(ctx, v.number, func(ctx context.Context, j job.Job) error {
		if j.Handler == job.MatchTask { // other jobs gain only one worker at each poll
			n.startWorker(nodeCtx, &n.jobs.forTasks)
		}
		n.jobs.runs.setJob(r, j)
		step = job.StepOf(ctx)
		finish = n.trackJob(j)
		if err := n.checkHandler(ctx, v, j); err != nil {
			return err
		}
		return v.runtime.RunJob(ctx, j)
	})
	finish(err)
	switch {
	case j == nil:
		return false
	case errors.Is(err, job.ErrInterrupted):
		n.log.Info("a job was interrupted and will be resumed",
			"job", j.Handler, "of", j.Subject, "why", err)
		return false
	case errors.Is(err, job.ErrRestored):
		n.log.Warn("a restored job is unsettled; see 'throng admin unsettled list'",
			"job", j.Handler, "of", j.Subject, "why", err)
	case err != nil:
		n.jobs.failed.Add(1)
		n.logFailure(j, step, err)
	default:
		n.jobs.done.Add(1)
	}
	return true
}

func (n *Node) logFailure(j *job.Job, step *job.Step, err error) {
	log := n.log.With("job", j.Handler, "of", j.Subject, "due", time.Unix(j.At, 0).UTC())
	switch {
	case step == nil:
		log.Error("a job has failed, and is not retried because the upgrade is not finalised",
			"error", err)
	case step.Failures+1 < job.AttemptsMax:
		log.Warn("a job has failed, and will be retried", "attempt", step.Failures+1, "error", err)
	default:
		log.Error("a job has failed, and is unsettled; see 'throng admin unsettled list'",
			"error", err)
	}
}
