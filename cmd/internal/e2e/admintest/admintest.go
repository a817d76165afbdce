// Package admintest calls admin routes in tests, with the admin token, a key or a staff session.
package admintest

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/cmd/internal/secret"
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
	Dir        string // holds the node's secrets
	Token      Caller // has the admin token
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
	token, err := secret.Admin.Read(secret.Admin.In("", dir))
	program.Must(t, err)
	return &Node{clientAddr, dir, Caller{Addr: httpAddr, Bearer: token}}
}

// Browser returns a caller that keeps cookies and is not logged in.
func (n *Node) Browser() Caller {
	jar, _ := cookiejar.New(nil) // never fails
	return Caller{Addr: n.Token.Addr, Jar: jar}
}

// Staff creates a staff account and logs in to it.
func (n *Node) Staff(t *testing.T, name string, role route.Role) Caller {
	t.Helper()
	Must(t, n.Token, access.CreateStaff,
		&access.CreateStaffRequest{Name: name, Role: role, Password: Password})
	c := n.Browser()
	Must(t, c, access.Login, &access.LoginRequest{Name: name, Password: Password})
	return c
}

// Key creates a named key.
func (n *Node) Key(t *testing.T, name string, scopes ...route.Scope) Caller {
	t.Helper()
	k := Must(t, n.Token, access.CreateKey, &access.CreateKeyRequest{Name: name, Scopes: scopes})
	return Caller{Addr: n.Token.Addr, Bearer: k.Secret}
}

// Audited waits until the audit log has an entry with the result and all the words in search, and
// returns the newest one.
func (n *Node) Audited(t *testing.T, result, search string) audit.Entry {
	t.Helper()
	var page auditlog.AuditPage
	program.Eventually(t, "the audit log has "+result+": "+search, func() bool {
		page, _ = Send(t, n.Token, auditlog.List, &auditlog.AuditRequest{
			AuditFilter: auditlog.AuditFilter{Search: search, Result: result}})
		return len(page.Entries) > 0
	})
	return page.Entries[0]
}

// Caller sends requests to one address with one credential.
type Caller struct {
	Addr   string
	Bearer string
	Jar    http.CookieJar
}

// At returns a caller with the same credential for another address.
func (c Caller) At(addr string) Caller {
	c.Addr = addr
	return c
}

// Response is an HTTP response that has been read.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Do sends a request, with optional headers as "Name: value". It does not follow redirects.
func (c Caller) Do(t *testing.T, method, path, body string, headers ...string) Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+c.Addr+path,
		strings.NewReader(body))
	program.Must(t, err)
	if c.Bearer != "" {
		r.Header.Set("Authorization", "Bearer "+c.Bearer)
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
	}
	r.Host = r.Header.Get("Host")
	client := http.Client{Jar: c.Jar, Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}
	a, err := client.Do(r)
	program.Must(t, err)
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	program.Must(t, err)
	return Response{a.StatusCode, a.Header, string(text)}
}

// Send calls a route. The reply is zero unless the status is 200.
func Send[Q, R any](t *testing.T, c Caller, to route.Typed[Q, R], q *Q) (reply R, _ Response) {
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
func Expect[Q, R any](t *testing.T, status int, c Caller, to route.Typed[Q, R], q *Q) R {
	t.Helper()
	reply, a := Send(t, c, to, q)
	if a.Status != status {
		t.Fatalf("%s %+v: got %d %s, want %d", to.Name, *q, a.Status, a.Body, status)
	}
	return reply
}

// Must calls a route, and stops the test if it fails.
func Must[Q, R any](t *testing.T, c Caller, to route.Typed[Q, R], q *Q) R {
	t.Helper()
	return Expect(t, http.StatusOK, c, to, q)
}
