package staff

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

// failLogins sends wrong passwords until one is throttled. Each "#" in name becomes the number of the attempt.
func failLogins(t *testing.T, c program.Caller, name string) {
	t.Helper()
	for i := range 100 {
		q := access.LoginRequest{Name: strings.ReplaceAll(name, "#", fmt.Sprint(i)), Password: "wrong"}
		if _, a := admintest.Send(t, c, access.Login, &q); a.Status == 429 {
			return
		}
	}
	t.Fatalf("logins as %s are not throttled", name)
}

func TestStrangersCannotLockOutAKnownBrowser(t *testing.T) {
	n := admintest.Start(t)
	ann, bob := n.Staff(t, "ann", route.Viewer), n.Staff(t, "bob", route.Viewer)
	admintest.Must(t, ann, access.Logout, none)
	failLogins(t, n.Browser(), "ann")
	login(t, 429, bob, "ann", "") // the cookie of another account does not help
	failLogins(t, n.Browser(), "name#")
	login(t, 200, ann, "ann", "")
	failLogins(t, ann, "ann")
	login(t, 429, ann, "ann", "")
}

func TestOnlyTrustedProxiesNameTheAddress(t *testing.T) {
	for proxy, want := range map[string]string{"127.0.0.1": "192.0.2.7", "192.0.2.1": "127.0.0.1"} {
		n := admintest.Start(t, func(c *config.Config) { c.Limits.TrustedProxies = []string{proxy} })
		n.Token.Do(t, "POST", "/admin/staff/policy", `{"require_codes":false}`, "X-Forwarded-For: 192.0.2.9, 192.0.2.7")
		if e := n.Audited(t, audit.OK, "staff.set_policy"); e.Address != want {
			t.Errorf("trusting %s, the address is %s, want %s", proxy, e.Address, want)
		}
	}
}

// A failed liveness check would make Kubernetes restart the node.
func TestBusyKeyLeavesConnectionsForHealthChecks(t *testing.T) {
	n := admintest.Start(t)
	key := n.Key(t, "busy", route.BoardsRead)
	for range admin.ConnectionsMax {
		c, err := net.Dial("tcp", key.Addr)
		program.Must(t, err)
		defer c.Close()
		fmt.Fprintf(c, "POST /admin/call HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n"+
			"Content-Length: 9\r\nExpect: 100-continue\r\n\r\n", key.Bearer)
		_, err = bufio.NewReader(c).ReadString('\n') // the handler now waits for the body, or has refused
		program.Must(t, err)
	}
	if a := n.Browser().Do(t, "GET", "/livez", ""); a.Status != 200 {
		t.Errorf("got %d %s", a.Status, a.Body)
	}
	admintest.Must(t, n.Token, access.GetMe, none)
}
