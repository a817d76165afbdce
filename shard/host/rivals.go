package host

import (
	"errors"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// A candidate requests votes only after it has stored its term. Until then, the other voters know
// nothing of its election, and may be a majority without it. On a slow disk they would start a
// second election every time, and split the vote. So before a granted pre-vote counts, the replica
// asks its rivals whether one of them is standing already.

// rivalWaitDivisor limits the wait for a rival's answer, as a fraction of HeartbeatTimeout. That is
// half of the time between two candidates' turns; see staggerDivisor.
const rivalWaitDivisor = 10

// errStanding is a candidate's reply to a pre-vote. Other nodes recognise it by its text.
var errStanding = errors.New("this replica is already standing for election")

var errRivalStands = errors.New("another replica is already standing for election")

func isStanding(reply error) bool {
	return reply != nil && strings.HasSuffix(reply.Error(), errStanding.Error())
}

// noteRival records that another voter is trying to be elected.
func (c *campaign) noteRival(id raft.ServerID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rivals == nil {
		c.rivals = make(map[raft.ServerID]int64)
	}
	c.rivals[id] = c.g.host.clock.Micros()
}

// rivalsSince returns the voters that have tried to be elected after a time (µs), and forgets the
// others.
func (c *campaign) rivalsSince(since int64) (rivals []raft.ServerID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, at := range c.rivals {
		if at > since {
			rivals = append(rivals, id)
		} else {
			delete(c.rivals, id)
		}
	}
	return rivals
}

// rivalStands repeats a pre-vote to the rivals, except for the voter that has just granted it. It
// reports whether one of them is standing. The lost leader is not a rival, so its silence costs no
// time.
func (t *transport) rivalStands(
	inner raft.WithPreVote, granted raft.ServerID, args *raft.RequestPreVoteRequest,
) bool {
	rivals := t.election.rivalsSince(t.lastContact.Load())
	rivals = slices.DeleteFunc(rivals, func(id raft.ServerID) bool { return id == granted })
	replies := make(chan error, len(rivals))
	asked := 0
	for _, id := range rivals {
		ask := func() {
			var resp raft.RequestPreVoteResponse
			replies <- inner.RequestPreVote(id, raft.ServerAddress(id), args, &resp)
		}
		started := t.election.g.goroutines.start(ask)
		if started {
			asked++
		}
	}
	late := clock.NewAlarm(t.clock, t.timeout/rivalWaitDivisor)
	defer late.Stop()
	for range asked {
		select {
		case reply := <-replies:
			if isStanding(reply) {
				return true
			}
		case <-late.C: // a silent rival must not prevent an election
			return false
		}
	}
	return false
}
