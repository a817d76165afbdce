package cluster

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// slowLoad makes loading a replica take time.
type slowLoad struct {
	vfs.FS
	slow atomic.Bool
}

func (s *slowLoad) List(dir string) ([]string, error) {
	if strings.Contains(dir, "snap") && s.slow.CompareAndSwap(true, false) {
		time.Sleep(5 * time.Second)
	}
	return s.FS.List(dir)
}

// Node.follow ends the node if applyTopology fails.
func TestTopologyChangesDuringARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := &slowLoad{FS: vfs.NewMem()}
		n := testNode(t, fs)
		n.liveness.registered.Store(true)
		topology := &meta.Topology{Level: 1, Version: 1, Table: shard.NewTable(1),
			Nodes:  []meta.Node{{Number: 2, State: meta.Live}},
			Shards: []meta.Shard{{Replicas: []uint32{2}}}}
		if err := n.applyTopology(topology); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		fs.slow.Store(true)
		restarted := make(chan error)
		go func() { restarted <- n.host.Restart(0) }() // as repairer.repair does
		time.Sleep(time.Second)
		if err := n.applyTopology(topology); err != nil {
			t.Errorf("the node ends: %v", err)
		}
		if err := <-restarted; err != nil {
			t.Fatal(err)
		}
	})
}
