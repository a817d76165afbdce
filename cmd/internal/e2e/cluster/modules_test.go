package cluster_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/netio/client"
)

const example = "../../../../docs/examples/nakama-js"

// stumble is a Lua module that pauses the example's payout callback. After the second winner is paid, it sends an HTTP
// request that the test leaves unanswered.
const stumble = `local nk = require("nakama")
local update = nk.wallet_update
nk.wallet_update = function(user, changes, ...)
  local now, before = update(user, changes, ...)
  if changes.coins == 200 then nk.http_request(%q, "GET", {}, nil, 100000) end
  return now, before
end
`

// TestModules runs Nakama's client against the example's modules on three nodes. It reloads the modules, and then kills
// a node in the middle of a prize payout. When the retried payout reaches the same point, the test kills the node that
// leads the board's shard.
func TestModules(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(example + "/node_modules"); err != nil {
		needs.Met(t, err)
	}
	stumbled, goOn := make(chan struct{}), make(chan struct{})
	var over sync.WaitGroup
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case stumbled <- struct{}{}:
		case <-goOn:
		case <-t.Context().Done():
		}
		select {
		case <-goOn:
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(web.Close)
	dir := t.TempDir()
	write := func(name, source string) {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600))
	}
	program.Must(t, os.CopyFS(dir, os.DirFS(example+"/modules")))
	program.Run(t, "script", "test", dir)
	write("stumble.lua", fmt.Sprintf(stumble, web.URL))
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t), "--script-dir", dir,
		"--script-http-hosts", "127.0.0.1")
	o.reloads(write)

	ctx, stop := context.WithTimeout(t.Context(), 2*program.Patience)
	defer stop()
	play := exec.CommandContext(ctx, "node", example+"/rules.mjs")
	for _, n := range o.Nodes {
		play.Args = append(play.Args, "http://"+n.Place.Client)
	}
	played := make(chan struct{})
	over.Go(func() {
		defer close(played)
		said, err := play.CombinedOutput()
		if t.Logf("%s", said); err != nil {
			t.Error(err)
		}
	})
	defer over.Wait()
	defer close(goOn)
	leadsTheRace := func() *process.Node { return o.leaderOf("board", "race") }
	for i, target := range []func() *process.Node{o.runsAScript, leadsTheRace} {
		select {
		case <-stumbled:
		case <-played:
			t.Fatal("the callback did not reach the payout")
		}
		if i > 0 {
			o.reviveAll()
		}
		n := target()
		n.Kill()
		t.Logf("node %d is killed in the callback", n.Number())
	}
}

// reloads checks that a reload of the Lua modules applies to all nodes or none. It also checks that a restarted node
// runs the cluster's modules instead of its local files.
func (o *testCluster) reloads(write func(name, source string)) {
	const says = `require("nakama").register_rpc(function() return "new" end, "say")`
	write("say.lua", says)
	o.reloadSays(1, "node 3 runs version 2")
	write("say.lua", says+" = = ")
	o.reloadSays(0, "nothing was reloaded")
	o.Nodes[2].Kill()
	o.reviveAll()
	for node := range 3 {
		c, err := o.Dial(o.Context(), node, client.Options{})
		program.Must(o.T, err)
		if said, err := c.CallFunction(o.Context(), "say", ""); said != "new" {
			o.Errorf("node %d says %q: %v", node+1, said, err)
		}
		program.Must(o.T, c.Close())
	}
}

// reviveAll restarts dead nodes and waits until the cluster can tolerate another failure.
func (o *testCluster) reviveAll() {
	for _, n := range o.Nodes {
		if _, err := n.Get(o.Context(), "/livez"); err != nil {
			program.Must(o.T, n.Start(o.Context()))
		}
	}
	program.Eventually(o.T, "all replicas count", func() bool {
		_, err := o.Nodes[0].Admin(o.Context(), "check")
		return err == nil
	})
}

func (o *testCluster) runsAScript() (runs *process.Node) {
	program.Eventually(o.T, "one node runs a script", func() bool {
		count := 0
		for _, n := range o.Nodes {
			if m, _ := n.Metrics(o.Context()); m["throng_lua_states_busy"] > 0 {
				runs, count = n, count+1
			}
		}
		return count == 1
	})
	return runs
}
