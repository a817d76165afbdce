package host

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// playVoter passes the requests to a node to a function, until stop is closed. A request gets no reply unless the
// function sends one.
func playVoter(end raft.Transport, stop <-chan struct{}, handle func(raft.RPC)) {
	for {
		select {
		case rpc := <-end.Consumer():
			handle(rpc)
		case <-stop:
			return
		}
	}
}

// Node 5 is lost, and nodes 3 and 4 grant every pre-vote. Node 2 stores its term, and is further away than they are.
func TestNoElectionStartsWhileARivalStands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		stop := make(chan struct{})
		defer close(stop)
		for _, node := range []uint32{3, 4} {
			go playVoter(c.join(node, 0), stop, func(rpc raft.RPC) {
				if r, is := rpc.Command.(*raft.RequestPreVoteRequest); is {
					rpc.Respond(&raft.RequestPreVoteResponse{Term: r.Term, Granted: true}, nil)
				}
			})
		}
		var silent atomic.Bool
		rival := c.join(2, 0)
		go playVoter(rival, stop, func(rpc raft.RPC) {
			refuse := func() { rpc.Respond(new(raft.RequestPreVoteResponse), errStanding) }
			if !silent.Load() {
				time.AfterFunc(50*time.Millisecond, refuse)
			}
		})
		g := c.start(1, 1, 2, 3, 4, 5).Group(0)
		term := g.Raft().CurrentTerm()

		time.Sleep(defaultHeartbeat + time.Millisecond) // the node votes from now on
		from, to := servers(2)[0], servers(1)[0]
		request := raft.RequestPreVoteRequest{Term: term + 1,
			ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.ID), Addr: []byte(from.Address)}
		err := rival.(raft.WithPreVote).RequestPreVote(to.ID, to.Address, &request, new(raft.RequestPreVoteResponse))
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if g.Raft().CurrentTerm() != term {
			t.Fatal("a second election has started while a rival stands")
		}

		silent.Store(true)
		time.Sleep(3 * defaultHeartbeat)
		if g.Raft().CurrentTerm() == term {
			t.Error("a silent rival prevents the election")
		}
	})
}
