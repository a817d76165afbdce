package host

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard/internal/chans"
)

const (
	// steerEvery is the interval for comparing a group's Raft configuration with its target.
	// mayLeadEvery is the interval for calling Options.MayLead.
	steerEvery   = 100 * time.Millisecond
	mayLeadEvery = time.Second
	// stepTimeout is how long a configuration change waits for Raft to accept it.
	stepTimeout = time.Second
)

var errNotTaken = errors.New("no other voter accepted the leadership")

// membership is the goroutine that adds and removes Raft servers, one at a time, to reach the
// configurations set by SetMembers. It also gives up leadership when Options.MayLead returns false.
// Calls that block on Raft run on separate goroutines.
type membership struct {
	host  *Host
	wake  chan struct{}
	timer timer
}

func newMembership(h *Host) membership { return membership{host: h, wake: make(chan struct{}, 1)} }

// kick wakes the membership goroutine to check all groups. It never blocks.
func (m *membership) kick() { chans.Wake(m.wake) }

// run checks the groups whenever it is woken, until the stop channel is closed.
func (m *membership) run(stop <-chan struct{}) {
	m.timer = timer{clock: m.host.clock, wake: m.kick, at: neverAt}
	defer m.timer.stop()
	for {
		select {
		case <-m.wake:
			m.timer.set(m.round())
		case <-stop:
			return
		}
	}
}

// round starts any needed membership change or leadership transfer in the groups that this node
// leads. It returns the time of the next check, in µs.
func (m *membership) round() int64 {
	now := m.host.clock.Micros()
	next := int64(neverAt)
	for _, g := range *m.host.roster.Load() {
		if g.raft.Load().State() != raft.Leader {
			continue
		}
		if m.host.options.MayLead != nil || g.halted.Load() {
			next = min(next, now+mayLeadEvery.Microseconds())
			g.checkMayLead(now)
		}
		if g.steer() {
			next = min(next, now+steerEvery.Microseconds())
		}
	}
	return next
}

// barred reports whether this node must not lead the group.
func (g *Group) barred() bool {
	may := g.host.options.MayLead
	isUnfit := g.halted.Load()
	if !isUnfit && may != nil {
		isUnfit = !may()
	}
	return isUnfit && len(g.voters()) > 1 // a sole voter has no successor
}

// checkMayLead transfers leadership if Options.MayLead forbids this node to lead. If leading is
// allowed again and the node is not serving yet, it starts serving.
func (g *Group) checkMayLead(now int64) {
	switch {
	case g.barred():
		if now >= g.steering.nextTransfer {
			g.steering.nextTransfer = now + mayLeadEvery.Microseconds()
			g.step(g.transfer)
		}
	case !g.Serving():
		chans.Wake(g.again)
	}
}

// transfer gives up leadership because Options.MayLead returned false. It tries the other voters in
// configuration order, starting after this node, so that repeated transfers eventually reach a node
// that may lead. If no voter accepts, this node steps down.
//
// A newly elected leader does not know which followers are up to date. To find out, transfer first
// replicates an empty entry (a Raft barrier).
func (g *Group) transfer() error {
	term := g.raft.Load().CurrentTerm()
	all := g.voters()
	if err := g.barrier(); err != nil {
		return fmt.Errorf("wait for followers: %w", err)
	}
	at := slices.Index(all, g.lease.self)
	for i := range len(all) - 1 {
		id := all[(at+1+i)%len(all)]
		if !g.follows(id) {
			continue // Raft would reject writes while waiting for this lagging voter
		}
		err := g.transferTo(id)
		if err == nil {
			return nil
		}
	}
	g.lease.end(term) // this stops the heartbeats, which forces an election
	return errNotTaken
}

// step runs a blocking Raft operation in the background. It does nothing if another is still
// running for this group.
func (g *Group) step(do func() error) {
	if !g.steering.busy.CompareAndSwap(false, true) {
		return
	}
	started := g.goroutines.start(func() {
		err := do()
		g.steering.busy.Store(false)
		g.lease.refresh()
		if err == nil {
			g.host.membership.kick() // after an error, wait for the next periodic check
		} else {
			g.host.options.Logger.Debug("a membership change failed; retrying",
				"group", groupName(g.number), "error", err)
		}
	})
	if !started {
		g.steering.busy.Store(false)
	}
}
