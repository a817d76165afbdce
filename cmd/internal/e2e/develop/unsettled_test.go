package develop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/netio/admin"
	work "github.com/thronggrid/throng/netio/admin/game"
)

func TestOperatorSettlesJobs(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for all attempts")
	}
	n := admintest.Start(t)
	admintest.Must(t, n.Token, admin.DeployModules, upload(t, `for _, name in ipairs({"fixed", "removed"}) do
		nk.register_cron(function() error("out of stock") end, name, "* * * * * * *")
	end`))
	ids := map[string]*work.UnsettledRequest{}
	program.Eventually(t, "both jobs are unsettled", func() bool {
		for _, w := range admintest.Must(t, n.Token, work.ListUnsettled, &work.UnsettledListRequest{}).Work {
			if w.Kind != "cron" || !strings.Contains(w.Error, "out of stock") {
				t.Fatalf("got %+v", w)
			}
			ids[w.Subject] = &work.UnsettledRequest{ID: w.ID}
		}
		return len(ids) == 2
	})

	admintest.Must(t, n.Token, admin.DeployModules, upload(t, `nk.register_cron(function() end, "fixed", "@yearly")`))
	admintest.Must(t, n.Token, work.RetryUnsettled, ids["fixed"])
	admintest.Expect(t, http.StatusNotFound, n.Token, work.GetUnsettled, ids["fixed"])
	admintest.Expect(t, http.StatusBadRequest, n.Token, work.RetryUnsettled, ids["removed"])
	admintest.Must(t, n.Token, work.DiscardUnsettled, ids["removed"])
	admintest.Expect(t, http.StatusNotFound, n.Token, work.GetUnsettled, ids["removed"])
}
