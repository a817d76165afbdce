package deploy_test

import (
	"context"
	"errors"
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
	"github.com/thronggrid/throng/grid/script/source"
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

	disks    map[uint32]*disk // the nodes' data directories
	release  int              // changes what a node's build adds to JavaScript
	restored bool

	mu    sync.Mutex
	known map[uint32]bool // whether each node is live, by node number
}

// inCluster runs a test in simulated time.
func inCluster(t *testing.T, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t, shards: slottest.New(), known: map[uint32]bool{}, disks: map[uint32]*disk{}}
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

// disk implements deploy.Settings.
type disk struct {
	settings sync.Map
	writes   int // if positive, the disk fails from that write on
	failed   bool
}

func (d *disk) Setting(name string) ([]byte, error) {
	value, _ := d.settings.Load(name)
	b, _ := value.([]byte)
	return b, nil
}

func (d *disk) PutSetting(name string, value []byte) error {
	d.writes--
	if d.writes == 0 || d.failed {
		d.failed = true
		return errors.New("the disk is full")
	}
	d.settings.Store(name, value)
	return nil
}

// languages returns the languages of the cluster's current release.
func (c *cluster) languages() script.Languages {
	release := c.release
	readJS := func(d script.Directory, files source.Listing) (*script.Program, error) {
		p, err := jstest.Languages[0](d, files)
		if err == nil && !d.Packed && p.Files != nil {
			p.Files[".js/program.js"] = fmt.Appendln(p.Files[".js/program.js"], "// release", release)
		}
		return p, err
	}
	return append(slices.Clone(luatest.Languages), readJS)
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

func (c *cluster) AlwaysAlone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.known) == 1 && !c.restored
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
	var dir string
	if module != "" {
		dir = c.TempDir()
		(&node{cluster: c, dir: dir}).write(module)
	}
	return c.tryDir(number, dir)
}

func (c *cluster) tryDir(number uint32, dir string) (*node, error) {
	n := &node{cluster: c, number: number, dir: dir}
	o := deploy.Options{Dir: n.dir, Cluster: n, Clock: clock.Real(), Languages: c.languages(),
		Scripts: script.Options{Web: c.web, Log: slog.New(slog.NewTextHandler(&n.log, nil))}}
	c.set(func() {
		c.known[number] = true
		if c.disks[number] == nil {
			c.disks[number] = new(disk)
		}
		o.Settings = c.disks[number]
	})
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
