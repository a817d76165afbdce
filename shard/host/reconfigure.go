package host

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// caughtUpEntries is how many log entries a learner may lag behind and still be promoted to voter.
// Under load, a replica rarely has the last entry. A larger lag could make commits wait for the new
// voter.
const caughtUpEntries = 64

// steering tracks a Raft group's progress toward its desired set of voters and learners.
type steering struct {
	target atomic.Pointer[target] // nil leaves the configuration unchanged
	busy   atomic.Bool            // a configuration change or leadership transfer is running
	// nextTransfer is the earliest time (µs) for another leadership transfer, which limits the rate
	// if no node may lead. The membership goroutine owns it.
	nextTransfer int64
}

// target is the desired Raft configuration of a group.
type target struct{ voters, learners []uint32 }

// SetMembers sets the configuration that this node works toward while it leads a group. Nil voters
// clears the target. It does nothing without a local replica.
//
// Changes happen one at a time. New nodes join as learners and are promoted once caught up, and old
// voters are removed only after that. The leader does not remove itself, but transfers leadership
// to a remaining voter.
func (h *Host) SetMembers(number int, voters, learners []uint32) {
	g := h.Group(number)
	if g == nil {
		return
	}
	if len(voters) == 0 {
		g.steering.target.Store(nil)
		return
	}
	g.steering.target.Store(&target{slices.Clone(voters), slices.Clone(learners)})
	h.membership.kick()
}

// action is one kind of Raft membership change.
type action int

const (
	nothing action = iota
	addLearner
	addVoter
	demote
	remove
	handOver
)

// next returns the next membership change that leads from configuration c toward the target, and
// whether work remains. While a learner is catching up, work remains but no change is returned. The
// callback reports whether a server is responsive and caught up.
func (t *target) next(
	c raft.Configuration, self raft.ServerID, ready func(raft.ServerID) bool,
) (does action, to raft.ServerID, more bool) {
	has := make(map[raft.ServerID]raft.ServerSuffrage, len(c.Servers))
	for _, s := range c.Servers {
		has[s.ID] = s.Suffrage
	}
	for _, n := range slices.Concat(t.voters, t.learners) {
		if _, there := has[serverID(n)]; !there {
			return addLearner, serverID(n), true
		}
	}
	complete := true
	for _, n := range t.voters {
		if id := serverID(n); has[id] != raft.Voter {
			if ready(id) {
				return addVoter, id, true
			}
			complete = false
		}
	}
	for _, s := range c.Servers {
		n := nodeOf(s.ID)
		stays := slices.Contains(t.voters, n)
		learns := slices.Contains(t.learners, n) && !stays
		switch {
		case stays, learns && s.Suffrage == raft.Nonvoter, s.ID == self:
		case s.Suffrage == raft.Nonvoter:
			return remove, s.ID, true
		case !complete: // keep old voters until all new voters are promoted
		case learns:
			return demote, s.ID, true
		default:
			return remove, s.ID, true
		}
	}
	if complete && !slices.Contains(t.voters, nodeOf(self)) {
		for _, n := range t.voters {
			if id := serverID(n); ready(id) {
				return handOver, id, true
			}
		}
		return nothing, "", true
	}
	return nothing, "", !complete
}

// steer starts the next configuration change, if any, and reports whether work remains.
func (g *Group) steer() bool {
	t := g.steering.target.Load()
	if t == nil || !g.Serving() {
		return false
	}
	if g.steering.busy.Load() {
		return true
	}
	now := g.fsm.members.Load()
	does, id, more := t.next(now.Configuration, g.lease.self, func(id raft.ServerID) bool {
		stored, _ := g.lease.stored(id)
		return stored >= now.index && g.follows(id) // the server has the current configuration
	})
	if may := g.host.options.MayHandOver; does == handOver && may != nil && !may(g.number) {
		return true
	}
	if does != nothing {
		g.step(func() error { return g.change(does, id, now.index) })
	}
	return more
}

