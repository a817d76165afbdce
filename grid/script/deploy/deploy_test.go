package deploy_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/web"
	"github.com/thronggrid/throng/js/jstest"
	"github.com/thronggrid/throng/lua/luatest"
)

// cluster is a set of nodes that share an in-memory grid.
type cluster struct {
	*testing.T
	shards *slottest.Shards
	web    web.Options
	hosts  map[uint32]*authoritative.Host // if set, the nodes run matches
	leader atomic.Uint32                  // the node that runs all matches

	mu    sync.Mutex
	known map[uint32]bool // whether each node is live, by node number
}

// inCluster runs a test in simulated time.
func inCluster(t *testing.T, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t, shards: slottest.New(), known: map[uint32]bool{}}
		c.shards.Tick(time.Now().UnixMicro())
		t.Cleanup(func() { time.Sleep(time.Minute) }) // let remaining timers fire
		test(c)
	})
}

// pass advances the simulated time.
func (c *cluster) pass(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		c.shards.Tick(time.Now().UnixMicro())
	}
	synctest.Wait()
}

type node struct {
	*deploy.Node
	*cluster
	number uint32
	dir    string
	log    strings.Builder
	calls  *call.Client
	host   *authoritative.Host // nil unless cluster.hosts is set
}

func (n *node) Self() uint32 { return n.number }

func (c *cluster) Live() []uint32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.known)), func(n uint32) bool { return !c.known[n] })
}

func (c *cluster) SingleNode() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.known) == 1
}

