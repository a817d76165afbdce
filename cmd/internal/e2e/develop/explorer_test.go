package develop

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/auditlog"
	"github.com/thronggrid/throng/netio/admin/develop"
	"github.com/thronggrid/throng/netio/admin/route"
)

const game = `
nk.leaderboard_create("open", false)
nk.leaderboard_create("closed", true)
nk.register_rpc(function(c) return nk.json_encode(c) end, "context")
nk.register_rpc(function(c, text) nk.logger_info(text) return text end, "echo")
nk.register_rpc(function(c, text) error({text, 16}) end, "fail")
nk.register_rpc(function(c) nk.users_ban_id({c.user_id}) end, "ban")
nk.register_req_before(function(c, q) q.username = "Ann" return q end, "AuthenticateDevice")
nk.register_req_before(function(c, q) q.record.subscore = "7" return q end, "WriteLeaderboardRecord")
nk.register_req_before(function() end, "ListGroups")
nk.register_req_after(function(c) nk.wallet_update(c.user_id, {coins = 3}) end, "WriteLeaderboardRecord")
`

var backend route.ID

// call uses the API explorer, and checks the call's status and a part of its result.
func call(t *testing.T, c program.Caller, as route.ID, endpoint, body string, status int, want string) string {
	t.Helper()
	r := admintest.Must(t, c, develop.CallEndpoint, &develop.EndpointCall{Endpoint: endpoint, User: as, Body: body})
	if r.Status != status || !strings.Contains(r.Body, want) {
		t.Errorf("%s: got %+v, want %d with %s", endpoint, r, status, want)
	}
	return r.Body
}

// startGame starts a node with one player.
func startGame(t *testing.T) (*admintest.Node, route.ID) {
	n := admintest.Start(t)
	admintest.Must(t, n.Token, admin.DeployModules, upload(t, game))
	call(t, n.Token, backend, "AuthenticateDevice", `{"account":{"id":"device-of-ann"}}`, 200, "token")
	var found struct{ Users [1]struct{ ID route.ID } }
	program.Must(t,
		json.Unmarshal([]byte(call(t, n.Token, backend, "GetUsers", `{"usernames":["Ann"]}`, 200, "Ann")), &found))
	return n, found.Users[0].ID
}

func TestExplorerActsLikeAClient(t *testing.T) {
	n, ann := startGame(t)
	dev := n.Staff(t, "dev", route.Developer)
	const score = `{"leaderboardId":%q,"record":{"score":9007199254740993}}`
	call(t, dev, ann, "WriteLeaderboardRecord", fmt.Sprintf(score, "open"), 200, `"9007199254740993","subscore":"7"`)
	call(t, dev, ann, "GetAccount", "", 200, `coins\": 3`)
	call(t, dev, ann, "WriteLeaderboardRecord", fmt.Sprintf(score, "closed"), 403, "")
	call(t, dev, ann, "ListGroups", "", 404, "")
	call(t, dev, backend, "ListGroups", "", 200, "")
	call(t, dev, ann, "ListFriends", "{", 400, "")
	call(t, dev, ann, "rpc/echo", strings.Repeat("x", 300<<10), 400, "too large")
	call(t, dev, route.ID{1}, "rpc/echo", "x", 404, "")
	seen := admintest.Must(t, dev, develop.CallEndpoint,
		&develop.EndpointCall{Endpoint: "rpc/context", User: ann, Vars: map[string]string{"build": "beta"}}).Body
	if !strings.Contains(seen, `"Ann"`) || !strings.Contains(seen, "beta") || strings.Contains(seen, "ookie") {
		t.Errorf("the script's context: %s", seen)
	}
	call(t, dev, ann, "rpc/fail", "swordfish", 401, "swordfish")
	if e := n.Audited(t, audit.Failed, "dev rpc/fail "+ann.String()); strings.Contains(fmt.Sprint(e), "swordfish") {
		t.Errorf("the audit log has the payload: %+v", e)
	}
	n.Audited(t, audit.OK, "dev explorer.call GetAccount "+ann.String())
	call(t, dev, ann, "rpc/ban", "", 200, "")
	call(t, dev, ann, "GetAccount", "", 403, "banned")
}

func TestExplorerNeedsEveryScope(t *testing.T) {
	n, ann := startGame(t)
	for i, c := range []struct {
		endpoint string
		as       route.ID
		needs    route.Scope
	}{
		{"rpc/echo", ann, route.PlayersImpersonate}, {"AuthenticateDevice", backend, route.PlayersImpersonate},
		{"GetAccount", ann, route.PlayersExport}, {"DeleteAccount", ann, route.PlayersDelete},
		{"LinkDevice", ann, route.PlayersLink},
		{"WriteStorageObjects", backend, route.StorageWrite}, {"ReadStorageObjects", ann, route.StorageRead},
	} {
		others := slices.DeleteFunc(route.Developer.Scopes(), func(s route.Scope) bool { return s == c.needs })
		admintest.Expect(t, 403, n.Key(t, fmt.Sprint("key", i), others...), develop.CallEndpoint,
			&develop.EndpointCall{Endpoint: c.endpoint, User: c.as})
		n.Audited(t, audit.Refused, c.endpoint)
	}
	program.Eventually(t, "every audit entry has a result", func() bool {
		return len(admintest.Must(t, n.Token, auditlog.List,
			&auditlog.AuditRequest{Result: audit.Unknown}).Entries) == 0
	})
	admintest.Expect(t, 400, n.Token, develop.CallEndpoint, &develop.EndpointCall{Endpoint: "GetAccount"})
	admintest.Expect(t, 404, n.Token, develop.CallEndpoint, &develop.EndpointCall{Endpoint: "sql.exec"})
}

// A developer can send each unedited template, also through hooks, without causing a server error.
func TestExplorerTemplates(t *testing.T) {
	n, ann := startGame(t)
	dev, hooks := n.Staff(t, "dev", route.Developer), ""
	for _, m := range nakama.Methods {
		hooks += fmt.Sprintf("nk.register_req_before(function(c, q) return q end, %q)\n", m.Name)
	}
	admintest.Must(t, dev, admin.DeployModules, upload(t, hooks))
	// These methods could contact a provider, or would remove the player.
	skipped := regexp.MustCompile("^(Authenticate|Link|Unlink|Import|Validate|DeleteAccount)")
	for _, e := range admintest.Must(t, dev, develop.ListEndpoints, &route.Empty{}).Endpoints {
		for as, allowed := range map[route.ID]bool{ann: !e.Login, backend: !e.NeedsPlayer} {
			if !allowed || skipped.MatchString(e.Name) {
				continue
			}
			r := admintest.Must(t, dev, develop.CallEndpoint,
				&develop.EndpointCall{Endpoint: e.Name, User: as, Body: e.Template})
			if r.Status >= 500 {
				t.Errorf("%s as %s: %+v", e.Name, as, r)
			}
		}
	}
}
