package node

import (
	"context"
	"log/slog"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// Three nodes with the same settings form one cluster, and the first rejoins it after losing its disk.
func TestBootstrapCanStayOn(t *testing.T) {
	keys := t.TempDir()
	_, err := secret.Cluster.Open(slog.New(slog.DiscardHandler), "", keys)
	program.Must(t, err)
	peers := []string{program.FreeAddr(t), program.FreeAddr(t), program.FreeAddr(t)}
	empty := func(i int) *config.Config {
		c := testConfig(t)
		c.Node.Shards, c.Cluster.SecretFile = 1, secret.Cluster.In("", keys)
		c.Cluster.Bootstrap, c.Cluster.Join, c.Cluster.PeerAddr = true, peers, peers[i]
		return c
	}
	nodes := make([]*Node, len(peers))
	var starts sync.WaitGroup
	for i := range nodes {
		c := empty(i)
		starts.Go(func() {
			n, err := Start(t.Context(), Options{Config: c, Cores: 1})
			if err != nil {
				t.Error(err)
				return
			}
			nodes[i] = n
			t.Cleanup(func() { program.Must(t, n.Stop(context.Background())) })
		})
	}
	starts.Wait()
	if t.Failed() {
		return
	}
	for i, n := range nodes {
		expectScore(t, n, int64(i+1))
	}

	program.Eventually(t, "every node has its replicas", func() bool {
		topology := nodes[0].core.Topology.Topology()
		return len(topology.Meta.Voters) == 3 && len(topology.Shards[0].Voters) == 3
	})
	program.Must(t, nodes[0].Stop(t.Context()))
	expectScore(t, startNode(t, empty(0)), 4)
}
