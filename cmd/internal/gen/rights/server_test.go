package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

// testServer is a running server on which fixtures are created.
type testServer struct {
	addr, key string
	tokens    string // the token signing keys
	fixtures  int
	admin     func(t *testing.T, args ...string)
	set       *liveFixture // the current fixture; nil once it has been modified
}

func startServer(t *testing.T, flags ...string) *testServer {
	dir := t.TempDir()
	addr, http := program.ServeHTTP(t, dir, append(flags, "--session-requests-per-second", "0",
		"--script-dir", "testdata", "--session-grace", "1h")...) // keeps earlier fixtures' sessions from expiring
	v := &testServer{addr: addr, admin: func(t *testing.T, args ...string) {
		program.Run(t, append([]string{"admin"}, append(args, "--http-addr", http,
			"--admin-token-file", filepath.Join(dir, secret.Admin.Base))...)...)
	}}
	keys, err := os.ReadFile(filepath.Join(dir, secret.TokenKeys))
	program.Must(t, err)
	v.tokens = string(keys)
	v.key, err = secret.Server.Read(filepath.Join(dir, secret.Server.Base))
	program.Must(t, err)
	t.Cleanup(v.clear)
	return v
}

// clear discards the current fixture and closes its connections.
func (v *testServer) clear() {
	if v.set == nil {
		return
	}
	// Eve's absent sessions would keep their seats, and a user can be in only a few hosted matches.
	// This fails if the test has closed the match.
	_ = v.set.callers[backend].sdk.HostedClose(context.Background(), *v.set.inHosted())
	for _, a := range v.set.callers {
		a.frames.Close()
		a.sdk.Close()
	}
	v.set.eveConn.Close()
	v.set = nil
}

// actor is a player or backend that is logged in over every client protocol.
type actor struct {
	frames *wireClient
	sdk    *client.Client
	// The HTTP tokens, which are empty for the backend.
	token, refresh string
}

// act logs in with a custom id or the server key.
func (v *testServer) act(t *testing.T, provider, shown string) *actor {
	t.Helper()
	frames, err := dialWire(v.addr, provider, shown)
	program.Must(t, err)
	c := client.Custom(shown)
	if provider == wire.ProviderServer {
		c = client.ServerKey(shown)
	}
	sdk, err := client.Dial(t.Context(), v.addr, client.Options{Credential: c})
	program.Must(t, err)
	return &actor{frames: frames, sdk: sdk}
}

// expired returns a session token that was issued a year ago.
func (v *testServer) expired(t *testing.T, l credential.Login) string {
	t.Helper()
	keys, err := credential.ParseKeys(v.tokens)
	program.Must(t, err)
	logins, err := credential.NewLogins(credential.Options{Keys: keys, Now: func() time.Time {
		return time.Now().AddDate(-1, 0, 0)
	}})
	program.Must(t, err)
	issued, err := logins.Issue(l)
	program.Must(t, err)
	return issued.Session
}
