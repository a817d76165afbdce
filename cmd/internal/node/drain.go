package node

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
)

// stopPlan divides shutdown_timeout among the steps of a stop. Only notice is always used up.
type stopPlan struct {
	notice  time.Duration // how long load balancers have to notice that the node is not ready
	dismiss time.Duration // the time over which sockets are asked to reconnect
	work    time.Duration // when requests and jobs are cut off, from the start of the stop
	peers   time.Duration // when the node stops waiting for its peers, and closes its files
}

func (n *Node) stopPlan() stopPlan {
	t := n.config.Node.ShutdownTimeout
	p := stopPlan{notice: t / 4, dismiss: t / 3, work: t - t/6, peers: t - t/20}
	if !n.clustered {
		p.dismiss = 0 // there is no other node to protect
	}
	if n.Err() != nil { // the node has lost its cluster, so it should restart soon
		p.notice, p.work = 0, t/6
	}
	return p
}

const (
	// checkedWithin is how recent a health check must be for a stop to wait for load balancers.
	checkedWithin = 2 * time.Minute
	// peerPollInterval is how often a drained node asks whether its peers have drained too.
	peerPollInterval = 200 * time.Millisecond
	// callWaitMax is how long the last node's matches wait for running functions and hooks.
	callWaitMax = 10 * time.Second
	// mailWaitMax is how long a stop waits for queued e-mails.
	mailWaitMax = 5 * time.Second
)

// drain moves the clients to other nodes, and finishes the work that the node has accepted. The
// tasks in n.background keep running, and are cancelled afterwards.
func (n *Node) drain(stopping context.Context) {
	plan := n.stopPlan()
	ctx, cancel := context.WithTimeout(stopping, plan.work)
	defer cancel()
	n.finishing.Store(true)
	var pinned sync.WaitGroup // these matches end first, while their players are still connected
	pinned.Go(func() { n.matches.EndPinned(ctx) })
	n.announceStop(ctx, plan.notice)
	pinned.Wait()
	n.edge.StopAccepting()
	var background sync.WaitGroup // work that other nodes take on from here
	background.Go(func() { n.stores.Drain(ctx) })
	if len(scriptCluster{Node: n}.Live()) < 2 && n.matches.Stats().Running > 0 {
		// No other node takes these matches, so those that cannot resume end while their players
		// can still be told. Running functions may need them, and finish first.
		requests, cancel := context.WithTimeout(ctx, callWaitMax)
		defer cancel()
		n.edge.AwaitRequests(requests)
		n.matches.EndUnsaved(ctx)
	}
	err := n.edge.Shutdown(ctx)
	background.Go(func() { // briefly, so that a mail server that hangs does not hold up a deploy
		mailing, cancel := context.WithTimeout(ctx, mailWaitMax)
		defer cancel()
		n.mailer.Drain(mailing)
	})
	n.matcher.Finish(ctx) // last, because no other node matches players while this one leads
	if background.Wait(); n.goModule != nil {
		n.goModule.AwaitEvents(ctx)
	}
	n.scripts.AwaitJobs(ctx)
	if ctx.Err() != nil {
		n.log.Warn("the stop cut off work in progress; consider raising shutdown_timeout",
			"error", cmp.Or(err, ctx.Err()))
	}
	hasPeers := n.clustered && n.Err() == nil
	if hasPeers { // while it is finishing, so that other stopping nodes keep the shards working
		n.core.SaveMatches(stopping)
	}
	n.finishing.Store(false)
	if hasPeers {
		n.awaitStoppingPeers(ctx)
	}
}

// awaitStoppingPeers waits until the other nodes that are stopping have finished their work. When a
// whole cluster is stopped, the idle nodes would otherwise take the majority from the busy ones.
func (n *Node) awaitStoppingPeers(ctx context.Context) {
	for finishing := true; finishing; {
		survey, err := n.core.Cluster.QuickSurvey(ctx)
		if err != nil {
			return
		}
		finishing = false
		for _, peer := range survey.Nodes {
			finishing = finishing || peer.Finishing
		}
		finishing = finishing && clock.Wait(n.clock, peerPollInterval, ctx.Done())
	}
}

// announceStop serves normally while load balancers notice that the node is not ready. Meanwhile,
// the modules' shutdown function runs, and jobs can finish without adding to the downtime.
func (n *Node) announceStop(ctx context.Context, notice time.Duration) {
	noticed, cancel := context.WithTimeout(ctx, notice)
	defer cancel()
	watched := n.checks.regular()
	if watched {
		n.log.Info("failing health checks, so that load balancers stop sending players",
			"for", notice)
	}
	n.scripts.Shutdown(ctx)
	n.scripts.AwaitJobs(noticed)
	if watched {
		<-noticed.Done()
	}
}
