package cluster_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

// TestIndexesOnAllNodes writes and deletes objects through three nodes, and checks that each change is immediately
// visible in every node's storage index. It also checks that a restarted node's index catches up.
func TestIndexesOnAllNodes(t *testing.T) {
	t.Parallel()
	dir, ctx := t.TempDir(), t.Context()
	program.Must(t, os.WriteFile(filepath.Join(dir, "index.lua"), []byte(`local nk = require("nakama")
		nk.register_storage_index("levels", "saves", "", {"level"}, {}, 100)
		nk.register_storage_index_filter("levels", function(_, o) return o.value.level > 0 end)`), 0o600))
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t), "--script-dir", dir)
	finds := func(c *client.Client, query string, want int) error {
		page, err := c.FindObjects(ctx, index.FindRequest{Index: "levels", Query: query})
		if err == nil && len(page.Objects) != want {
			err = fmt.Errorf("%q finds %+v, want %d", query, page.Objects, want)
		}
		return err
	}
	var backends [3]*client.Client
	dial := func(node int) {
		c, err := o.Dial(ctx, node, client.Options{})
		program.Must(t, err)
		t.Cleanup(func() { _ = c.Close() })
		backends[node] = c
	}
	for node := range backends {
		dial(node)
	}
	var all sync.WaitGroup
	for node, c := range backends {
		all.Go(func() {
			save := storage.Object{Collection: "saves", Key: fmt.Sprint("of", node)}
			for level := range 30 {
				save.Value = fmt.Sprintf(`{"level": %d}`, level)
				_, err := c.WriteObjects(ctx, save)
				query := fmt.Sprintf("+key:%s +value.level:%d", save.Key, level)
				err = errors.Join(err, finds(backends[(node+1)%3], query, min(level, 1)))
				if level%10 == 5 {
					err = errors.Join(err, c.DeleteObjects(ctx, save.ID()), finds(backends[(node+2)%3], query, 0))
				}
				if err != nil {
					t.Errorf("node %d: %v", node+1, err)
					return
				}
			}
		})
	}
	all.Wait()
	o.Nodes[2].Kill()
	program.Must(t, backends[0].DeleteObjects(ctx, storage.ObjectID{Collection: "saves", Key: "of2"}))
	program.Must(t, o.Nodes[2].Start(ctx))
	dial(2)
	program.Must(t, finds(backends[2], "+value.level:29", 2))
}
