package cluster_test

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/network"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// firstNode is a one-node cluster that invalid nodes try to join.
type firstNode struct {
	at     process.Place
	dir    string
	secret string // the cluster secret file
	log    string // path of the node's log file
}

func newFirstNode(t *testing.T, args ...string) *firstNode {
	t.Helper()
	d := &firstNode{at: program.FreePlace(t), dir: t.TempDir(), log: filepath.Join(t.TempDir(), "log")}
	d.secret = filepath.Join(d.dir, "cluster.secret")
	log, err := os.Create(d.log)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	program.StartTo(t, log, d.dir, append([]string{
		"--http-addr", d.at.HTTP, "--peer-addr", d.at.Peer, "--bootstrap"}, args...)...)
	return d
}

// mentions returns the log lines that contain the given text.
func mentions(log, what string) (found []string) {
	for line := range strings.SplitSeq(log, "\n") {
		if strings.Contains(line, what) {
			found = append(found, line)
		}
	}
	return found
}

// said waits until exactly one line of the first node's log contains the given text.
func (d *firstNode) said(t *testing.T, what string) {
	t.Helper()
	program.Await(t, "the first node logs "+what, func() error {
		log, err := os.ReadFile(d.log)
		program.Must(t, err)
		switch n := len(mentions(string(log), what)); {
		case n == 0:
			return fmt.Errorf("its log is:\n%s", log)
		case n > 1:
			t.Fatalf("the node of the cluster says %q %d times:\n%s", what, n, log)
		}
		return nil
	})
}

// startRejected starts a node that the cluster must reject, checks its exit code and returns its log. Pass code 0 for a
// node that keeps retrying instead of exiting. Such a node is killed shortly after it logs the expected text.
func (d *firstNode) startRejected(t *testing.T, dir, says string, code int, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "log")
	log, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	ctx, stop := context.WithTimeout(t.Context(), program.Patience)
	defer stop()
	read := func() string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	if code == 0 {
		go func() {
			defer stop()
			process.Await(ctx, program.Patience, func() bool { return len(mentions(read(), says)) > 0 })
			time.Sleep(2 * time.Second)
		}()
	}
	cmd := exec.CommandContext(ctx, "throng", program.ServeArgs(dir, append([]string{
		"--peer-addr", program.FreeAddr(t)}, args...)...)...)
	cmd.Stderr = log
	var exit *exec.ExitError
	if err := cmd.Run(); !errors.As(err, &exit) || code != 0 && exit.ExitCode() != code ||
		code == 0 && exit.Exited() {
		t.Errorf("serve %q: %v, want exit code %d\n%s", args, err, code, read())
	}
	return read()
}

// TestRefusedJoiners checks that when a node may not join, both it and the cluster log the reason once. The rejected
// node must exit if retrying cannot help.
func TestRefusedJoiners(t *testing.T) {
	d := newFirstNode(t)
	other := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(other, []byte(strings.Repeat("ab", 32)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	alone := t.TempDir()
	t.Run("alone", func(t *testing.T) { program.Serve(t, alone) })
	own := []string{"--cluster-secret-file", d.secret}
	remote := t.TempDir()
	t.Run("elsewhere", func(t *testing.T) {
		program.Serve(t, remote, append([]string{"--peer-addr", "127.0.0.1:0", "--bootstrap"}, own...)...)
	})
	founder := t.TempDir()
	if err := os.CopyFS(founder, os.DirFS(remote)); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		dir   string
		args  []string
		code  int    // the expected exit code, or 0 if the node keeps retrying
		says  string // text expected in the joining node's log
		there string // optional text expected in the first node's log
	}{
		"no secret": {code: exit.Failed, args: []string{"--join", d.at.Peer}, says: "copy cluster.secret"},
		"another secret": {code: exit.Failed, args: []string{"--join", d.at.Peer, "--cluster-secret-file", other},
			says: "the cluster secrets differ", there: "the cluster secrets differ"},
		"records": {dir: alone, code: exit.Failed, args: append([]string{"--join", d.at.Peer}, own...),
			says: "start with an empty --data-dir"},
		"another cluster": {dir: remote, code: exit.Failed, args: append([]string{"--join", d.at.Peer}, own...),
			says: "belongs to cluster", there: "belongs to cluster"},
		"a founder told nothing": {dir: founder, code: exit.Usage, args: []string{"--peer-addr", ":0"},
			says: "connect to: set --advertise-peer-addr"},
		"other shards": {code: exit.Failed, args: append([]string{"--join", d.at.Peer, "--shards", "999"}, own...),
			says: "not 999: leave --shards out"},
		"other replicas": {code: exit.Failed, args: append([]string{"--join", d.at.Peer, "--replicas", "9"}, own...),
			says: "not 9: leave --replicas out"},
		"HTTP": {args: append([]string{"--join", d.at.HTTP}, own...),
			says: "use the peer_addr of a node"},
		"nobody": {args: append([]string{"--join", "127.0.0.1:1"}, own...),
			says: "nothing is listening at the address"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.dir == "" {
				test.dir = t.TempDir()
			}
			log := d.startRejected(t, test.dir, test.says, test.code, test.args...)
			if n := len(mentions(log, test.says)); n < 1 || n > 2 || len(mentions(log, "joined the cluster")) > 0 {
				t.Errorf("it says %q %d times:\n%s", test.says, n, log)
			}
			if test.there != "" {
				d.said(t, test.there)
			}
		})
	}
}