// change performs one membership change and waits for it. The change fails unless the group's
// configuration is still the one at log index from.
func (g *Group) change(does action, id raft.ServerID, from uint64) error {
	r := g.raft.Load()
	addr := raft.ServerAddress(id)
	switch does {
	case addLearner:
		return r.AddNonvoter(id, addr, from, stepTimeout).Error()
	case addVoter:
		return r.AddVoter(id, addr, from, stepTimeout).Error()
	case demote:
		return r.DemoteVoter(id, from, stepTimeout).Error()
	case remove:
		return r.RemoveServer(id, from, stepTimeout).Error()
	default:
		return g.transferTo(id)
	}
}

// follows reports whether a server has replied recently and has nearly caught up with this leader's
// log.
func (g *Group) follows(id raft.ServerID) bool {
	stored, at := g.lease.stored(id)
	isCaughtUp := stored+caughtUpEntries >= g.raft.Load().LastIndex() && stored > 0
	if !isCaughtUp {
		return false
	}
	return g.host.clock.Micros()-at < g.host.options.HeartbeatTimeout.Microseconds()
}

// Transfer asks Raft to pass a group's leadership to another voter; Status shows the result. It
// fails if this node is not the leader. It also fails if the voter is unresponsive or lagging,
// because Raft rejects writes while it waits.
func (h *Host) Transfer(number int, to uint32) error {
	g := h.Group(number)
	if g == nil {
		return fmt.Errorf("hand over %s: it has no replica here", groupName(number))
	}
	id := serverID(to)
	if !g.follows(id) {
		return fmt.Errorf("hand over %s to %s: that replica is lagging or unresponsive",
			groupName(number), id)
	}
	err := g.transferTo(id)
	if err != nil {
		return fmt.Errorf("hand over %s to %s: %w", groupName(number), id, err)
	}
	return nil
}

// HandOver transfers the leadership of every group that this node leads to an up-to-date voter,
// where one exists. It returns when all transfers, which run concurrently, have finished or ctx is
// done.
func (h *Host) HandOver(ctx context.Context) error {
	done := make(chan error)
	n := 0
	for _, g := range *h.roster.Load() {
		r := g.raft.Load()
		if r.State() != raft.Leader || len(g.voters()) < 2 {
			continue
		}
		started := g.goroutines.start(func() {
			select {
			case done <- g.handOver(ctx):
			case <-ctx.Done():
			}
		})
		if started {
			n++
		}
	}
	var errs []error
	for range n {
		select {
		case err := <-done:
			errs = append(errs, err)
		case <-ctx.Done():
			return errors.Join(append(errs, ctx.Err())...)
		case <-h.stop:
			return errStopping
		}
	}
	return errors.Join(errs...)
}

// A stopping node retries for about 200 ms, besides the transfers themselves. More tries delay its
// exit, and giving up costs the shard an election.
const (
	handOverTries = 10
	handOverPause = 20 * time.Millisecond
)

// handOver transfers leadership to another voter, while this node keeps serving. Failures are
// retried after a short pause, because the voter may have just started or another transfer may be
// running.
func (g *Group) handOver(ctx context.Context) error {
	r := g.raft.Load()
	err := errNobodyFollows
	for range handOverTries {
		if to := g.successor(); to != "" {
			err = g.transferTo(to)
		}
		if err == nil || r.State() != raft.Leader {
			return nil
		}
		if !clock.Wait(g.host.clock, handOverPause, ctx.Done()) {
			return ctx.Err()
		}
	}
	return fmt.Errorf("hand over %s: %w", groupName(g.number), err)
}

var errNobodyFollows = errors.New("no other voter is up to date enough to take over")

// successor returns the responsive voter with the longest log, excluding this node, or "" if none
// is caught up.
func (g *Group) successor() (to raft.ServerID) {
	most := uint64(0)
	for _, id := range g.voters() {
		if id == g.lease.self || !g.follows(id) || !g.mayTransferTo(id) {
			continue
		}
		if stored, _ := g.lease.stored(id); stored >= most {
			to = id
			most = stored
		}
	}
	return to
}
