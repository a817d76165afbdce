package host

import (
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/internal/raftnet"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/peer/peertest"
)

// idleCluster is three idle nodes connected by raftnet.
type idleCluster struct {
	*cluster
	net        *peertest.Network
	peers      map[uint32]*peertest.Node
	lead, next uint32 // the leader, and a follower

	sending sync.Mutex
	sent    []int64 // send time of each request, in µs
}

// watched records the send time of each request from a node.
type watched struct {
	*peertest.Node
	c *idleCluster
}

func (w watched) Call(node uint32, on peer.Channel, body []byte, done peer.Done) {
	w.c.sending.Lock()
	w.c.sent = append(w.c.sent, time.Now().UnixMicro())
	w.c.sending.Unlock()
	w.Node.Call(node, on, body, done)
}

const idleDelay = time.Millisecond // network latency

func whenIdle(t *testing.T, then func(c *idleCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &idleCluster{cluster: newCluster(t), net: peertest.New(clock.Real()), peers: map[uint32]*peertest.Node{}}
		c.net.Delay = func() time.Duration { return idleDelay }
		c.change = func(o *Options) {
			node := c.net.Join(grid.OriginOf(o.Node, 1))
			net := raftnet.New(raftnet.Options{Peers: watched{node, c}, Clock: o.Clock, Random: rand.Int64N})
			self := o.Node
			o.Transport = func(group uint32) raft.Transport { return net.Transport(self, group) }
			c.peers[self] = node
			node.Start()
		}
		defer func() {
			c.close()
			for _, p := range c.peers {
				p.End()
				p.Wait()
			}
		}()
		for node := uint32(1); node <= 3; node++ {
			c.start(node, 1, 2, 3)
		}
		c.until("a leader", func() bool { c.lead, _ = c.leader(); return c.lead != 0 })
		c.next = c.lead%3 + 1
		time.Sleep(10 * time.Second)
		then(c)
	})
}

// sever disconnects a node from the others if cut is true, and reconnects it otherwise.
func (c *idleCluster) sever(node uint32, cut bool) {
	for other := range c.peers {
		c.net.Cut(node, other, cut)
		c.net.Cut(other, node, cut)
	}
}

// atOnce fails the test if the callback fails or takes longer than network latency explains.
func (c *idleCluster) atOnce(what string, do func() bool) {
	c.t.Helper()
	began := time.Now()
	if done := do(); !done || time.Since(began) > 10*idleDelay {
		c.t.Errorf("%s: done %v, after %v", what, done, time.Since(began))
	}
}

func (c *idleCluster) write() bool {
	return (&writer{c: c.cluster}).once(c.hosts[c.lead], leaderboard.KindCreate, grid.RequestID{}, createBody("b"))
}

// onlyBeats checks that each idle follower receives one request per heartbeat interval, and that the leader keeps its
// lease.
func (c *idleCluster) onlyBeats() {
	c.t.Helper()
	const beats, every = 40, defaultHeartbeat / beatsDivisor
	c.sending.Lock()
	c.sent = nil
	c.sending.Unlock()
	for range 10 * beats {
		if time.Sleep(every / 10); !c.hosts[c.lead].Confirmed(0) {
			c.t.Fatal("the leader has no lease")
		}
	}
	c.sending.Lock()
	defer c.sending.Unlock()
	if n := len(c.sent); n < 2*beats-2 || n > 2*beats+2 {
		c.t.Errorf("%d requests to two followers in %d beats", n, beats)
	}
	for _, at := range c.sent {
		if (at-c.sent[0])%every.Microseconds() != 0 {
			c.t.Fatalf("a request came %d µs after the first", at-c.sent[0])
		}
	}
}

func TestQuiescentFollowersHearOfTheirLeaderAtEachBeat(t *testing.T) {
	whenIdle(t, (*idleCluster).onlyBeats)
}

func TestQuiescenceHoldsUpNothing(t *testing.T) {
	for name, do := range map[string]func(c *idleCluster) bool{
		"a write":             (*idleCluster).write,
		"a linearizable read": func(c *idleCluster) bool { return c.hosts[c.lead].Group(0).confirm() == nil },
		"a hand-over":         func(c *idleCluster) bool { return c.hosts[c.lead].Transfer(0, c.next) == nil },
	} {
		t.Run(name, func(t *testing.T) {
			whenIdle(t, func(c *idleCluster) {
				c.atOnce(name, func() bool { return do(c) })
				time.Sleep(5 * time.Second)
				c.agree(1, 2, 3)
				c.lead, _ = c.leader()
				c.onlyBeats()
			})
		})
	}
}

func TestAQuiescentFollowerThatWasCutOffCatchesUp(t *testing.T) {
	whenIdle(t, func(c *idleCluster) {
		c.sever(c.next, true)
		time.Sleep(20 * time.Second)
		c.atOnce("a write", c.write)
		time.Sleep(5 * time.Second)
		c.sever(c.next, false)
		c.agree(1, 2, 3)
		time.Sleep(10 * time.Second)
		c.onlyBeats()
	})
}

func TestALeaderOfQuiescentFollowersIsReplacedInTime(t *testing.T) {
	whenIdle(t, func(c *idleCluster) {
		c.sever(c.lead, true)
		began := time.Now()
		c.until("another leader", func() bool { n, _ := c.leader(); return n != 0 && n != c.lead })
		if took := time.Since(began); took > 2200*time.Millisecond || c.hosts[c.lead].Confirmed(0) {
			t.Errorf("it was replaced after %v, and has a lease: %v", took, c.hosts[c.lead].Confirmed(0))
		}
	})
}
