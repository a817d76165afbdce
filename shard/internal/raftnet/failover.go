package raftnet

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// campaignApart is the delay between successive candidates after a leader exits. It lets the
	// first persist its term and request votes. Simultaneous campaigns would split the vote and
	// wait for the election timeout.
	campaignApart = 300 * time.Millisecond
	// campaignJitter staggers the elections of a node's groups, because each vote is a disk write.
	campaignJitter = 10 * time.Millisecond
)

var errOldTimeoutNow = errors.New("the leadership transfer is from an older term")

// RaftState is a replica's view of its group's leadership, from which it decides when to start an
// election.
type RaftState struct {
	Follower bool
	Leader   raft.ServerID
	// Term must be read from Raft before Leader. Otherwise an old leader could be paired with its
	// successor's term.
	Term   uint64
	Voters []raft.ServerID // from the latest configuration
}

// Rank returns a voter's position, starting at 0, in the order in which voters campaign to replace
// a lost leader. It returns -1 for a non-voter. The order varies by group to spread the new leaders
// over the nodes.
func (s *RaftState) Rank(self, gone raft.ServerID, group uint32) int {
	voters := slices.Clone(s.Voters)
	voters = slices.DeleteFunc(voters, func(v raft.ServerID) bool { return v == gone })
	slices.Sort(voters)
	at := slices.Index(voters, self)
	if at < 0 {
		return -1
	}
	return (at + int(group)) % len(voters)
}

// UseState sets the function that reports the group's Raft state. Call it once Raft is running. The
// function is called on any goroutine and must not block.
func (t *Transport) UseState(f func() RaftState) { t.state.Store(&f) }

// mayClaim reports whether a vote request for the given term may set the LeadershipTransfer flag,
// which makes voters ignore the old leader's lease. The flag is allowed only if the previous term's
// leader has exited or has transferred leadership to this node.
//
// The flag cannot break the lease of a newer leader. If another node has already won the given
// term, this node cannot also win it. If it campaigns in a later term, it does so without the flag.
func (t *Transport) mayClaim(term uint64) bool {
	c := t.claim.Load()
	return c > 0 && term == c+1
}

// leaderGone is called when a node's process has exited. If this replica was following that node,
// it schedules an early campaign. It does not campaign if it knows no leader: an early campaign
// skips the pre-vote, so it could disrupt a newly elected leader.
func (t *Transport) leaderGone(leader raft.ServerID) {
	state := t.state.Load()
	if state == nil {
		return
	}
	was := (*state)()
	if !was.Follower || was.Leader != leader {
		return
	}
	rank := was.Rank(ServerID(t.self), leader, t.number)
	if rank < 0 {
		return
	}
	jitter := time.Duration(t.net.options.Random(int64(campaignJitter)))
	t.mu.Lock()
	defer t.mu.Unlock()
	t.withdraw()
	if !t.mu.closed {
		at := time.Duration(rank)*campaignApart + jitter
		start := t.campaignIfFree
		if rank == 0 {
			start = t.campaign
		}
		t.mu.candidacy = &candidacy{t.net.options.Clock.AfterFunc(at, func() { start(was) }), rank}
	}
}

// PingTerm is the term of a pre-vote that only asks for the receiver's term. Raft refuses it.
const PingTerm = 0

// campaignIfFree campaigns once a majority has answered that it is in no newer term. On a slow
// disk, an earlier candidate may still be storing its term, and a second one would split the vote.
func (t *Transport) campaignIfFree(was RaftState) {
	term := (*t.state.Load())().Term
	var free atomic.Int32
	for _, voter := range was.Voters {
		node, err := nodeOf(raft.ServerAddress(voter))
		if err != nil || node == t.self {
			continue
		}
		ping := &raft.RequestPreVoteRequest{Term: PingTerm}
		body := appendPreVote(begin(t.number, kindPreVote, 32), ping)
		t.now(request{node, body, func(answer []byte, err error) {
			var r raft.RequestPreVoteResponse
			if t.net.read(reply{answer, err}, node, &r) != nil || r.Term > term {
				return
			}
			if int(free.Add(1)) == len(was.Voters)/2 { // a majority, with this node
				t.campaign(was)
			}
		}})
	}
}

// candidacy is a scheduled campaign to replace a leader that exited.
type candidacy struct {
	clock.Timer
	rank int // position in the campaign order; see RaftState.Rank
}

// withdraw cancels the scheduled campaign. The caller holds mu.
func (t *Transport) withdraw() {
	if t.mu.candidacy != nil {
		t.mu.candidacy.Stop()
		t.mu.candidacy = nil
	}
}

// decided records whether this node granted another candidate's vote request. If this node is
// waiting for its own turn to campaign, it moves up one place, because that candidate's turn is
// over. The caller holds mu.
func (t *Transport) decided(term uint64, given bool) {
	if given {
		t.mu.votedTerm = max(t.mu.votedTerm, term)
	}
	if c := t.mu.candidacy; c != nil {
		c.rank = max(c.rank-1, 0)
		c.Reset(time.Duration(c.rank) * campaignApart)
	}
}

// campaign starts an election unless there is a new leader or this node has voted for a candidate.
// If another node's vote request is pending, the campaign is postponed so that it does not depose
// that node.
func (t *Transport) campaign(was RaftState) {
	now := (*t.state.Load())()
	t.mu.Lock()
	defer t.mu.Unlock()
	if slices.ContainsFunc(t.mu.pending, func(o pending) bool { return o.vote > was.Term }) {
		return // Transport.decided reschedules the campaign after the vote
	}
	t.mu.candidacy = nil
	if !now.Follower || now.Leader != was.Leader && now.Leader != "" || t.mu.closed {
		return
	}
	if max(t.mu.leaderTerm, t.mu.votedTerm) > was.Term {
		return // there may be a new leader that Raft has not reported yet
	}
	raise(&t.claim, was.Term)
	command := &raft.TimeoutNowRequest{RPCHeader: headerOf(t.self)}
	_ = t.hand(command, nil, func([]byte) {}) // on failure, the election timeout takes over
}

// handOver handles a leadership transfer to this node by making Raft campaign immediately.
func (t *Transport) handOver(term uint64, command any, answer func([]byte)) error {
	newest := uint64(0)
	if f := t.state.Load(); f != nil {
		newest = (*f)().Term
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if term < max(newest, t.mu.leaderTerm, t.mu.askedTerm) {
		// A transfer is valid only in its own term (invariant I4 in doc.go).
		return errOldTimeoutNow
	}
	raise(&t.claim, term)
	return t.hand(command, nil, answer)
}

// appendTerm encodes the term, which is the only field of a TimeoutNow request.
func appendTerm(b []byte, term uint64) []byte { return binary.AppendUvarint(b, term) }
