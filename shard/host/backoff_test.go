package host

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// three starts a shard on nodes 1 to 3, with a leader and a writer.
func three(t *testing.T) (c *cluster, w *writer, leader, other uint32) {
	c = newCluster(t)
	for n := range uint32(3) {
		c.start(n+1, 1, 2, 3)
	}
	c.until("a leader", func() bool { leader, _ = c.leader(); return leader != 0 })
	w = c.writes()
	time.Sleep(time.Second)
	return c, w, leader, leader%3 + 1
}

// Leadership is not transferred to a voter that may have restarted, because writes block during the attempt.
func TestNoTransferToRestartedVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, w, leader, other := three(t)
		defer c.close()
		c.crash(other)
		time.Sleep(400 * time.Millisecond) // less than the heartbeat timeout
		begin := time.Now()
		if err := c.hosts[leader].Transfer(0, other); err == nil || time.Since(begin) > 0 {
			t.Errorf("waited %v for a node that is not there: %v", time.Since(begin), err)
		}
		c.start(other, 1, 2, 3)
		c.until("it takes over", func() bool { return c.hosts[leader].Transfer(0, other) == nil })
		w.end()
		c.agree(1, 2, 3)
	})
}

// Raft's backoff for an unresponsive follower grows to ten seconds. A follower that returns must catch up without that
// delay.
func TestReturningFollowerSkipsBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, w, _, other := three(t)
		defer c.close()
		c.crash(other)
		time.Sleep(time.Minute)
		h := c.start(other, 1, 2, 3)
		time.Sleep(1500 * time.Millisecond)
		if !h.CaughtUp(0) {
			t.Error("it lacks entries still")
		}
		w.end()
		c.agree(1, 2, 3)
	})
}

// A node that may not lead but is elected anyway transfers leadership immediately.
func TestBarredLeaderTransfersAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		stops := uint32(0)
		c.change = func(o *Options) {
			node := o.Node
			o.MayLead = func() bool {
				c.mu.Lock()
				defer c.mu.Unlock()
				return node != stops
			}
		}
		for n := range uint32(3) {
			c.start(n+1, 1, 2, 3)
		}
		for range 10 {
			c.until("a leader", func() bool { _, h := c.leader(); return h != nil })
			time.Sleep(2 * time.Second)
			leader, h := c.leader()
			c.mu.Lock()
			stops = leader%3 + 1
			c.mu.Unlock()
			if err := h.Transfer(0, stops); err != nil {
				t.Fatal(err)
			}
			time.Sleep(50 * time.Millisecond)
			if n, _ := c.leader(); n == 0 {
				t.Errorf("nobody leads after node %d was to", stops)
			}
		}
	})
}

// voters is a fake transport whose peers elect this node once and then stop responding.
type voters struct {
	*raft.InmemTransport
	voted atomic.Bool
}

var errSilent = errors.New("no answer")

func (v *voters) RequestPreVote(_ raft.ServerID, _ raft.ServerAddress,
	args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	resp.Term, resp.Granted = args.Term, !v.voted.Load()
	return nil
}

func (v *voters) RequestVote(_ raft.ServerID, _ raft.ServerAddress,
	args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	resp.Term, resp.Granted = args.Term, true
	v.voted.Store(true)
	return nil
}

func (v *voters) AppendEntries(raft.ServerID, raft.ServerAddress,
	*raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error {
	return errSilent
}

// If a node loses leadership before it starts serving, no Raft goroutine may stay blocked waiting for a reply.
func TestALeadThatWasNeverServedEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		var others voters
		c.change = func(o *Options) {
			o.Transport = func(uint32) raft.Transport {
				_, others.InmemTransport = raft.NewInmemTransport("1")
				return &others
			}
		}
		g := c.start(1, 1, 2, 3).Group(0)
		time.Sleep(time.Minute)
		term := g.lease.term.Load()
		if !others.voted.Load() || term == 0 || g.Raft().State() == raft.Leader {
			t.Fatalf("it is to lead once, and no more: term %d, now %v", term, g.Raft().State())
		}
		answered := make(chan struct{})
		go func() {
			defer close(answered)
			for range failuresQuick + 1 {
				g.lease.missed("2", term, false)
			}
		}()
		synctest.Wait()
		select {
		case <-answered:
		default:
			t.Error("who sends in a term that is over waits for an answer")
		}
	})
}

// lossy answers heartbeats, and loses the first few requests with entries.
type lossy struct {
	raft.Transport
	loses int
	term  uint64 // the responder's term
}

func (l *lossy) AppendEntries(_ raft.ServerID, _ raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if !isHeartbeat(args) && l.loses > 0 {
		l.loses--
		return raft.ErrTransportShutdown
	}
	resp.Term, resp.Success = l.term, args.Term == l.term
	return nil
}

// The transport reports only the first few failed requests to Raft, which keeps Raft's backoff short. After that it
// resends the entries whenever the follower answers a heartbeat. It does so even if the heartbeat was rejected, because
// only a reply to entries tells Raft of a higher term.
func TestRaftHearsOfFewFailures(t *testing.T) {
	t.Run("of a follower", func(t *testing.T) { hearsOfFewFailures(t, 1) })
	t.Run("of who was a candidate meanwhile", func(t *testing.T) { hearsOfFewFailures(t, 2) })
}

func hearsOfFewFailures(t *testing.T, term uint64) {
	synctest.Test(t, func(t *testing.T) {
		voters := func() []raft.ServerID { return []raft.ServerID{"1", "2"} }
		l := newLease(clock.Real(), "1", time.Second, voters)
		trans := &transport{Transport: &lossy{loses: 20, term: term}, lease: l, clock: l.clock,
			unsynced: new(unsynced),
			stalled:  func() bool { return false }, dead: new(atomic.Bool), muted: new(atomic.Bool)}
		send := func(args raft.AppendEntriesRequest) error {
			args.Term = 1
			return trans.AppendEntries("2", "2", &args, &raft.AppendEntriesResponse{})
		}
		stop := make(chan struct{})
		go func() {
			for {
				select {
				case <-stop:
					return
				case <-time.After(100 * time.Millisecond):
				}
				if err := send(raft.AppendEntriesRequest{}); err != nil {
					t.Error(err)
				}
			}
		}()
		late := time.AfterFunc(time.Minute, func() {
			t.Error("a minute of answered heartbeats, and nothing was sent again")
			l.close()
		})
		defer late.Stop()
		failed := 0
		for send(raft.AppendEntriesRequest{PrevLogEntry: 1}) != nil {
			failed++
		}
		if failed > failuresQuick {
			t.Errorf("Raft heard of %d failures", failed)
		}
		close(stop)
	})
}

// The last request to a removed, unreachable server must not block. Otherwise Raft would send it heartbeats for the
// rest of the term.
func TestRemovedServerDoesNotBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := leaseOf(clock.Real())
		l.enter(1)
		for range failuresQuick {
			l.missed("d", 1, false)
		}
		go l.missed("d", 1, false) // blocks until the configuration changes
		synctest.Wait()
		l.refresh()
		late := time.AfterFunc(time.Minute, func() {
			t.Error("the last request to a server that was removed waits for it")
			l.close()
		})
		defer late.Stop()
		if l.missed("d", 1, false) {
			t.Error("it is to be sent again")
		}
	})
}
