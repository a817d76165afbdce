package node

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// withBootstrap returns a function that configures one of a cluster's nodes, with an empty data directory.
func withBootstrap(t *testing.T, size int) func(i int) *config.Config {
	keys := t.TempDir()
	_, err := secret.Cluster.Open(slog.New(slog.DiscardHandler), "", keys)
	program.Must(t, err)
	var peers []string
	for range size {
		peers = append(peers, program.FreeAddr(t))
	}
	return func(i int) *config.Config {
		c := testConfig(t)
		c.Node.Shards, c.Cluster.SecretFile = 1, secret.Cluster.In("", keys)
		c.Cluster.Bootstrap, c.Cluster.Join, c.Cluster.PeerAddr = true, peers, peers[i]
		return c
	}
}

// Three nodes with the same settings form one cluster. After losing its disk, the first rejoins that cluster, and does
// not serve a backup beside it.
func TestBootstrapCanStayOn(t *testing.T) {
	empty := withBootstrap(t, 3)
	nodes := make([]*Node, 3)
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
	var file bytes.Buffer
	program.Must(t, nodes[0].writeBackup(t.Context(), &file, admin.BackupQuery{}))
	program.Must(t, nodes[0].Stop(t.Context()))

	restored := empty(0)
	r, err := backup.NewReader(&file, "backup")
	program.Must(t, err)
	_, err = host.Restore(r, host.RestoreOptions{FS: vfs.Default, Dir: restored.Node.DataDir, Clock: clock.Real(),
		Logger: slog.New(slog.DiscardHandler)})
	program.Must(t, err)
	n, err := Start(t.Context(), Options{Config: restored, Cores: 1})
	if err == nil {
		program.Must(t, n.Stop(t.Context()))
	}
	if refusal, is := errors.AsType[*peer.Refusal](err); !is || refusal.Reason != peer.BadCluster {
		t.Errorf("a restored node starts beside the running cluster: %v", err)
	}

	expectScore(t, startNode(t, empty(0)), 4)
}

// Nodes that have all lost their disks look new. Only the database can show that the game is not.
func TestBootstrapWaitsForAnUnusedDatabase(t *testing.T) {
	c := testConfig(t)
	c.Node.DatabaseURL = postgres.Start(t).Empty(t)
	lost := startNode(t, c)
	owner := lost.core.Topology.Topology().Cluster.String()
	program.Must(t, lost.Stop(t.Context()))

	down := program.FreeAddr(t)
	for cause, url := range map[string]string{owner: c.Node.DatabaseURL, down: "postgres://throng@" + down + "/game"} {
		empty, health := withBootstrap(t, 2), program.FreeAddr(t)
		ctx, cancel := context.WithCancel(t.Context())
		var starts sync.WaitGroup
		t.Cleanup(starts.Wait)
		for i := range 2 {
			c := empty(i)
			c.Node.DatabaseURL = url
			if i == 0 {
				c.HTTP.Addr = health
			}
			starts.Go(func() {
				n, err := Start(ctx, Options{Config: c, Cores: 1})
				if err == nil {
					err = n.Stop(context.Background())
				}
				if !errors.Is(err, context.Canceled) {
					t.Errorf("node %d has not waited: %v", i+1, err)
				}
			})
		}
		program.Eventually(t, "the first node names "+cause, func() bool {
			r, err := http.Get("http://" + health + "/readyz")
			if err != nil {
				return t.Failed()
			}
			defer r.Body.Close()
			reasons, _ := io.ReadAll(r.Body)
			return t.Failed() || bytes.Contains(reasons, []byte(cause))
		})
		cancel()
		starts.Wait()
	}
}

// Without join, a node that has lost its disk must not serve an empty game while its database is down.
func TestEmptyNodeWaitsForItsDatabase(t *testing.T) {
	database, url := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	database.Up(t)
	c := testConfig(t)
	c.Node.DatabaseURL = url
	lost := startNode(t, c)
	owner := lost.core.Topology.Topology().Cluster.String()
	program.Must(t, lost.Stop(t.Context()))

	for _, bootstrap := range []bool{true, false} {
		database.Down()
		c := testConfig(t)
		c.Node.DatabaseURL, c.Cluster.Bootstrap, c.HTTP.Addr = url, bootstrap, program.FreeAddr(t)
		started := make(chan error, 1)
		go func() {
			n, err := Start(t.Context(), Options{Config: c, Cores: 1})
			if err == nil {
				err = n.Stop(context.Background())
			}
			started <- err
		}()
		program.Eventually(t, "the node waits or has started", func() bool {
			r, err := program.Caller{Addr: c.HTTP.Addr}.Try(t.Context(), "GET", "/readyz", "")
			return len(started) > 0 || err == nil && strings.Contains(r.Body, "database")
		})
		database.Up(t)
		if err := <-started; err == nil || !strings.Contains(err.Error(), owner) {
			t.Errorf("bootstrap is %v, and the start returns %v", bootstrap, err)
		}
	}
}
