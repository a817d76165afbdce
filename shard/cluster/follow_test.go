package cluster

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// testNode returns node 2, as it is before it is registered.
func testNode(t *testing.T, fs vfs.FS) *Node {
	m := meta.NewMachine(nil)
	h, err := host.Open(host.Options{FS: fs, Dir: "d", Clock: clock.Real(),
		Logger: slog.New(slog.DiscardHandler), Meta: m,
		// The other nodes have no gaps, and so no use for a removed replica's files.
		Fetch: func(uint32, files.Want) io.Reader {
			return bytes.NewReader(pack.AppendArray(pack.AppendArray(nil, 1), 0))
		},
		Fatal: func(err error) { t.Error(err) }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	})
	h.SetNode(2)
	n := &Node{host: h, meta: m, peers: peer.NoPeers{}, log: slog.New(slog.DiscardHandler),
		clock: clock.Real(), again: make(chan struct{}, 1), self: membership{number: 2}}
	n.judge.verdict.Store(&verdict{View: new(fitness.View)})
	return n
}

// Replaying old topologies must not drop newer peers, which are needed to reach a majority.
func TestAnOldTopologyForgetsNobody(t *testing.T) {
	n := testNode(t, vfs.NewMem())
	node := func(number uint32, peer string) meta.Node {
		return meta.Node{Number: number, State: meta.Live, Peer: peer}
	}
	n.self.peers = []peer.Node{{Number: 1, Address: "a"}, {Number: 3, Address: "c"}}
	old := &meta.Topology{Level: 1, Version: 4, Nodes: []meta.Node{node(1, "was"), node(2, "b"), node(4, "d")}}
	if err := n.applyTopology(old); err != nil {
		t.Fatal(err)
	}
	want := []peer.Node{{Number: 1, Address: "a"}, {Number: 3, Address: "c"}, {Number: 4, Address: "d"}}
	if !slices.Equal(n.self.peers, want) || !slices.Equal(*n.others.Load(), want) {
		t.Errorf("an old topology leaves %v, want %v", n.self.peers, want)
	}
	n.liveness.registered.Store(true)
	if err := n.applyTopology(old); err != nil {
		t.Fatal(err)
	}
	if want := []peer.Node{{Number: 1, Address: "was"}, {Number: 4, Address: "d"}}; !slices.Equal(n.self.peers, want) {
		t.Errorf("a current topology leaves %v, want %v", n.self.peers, want)
	}
}

// A redirect may name a meta leader that joined while this node was down. This node must stay connected to that leader
// to learn the new topology.
func TestALeaderThatNobodyHadHeardOf(t *testing.T) {
	n := testNode(t, vfs.NewMem())
	n.liveness.registered.Store(true)
	before := &meta.Topology{Level: 1, Version: 6, Nodes: []meta.Node{
		{Number: 1, State: meta.Live, Peer: "a"}, {Number: 2, State: meta.Live}}}
	if err := n.applyTopology(before); err != nil {
		t.Fatal(err)
	}
	n.discovered = make(chan []peer.Node, 1)
	n.readAnswer(redirect(peer.Node{Number: 3, Address: "c"}), func([]byte, error) {})
	if err := errors.Join(n.mergePeers(<-n.discovered), n.applyTopology(before)); err != nil {
		t.Fatal(err)
	}
	want := []peer.Node{{Number: 1, Address: "a"}, {Number: 3, Address: "c"}}
	if !slices.Equal(*n.others.Load(), want) {
		t.Errorf("the node knows %v, want %v", *n.others.Load(), want)
	}
}

// Only a current topology can remove the node, not one replayed from before it joined.
func TestAnOldTopologyRemovesNobody(t *testing.T) {
	n := testNode(t, vfs.NewMem())
	if err := n.applyTopology(&meta.Topology{Level: 1, Version: 9}); err != nil {
		t.Error("before this start is registered:", err)
	}
	n.liveness.since.Store(5)
	n.liveness.registered.Store(true)
	if err := n.applyTopology(&meta.Topology{Level: 1, Version: 4}); err != nil {
		t.Error("of before it was registered:", err)
	}
	if err := n.applyTopology(&meta.Topology{Level: 1, Version: 5}); !errors.Is(err, ErrRemoved) {
		t.Errorf("of afterwards: %v, want ErrRemoved", err)
	}
}

// A full disk delays the start of a replica but does not stop the node.
func TestAReplicaWaitsForSpace(t *testing.T) {
	synctest.Test(t, waitForSpace)
}

func waitForSpace(t *testing.T) {
	var full atomic.Bool
	n := testNode(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full.Load() && op.Kind == errorfs.OpMkdirAll {
			return syscall.ENOSPC
		}
		return nil
	})))
	full.Store(true)
	topology := &meta.Topology{Level: 1, Version: 1, Table: shard.NewTable(1),
		Nodes:  []meta.Node{{Number: 2, State: meta.Live}},
		Shards: []meta.Shard{{Replicas: []uint32{2}}}}
	if err := n.applyTopology(topology); err != nil {
		t.Fatal(err)
	}
	full.Store(false)
	<-n.again
	if err := n.applyTopology(topology); err != nil {
		t.Fatal(err)
	}
	if _, running := n.host.Status(0); !running {
		t.Error("the replica was not started")
	}
}

// handingOver simulates a peer that becomes the meta leader only at the third request.
type handingOver struct {
	peer.NoPeers
	asked int
}

