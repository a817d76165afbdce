package staff

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

// TestCluster runs three nodes without a database.
func TestCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	c := program.StartCluster(t, program.Options{})
	n := admintest.ConnectAll(t, c)[0]
	everywhere := func(status int, header string) {
		t.Helper()
		for _, node := range c.Nodes {
			if a := n.Browser().At(node.Place.HTTP).Do(t, "GET", "/admin/audit", "", header); a.Status != status {
				t.Fatalf("%s: got %d %.200s, want %d", node.Place.HTTP, a.Status, a.Body, status)
			}
		}
	}
	ann, bob := n.Staff(t, "ann", route.Admin), n.Staff(t, "bob", route.Admin)
	cookie, key := "Cookie: "+sessionCookie(ann), "Authorization: Bearer "+n.Key(t, "k", route.AuditRead).Bearer
	everywhere(200, cookie)
	everywhere(200, key)
	admintest.Must(t, bob, access.UpdateStaff, &access.UpdateStaffRequest{Name: "ann", Role: route.Viewer})
	everywhere(403, cookie)
	admintest.Must(t, ann.At(c.Nodes[1].Place.HTTP), access.Logout, none)
	everywhere(401, cookie)
	admintest.Must(t, bob, access.RevokeKey, &access.NameRequest{Name: "k"})
	everywhere(401, key)
	login(t, 200, ann.At(c.Nodes[2].Place.HTTP), "ann", "")
	for i := range access.AttemptsMax {
		admintest.Expect(t, 401, ann.At(c.Nodes[i%3].Place.HTTP), access.Login,
			&access.LoginRequest{Name: "ann", Password: "x"})
	}
	login(t, 429, n.Browser(), "ann", "")
	admintest.Must(t, bob, access.RemoveStaff, &access.NameRequest{Name: "ann"})
	everywhere(401, "Cookie: "+sessionCookie(ann))

	c.Nodes[2].Kill()
	n.Audited(t, audit.OK, "system node.dead")
	admintest.Must(t, bob, access.GetMe, none)

	// Without a quorum only the admin token can make changes, and its entries survive a restart.
	c.Nodes[1].Kill()
	if a := bob.Do(t, "PUT", "/admin/log-level", "error"); a.Status < 500 {
		t.Errorf("staff without a quorum: %d %s", a.Status, a.Body)
	}
	if a := n.Token.Do(t, "PUT", "/admin/log-level", "warn"); a.Status != 200 {
		t.Errorf("the admin token without a quorum: %d %s", a.Status, a.Body)
	}
	c.Kill()
	program.Must(t, c.Start(t.Context()))
	n.Audited(t, audit.OK, "token log_level.set level=warn")
}

func TestDatabaseDown(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database")
	}
	database, through := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	database.Up(t)
	n := admintest.Start(t, func(c *config.Config) { c.Node.DatabaseURL = through })
	database.Down()
	defer database.Up(t)
	admintest.Must(t, n.Staff(t, "ann", route.Admin), access.SetPolicy, &access.StaffPolicy{})
	n.Audited(t, audit.OK, "staff:ann staff.set_policy")
}
