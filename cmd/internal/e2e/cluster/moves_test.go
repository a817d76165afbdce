package cluster_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

// TestClusterCommandMovesPlayers runs 'throng cluster' without TLS, and then with a certificate for a name only.
func TestClusterCommandMovesPlayers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certificate := newCertificate(t, "localhost")
	file := filepath.Join(t.TempDir(), "throng.yaml")
	text := fmt.Sprintf("tls_cert_file: %q\ntls_key_file: %q\n", certificate.file, certificate.keyFile)
	program.Must(t, os.WriteFile(file, []byte(text), 0o600))
	t.Run("plain", func(t *testing.T) {
		c := startLocalCluster(t, dir, freePortRange(t, 3), "--no-database")
		followMatch(t, c.addrs, nil)
	})
	t.Run("TLS", func(t *testing.T) {
		c := startLocalCluster(t, dir, freePortRange(t, 3), "--no-database", "--config", file)
		var addrs []string
		for _, addr := range c.addrs {
			addrs = append(addrs, strings.Replace(addr, "127.0.0.1", "localhost", 1))
		}
		followMatch(t, addrs, certificate.trust)
	})
}

// TestMovesThroughProxy moves players to each node, with the manual's proxies and its public_url. It then stops a node,
// whose path must not lead to another.
func TestMovesThroughProxy(t *testing.T) {
	t.Parallel()
	for _, proxy := range []string{"nginx", "haproxy"} {
		t.Run(proxy, func(t *testing.T) {
			at := proxyAddrs{program.FreeAddr(t), program.FreeAddr(t)}
			c := program.NewCluster(t, program.Options{
				Flags: []string{"--shards", "3", "--trusted-proxies", "127.0.0.1", "--api-key", buyersKey}})
			firstURL := inManual(t, "production.md", `(?m)^public_url: (\S+)`)
			for _, n := range c.Nodes {
				own := strings.NewReplacer("game.example:7350", at.http, "node-1", fmt.Sprint("node-", n.Number()))
				n.Place.PublicURL = own.Replace(firstURL)
			}
			program.Must(t, c.Start(t.Context()))
			program.Must(t, c.AwaitBalanced(t.Context(), 3))
			certificate := newCertificate(t, "127.0.0.1")
			runProxy(t, proxy, at, certificate.addTo(t, proxyConfig(t, proxy, at, c.Addrs()), at))

			var addrs []string
			for _, addr := range c.Addrs() {
				addrs = append(addrs, certificate.terminate(t, addr))
			}
			for _, n := range c.Nodes {
				program.Eventually(t, "players move to "+n.Place.PublicURL, func() bool {
					if program.Scrape(t, n.Place.HTTP).Values["throng_session_moves_total"] > 0 {
						return true
					}
					followMatch(t, addrs, certificate.trust)
					return false
				})
			}
			checkNodePaths(t, c, "https://"+at.http, certificate.trust)
		})
	}
}

// checkNodePaths runs the manual's check of the URLs, and looks for the admin port's pages.
func checkNodePaths(t *testing.T, c *process.Cluster, proxy string, trust *tls.Config) {
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}
	status := func(path string) int {
		r, err := web.Get(proxy + path)
		program.Must(t, err)
		r.Body.Close()
		return r.StatusCode
	}
	for _, path := range []string{"/node-2", "/node-2/metrics", "/node-2/admin/cluster", "/node-2/console/"} {
		if got := status(path); got != http.StatusNotFound {
			t.Errorf("%s: status %d, want 404", path, got)
		}
	}
	c.Nodes[1].Kill()
	for range c.Nodes { // a balancer would try each node
		if got := status("/node-2"); got != http.StatusBadGateway && got != http.StatusServiceUnavailable {
			t.Errorf("the path of a stopped node: status %d, want 502 or 503", got)
		}
	}
	if got := status("/node-1"); got != http.StatusNotFound {
		t.Errorf("the path of a running node: status %d, want 404", got)
	}
}

// followMatch puts one player from each address into a new match. It waits until all but one have moved, and checks
// that they still get match data.
func followMatch(t *testing.T, addrs []string, trust *tls.Config) {
	ctx, cancel := context.WithTimeout(t.Context(), program.Patience)
	defer cancel()
	var players []*client.Client
	var matches []*client.Match
	var id grid.ID
	for i, addr := range addrs {
		p, err := program.Dial(ctx, addr, client.Options{TLS: trust,
			Credential: client.Custom(fmt.Sprintf("follower-%d-%d", i, time.Now().UnixNano()))})
		program.Must(t, err)
		defer p.Close()
		var m *client.Match
		if i == 0 {
			m, err = p.CreateMatch(ctx)
		} else {
			m, err = p.JoinMatch(ctx, id)
		}
		program.Must(t, err)
		id = m.ID()
		players = append(players, p)
		matches = append(matches, m)
	}
	program.Eventually(t, "the players follow their match", func() bool {
		moves := 0
		for _, p := range players {
			moves += int(p.Stats().Moves)
		}
		return moves >= len(players)-1
	})
	program.Must(t, matches[0].Send(ctx, 1, []byte("moved")))
	for _, m := range matches[1:] {
		for {
			e, err := m.Next(ctx)
			program.Must(t, err)
			if e.Kind == client.DataReceived {
				break
			}
		}
	}
}

// inManual returns the first group of a pattern in a page of docs/operate.
func inManual(t *testing.T, page, pattern string) string {
	text, err := os.ReadFile(filepath.Join(program.Root(t), "docs/operate", page))
	program.Must(t, err)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		t.Fatalf("%s has no %s", page, pattern)
	}
	return string(found[1])
}

// certificate is a self-signed certificate from 'throng keys'.
type certificate struct {
	file, keyFile string
	bothFile      string // the certificate and its key, for HAProxy
	trust         *tls.Config
}

func newCertificate(t *testing.T, host string) certificate {
	dir := t.TempDir()
	program.Run(t, "keys", "--tls", host, dir)
	c := certificate{file: dir + "/tls.pem", keyFile: dir + "/tls.key", bothFile: dir + "/both.pem",
		trust: &tls.Config{RootCAs: x509.NewCertPool()}}
	public, err := os.ReadFile(c.file)
	program.Must(t, err)
	private, err := os.ReadFile(c.keyFile)
	program.Must(t, err)
	c.trust.RootCAs.AppendCertsFromPEM(public)
	program.Must(t, os.WriteFile(c.bothFile, append(public, private...), 0o600))
	return c
}

// addTo makes a proxy's configuration use the certificate, as the manual describes.
func (c certificate) addTo(t *testing.T, config string, at proxyAddrs) string {
	options := inManual(t, "proxy.md", "`bind :7350( ssl .*?)`")
	config = strings.Replace(config, "bind "+at.http, "bind "+at.http+options, 1)
	return strings.NewReplacer("/etc/nginx/game.pem", c.file, "/etc/nginx/game.key", c.keyFile,
		"/etc/haproxy/game.pem", c.bothFile).Replace(config)
}

// terminate returns the address of a TLS tunnel to a node. The Go SDK's first connection is not a WebSocket, so it
// cannot pass an HTTP proxy.
func (c certificate) terminate(t *testing.T, node string) string {
	pair, err := tls.LoadX509KeyPair(c.file, c.keyFile)
	program.Must(t, err)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	program.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	forward := func(from, to net.Conn) {
		_, _ = io.Copy(to, from) // the client notices a failure
		to.Close()
	}
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", node)
			if err != nil {
				from.Close()
				continue
			}
			go forward(from, to)
			go forward(to, from)
		}
	}()
	return listener.Addr().String()
}
