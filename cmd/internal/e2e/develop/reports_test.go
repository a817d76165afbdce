package develop

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/develop"
)

func TestStatisticsAndLogsCoverAllNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	c := program.StartCluster(t, program.Options{})
	nodes := admintest.ConnectAll(t, c)
	first := nodes[0].Token
	admintest.Must(t, first, admin.DeployModules, upload(t, game))
	for _, n := range nodes {
		call(t, n.Token, backend, "rpc/echo", "hello", 200, "")
		call(t, n.Token, backend, "rpc/fail", n.ClientAddr, 401, "")
	}
	q := &develop.FunctionsRequest{Sort: "calls", Limit: 1}
	page := admintest.Must(t, first, develop.ListFunctions, q)
	if f := page.Functions[0]; f.Name != "echo" || f.Calls != 3 || f.Errors != 0 || f.Seconds == 0 {
		t.Errorf("first page: %+v", page)
	}
	q.Cursor = page.Cursor
	page = admintest.Must(t, first, develop.ListFunctions, q)
	if f := page.Functions[0]; f.Errors != 3 || !strings.Contains(f.LastError.Text, nodes[2].ClientAddr) {
		t.Errorf("second page: %+v", page)
	}
	tail := &develop.LogsRequest{Query: "hello"}
	for i, want := range []int{3, 0} { // a position is valid on every node
		logs := admintest.Must(t, nodes[i].Token, develop.ReadLogs, tail)
		if tail.After = logs.Position; len(logs.Lines) != want {
			t.Errorf("got %+v, want %d lines", logs, want)
		}
	}
	c.Nodes[2].Kill()
	tail.After = admintest.Must(t, first, develop.ReadLogs, tail).Position
	program.Must(t, c.Nodes[2].Start(t.Context()))
	program.Eventually(t, "the log shows the restart", func() bool {
		return slices.ContainsFunc(admintest.Must(t, first, develop.ReadLogs, tail).Lines,
			func(l develop.LogLine) bool { return l.Restarted })
	})
	for _, path := range []string{"logs?after=bnVsbA", "logs?level=loud", "files?cursor=-1", "functions?sort=x"} {
		if a := first.Do(t, "GET", "/admin/modules/"+path, ""); a.Status != 400 {
			t.Errorf("%s: %d %s", path, a.Status, a.Body)
		}
	}
}

func TestJobsKeepTheirRunsAcrossAReload(t *testing.T) {
	n := admintest.Start(t)
	list := func() []develop.Job { return admintest.Must(t, n.Token, develop.ListJobs, &develop.NameFilter{}).Jobs }
	admintest.Must(t, n.Token, admin.DeployModules, upload(t, `nk.register_leaderboard_reset(function() end)
		nk.register_cron(function() error("out of stock") end, "shop", "* * * * * * *")`))
	program.Eventually(t, "the job has failed", func() bool { return list()[0].Errors > 0 })
	if j := list()[1]; j != (develop.Job{Kind: "leaderboard_reset"}) {
		t.Errorf("a job that never ran: %+v", j)
	}
	admintest.Must(t, n.Token, admin.DeployModules, upload(t, `nk.register_cron(function() end, "shop", "0 4 1 1 *")`))
	all := list()
	if j := all[0]; len(all) != 1 || j.Last.Node != 1 || !strings.Contains(j.LastError.Text, "out of stock") ||
		!strings.HasSuffix(j.Next.Format(time.DateTime), "-01-01 04:00:00") {
		t.Errorf("after the reload: %+v", all)
	}
}
