package host

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/raftnet"
)

// Each election delay is HeartbeatTimeout divided by one of these constants.
const (
	// Successive candidates campaign HeartbeatTimeout/staggerDivisor apart. That is long enough for
	// one candidate to persist its term and request votes.
	staggerDivisor = 5
	// A follower waits an extra HeartbeatTimeout/slackDivisor before campaigning, because Raft sees
	// the leader's last message slightly later than the transport does.
	slackDivisor = 30
)

// preVoteRetries is how many times a candidate retries a rejected pre-vote. After that it leaves
// the election to Raft's own timer.
const preVoteRetries = 2

// watchLeaders starts elections promptly, until stop is closed. Raft's random timer can take three
// times HeartbeatTimeout to notice a silent leader. This only triggers Raft's check earlier; Raft
// still makes the decision.
func (h *Host) watchLeaders(stop <-chan struct{}) {
	wake := make(chan struct{}, 1)
	t := timer{clock: h.clock, at: neverAt, wake: func() { chans.Wake(wake) }}
	defer t.stop()
	for {
		now, step := readClock(h.clock)
		// Wake on the last heartbeat tick before an election timer that is reset now expires.
		next := h.beat.last(now) + (beatsDivisor-1)*h.beat.every
		for _, g := range *h.roster.Load() {
			g.fresh.noteClock(now, step) // or a jump back could hide a later sleep
			next = min(next, g.checkLeader(now))
		}
		t.set(next)
		select {
		case <-wake:
		case <-stop:
			return
		}
	}
}

// checkLeader triggers Raft's leader check once the leader is silent and it is this replica's turn
// to campaign. It returns when to call it again, in µs.
func (g *Group) checkLeader(now int64) int64 {
	if g.raft.Load() == nil {
		return neverAt
	}
	s := g.raftState()
	timeout := g.host.options.HeartbeatTimeout
	rank := s.Rank(g.lease.self, s.Leader, uint32(g.number))
	if !s.Follower || s.Leader == "" || rank < 0 {
		return neverAt
	}
	wait := timeout + timeout/slackDivisor + time.Duration(rank)*timeout/staggerDivisor
	lastContact := g.trans.lastContact.Load()
	// Idle heartbeats come every third of the timeout, so half of it allows for some delay.
	isHealthy := now-lastContact < (timeout / 2).Microseconds()
	// While the leader is healthy, reset Raft's election timer before it fires. Otherwise each
	// replica's timer would wake an idle node separately. Skip a replica that has just started: its
	// Raft may not have accepted a request yet, and would react to the reset by starting an
	// election during the leader's lease.
	if isHealthy && !g.trans.quiet.Load() {
		g.election.resetTimer()
	}
	if at := lastContact + wait.Microseconds(); at > now {
		return at
	}
	g.election.resetTimer()
	return now + (timeout / staggerDivisor).Microseconds()
}

// RequestPreVote sends a pre-vote request, and retries a rejection much sooner than Raft would. The
// voter may simply not have noticed yet that the leader is silent. Waiting for that voter to start
// its own election would not do, since its log may be too short to win.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress,
	args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if err := t.screenElection(id); err != nil {
		return err
	}
	if t.candidateBehind(args) {
		return errDropped
	}
	if t.early(args) { // a candidate votes for itself
		return errQuiet
	}
	t.election.update(args.Term, func() {}) // stop waiting for the votes of earlier terms
	inner, ok := t.Transport.(raft.WithPreVote)
	if !ok {
		return errors.New("the transport has no pre-vote")
	}
	lastContact := t.lastContact.Load()
	for again := 0; ; again++ {
		err := inner.RequestPreVote(id, target, args, resp)
		if isStanding(err) { // after a leader's exit, a candidate skips the pre-vote
			t.election.noteRival(id)
		}
		if err == nil && resp.Granted {
			if t.rivalStands(inner, id, args) {
				return errRivalStands
			}
			t.election.notePreVote(args.Term)
			return nil
		}
		if err != nil {
			return err
		}
		isOvertaken := resp.Term >= args.Term // a retry for this term cannot succeed
		if isOvertaken || again == preVoteRetries {
			return nil
		}
		// One and a half turns, so that the first retry falls between two other candidates' turns.
		retryPause := t.timeout * 3 / (2 * staggerDivisor)
		if !clock.Wait(t.clock, retryPause, t.leaving) {
			return nil // stop retrying, because Raft's shutdown waits for this call
		}
		if t.lastContact.Load() != lastContact { // a leader has appeared
			return nil
		}
	}
}

// campaigner is a Raft transport that starts an election as soon as the leader's process exits.
// UseState gives it access to the replica's Raft state.
type campaigner interface {
	UseState(state func() raftnet.RaftState)
}

// raftState returns this replica's role, leader, term and voters, which determine whether and when
// it starts an election.
func (g *Group) raftState() raftnet.RaftState {
	r := g.raft.Load()
	term := r.CurrentTerm() // read the term before the leader; see raftnet.RaftState
	_, leader := r.LeaderWithID()
	return raftnet.RaftState{Follower: r.State() == raft.Follower && !g.catchingUp.Load(),
		Leader: leader, Term: term, Voters: g.voters()}
}
