package deploy

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/script/module"
)

const (
	pollEvery       = time.Second
	reloadPollEvery = 20 * time.Millisecond // poll interval during a reload
	askMax          = 5 * time.Second
	transferMax     = 20 * time.Second // the time limit for sending or fetching an archive
	retryDelay      = 10 * time.Second // the retry delay for a version that failed to load
)

// follow keeps this node on the cluster's active version of the modules, by polling until ctx ends.
// Anything that fails is retried on the next poll.
func (n *Node) follow(ctx context.Context) {
	for ctx.Err() == nil {
		next := pollEvery
		if n.look(ctx) {
			next = reloadPollEvery
		}
		timer := n.options.Clock.AfterFunc(next, n.pollNow)
		select {
		case <-n.wake:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// pollNow ends the wait for the next poll.
func (n *Node) pollNow() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// look polls the cluster's module status once. As needed, it then loads or activates a version of
// the modules and starts jobs. It reports whether a reload is in progress.
func (n *Node) look(ctx context.Context) (reloads bool) {
	s, err := n.status(ctx)
	if err != nil {
		return false
	}
	switch runs, tried := n.current.Load(), n.tried.Load(); {
	// The cluster has lost its modules, for example in a forced recovery. Publish ours.
	case s.Version == 0 && runs != nil && runs.archive != nil:
		err := n.publish(ctx, 0, runs)
		if err != nil && n.since(n.refused) > time.Minute {
			n.refused = n.options.Clock.Micros()
			n.log.Warn("failed to publish this node's modules to the cluster", "error", err)
		}
		return err == nil
	case s.Staged != 0 && tried != nil && tried.number == s.Staged:
		// This node has loaded the new version, which a reload is about to activate. Do nothing
		// here, because loading the old, still active version would discard the new one.
	case s.Version != 0 && (runs == nil || runs.number != s.Version):
		if v := n.try(ctx, s.Version); v != nil && v.err == nil {
			if err := n.switchTo(v); err != nil {
				n.log.Error("the node cannot switch to a version of the modules", "error", err)
			} else {
				n.noteRun(v)
				if runs != nil {
					n.noteOvertaken(runs.number)
				}
			}
		}
	}
	n.stopRolledBack(ctx)
	if s.Staged != 0 {
		n.try(ctx, s.Staged)
	} else {
		n.planJobs(ctx)
		n.startWorker(ctx, &n.jobs.forAll)
	}
	n.report(ctx, &s)
	return s.Staged != 0
}

// try fetches and loads a version of the modules, unless it can reuse the previous attempt at that
// version. It returns nil if the modules cannot be fetched.
func (n *Node) try(ctx context.Context, number uint64) *version {
	v := n.tried.Load()
	if v != nil && v.number == number && (v.err == nil || n.since(v.at) < retryDelay) {
		return v
	}
	archive, err := n.archive(ctx, number)
	if err != nil {
		return nil
	}
	if v = n.load(number, archive); v.err != nil {
		n.log.Error("a version of the modules cannot run here", "version", number, "error", v.err)
	}
	return v
}

// report tells the cluster which version of the modules this node runs, which it last tried to
// load, and which its matches need. It sends nothing if the cluster's record is up to date.
func (n *Node) report(ctx context.Context, s *module.Status) {
	tried := n.tried.Load()
	if tried == nil {
		return
	}
	r := module.Report{Node: n.options.Cluster.Self(), Tried: tried.number}
	if v := n.current.Load(); v != nil {
		r.Runs = v.number
	}
	if tried.err != nil {
		r.Reason = tried.err.Error()
	}
	r.InUse = n.held.inUse(n.options.Clock.Micros())
	was := s.Of(r.Node)
	sameState := was.Runs == r.Runs && was.Tried == r.Tried &&
		(was.Reason == "") == (r.Reason == "")
	// The cluster omits the files that it does not have, so its list can be shorter than ours.
	sameFiles := slices.Equal(r.InUse, n.reported) && len(was.InUse) <= len(r.InUse)
	if sameState && sameFiles {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	if n.modules.Report(ctx, r) == nil {
		n.reported = r.InUse
	}
}

func (n *Node) status(ctx context.Context) (module.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	return n.modules.Status(ctx)
}

func (n *Node) archive(ctx context.Context, version uint64) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, transferMax)
	defer cancel()
	return n.modules.Archive(ctx, version)
}
