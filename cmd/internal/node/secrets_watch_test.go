package node

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

type keyPair struct {
	cert, key string
	expires   float64
}

// newKeyPair returns a self-signed certificate. Its validity is given in days from now.
func newKeyPair(t *testing.T, from, to int) keyPair {
	public, private, err := ed25519.GenerateKey(nil)
	program.Must(t, err)
	c := &x509.Certificate{SerialNumber: big.NewInt(1), IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().AddDate(0, 0, from), NotAfter: time.Now().AddDate(0, 0, to),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, certErr := x509.CreateCertificate(nil, c, c, public, private)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	program.Must(t, certErr, err)
	return keyPair{string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})), float64(c.NotAfter.Unix())}
}

// mount replaces the files in dir as Kubernetes updates a Secret: it swaps a link to the directory that holds them.
func mount(t *testing.T, dir string, files map[string]string) {
	version, data := t.TempDir(), filepath.Join(dir, "..data")
	for name, text := range files {
		writeSocialFile(t, version, name, text)
		_ = os.Symlink(filepath.Join("..data", name), filepath.Join(dir, name)) // exists after the first call
	}
	program.Must(t, os.Symlink(version, data+"_tmp"), os.Rename(data+"_tmp", data))
}

func poll(n *Node, times int) {
	for range times {
		n.PollFiles()
	}
}

func expectMetric(t *testing.T, n *Node, when, name string, want float64) {
	t.Helper()
	if got, is := program.Scrape(t, n.HTTPAddr()).Values[name]; !is || got != want {
		t.Errorf("%s: %s is %v, want %v", when, name, got, want)
	}
}

func TestCertificatesReload(t *testing.T) {
	c, dir := testConfig(t), t.TempDir()
	old, next := newKeyPair(t, -1, 30), newKeyPair(t, -1, 60)
	expired, early := newKeyPair(t, -2, -1), newKeyPair(t, 1, 90)
	authorities := old.cert + next.cert + early.cert
	mount(t, dir, map[string]string{"cert": old.cert, "key": old.key, "ca": authorities})
	c.Clients.TLSCertFile, c.Clients.TLSKeyFile = filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	c.Cluster.TLSCertFile, c.Cluster.TLSKeyFile = c.Clients.TLSCertFile, c.Clients.TLSKeyFile
	c.Cluster.TLSCAFile, c.Cluster.Bootstrap = filepath.Join(dir, "ca"), true
	n := startNode(t, c)
	const expiry = `throng_certificate_expiry_timestamp_seconds{key="%s"}`
	expect := func(when string, served keyPair, stale float64) {
		t.Helper()
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(served.cert))
		conn, err := tls.Dial("tcp", n.ClientAddr(), &tls.Config{RootCAs: roots})
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		conn.Close()
		expectMetric(t, n, when, fmt.Sprintf(expiry, "tls_cert_file"), served.expires)
		expectMetric(t, n, when, fmt.Sprintf(expiry, "peer_tls_cert_file"), served.expires)
		expectMetric(t, n, when, "throng_secrets_stale", stale)
		expectMetric(t, n, when, `throng_node_problem{check="next_start"}`, stale)
	}
	expect("at the start", old, 0)
	for name, p := range map[string]keyPair{
		"the old key":          {cert: next.cert, key: old.key},
		"half a key":           {cert: next.cert, key: next.key[:60]},
		"an empty certificate": {key: next.key},
		"half a chain":         {cert: next.cert + old.cert[:100], key: next.key},
		"the start of a block": {cert: next.cert + "---", key: next.key},
		"expired":              expired,
		"not valid yet":        early,
	} {
		mount(t, dir, map[string]string{"cert": p.cert, "key": p.key, "ca": authorities})
		poll(n, 2)
		expect(name, old, 1)
	}
	mount(t, dir, map[string]string{"cert": old.cert, "key": old.key, "ca": next.cert})
	poll(n, 2)
	expect("another CA", old, 1)
	expectMetric(t, n, "another CA", fmt.Sprintf(expiry, "peer_tls_ca_file"), old.expires)

	mount(t, dir, map[string]string{"cert": next.cert, "key": next.key, "ca": next.cert})
	poll(n, 1)
	expect("while the files may still be changing", old, 1)
	poll(n, 1)
	expect("renewed", next, 0)
	expectMetric(t, n, "renewed", fmt.Sprintf(expiry, "peer_tls_ca_file"), next.expires)

	n.secrets.stale.Store(true) // as after an error that does not show in the files
	poll(n, retryPolls)
	expect("retried", next, 0)
}

// Open connections outlive a certificate, so nothing else would show that the node cannot come back.
func TestExpiredPeerCertificateIsAProblem(t *testing.T) {
	c, dir, expired := testConfig(t), t.TempDir(), newKeyPair(t, -2, -1)
	mount(t, dir, map[string]string{"cert": expired.cert, "key": expired.key})
	c.Cluster.TLSCertFile, c.Cluster.TLSKeyFile = filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	c.Cluster.TLSCAFile, c.Cluster.Bootstrap = c.Cluster.TLSCertFile, true
	n := startNode(t, c)
	poll(n, 1)
	expectMetric(t, n, "expired", `throng_node_problem{check="next_start"}`, 1)
}

