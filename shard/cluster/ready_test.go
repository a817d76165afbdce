package cluster

import (
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// A node is not ready until its replicas have caught up, so that it can take over during a rolling restart.
func TestANodeIsReadyWhenItsReplicasAre(t *testing.T) {
	n := testNode(t, vfs.NewMem())
	n.options.Leader = func(int) uint32 { return 1 }
	n.liveness.registered.Store(true)
	topology := func(voters ...uint32) *meta.Topology {
		return &meta.Topology{Keys: meta.Keys{Server: []byte("key")},
			Shards: []meta.Shard{{Replicas: voters, Voters: voters}}}
	}
	n.host.SetTable(shard.NewTable(1))
	if err := n.host.Start(0, []uint32{1, 2, 3}); err != nil {
		t.Fatal(err)
	}
	if err := n.checkReady(topology(1, 2, 3)); err == nil || !strings.Contains(err.Error(), "catching up") {
		t.Errorf("the replica knows of no leader, and lacks %v", err)
	}
	if err := n.checkReady(topology(1, 3, 4)); err != nil {
		t.Errorf("another node leads the shard, and this one lacks %v", err)
	}
	n.liveness.since.Store(5)
	if err := n.checkReady(topology(1, 3, 4)); err == nil {
		t.Error("ready by a topology from before this start")
	}
}
