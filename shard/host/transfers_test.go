package host

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// stuckLink blocks Raft's replication goroutine for node 2, as a slow disk on that node would. Heartbeats pass.
type stuckLink struct {
	raft.Transport
	stuck *atomic.Bool
}

func (l stuckLink) blocks(id raft.ServerID) bool { return id == serverID(2) && l.stuck.Load() }

func (l stuckLink) AppendEntries(id raft.ServerID, target raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	for l.blocks(id) && !isHeartbeat(args) {
		time.Sleep(10 * time.Millisecond)
	}
	return l.Transport.AppendEntries(id, target, args, resp)
}

func (l stuckLink) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := l.Transport.AppendEntriesPipeline(id, target)
	return stuckPipeline{inner, l, id}, err
}

// stuckPipeline fails while its link is stuck. Raft then sends without a pipeline.
type stuckPipeline struct {
	raft.AppendPipeline
	link stuckLink
	id   raft.ServerID
}

func (p stuckPipeline) AppendEntries(args *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if p.link.blocks(p.id) {
		return nil, raft.ErrPipelineShutdown
	}
	return p.AppendPipeline.AppendEntries(args, resp)
}

// afterTransferTimeout runs f on three nodes, after a transfer from node 1 to the stuck node 2 has timed out.
func afterTransferTimeout(t *testing.T, f func(c *cluster, stuck *atomic.Bool)) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		var stuck atomic.Bool
		defer stuck.Store(false)
		c.change = func(o *Options) {
			join := o.Transport
			o.Transport = func(group uint32) raft.Transport { return stuckLink{join(group), &stuck} }
		}
		c.start(1, 1)
		c.start(2)
		c.start(3)
		c.steer([]uint32{1, 2, 3}, nil)
		g := c.hosts[1].Group(0)
		stuck.Store(true)
		if err := g.barrier(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if g.transferTo(serverID(2)) == nil {
			t.Fatal("a replica that is behind has taken over")
		}
		synctest.Wait()
		f(c, &stuck)
	})
}

func TestLeaderServesAgainAfterTransfersTimedOut(t *testing.T) {
	afterTransferTimeout(t, func(c *cluster, stuck *atomic.Bool) {
		g := c.hosts[1].Group(0)
		if g.transferTo(serverID(2)) == nil {
			c.t.Fatal("a replica that is behind has taken over")
		}
		c.hosts[3].Group(0).trans.campaign()
		c.until("node 3 leads", func() bool { return c.hosts[3].Serving(0) && !g.Serving() })
		stuck.Store(false)
		c.until("a transfer to node 1", func() bool { return c.hosts[3].Transfer(0, 1) == nil })
		c.until("node 1 serves again", g.Serving)
	})
}

func TestTransferSucceedsAfterOneTimedOut(t *testing.T) {
	afterTransferTimeout(t, func(c *cluster, stuck *atomic.Bool) {
		stuck.Store(false)
		w := c.writes()
		c.until("a transfer to node 2", func() bool { return c.hosts[1].Transfer(0, 2) == nil })
		c.until("node 2 leads", func() bool { return c.hosts[2].Serving(0) })
		w.end()
	})
}
