package host

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// leadership represents one Raft term in which this node leads the group.
type leadership struct{ term uint64 }

// lead handles Raft's leadership notifications until the g.leading channel is closed.
func (g *Group) lead() {
	defer close(g.led)
	for {
		select {
		case won, open := <-g.leading:
			switch {
			case !open:
				return
			case won:
				g.won()
			default:
				g.lost()
			}
		case <-g.again:
			if g.raft.Load().State() == raft.Leader {
				g.won()
			}
		}
	}
}

// won handles Raft's notification that this node was elected. It starts serving requests, unless
// Options.MayLead forbids this node to lead.
func (g *Group) won() {
	g.election.resetTimer() // the election timeout also limits a leadership transfer
	if g.Serving() {
		g.lost() // end the previous term if it is still being served
	}
	select {
	case <-g.leaderToken:
		defer func() { g.leaderToken <- struct{}{} }()
	case <-g.stop:
		return
	}
	if g.Serving() {
		return
	}
	if g.barred() {
		g.host.membership.kick()
		return
	}
	r := g.beginTerm()
	if r == nil {
		return
	}
	g.checkClock()
	g.lease.enter(r.term)
	g.serving.Store(r)
	g.host.count.elections.Add(1)
	if g.machine != nil {
		g.host.assignDispatcher(g, true)
	} else {
		g.swept.Store(true)
	}
	g.notify(r.term, true)
	g.host.changed()
	g.host.membership.kick()
}

// lost handles Raft's notification of lost leadership. It ignores a delayed notification about an
// earlier term.
func (g *Group) lost() {
	r := g.serving.Load()
	if r == nil {
		g.lostUnserved()
		return
	}
	if !g.leads(r) {
		g.resign(r)
	}
}

// lostUnserved handles losing leadership before this node began serving requests. It ends that
// term's lease, which wakes any Raft goroutine that is still waiting for a follower's reply.
func (g *Group) lostUnserved() {
	r := leadership{g.lease.term.Load()}
	if !g.leads(&r) {
		g.lease.end(r.term)
	}
}

// resign stops serving as the leader of the given term.
func (g *Group) resign(r *leadership) {
	// First record when the state was last known to be current. Once this node stops serving, stale
	// reads need that time to report their age.
	g.fresh.led(g.lease.proven(r.term))
	g.lastLed.Store(g.lease.proven(r.term))
	if !g.serving.CompareAndSwap(r, nil) {
		return
	}
	g.lease.end(r.term)
	g.checkFlights()
	g.confirms.worker.kick()
	if g.machine != nil {
		g.host.assignDispatcher(g, false)
	}
	g.notify(r.term, false)
}

// notify reports to the Options.Leads callback that this node gained or lost leadership of the
// group.
func (g *Group) notify(term uint64, leads bool) {
	if f := g.host.options.Leads; f != nil {
		f(g.number, term, leads)
	}
}

// leads reports whether the local Raft instance is still the leader in r's term. The result turns
// false before this node votes for another node.
func (g *Group) leads(r *leadership) bool {
	at := g.raft.Load()
	return at.State() == raft.Leader && at.CurrentTerm() == r.term
}

// beginTerm waits until every entry committed by earlier leaders is applied here. It returns nil if
// leadership is lost first.
func (g *Group) beginTerm() *leadership {
	r := g.raft.Load()
	term := r.CurrentTerm()
	if g.barrier() != nil || r.CurrentTerm() != term || r.State() != raft.Leader {
		return nil
	}
	return &leadership{term}
}

// barrierPause is the delay before retrying a barrier.
const barrierPause = 5 * time.Millisecond

// barrier waits until the whole log is committed and applied. It retries because a node that
// regains leadership right after a transfer may find Raft still rejecting entries.
func (g *Group) barrier() error {
	for {
		err := g.raft.Load().Barrier(0).Error()
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			return err
		}
		if !clock.Wait(g.host.clock, barrierPause, g.stop) {
			return errStopping
		}
	}
}
