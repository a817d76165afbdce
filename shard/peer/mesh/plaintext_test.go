package mesh

import (
	"bufio"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/shard/peer"
)

// optionsAt returns the options for a node of this release in a cluster at the given feature level.
func optionsAt(n *memory, number uint32, level uint64) Options {
	o := memoryOptions(n, number)
	o.LevelMin, o.LevelMax = EncryptedLevel-1, EncryptedLevel
	o.Level = func() uint64 { return level }
	return o
}

// withoutTLS returns a connection's bytes, or nil if they begin with TLS.
func withoutTLS(c net.Conn) net.Conn {
	s := &socket{Conn: c, in: bufio.NewReaderSize(c, readBytes)}
	if first, err := s.in.Peek(1); err != nil || first[0] == tlsByte {
		return nil
	}
	return s
}

// TestDowngrade has a relay cut off every TLS handshake between two new nodes, and optionally make each look old to the
// other. They must not connect, and once the upgrade is finalised must not even try without TLS.
func TestDowngrade(t *testing.T) {
	for _, level := range []uint64{0, EncryptedLevel - 1, EncryptedLevel} {
		for _, version := range []uint8{0, 1} {
			bubble(t, func(t *testing.T, n *memory) {
				wire := &tap{Network: n}
				o := optionsAt(n, 1, level)
				o.Network = wire
				a, eventsA := start(t, o)
				b, eventsB := start(t, optionsAt(n, 2, level))
				serveAt(t, n, "relay:1", func(c net.Conn) {
					if from := withoutTLS(c); from != nil {
						to, _ := n.Dial(t.Context(), b.Address())
						defer to.Close()
						pass(from, to, version)
					}
				})
				b.SetNodes([]peer.Node{{Number: 1}})
				a.SetNodes([]peer.Node{{Number: 2, Address: "relay:1"}})
				got := ask(a, "relay:1", peer.Members, "a password")
				time.Sleep(time.Minute)
				events := append(eventsA.take(), eventsB.take()...)
				if got.err == nil || len(events) > 0 || wire.saw("a password") {
					t.Errorf("level %d, version %d: %+v, and the events %v", level, version, got, events)
				}
				if tried := wire.saw(magic); tried != (level < EncryptedLevel) {
					t.Errorf("level %d: a hello was sent in plain text: %v", level, tried)
				}
			})
		}
	}
}

// oldNode is the handshake of node 2, which runs the release of a feature level.
type oldNode struct {
	peer   *Mesh
	level  uint64
	secret []byte
}

// dial returns the new node's verdict.
func (o oldNode) dial(t *testing.T, c net.Conn) verdict {
	hellos := [2][]byte{o.peer.newHelloBytes(1, o.level)}
	c.Write(hellos[0])
	_, hellos[1], _ = readHello(c)
	c.Write(verdictOf(nil, o.peer.o.Clock.Micros()).encode(o.secret, dialler, hellos, true))
	v, proven, err := readVerdict(c, accepter, hellos, o.secret)
	if err != nil || proven == (v.reason == peer.BadSecret) {
		t.Errorf("the verdict %+v is proven: %v, %v", v, proven, err)
	}
	return v
}

func (o oldNode) accept(c net.Conn) {
	if c = withoutTLS(c); c == nil {
		return
	}
	hellos := [2][]byte{1: o.peer.newHelloBytes(1, o.level)}
	_, hellos[0], _ = readHello(c)
	c.Write(hellos[1])
	readVerdict(c, dialler, hellos)
	c.Write(verdictOf(nil, o.peer.o.Clock.Micros()).encode(o.secret, accepter, hellos, true))
	io.Copy(io.Discard, c)
}

// TestOldNodes checks which nodes may connect in plain text, in both directions.
func TestOldNodes(t *testing.T) {
	const last = EncryptedLevel - 1
	right, wrong := options(1).Secret, []byte("somebody else's secret")
	for name, test := range map[string]struct {
		cluster, old     uint64 // the levels of the cluster and of the old node's release
		secret           []byte
		accepted, dialed peer.Reason
	}{
		"rolling upgrade":   {last, last, right, 0, 0},
		"level not known":   {0, last, right, 0, 0},
		"wrong secret":      {last, last, wrong, peer.BadSecret, peer.BadSecret},
		"finalised":         {EncryptedLevel, last, right, peer.BadLevel, peer.NoNode},
		"migration":         {last - 1, last - 1, right, peer.BadLevel, peer.BadLevel},
		"not a real 0.7.0":  {last, EncryptedLevel, right, peer.BadLevel, peer.BadLevel},
		"after a migration": {EncryptedLevel, last - 1, right, peer.BadLevel, peer.NoNode},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memory) {
				m, _ := start(t, optionsAt(n, 1, test.cluster))
				old := oldNode{m, test.old, test.secret}
				serveAt(t, n, "old:1", old.accept)
				m.SetNodes([]peer.Node{{Number: 2, Address: "old:1"}})
				time.Sleep(time.Second)
				var got peer.Reason
				if r := m.Refusal(2); r != nil {
					got = r.Reason
				}
				if isUp := m.Stats().Peers[0].State == peer.Up; got != test.dialed || isUp != (got == 0) {
					t.Errorf("dialling it: %+v, want reason %d", m.Stats().Peers[0], test.dialed)
				}

				m.SetNodes(nil)
				m.SetNodes([]peer.Node{{Number: 2}})
				c, _ := n.Dial(t.Context(), m.Address())
				defer c.Close()
				if got := old.dial(t, c); got.reason != test.accepted {
					t.Errorf("accepting it: %+v, want reason %d", got, test.accepted)
				}
			})
		})
	}
}

func TestFinalisingEndsPlainText(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		var level atomic.Uint64
		level.Store(EncryptedLevel - 1)
		o := optionsAt(n, 1, 0)
		o.Level = level.Load
		m, events := start(t, o)
		serveAt(t, n, "old:1", oldNode{m, EncryptedLevel - 1, o.Secret}.accept)
		m.SetNodes([]peer.Node{{Number: 2, Address: "old:1"}})
		events.want(t, 2, 1, peer.Up)
		level.Store(EncryptedLevel)
		time.Sleep(keepaliveEvery)
		synctest.Wait()
		if got := events.take(); len(got) != 1 || got[0].State != peer.Down {
			t.Errorf("the events are %v", got)
		}
	})
}

// TestCertificatesRuleOutPlainText checks that an old node with the secret gets no further than before.
func TestCertificatesRuleOutPlainText(t *testing.T) {
	ours := certificates(t)
	bubble(t, func(t *testing.T, n *memory) {
		wire := &tap{Network: n}
		o := optionsAt(n, 1, EncryptedLevel-1)
		o.Network, o.Certificates = wire, ours
		m, events := start(t, o)
		serveAt(t, n, "old:1", oldNode{m, EncryptedLevel - 1, o.Secret}.accept)
		m.SetNodes([]peer.Node{{Number: 2, Address: "old:1"}})
		c, _ := n.Dial(t.Context(), m.Address())
		defer c.Close()
		c.Write(m.newHelloBytes(1, EncryptedLevel-1))
		answer, _ := io.ReadAll(c)
		time.Sleep(time.Minute)
		if got := events.take(); len(answer) > 0 || len(got) > 0 || wire.saw(magic) {
			t.Errorf("the answer is %q, and the events are %v", answer, got)
		}
	})
}
