package upgrade_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
)

// A tap records the traffic between nodes.
type tap struct {
	mu      sync.Mutex
	streams []*bytes.Buffer // one for each direction of each connection
}

// place returns addresses for a node that other nodes reach through the tap.
func (w *tap) place(t *testing.T) process.Place {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	program.Must(t, err)
	t.Cleanup(func() { l.Close() })
	at := program.FreePlace(t)
	at.Advertise = l.Addr().String()
	go func() {
		for {
			from, err := l.Accept()
			if err != nil {
				return
			}
			go w.relay(from, at.Peer)
		}
	}()
	return at
}

func (w *tap) relay(from net.Conn, address string) {
	defer from.Close()
	to, err := net.Dial("tcp", address)
	if err != nil {
		_, _ = io.CopyN(w.recorder(), from, 8) // and then close, as an old node does when it receives TLS
		return
	}
	go func() {
		defer to.Close()
		_, _ = io.Copy(to, io.TeeReader(from, w.recorder()))
	}()
	_, _ = io.Copy(from, io.TeeReader(to, w.recorder()))
}

func (w *tap) recorder() io.Writer {
	w.mu.Lock()
	defer w.mu.Unlock()
	stream := new(bytes.Buffer)
	w.streams = append(w.streams, stream)
	return writerFunc(func(b []byte) {
		w.mu.Lock()
		defer w.mu.Unlock()
		stream.Write(b)
	})
}

// since returns the number of streams after the first few, and whether any of them contains a text.
func (w *tap) since(first int, text string) (streams int, found bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	contains := func(s *bytes.Buffer) bool { return bytes.Contains(s.Bytes(), []byte(text)) }
	return len(w.streams) - first, slices.ContainsFunc(w.streams[first:], contains)
}

// seesLogins logs a player in on every node, and reports whether the player's id could be read.
func (w *tap) seesLogins(t *testing.T, c *process.Cluster) bool {
	t.Helper()
	id := rand.Text()
	for _, n := range c.Nodes {
		program.Login(t, n.Addr, id)
	}
	_, found := w.since(0, id)
	return found
}

// startMixed starts a cluster of the last release, which a node of this version joins.
func startMixed(t *testing.T, old string, flags ...string) (*process.Cluster, *tap) {
	w := new(tap)
	c := program.NewCluster(t, program.Options{Binary: old, Flags: flags,
		Places: []process.Place{w.place(t), w.place(t), w.place(t)}})
	c.Nodes[1].Use(program.Path(t))
	program.Must(t, c.Start(t.Context()))
	return c, w
}

func restartWith(t *testing.T, throng string, nodes ...*process.Node) {
	t.Helper()
	for _, n := range nodes {
		program.Must(t, n.Stop(t.Context()))
		n.Use(throng)
		program.Must(t, n.Rejoin(t.Context()))
	}
}

// TestUpgradeFromPlainText taps a cluster without certificates while it is upgraded.
func TestUpgradeFromPlainText(t *testing.T) {
	t.Parallel()
	old, next := lastRelease(t), program.Path(t)
	c, w := startMixed(t, old)
	if !w.seesLogins(t, c) {
		t.Fatal("the tap cannot read the last release's traffic")
	}
	restartWith(t, next, c.Nodes[0], c.Nodes[2])
	if w.seesLogins(t, c) {
		t.Error("upgraded nodes send logins in plain text")
	}
	restartWith(t, old, c.Nodes[1])
	w.seesLogins(t, c)
	restartWith(t, next, c.Nodes[1])
	_, err := c.Nodes[0].Admin(t.Context(), "finalise")
	program.Must(t, err)
	if w.seesLogins(t, c) {
		t.Error("nodes send logins in plain text after the upgrade")
	}

	(&upgrade{T: t, cluster: c}).refuses(old)
	late, err := c.Add(program.FreePlace(t))
	program.Must(t, err)
	if err := late.Start(t.Context()); !strings.Contains(fmt.Sprint(err), "run the version") {
		t.Errorf("an old node that joins after the upgrade: %v", err)
	}

	// A node that starts alone cannot learn the feature level from the others.
	program.Must(t, c.Nodes[0].Stop(t.Context()))
	c.Kill()
	before, _ := w.since(0, "")
	ctx, stop := context.WithCancel(t.Context())
	var starting sync.WaitGroup
	defer starting.Wait()
	defer stop()
	starting.Go(func() { _ = c.Nodes[0].Start(ctx) })
	program.Eventually(t, "the node has dialled several times", func() bool {
		dials, _ := w.since(before, "")
		return dials >= 8
	})
	if _, found := w.since(before, "ThPr"); found {
		t.Error("a restarted node tries plain text when TLS is cut off")
	}
}

// TestUpgradeWithCertificates checks that both releases accept each other's certificates.
func TestUpgradeWithCertificates(t *testing.T) {
	t.Parallel()
	c, w := startMixed(t, lastRelease(t), program.PeerCertificate(t)...)
	restartWith(t, program.Path(t), c.Nodes[0])
	sawLogins := w.seesLogins(t, c)
	if _, sawHello := w.since(0, "ThPr\x01"); sawLogins || sawHello {
		t.Error("nodes with certificates send plain text")
	}
}
