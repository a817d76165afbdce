package cluster_test

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

const swordModule = `
local nk = require("nakama")
nk.register_rpc(function(context)
  nk.wallet_update(context.user_id, {spent = 10})
  nk.http_request(%q, "GET", {}, nil, 60000)
  nk.wallet_update(context.user_id, {swords = 1})
  return "bought"
end, "buy")
nk.register_rpc(function(context)
  local wallet = nk.account_get_id(context.user_id).wallet
  return ("%%d %%d"):format(wallet.spent or 0, wallet.swords or 0)
end, "goods")
nk.register_rpc(function() return string.rep("x", 100000) end, "catalog")`

// TestRestartsBehindProxy restarts three nodes one by one, behind the proxy configurations in the manual. Meanwhile
// players on every protocol call a function that takes coins, waits four seconds and grants a sword.
func TestRestartsBehindProxy(t *testing.T) {
	t.Parallel()
	for _, proxy := range []string{"nginx", "haproxy"} {
		t.Run(proxy, func(t *testing.T) {
			t.Parallel()
			smith := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				time.Sleep(4 * time.Second)
			}))
			t.Cleanup(smith.Close)
			dir := t.TempDir()
			module := fmt.Appendf(nil, swordModule, smith.URL)
			program.Must(t, os.WriteFile(filepath.Join(dir, "main.lua"), module, 0o600))
			c := startCluster(t, "--script-dir", dir, "--script-http-hosts", "127.0.0.1",
				"--script-timeout", "1m", "--database-url", postgres.Start(t).Empty(t),
				"--trusted-proxies", "127.0.0.1", "--api-key", buyersKey)
			caughtUp := func() {
				program.Eventually(t, "a node can fail", func() bool { return c.Replicated(t.Context()) == nil })
			}
			caughtUp()
			b := startBuyers(t, startProxy(t, proxy, c.Addrs()))
			for _, n := range c.Nodes {
				b.awaitPurchases()
				for range 2 * len(c.Nodes) { // enough for the proxy to send one to each node
					b.addDeafSocket()
				}
				began := time.Now()
				program.Must(t, n.Stop(t.Context()))
				t.Logf("node %d stopped in %v", n.Number(), time.Since(began).Round(100*time.Millisecond))
				program.Must(t, n.Rejoin(t.Context()))
				caughtUp()
			}
			b.awaitPurchases()
			b.stopAndCount()
		})
	}
}

// proxyAddrs are the addresses on which a proxy listens.
type proxyAddrs struct{ http, grpc string }

// startProxy runs nginx or HAProxy with the configuration in the manual, on other addresses and without TLS.
func startProxy(t *testing.T, name string, nodes []string) proxyAddrs {
	at := proxyAddrs{program.FreeAddr(t), program.FreeAddr(t)}
	runProxy(t, name, at, strings.NewReplacer(" ssl;", ";", "ssl_", "#").Replace(proxyConfig(t, name, at, nodes)))
	return at
}

// proxyConfig returns the manual's configuration of nginx or HAProxy, with other addresses.
func proxyConfig(t *testing.T, name string, at proxyAddrs, nodes []string) string {
	manual := map[string]string{"nginx": "docs/operate/production.md", "haproxy": "docs/operate/proxy.md"}[name]
	text, err := os.ReadFile(filepath.Join(program.Root(t), manual))
	program.Must(t, err)
	blocks, err := page.Parse(manual, string(text))
	program.Must(t, err)
	config := ""
	for _, b := range blocks {
		if b.Lang == name {
			config = cmp.Or(config, b.Text)
		}
	}
	config = strings.NewReplacer("10.0.0.1:7400", nodes[0], "10.0.0.2:7400", nodes[1], "10.0.0.3:7400", nodes[2],
		":7350", at.http, "7350", at.http, ":7349", at.grpc, "7349", at.grpc).Replace(config)
	if config == "" || strings.Contains(config, "10.0.") {
		t.Fatalf("%s needs a configuration for %s with three nodes; got %q", manual, name, config)
	}
	return config
}

// runProxy runs nginx or HAProxy until the test ends.
func runProxy(t *testing.T, name string, at proxyAddrs, config string) {
	path, err := exec.LookPath(name)
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/" + name)
	}
	needs.Met(t, err)
	dir := t.TempDir()
	file := filepath.Join(dir, "proxy.conf")
	args := []string{"-db", "-f", file}
	if name == "nginx" {
		args = []string{"-p", dir, "-e", "stderr", "-c", file}
		for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
			config += kind + "_temp_path " + kind + ";\n"
		}
		config = "daemon off; master_process off; pid pid; events {} http { access_log off;\n" + config + "}"
	}
	program.Must(t, os.WriteFile(file, []byte(config), 0o600))
	p, err := process.Start(process.Command{Name: path, Args: args})
	program.Must(t, err)
	t.Cleanup(func() {
		if p.Kill(); t.Failed() {
			t.Log(p.Ended())
		}
	})
	program.Eventually(t, name+" listens", func() bool {
		c, err := net.Dial("tcp", at.grpc)
		if err == nil {
			c.Close()
		} else if p.Exited() {
			t.FailNow()
		}
		return err == nil
	})
}
