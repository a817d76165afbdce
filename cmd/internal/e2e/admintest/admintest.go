// Package admintest calls admin routes in tests, with the admin token, a key or a staff session.
package admintest

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/auditlog"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Password is the password of the accounts that Node.Staff creates.
const Password = "correct horse battery"

// Node is a running node.
type Node struct {
	ClientAddr string
	Dir        string         // holds the node's secrets
	Token      program.Caller // has the admin token
}

// Start runs a single node in this process until the test ends. The optional functions can change
// its configuration.
func Start(t *testing.T, configure ...func(*config.Config)) *Node {
	t.Helper()
	const anyPort = "127.0.0.1:0"
	c := config.Default()
	c.Node.DataDir = t.TempDir()
	c.Clients.Addr, c.HTTP.Addr, c.Cluster.PeerAddr = anyPort, anyPort, anyPort
	c.Resources.DiskFreeMin, c.Resources.BallastBytes = 1<<20, 1<<20
	for _, change := range configure {
		change(c)
	}
	n, err := node.Start(t.Context(), node.Options{Config: c, Cores: 1})
	program.Must(t, err)
	t.Cleanup(func() { program.Must(t, n.Stop(context.Background())) })
	return Connect(t, n.ClientAddr(), n.HTTPAddr(), c.Node.DataDir)
}

// Connect returns a node that is already running, and whose admin token is in dir.
func Connect(t *testing.T, clientAddr, httpAddr, dir string) *Node {
	t.Helper()
	return &Node{clientAddr, dir, program.Admin(t, httpAddr, dir)}
}

// ConnectAll returns the nodes of a running cluster.
func ConnectAll(t *testing.T, c *process.Cluster) (nodes []*Node) {
	t.Helper()
	for _, n := range c.Nodes {
		nodes = append(nodes, Connect(t, n.Place.Client, n.Place.HTTP, filepath.Dir(c.KeyFile())))
	}
	return nodes
}

// Browser returns a caller that keeps cookies and is not logged in.
func (n *Node) Browser() program.Caller {
	jar, _ := cookiejar.New(nil) // never fails
	return program.Caller{Addr: n.Token.Addr, Jar: jar}
}

// Staff creates a staff account and logs in to it.
func (n *Node) Staff(t *testing.T, name string, role route.Role) program.Caller {
	t.Helper()
	Must(t, n.Token, access.CreateStaff,
		&access.CreateStaffRequest{Name: name, Role: role, Password: Password})
	c := n.Browser()
	Must(t, c, access.Login, &access.LoginRequest{Name: name, Password: Password})
	return c
}

// Key creates a named key.
func (n *Node) Key(t *testing.T, name string, scopes ...route.Scope) program.Caller {
	t.Helper()
	k := Must(t, n.Token, access.CreateKey, &access.CreateKeyRequest{Name: name, Scopes: scopes})
	return program.Caller{Addr: n.Token.Addr, Bearer: k.Secret}
}

// Audited waits until the audit log has an entry with the result and all the words in search, and
// returns the newest one.
func (n *Node) Audited(t *testing.T, result, search string) audit.Entry {
	t.Helper()
	var page auditlog.AuditPage
	program.Eventually(t, "the audit log has "+result+": "+search, func() bool {
		page, _ = Send(t, n.Token, auditlog.List, &auditlog.AuditRequest{
			Search: search, Result: result})
		return len(page.Entries) > 0
	})
	return page.Entries[0]
}

// Send calls a route. The reply is zero unless the status is 200.
func Send[Q, R any](t *testing.T, c program.Caller, to route.Typed[Q, R], q *Q) (reply R, _ program.Response) {
	t.Helper()
	path, body, err := to.Encode(q)
	program.Must(t, err)
	a := c.Do(t, to.Method(), path, string(body))
	if _, file := any(reply).(route.File); a.Status == http.StatusOK && !file {
		program.Must(t, json.Unmarshal([]byte(a.Body), &reply))
	}
	return reply, a
}

// Expect calls a route, and stops the test unless the response has the given status.
func Expect[Q, R any](t *testing.T, status int, c program.Caller, to route.Typed[Q, R], q *Q) R {
	t.Helper()
	reply, a := Send(t, c, to, q)
	if a.Status != status {
		t.Fatalf("%s %+v: got %d %s, want %d", to.Name, *q, a.Status, a.Body, status)
	}
	return reply
}

// Must calls a route, and stops the test if it fails.
func Must[Q, R any](t *testing.T, c program.Caller, to route.Typed[Q, R], q *Q) R {
	t.Helper()
	return Expect(t, http.StatusOK, c, to, q)
}