func (c *cluster) set(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

// says returns a module whose RPC "say" returns text.
func says(text string) string {
	return `local nk = require("nakama") nk.register_rpc(function() return "` + text + `" end, "say") `
}

// try starts a node with the given module, or without a directory if module is empty.
func (c *cluster) try(number uint32, module string) (*node, error) {
	n := &node{cluster: c, number: number}
	if module != "" {
		n.dir = c.TempDir()
		n.write(module)
	}
	c.set(func() { c.known[number] = true })
	o := deploy.Options{Dir: n.dir, Cluster: n, Clock: clock.Real(),
		Languages: slices.Concat(luatest.Languages, jstest.Languages),
		Scripts:   script.Options{Web: c.web, Log: slog.New(slog.NewTextHandler(&n.log, nil))}}
	n.calls = c.shards.Client(func(s *grid.Services) {
		o.Indexes = index.New(index.Options{Records: s.Records, Clock: s.Clock, Log: o.Scripts.Log})
		n.Node = deploy.New(o)
		if c.hosts != nil {
			s.Matches = n.newHost(o.Scripts.Log)
		}
	})
	c.Cleanup(func() { n.host.Close(context.Background()); n.Close(); o.Indexes.Close() })
	if n.host != nil {
		n.host.Connect(n.calls)
		defer n.host.Follow()
	}
	return n, n.Start(c.Context(), n.calls, script.Node{Calls: n.calls})
}

func (c *cluster) start(number uint32, module string) *node {
	c.Helper()
	n, err := c.try(number, module)
	if err != nil {
		c.Fatal(err)
	}
	return n
}

func (n *node) write(module string) {
	if strings.HasPrefix(module, "import ") {
		n.writeFile("main.ts", module)
	} else {
		n.writeFile("main.lua", module)
	}
}

func (n *node) writeFile(name, module string) {
	if err := os.WriteFile(filepath.Join(n.dir, name), []byte(module), 0o600); err != nil {
		n.Fatal(err)
	}
}

func (n *node) stop() {
	n.Shutdown(n.Context())
	n.host.Close(n.Context())
	n.Close()
	n.set(func() { n.known[n.number] = false })
}

func (c *cluster) allSay(want string, nodes ...*node) {
	c.Helper()
	for _, n := range nodes {
		if got, _ := n.Call(c.Context(), &grid.Caller{Server: true}, "say", "", ""); got != want {
			c.Errorf("node %d says %q, want %q", n.number, got, want)
		}
	}
}

// TestReload checks that a reload changes the modules on all nodes or on none. New and restarted nodes must get the
// cluster's modules.
func TestReload(t *testing.T) {
	inCluster(t, func(c *cluster) {
		const marks = `nk.register_rpc(function() nk.localcache_put("odd", true) end, "mark") `
		one, two, three := c.start(1, says("old")+marks), c.start(2, ""), c.start(3, says("own"))
		c.allSay("old", one, two, three)
		if _, err := three.Call(c.Context(), &grid.Caller{Server: true}, "mark", "", ""); err != nil {
			c.Fatal(err)
		}
		for module, why := range map[string]string{
			says("new") + "local x = = 1":                                "syntax error",
			says("new") + `nk.register_req_before(print, "Nonsense")`:    "nonsense",
			says("new") + `nk.run_once(function() error("no way") end)`:  "no way",
			says("new") + `nk.register_cron(print, "tidy", "sometimes")`: "give minute",
			says("new") + `assert(not nk.localcache_get("odd"))`:         "node 3 cannot run",
		} {
			one.write(module)
			if err := one.Reload(c.Context()); err == nil || !strings.Contains(strings.ToLower(err.Error()), why) {
				c.Errorf("want %q: %v", why, err)
			}
			c.pass(2)
			c.allSay("old", one, two, three)
		}
		one.write(says("new"))
		two.Close() // node 2 stops responding, but the cluster still considers it live
		if err := one.Reload(c.Context()); err == nil || !strings.Contains(err.Error(), "nodes [2] have not") {
			c.Errorf("with a node that does not answer: %v", err)
		}
		c.allSay("old", one, three)
		two.stop()
		if err := one.Reload(c.Context()); err != nil {
			c.Fatal(err)
		}
		c.allSay("new", one, three, c.start(2, "local x = = 1"), c.start(4, says("own")))
	})
}

// TestStart checks which modules a starting node runs. A single node runs its own. In a cluster, the first node with
// modules publishes them.
func TestStart(t *testing.T) {
	inCluster(t, func(c *cluster) {
		for _, text := range []string{"first", "second", "second", ""} {
			n := c.start(1, map[bool]string{true: says(text)}[text != ""])
			c.allSay(text, n)
			n.stop()
		}
		if _, err := c.try(1, `error("no way")`); err == nil || !strings.Contains(err.Error(), "no way") {
			c.Errorf("a single node starts with a module that fails: %v", err)
		}
	})
	inCluster(t, func(c *cluster) {
		one, two := c.start(1, ""), c.start(2, says("late"))
		c.pass(2)
		c.allSay("late", one, two)
	})
}

// TestFailingStart starts a node on which the cluster's modules fail to load. The node may replace them with its own
// modules only if no other node is running them.
func TestFailingStart(t *testing.T) {
	inCluster(t, func(c *cluster) {
		end := time.Now().Unix() + 5
		one := c.start(1, says("good")+fmt.Sprintf(`nk.run_once(function() assert(os.time() < %d, "late") end)`, end))
		c.pass(10)
		if _, err := c.try(2, says("stale")); err == nil || !strings.Contains(err.Error(), "late") {
			c.Errorf("a node starts beside one that runs what it cannot: %v", err)
		}
		c.pass(2)
		c.allSay("good", one)
		one.stop()
		c.allSay("fixed", c.start(2, says("fixed")))
	})
}

// TestJobs checks that cron jobs and leaderboard reset callbacks run once per cluster, and shutdown functions once per
// node.
func TestJobs(t *testing.T) {
	inCluster(t, func(c *cluster) {
		const module = `local nk, user = require("nakama"), "4c2ae592-b2a7-445e-98ec-697694478b1c"
			nk.leaderboard_create("race", false, "desc", "best", "*/2 * * * *")
			nk.run_once(function() nk.leaderboard_record_write("race", user, "ann", 7) end)
			nk.register_cron(function(context, due)
				assert(due % 60 == 0 and nk.get_context().execution_mode == "cron")
				nk.wallet_update(user, {minutes = 1})
			end, "count", "* * * * *")
			nk.register_leaderboard_reset(function(context, board, reset)
				for _, r in ipairs((nk.leaderboard_records_list(board.id, nil, 10, nil, reset))) do
					nk.wallet_update(r.owner_id, {coins = r.score})
				end
			end)
			nk.register_shutdown(function() nk.wallet_update(user, {ends = 1}) end)
			nk.register_rpc(function()
				local w = nk.wallet_update(user, {ends = 0})
				return ("%d %d %d"):format(w.minutes, w.coins, w.ends)
			end, "say")`
		one, two := c.start(1, module), c.start(2, "")
		c.start(3, "")
		c.pass(250)
		two.stop()
		c.allSay("4 7 1", one)
	})
}

func TestReloadWarns(t *testing.T) {
	inCluster(t, func(c *cluster) {
		n := c.start(1, says("one"))
		n.write(says("two") + "\n" + `return function() nk.get_satori("") end`)
		if err := os.WriteFile(filepath.Join(n.dir, "main.go"), nil, 0o600); err != nil {
			c.Fatal(err)
		}
		if err := n.Reload(c.Context()); err != nil {
			c.Fatal(err)
		}
		s, err := n.Status(c.Context())
		if n.stop(); err != nil || len(s.Warnings) != 2 {
			c.Fatalf("warnings %q, error %v", s.Warnings, err)
		}
		for i, want := range []string{"main.go: not loaded", "main.lua:2: nakama.get_satori"} {
			if !strings.HasPrefix(s.Warnings[i], want) || !strings.Contains(n.log.String(), want) {
				c.Errorf("want %q in %q and in the log:\n%s", want, s.Warnings, &n.log)
			}
		}
	})
}
