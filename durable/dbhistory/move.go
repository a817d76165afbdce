package dbhistory

import (
	"context"
	"maps"
	"slices"

	"github.com/thronggrid/throng/durable/sql"
)

// search takes one step towards a server that the node may use.
func (k *Keeper) search(ctx context.Context, choice Choice) progress {
	// Ask the nodes first. A mark from after the survey would look lost.
	reports, complete := k.options.Cluster.Exchange(ctx, choice)
	for node, r := range reports {
		k.learn(r.Choice)
		if r.Mark.Number > k.peerMarks[node].Number {
			k.peerMarks[node] = r.Mark
		}
	}
	if k.choice() != choice {
		return moving
	}
	servers := k.survey(ctx)
	if len(servers) > 0 && k.pinned == "" && !slices.ContainsFunc(servers, isOurs) {
		if k.options.Prepare(ctx) == nil { // an error also fails the start, or the next request
			servers = k.survey(ctx)
		}
	}
	s := &situation{
		choice:   choice,
		hosts:    k.options.Store.Hosts(),
		servers:  servers,
		reports:  reports,
		complete: complete,
		marks:    maps.Clone(k.peerMarks),
		silence:  k.unreachedFor(),
	}
	s.marks[k.options.Node] = k.lastMark()
	if chosen, found := s.chosen(); found {
		return k.arrive(ctx, s, chosen)
	}
	return k.leave(ctx, s)
}

// arrive connects the store to the chosen server, and activates a pending choice.
func (k *Keeper) arrive(ctx context.Context, s *situation, chosen sql.Server) progress {
	k.noteReached()
	isNew := k.pinned != chosen.ID
	k.options.Store.UseServer(chosen.ID)
	if k.pinned == "" { // later servers have the same tables, or the repair of their loss adds them
		if err := k.options.Prepare(ctx); err != nil {
			return stuck // the start or the next request reports the error
		}
	}
	k.pinned = chosen.ID
	switch {
	case s.choice.Active && isNew:
		signal(k.wake)
	case s.choice.Active && k.admitted.Load() != nil: // the database is only slow
		return stuck
	case !s.choice.Active && s.complete:
		// Each node checks its own mark too, but some may never reach this server.
		if s.losesData(chosen) {
			k.foundLoss(chosen.LastUse, s.lastMarkTime())
		}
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
	k.status.Obstacle = obstacle
	k.mu.Unlock()

	switch obstacle {
	case None:
		k.commit(ctx, s.choice.moveTo(next))
	case NoServer, Foreign, Superseded:
		return stuck
	case InUse:
		if s.silence > 2*Interval { // by now the others would have noticed a failure
			return stuck
		}
	case Minority:
		if s.silence > 2*lossDelay { // by now the others would favour the server too
			return stuck
		}
	}
	return moving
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
