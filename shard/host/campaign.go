package host

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/raftnet"
)

// An election lasts as long as its syncs, which no fixed timeout can foresee. So a candidate does
// not time out while a voter has yet to answer, and a replica that is busy with an election or with
// its disk refuses pre-votes, which keeps rivals from starting (see also rivals.go). Neither rule
// affects safety.

const (
	// campaignMax is the election timeout while votes are outstanding.
	campaignMax = time.Minute
	// voteTriesMax is how often a vote is requested from a voter that does not answer in time. A
	// voter syncs before it answers, so a slow disk may need several timeouts.
	voteTriesMax = 8
	// reloadPause lets Raft see a new timeout before the pre-vote. If both are waiting, it takes
	// them in random order, and the wrong order can cost a slow disk another election.
	reloadPause = 5 * time.Millisecond
)

var errWriting = errors.New("this replica is waiting for its disk")

// campaign is the state of a replica's latest election. It is safe for concurrent use.
type campaign struct {
	g *Group

	mu       sync.Mutex // also orders the changes to Raft's timeouts
	term     uint64     // the term that the replica stands for
	preVotes int        // pre-votes that were just granted, and may start the election
	votes    int        // vote requests that have no answer yet
	// rivals holds the time (µs) at which each other voter was last seen to campaign.
	rivals map[raft.ServerID]int64
}

// update changes the campaign for a term, unless a later one has begun.
func (c *campaign) update(term uint64, change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if term < c.term {
		return
	}
	if term > c.term {
		c.term = term
		c.preVotes = 0
		c.votes = 0
	}
	change()
	if !c.g.catchingUp.Load() {
		c.reload()
	}
}

// notePreVote extends the election timeout for a moment after a pre-vote was granted. Raft starts
// the election's timer before it stores the term, which alone may outlast the normal timeout.
func (c *campaign) notePreVote(term uint64) {
	h := c.g.host
	c.update(term, func() { c.preVotes++ })
	h.clock.AfterFunc(h.options.HeartbeatTimeout/staggerDivisor, func() {
		c.update(term, func() { c.preVotes-- })
	})
	clock.Wait(h.clock, reloadPause, c.g.stop)
}

// refusal returns an error if the replica must refuse pre-votes.
func (c *campaign) refusal() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	writing := c.g.writing.Load()
	electing := writing || c.votes > 0
	if electing && c.g.is(raft.Candidate) {
		return errStanding
	}
	if writing {
		return errWriting
	}
	return nil
}

// resetTimer makes Raft check for a silent leader and reset its election timer.
func (c *campaign) resetTimer() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reload()
}

// reload sets Raft's timeouts. The Raft library (v1.8) updates its running timer only when the
// heartbeat timeout is shortened, so reload raises that by 1 ns and lowers it again. The opposite
// order would briefly shorten the timeout on which leader leases rely. The caller holds mu.
func (c *campaign) reload() {
	r := c.g.raft.Load()
	if r == nil {
		return
	}
	heartbeat := c.g.host.options.HeartbeatTimeout
	config := r.ReloadableConfig()
	config.ElectionTimeout = heartbeat + 1 // Raft requires at least the heartbeat timeout
	if c.preVotes+c.votes > 0 && c.g.is(raft.Candidate) {
		config.ElectionTimeout += campaignMax
	}
	for _, timeout := range []time.Duration{heartbeat + 1, heartbeat} {
		config.HeartbeatTimeout = timeout
		if err := r.ReloadConfig(config); err != nil { // should not happen: the values are valid
			c.g.host.fatal(fmt.Errorf("set the timeouts of %s: %w", groupName(c.g.number), err))
		}
	}
}

// RequestVote asks another node to vote for this one, and waits while that node syncs.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress,
	args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if err := t.screenElection(id); err != nil {
		return err
	}
	if t.candidateBehind(args) {
		return errDropped
	}
	c := t.election
	c.update(args.Term, func() { c.votes++ })
	defer c.update(args.Term, func() { c.votes-- })
	for try := 1; ; try++ {
		err := t.Transport.RequestVote(id, target, args, resp)
		needed := c.g.is(raft.Candidate) && !chans.Closed(t.leaving)
		if !errors.Is(err, raftnet.ErrTimeout) || !needed || try == voteTriesMax {
			return err
		}
	}
}

// screenCandidate returns an error if this replica cannot take part in a candidate's election now.
func (t *transport) screenCandidate(command any) error {
	switch r := command.(type) {
	case *raft.RequestPreVoteRequest:
		if t.stalled() { // the vote would be refused
			return errDiskStalled
		}
		if r.Term != raftnet.PingTerm {
			t.election.noteRival(raft.ServerID(r.Addr))
			return t.election.refusal()
		}
	case *raft.RequestVoteRequest:
		if t.stalled() { // the candidate must not wait for a hung disk
			return errDiskStalled
		}
	}
	return nil
}
