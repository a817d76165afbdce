package deploy_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/module"
)

func (n *node) deploy(modules ...string) {
	n.Helper()
	for _, source := range modules {
		n.write(source)
		if err := n.Reload(n.Context()); err != nil {
			n.Fatal(err)
		}
	}
}

func (n *node) rollBack(number, want uint64) {
	n.Helper()
	if got, err := n.Rollback(n.Context(), number); got != want || err != nil {
		n.Fatalf("rolled back to version %d, want %d: %v", got, want, err)
	}
}

func TestRollback(t *testing.T) {
	for _, level := range []uint64{5, 6} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) { testRollback(t, level) })
	}
}

func testRollback(t *testing.T, level uint64) {
	inCluster(t, func(c *cluster) {
		c.shards.SetLevel(level)
		n := c.start(1, says("1"))
		for version := 2; version <= 15; version++ { // reloads of the same files displace nothing
			n.write(says(fmt.Sprint(min(version, 7))))
			if err := n.Reload(c.Context()); err != nil {
				c.Fatal(err)
			}
		}
		if _, err := n.Rollback(c.Context(), 1); fault.CodeOf(err) != fault.NotFound {
			c.Errorf("a version that is no longer kept: %v", err)
		}
		for _, step := range [][2]uint64{{0, 6}, {5, 5}, {2, 2}} {
			if _, err := n.Rollback(c.Context(), step[0]); err != nil {
				c.Fatal(err)
			}
			if _, err := n.Rollback(c.Context(), 0); fault.CodeOf(err) != fault.FailedPrecondition {
				c.Errorf("a repeated rollback: %v", err)
			}
			c.allSay(fmt.Sprint(step[1]), n)
		}
		n.stop()
		c.allSay("2", c.start(1, says("7")), c.start(2, ""))
	})
}

func TestRolledBackFilesStayMarked(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.shards.SetLevel(6)
		n := c.start(1, says("good"))
		n.deploy(says("bad"), says("bad"), says("worse"))
		n.rollBack(1, 1)
		n.stop()
		n = c.start(1, says("bad"))
		c.allSay("good", n)
		if log := n.log.String(); strings.Contains(log, "script reload") || !strings.Contains(log, "rolled back") {
			c.Errorf("the restart logged %s", log)
		}
		n.deploy(says("bad"))
		s, err := n.Status(c.Context())
		if err != nil || len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "same files as version 3") {
			c.Errorf("warnings %q: %v", s.Warnings, err)
		}
		var marked []uint64
		for _, k := range s.Log {
			if k.RolledBack {
				marked = append(marked, k.Version)
			}
		}
		if len(s.Log) != 6 || !slices.Equal(marked, []uint64{4, 3, 2}) {
			c.Errorf("the log is %+v", s.Log)
		}
		n.deploy(says("new"), says("new"))
		n.rollBack(0, 5)
		c.allSay("good", n)
	})
}

func TestVersionsAfterAnUpgrade(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.shards.SetLevel(4)
		n := c.start(1, says("old"))
		c.shards.SetLevel(7)
		all, err := module.Client{Calls: c.shards.Client()}.Versions(c.Context())
		if err != nil || len(all) != 1 || all[0].Version != 1 {
			c.Errorf("the versions are %+v: %v", all, err)
		}
		n.deploy(says("new"))
		n.rollBack(0, 1)
	})
}

// slowService answers each request after a second, without a network.
type slowService struct{}

func (slowService) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(time.Second):
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// TestRollbackStopsJobs checks that a rollback interrupts a job, unlike a deploy. The restored modules finish it.
func TestRollbackStopsJobs(t *testing.T) {
	pays := func(coins int) string {
		return fmt.Sprintf(`local nk, user = require("nakama"), "4c2ae592-b2a7-445e-98ec-697694478b1c"
			nk.register_cron(function()
				for _ = 1, 20 do
					nk.wallet_update(user, {coins = %d})
					pcall(nk.http_request, "http://service.test/", "GET", {})
				end
			end, "prizes", "1 0 * * *")
			nk.register_rpc(function()
				return tostring(nk.wallet_update(user, {coins = 0}).coins)
			end, "say")`, coins)
	}
	inCluster(t, func(c *cluster) {
		c.shards.SetLevel(6)
		c.web.Transport = slowService{}
		c.web.Hosts = []string{"service.test"}
		one := c.start(1, pays(1))
		two := c.start(2, "")
		coins := func() (n int) {
			text, _ := one.Call(c.Context(), &grid.Caller{Server: true}, "say", "", "")
			fmt.Sscan(text, &n)
			return n
		}
		one.deploy(pays(1000))
		c.pass(62)
		one.deploy(pays(2000))
		before := coins()
		c.pass(2)
		if before == 0 || coins() == before {
			c.Fatalf("the job does not run on after a deploy: %d coins", before)
		}
		two.rollBack(1, 1)
		badPayments := coins() / 1000
		stopped := append(one.TakeStoppedJobs(), two.TakeStoppedJobs()...)
		if len(stopped) != 1 || stopped[0].Subject != "prizes" || stopped[0].Version != 2 || stopped[0].Running {
			c.Errorf("stopped %+v", stopped)
		}
		c.pass(40)
		if want := badPayments*1000 + 20 - badPayments; badPayments >= 20 || coins() != want {
			c.Errorf("%d coins, want %d", coins(), want)
		}
	})
}
