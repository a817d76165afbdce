package dbhistory

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/durable/sql"
)

// search takes one step towards a server that the node may use.
func (k *Keeper) search(ctx context.Context, choice Choice) progress {
	// Ask the nodes first. A mark from after the survey would look lost.
	reports, complete := k.options.Cluster.Exchange(ctx, choice)
	for node, r := range reports {
		k.learn(r.Choice)
		k.notePeerMark(node, r.Mark)
	}
	if k.choice() != choice {
		return moving
	}
	servers := k.surveyNow(ctx)
	noneIsOurs := len(servers) > 0 && !slices.ContainsFunc(servers, isOurs)
	if noneIsOurs && k.needsTables() {
		if k.options.Prepare(ctx) == nil { // an error also fails the start, or the next request
			servers = k.surveyNow(ctx)
		}
	}
	s := &situation{
		choice:   choice,
		home:     k.home(choice),
		servers:  servers,
		reports:  reports,
		complete: complete,
		marks:    k.knownMarks(),
		silence:  k.unreachedFor(),
	}
	if chosen, found := s.chosen(); found {
		return k.arrive(ctx, s, chosen)
	}
	return k.leave(ctx, s)
}

// needsTables reports whether the node has yet to use its first server. Later servers have the same
// tables, or the repair of their loss adds them.
func (k *Keeper) needsTables() bool { return k.pinned == "" }

// arrive connects the store to the chosen server, and activates a pending choice.
func (k *Keeper) arrive(ctx context.Context, s *situation, chosen sql.Server) progress {
	k.noteReached()
	isNew := k.pinned != chosen.ID
	k.options.Store.UseServer(chosen.ID)
	if k.needsTables() {
		if err := k.options.Prepare(ctx); err != nil {
			return stuck // the start or the next request reports the error
		}
	}
	k.pinned = chosen.ID
	switch {
	case s.choice.Active && isNew:
		signal(k.wake)
	case s.choice.Active && k.Admitted(): // the database is only slow
		return stuck
	case !s.choice.Active && s.complete:
		// Each node checks its own mark too, but some may never reach this server.
		if s.losesData(chosen) {
			k.foundLoss(chosen.LastUse, s.lastMarkTime())
		}
		// Last, because the nodes resume their writes as soon as the choice is active (H3).
		k.commit(ctx, s.choice.activated())
	}
	return moving
}

// leave moves the cluster to another server, if the rules allow that.
func (k *Keeper) leave(ctx context.Context, s *situation) progress {
	next, obstacle := s.successor()
	k.mu.Lock()
	k.reaches = false
	k.favours = next.ID
	k.status.Obstacle = None
	if obstacle == Unanswered || !s.mayPass(obstacle) {
		k.status.Obstacle = obstacle
	}
	k.mu.Unlock()

	if obstacle == None {
		k.commit(ctx, s.moveTo(next))
	}
	if s.mayPass(obstacle) {
		return moving
	}
	return stuck
}

// commit makes a choice the cluster's, and notifies the other nodes.
func (k *Keeper) commit(ctx context.Context, c Choice) {
	if err := k.options.Cluster.Commit(ctx, c); err != nil {
		// Usually another node was quicker. The status reports a meta group without a leader.
		k.log.Debug("the choice of a database server was not committed", "error", err)
		return
	}
	k.learn(c)
	if c.Active { // the next step sends a pending choice
		k.options.Cluster.Exchange(ctx, c)
	}
}

// noteReached records that the chosen server answers.
func (k *Keeper) noteReached() {
	k.lastReached = k.clock.Micros()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.reaches = true
	k.favours = ""
	k.status.Obstacle = None
}