func (h *handingOver) Call(_ uint32, _ peer.Channel, _ []byte, answered peer.Done) {
	if h.asked++; h.asked < 3 {
		answered(redirect(peer.Node{}), nil)
		return
	}
	answered(done((&meta.Reply{}).Append(nil)), nil)
}

// A stopping node has just given up leadership of the meta group, so Leave must retry until there is a new leader.
func TestLeaveAsksUntilSomebodyLeads(t *testing.T) {
	n := testNode(t, vfs.NewMem())
	others := &handingOver{}
	n.peers = others
	n.others.Store(&[]peer.Node{{Number: 1}})
	if err := n.Leave(t.Context()); err != nil || others.asked != 3 {
		t.Errorf("%v, %d requests", err, others.asked)
	}
}

// A wiped node rejoins at the same address with a new number. Peers must stop dialing the old number there.
func TestNodesOf(t *testing.T) {
	at := func(number uint32, address string, s meta.State) meta.Node {
		return meta.Node{Number: number, Peer: address, State: s}
	}
	got := nodesOf(&meta.Topology{Nodes: []meta.Node{at(1, "a:1", meta.Dead),
		at(2, "b:1", meta.Dead), at(3, "c:1", meta.Live), at(4, "a:1", meta.Joining)}}, 3)
	want := []peer.Node{{Number: 1}, {Number: 2, Address: "b:1"}, {Number: 4, Address: "a:1"}}
	if !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// An outdated Raft configuration in the topology must not make a node drop its replica, which may be a voter in a newer
// configuration.
func TestALateReportDropsNoReplica(t *testing.T) {
	for _, at := range []struct {
		reported meta.Configuration
		here     host.Status
		want     bool
	}{
		{meta.Configuration{Term: 2, Index: 9}, host.Status{Term: 2, Configured: 9}, true},
		{meta.Configuration{Term: 2, Index: 9}, host.Status{Term: 2, ConfigurationIndex: 5, Configured: 12},
			false},
		{meta.Configuration{Term: 3, Index: 9}, host.Status{Term: 2, Configured: 12}, true},
		{meta.Configuration{Term: 2, Index: 9}, host.Status{Term: 3, Configured: 5}, false},
	} {
		if got := reports(&at.reported, &at.here); got != at.want {
			t.Errorf("reported %+v, here %+v: %v", at.reported, at.here, got)
		}
	}
}

// A replica becomes a voter, but the leader dies before recording this in the topology. The group needs the vote, so
// the replica must keep running, even after a restart, until a newer configuration excludes it.
func TestAReplicaRunsUntilItsGroupDoesWithoutIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		topology := &meta.Topology{Level: 1, Version: 1, Table: shard.NewTable(2),
			Nodes:  []meta.Node{{Number: 2, State: meta.Live}},
			Shards: []meta.Shard{{Replicas: []uint32{1}}, {Replicas: []uint32{1}}}}
		before := testNode(t, fs)
		before.host.SetTable(topology.Table)
		if err := before.host.Start(0, []uint32{1, 2}); err != nil {
			t.Fatal(err)
		}
		if err := before.host.Close(); err != nil {
			t.Fatal(err)
		}
		n := testNode(t, fs)
		n.liveness.registered.Store(true)
		runs := func(want ...bool) {
			t.Helper()
			if err := n.applyTopology(topology); err != nil {
				t.Fatal(err)
			}
			for i, want := range want {
				if _, runs := n.host.Status(i); runs != want {
					t.Errorf("the replica of shard %d runs: %v", i, runs)
				}
			}
		}
		runs(true, false)
		// The replica's log has its promotion to voter, but no leader has confirmed that the entry is committed.
		topology.Shards[0].Configuration = meta.Configuration{Term: 1, Index: 0, Voters: []uint32{1}}
		runs(true, false)
		topology.Shards[0].Configuration = meta.Configuration{Term: 2, Index: 9, Voters: []uint32{1}}
		runs(true, false) // until the voter has answered
		synctest.Wait()
		runs(false, false)
		runs(false, false)
	})
}

// After a full outage, a meta leader with an old topology must not restore the old voters, which could lose the
// majority.
func TestAnOldTopologyChangesNoConfiguration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := testNode(t, vfs.NewMem())
		if err := n.host.Start(host.MetaGroup, []uint32{2}); err != nil {
			t.Fatal(err)
		}
		old := &meta.Topology{Level: 1, Version: 4, Meta: meta.Configuration{Voters: []uint32{2}},
			Nodes: []meta.Node{{Number: 2, State: meta.Live}, {Number: 3, State: meta.Live}}}
		learners := func() []uint32 {
			time.Sleep(10 * time.Second)
			if !n.host.Serving(host.MetaGroup) {
				t.Fatal("a group of one has no leader")
			}
			s, _ := n.host.Status(host.MetaGroup)
			return s.Learners
		}
		if err := n.applyTopology(old); err != nil {
			t.Fatal(err)
		}
		if l := learners(); len(l) > 0 {
			t.Errorf("an old topology brought the learners %v", l)
		}
		n.liveness.registered.Store(true)
		if err := n.applyTopology(old); err != nil {
			t.Fatal(err)
		}
		if l := learners(); !slices.Equal(l, []uint32{3}) {
			t.Errorf("a current topology brought the learners %v, want node 3", l)
		}
	})
}