func TestEachCheckHasAnAlert(t *testing.T) {
	alerts, err := os.ReadFile(filepath.Join(program.Root(t), "docs/deploy/grafana/alerts.yaml"))
	program.Must(t, err)
	for _, check := range alertedChecks {
		if !strings.Contains(string(alerts), fmt.Sprintf("check=%q", check)) {
			t.Errorf("the check %s has no alert", check)
		}
	}
}

func TestExpiryWarning(t *testing.T) {
	for days, want := range map[[2]int]bool{{-70, 20}: false, {-80, 10}: true, {-4, 2}: false, {-5, 1}: true,
		{-2, -1}: true} {
		var log strings.Builder
		n := &Node{log: slog.New(slog.NewTextHandler(&log, nil))}
		for _, p := range []keyPair{newKeyPair(t, -1, 900), newKeyPair(t, days[0], days[1])} {
			block, _ := pem.Decode([]byte(p.cert))
			n.secrets.peerCAs = append(n.secrets.peerCAs, string(block.Bytes))
		}
		if n.noteExpiry(); strings.Contains(log.String(), "key=peer_tls_ca_file") != want {
			t.Errorf("valid on days %v: logged %q", days, log.String())
		}
	}
}

// TestProviderKeyReloads also checks that clients are told apart by their address for throng_social_rejecting.
func TestProviderKeyReloads(t *testing.T) {
	c := socialConfig(t, mock.New(t))
	c.Clients.APIKey = "key-of-the-game"
	for _, k := range c.Keys() {
		if k.Name == "trusted_proxies" {
			_, err := k.SetNearest([]string{"127.0.0.1"})
			program.Must(t, err)
		}
	}
	// The two keys have the same size, and the file keeps its modification time.
	write := func(key string) {
		program.Must(t, os.WriteFile(c.Social.SteamKeyFile, []byte(key), 0o600),
			os.Chtimes(c.Social.SteamKeyFile, time.Time{}, time.Unix(1e9, 0)))
	}
	write(strings.ToUpper(mock.Secret))
	n := startNode(t, c)
	const rejecting = `throng_social_rejecting{provider="steam"}`
	login := func(client int) (status int) {
		r, _ := http.NewRequest("POST", "http://"+n.ClientAddr()+"/v2/account/authenticate/steam",
			strings.NewReader(`{"token":"480:ann"}`))
		r.SetBasicAuth(c.Clients.APIKey, "")
		r.Header.Set("X-Forwarded-For", fmt.Sprint("192.0.2.", client))
		r.Close = true
		reply, err := http.DefaultClient.Do(r)
		program.Must(t, err)
		reply.Body.Close()
		return reply.StatusCode
	}
	for i, client := range []int{1, 1, 1, 1, 1, 1, 2, 3, 4, 5} {
		expectMetric(t, n, fmt.Sprint("before login ", i), rejecting, 0)
		login(client)
	}
	expectMetric(t, n, "with the wrong key", rejecting, 1)
	write(mock.Secret)
	poll(n, 2)
	if status := login(1); status != http.StatusOK {
		t.Errorf("got status %d with the right key", status)
	}
	expectMetric(t, n, "with the right key", rejecting, 0)
}

func TestGeneratedKeysReloadOnlyWhenChanged(t *testing.T) {
	n := startNode(t, testConfig(t))
	before := n.secrets.published.Load()
	if poll(n, retryPolls); n.secrets.published.Load() != before {
		t.Error("unchanged files were reloaded")
	}
	key := secret.Generate()
	program.Must(t, os.WriteFile(serverKeyFile(n.config), []byte(key), 0o600))
	if poll(n, 2); n.secrets.serverKeys != strings.TrimSpace(key) {
		t.Error("the server key was not reloaded")
	}
}

func TestWatchedFiles(t *testing.T) {
	c, dir := config.Default(), t.TempDir()
	c.Node.DataDir = dir
	c.Events.File = writeSocialFile(t, dir, "events", "")
	c.Purchases.GoogleCredentialsFile = writeSocialFile(t, dir, "google", "")
	c.Node.DatabaseURL = "postgres://db/game?sslmode=verify-full&sslrootcert=" + writeSocialFile(t, dir, "ca", "")
	sums, pipe := sumFiles(c)
	for name, want := range map[string]bool{"events": false, "google": true, "ca": true} {
		if _, got := sums[filepath.Join(dir, name)]; got != want || pipe {
			t.Errorf("%s: watched is %v, pipe is %v", name, got, pipe)
		}
	}
	r, w, err := os.Pipe()
	program.Must(t, err)
	defer r.Close()
	defer w.Close()
	c.Node.ServerKeyFile = fmt.Sprint("/dev/fd/", r.Fd())
	if _, pipe := sumFiles(c); !pipe {
		t.Error("a pipe was taken for a file")
	}
}
