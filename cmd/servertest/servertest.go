// Package servertest runs a game's Go module on a real node inside "go test". The project that
// "throng init --lang go" creates has examples.
package servertest

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/heroiclabs/nakama-common/runtime"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/logging"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

// Server is a running node.
type Server struct {
	// Addr is the host and port for clients, including Nakama's SDKs.
	Addr string
	// AdminAddr is the host and port of the console and the admin API.
	AdminAddr string
	// Dir is the data directory, which holds the files server.key and admin.token.
	Dir string
	// Nakama is the value that the module's functions receive as nk.
	Nakama runtime.NakamaModule

	apiKey string
}

// Start starts a node with no data on free ports, and stops it when the test ends. The node logs to
// the test's output. It takes the same flags as "throng serve", such as "--script-env",
// "MODE=test".
func Start(t testing.TB, init golang.InitModule, flags ...string) *Server {
	t.Helper()
	const anyPort = "127.0.0.1:0"
	set := pflag.NewFlagSet("servertest", pflag.ContinueOnError)
	settings := config.AddFlags(set)
	must(t, set.Parse(append([]string{"--data-dir", t.TempDir(), "--client-addr", anyPort,
		"--http-addr", anyPort, "--peer-addr", anyPort, "--disk-free-min", "1MiB",
		"--ballast-bytes", "1MiB", "--shutdown-timeout", "5s", "--log-format", "text"}, flags...)))
	c, err := config.Load(settings.Sources(nil))
	must(t, err)

	s := &Server{Dir: c.Node.DataDir, apiKey: cmp.Or(c.Clients.APIKey, node.DefaultAPIKey)}
	module := golang.New(func(ctx context.Context, log runtime.Logger, db *sql.DB,
		nk runtime.NakamaModule, i runtime.Initializer) error {
		s.Nakama = nk
		return init(ctx, log, db, nk, i)
	})
	out := &output{to: t.Output()}
	queue := logging.NewQueue(out)
	logs := node.NewLogs(queue, &c.Logs)
	t.Cleanup(func() {
		module.Close()
		logs.Close()
		queue.Flush(logging.ExitTimeout)
		out.close()
	})
	n, err := node.Start(t.Context(), node.Options{Config: c, Logs: logs, Cores: 1, Go: module})
	must(t, err)
	t.Cleanup(func() { must(t, n.Stop(context.Background())) })
	s.Addr, s.AdminAddr = n.ClientAddr(), n.HTTPAddr()
	return s
}

// Player logs in with AuthenticateDevice, which creates the account if necessary, and connects. The
// connection is closed when the test ends.
func (s *Server) Player(t testing.TB, username string) *client.Client {
	t.Helper()
	q, err := http.NewRequestWithContext(t.Context(), http.MethodPost,
		"http://"+s.Addr+"/v2/account/authenticate/device?username="+url.QueryEscape(username),
		strings.NewReader(`{"id":"`+grid.DeriveID(grid.ID{}, username).String()+`"}`))
	must(t, err)
	q.SetBasicAuth(s.apiKey, "")
	r, err := http.DefaultClient.Do(q)
	must(t, err)
	defer r.Body.Close()
	var reply struct{ Token, Message string }
	if must(t, json.NewDecoder(r.Body).Decode(&reply)); reply.Token == "" {
		t.Fatalf("log in as %s: %s", username, reply.Message)
	}
	c, err := client.Dial(t.Context(), s.Addr,
		client.Options{Credential: client.LoginToken(reply.Token)})
	must(t, err)
	t.Cleanup(func() { _ = c.Close() }) // the test may have closed it
	return c
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
