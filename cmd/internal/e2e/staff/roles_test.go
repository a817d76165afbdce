// Package staff tests roles, logins, named keys and the audit log on real nodes.
package staff

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

func TestMain(m *testing.M) { program.Main(m) }

var none = &route.Empty{}

// TestRolesPage calls every route as every role, and compares the outcome and the audit log with
// docs/reference/roles.md.
func TestRolesPage(t *testing.T) {
	n := admintest.Start(t)
	page, err := os.ReadFile(filepath.Join(program.Root(t), "docs/reference/roles.md"))
	program.Must(t, err)
	for rank, role := range route.Roles {
		member := n.Staff(t, string(role), role)
		for _, r := range admin.Routes {
			row := regexp.MustCompile("### (.*)\n\n(?:- .*\n)*- `" + regexp.QuoteMeta(r.Pattern) + "` (\\S+)").
				FindStringSubmatch(string(page))
			if row == nil {
				t.Fatalf("roles.md does not list %s: run make generate", r.Pattern)
			}
			grants := func(to route.Role) bool { return strings.Contains(string(page), row[1]+" | "+string(to)) }
			allowed := row[1] == "`public`" || row[1] == "`self`" || slices.ContainsFunc(route.Roles[:rank+1], grants)
			audited := strings.Contains(row[2], "†")
			a := member.Do(t, r.Method(), r.Path(), "", "Cookie: "+sessionCookie(member))
			if a.Status == 401 || a.Status == 500 || allowed == (a.Status == 403) {
				t.Errorf("%s as %s, allowed=%t: %d %.200s", r.Pattern, role, allowed, a.Status, a.Body)
			} else if !allowed {
				n.Audited(t, audit.Refused, "staff:"+string(role)+" "+r.Name)
			} else if audited && r.Scope != route.Public {
				n.Audited(t, "", "staff:"+string(role)+" "+r.Name)
			}
			if r == access.Logout.Route {
				login(t, 200, member, string(role), "")
			}
		}
	}
	for _, r := range admin.Routes {
		if a := n.Browser().Do(t, r.Method(), r.Path(), ""); (a.Status == 401) == (r.Scope == route.Public) {
			t.Errorf("%s without a credential: %d", r.Pattern, a.Status)
		}
	}
}

func callOperation(t *testing.T, c program.Caller, name string, q grid.Request) int {
	t.Helper()
	return c.Do(t, "POST", "/admin/call?operation="+name, string(q.Append(pack.AppendArray(nil, q.Fields())))).Status
}

// The generic operation call gives a role no more rights than its routes do.
func TestOperationsFollowRoles(t *testing.T) {
	n := admintest.Start(t)
	viewer, support := n.Staff(t, "vic", route.Viewer), n.Staff(t, "sue", route.Support)
	for _, op := range slot.Ops(&grid.Services{}) {
		if op.Write || op.Changes || op.Relay != 0 {
			if a := viewer.Do(t, "POST", "/admin/call?operation="+op.Name, "\x90"); !strings.Contains(a.Body, "scope") {
				t.Errorf("%s as a viewer: %d %q", op.Name, a.Status, a.Body)
			}
		}
	}
	create, user := &leaderboard.CreateRequest{Board: "weekly"}, grid.UserID("custom", "ann")
	got := []int{
		callOperation(t, support, "board.create", create),
		callOperation(t, n.Token, "board.create", create),
		callOperation(t, support, "board.submit", &leaderboard.SubmitRequest{Board: "weekly", Owner: user}),
		callOperation(t, viewer, "board.info", &leaderboard.InfoRequest{Board: "weekly"}),
		callOperation(t, support, "function.call", &function.Request{Name: "grant"}),
		callOperation(t, viewer, "account.ban", &account.BanRequest{User: user, Banned: true}),
		callOperation(t, viewer, "account.find", &account.FindRequest{User: user}),
	}
	if want := []int{403, 200, 200, 200, 403, 403, 403}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	n.Audited(t, audit.OK, "staff:sue board.submit weekly/"+user.String())
	n.Audited(t, audit.Refused, "staff:vic account.ban banned=true "+user.String())
}

func TestOtherOriginsAndHostsAreRefused(t *testing.T) {
	n := admintest.Start(t, func(c *config.Config) { c.Console.URL = "http://ops.test" })
	cookie := "Cookie: " + sessionCookie(n.Staff(t, "ann", route.Admin))
	for _, c := range []struct {
		status  int
		pattern string
		headers []string
	}{
		{200, "POST /admin/staff/policy", []string{"Origin: http://" + n.Token.Addr, "Sec-Fetch-Site: same-origin"}},
		{200, "POST /admin/staff/policy", []string{"Origin: http://ops.test"}},
		{200, "GET /admin/me", []string{"Host: ops.test"}},
		{200, "GET /admin/me", []string{"Host: localhost:9"}},
		{200, "GET /admin/me", []string{"Host: node.test", "Authorization: Bearer " + n.Token.Bearer}},
		{200, "GET /metrics", []string{"Host: node.test"}},
		{403, "POST /admin/staff/policy", []string{"Origin: http://127.0.0.1:9"}},
		{403, "POST /admin/staff/policy", []string{"Origin: null"}},
		{403, "POST /admin/login", []string{"Origin: http://other.test"}},
		{403, "GET /admin/audit/export", []string{"Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: document"}},
		{403, "GET /console/", []string{"Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: iframe"}},
		{403, "GET /admin/me", []string{"Host: other.test"}},
		{403, "GET /console/", []string{"Host: localhost.other.test"}},
		{403, "POST /admin/login", []string{"Host: other.test", "Origin: http://other.test"}},
	} {
		method, path, _ := strings.Cut(c.pattern, " ")
		body := map[string]string{"/admin/staff/policy": `{"require_codes":false}`}[path]
		a := n.Browser().Do(t, method, path, body, append(c.headers, cookie)...)
		if a.Status != c.status || a.Header.Get("Access-Control-Allow-Origin") != "" ||
			!strings.Contains(a.Header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s with %q: %d %.100s %v", c.pattern, c.headers, a.Status, a.Body, a.Header)
		}
	}
	n.Audited(t, audit.Refused, "staff.set_policy other origins")
}