// lateClock runs three seconds behind.
type lateClock struct{ clock.Clock }

func (c lateClock) Micros() int64 { return c.Clock.Micros() - (3 * time.Second).Microseconds() }

// TestRefusedClock checks that a peer with a skewed clock is rejected. A process cannot be given a wrong clock, so the
// test runs only a node's peer transport.
func TestRefusedClock(t *testing.T) {
	d := newFirstNode(t)
	text, err := os.ReadFile(d.secret)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	m, err := mesh.Open(mesh.Options{Network: network.TCP{}, Random: func(b []byte) { rand.Read(b) },
		Clock: lateClock{clock.Real()}, Logger: slog.New(slog.DiscardHandler),
		LevelMin: 1, LevelMax: shard.Level(), Secret: secret})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	refused := make(chan error)
	m.Ask(d.at.Peer, peer.Members, nil, func(_ []byte, err error) { refused <- err })
	var r *peer.Refusal
	if err := <-refused; !errors.As(err, &r) || r.Reason != peer.BadClock || r.Final() {
		t.Errorf("refused with %v", err)
	}
	d.said(t, "synchronize them with NTP or chrony")
}

// TestOldCopyCatchesUp starts a node from a copy of its data directory that is older than its last run. Beside the
// original, the copy must stay rejected, however often it is started. The nodes authenticate with certificates only.
func TestOldCopyCatchesUp(t *testing.T) {
	t.Parallel()
	certificates := program.PeerCertificate(t)
	d := newFirstNode(t, certificates...)
	dir, old, twin := t.TempDir(), t.TempDir(), t.TempDir()
	flags := func() []string {
		return append([]string{"--join", d.at.Peer, "--peer-addr", program.FreeAddr(t)}, certificates...)
	}
	args := flags()
	t.Run("joins", func(t *testing.T) { program.Serve(t, dir, args...) })
	program.Must(t, os.CopyFS(old, os.DirFS(dir)), os.CopyFS(twin, os.DirFS(dir)))
	t.Run("comes back", func(t *testing.T) { program.Serve(t, dir, args...) })
	program.Serve(t, old, args...)
	for range 2 {
		log := d.startRejected(t, twin, "", exit.Failed, flags()...)
		if len(mentions(log, "two processes")) == 0 {
			t.Errorf("the copy says:\n%s", log)
		}
	}
}

// TestChangeToOwnCertificates takes a node through the steps in docs/operate/secrets.md, beside one that is halfway.
func TestChangeToOwnCertificates(t *testing.T) {
	t.Parallel()
	flags := program.PeerCertificate(t)
	own := []string{flags[0], flags[1], flags[4], flags[5]} // without the CA file
	first := newFirstNode(t, own...)
	dir := t.TempDir()
	args := []string{"--join", first.at.Peer, "--peer-addr", program.FreeAddr(t), "--cluster-secret-file", first.secret}
	for i, step := range [][]string{nil, own, flags} {
		t.Run(fmt.Sprint("step ", i), func(t *testing.T) { program.Serve(t, dir, append(step, args...)...) })
	}
}
