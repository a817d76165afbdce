package mesh

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/shard/peer"
)

// A tap is a Network that records what crosses the connections that it dials.
type tap struct {
	Network
	mu     sync.Mutex
	seen   []byte
	writes [][]byte
}

func (t *tap) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := t.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return tappedConn{c, t}, nil
}

func (t *tap) saw(text string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Contains(t.seen, []byte(text))
}

// takeWrites returns and clears the diallers' writes.
func (t *tap) takeWrites() [][]byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	writes := t.writes
	t.writes = nil
	return writes
}

type tappedConn struct {
	net.Conn
	tap *tap
}

func (c tappedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.tap.mu.Lock()
	defer c.tap.mu.Unlock()
	c.tap.seen = append(c.tap.seen, b[:n]...)
	return n, err
}

func (c tappedConn) Write(b []byte) (int, error) {
	c.tap.mu.Lock()
	c.tap.seen = append(c.tap.seen, b...)
	c.tap.writes = append(c.tap.writes, bytes.Clone(b))
	c.tap.mu.Unlock()
	return c.Conn.Write(b)
}

// serveAt handles each connection to an address of the in-memory network, and then closes it.
func serveAt(t *testing.T, n *memory, address string, handle func(net.Conn)) {
	l, err := n.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
}

// reasonOf returns why a connection was refused, or 0 if err is not a refusal.
func reasonOf(err error) peer.Reason {
	if r, ok := errors.AsType[*peer.Refusal](err); ok {
		return r.Reason
	}
	return 0
}

// TestNothingIsReadable taps every kind of connection, before and after an upgrade is finalised.
func TestNothingIsReadable(t *testing.T) {
	const password = "the password of a player"
	for _, level := range []uint64{EncryptedLevel - 1, EncryptedLevel} {
		bubble(t, func(t *testing.T, n *memory) {
			wire := &tap{Network: n}
			m, _ := pair(t, func(o *Options) {
				*o = optionsAt(n, o.Number, level)
				o.Network = wire
			})
			for _, got := range []outcome{call(m[0], 2, peer.Raft, password), call(m[1], 1, peer.Snapshot, password),
				ask(m[0], m[1].Address(), peer.Members, password)} {
				if got != (outcome{"echo " + password, nil}) {
					t.Errorf("level %d: %+v", level, got)
				}
			}
			if len(wire.takeWrites()) == 0 || wire.saw(password) || wire.saw(string(testCluster[:])) {
				t.Errorf("level %d: the tap has seen nothing, or plain text", level)
			}
		})
	}
}

// TestStrangerCannotTestGuesses checks that a client without the secret receives nothing that is derived from it.
func TestStrangerCannotTestGuesses(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		keys := map[string]bool{}
		for range 2 { // with equal options
			m, _ := start(t, memoryOptions(n, 1))
			raw, err := n.Dial(t.Context(), m.Address())
			if err != nil {
				t.Fatal(err)
			}
			c := tls.Client(raw, &tls.Config{InsecureSkipVerify: true})
			c.Write(m.newHelloBytes(versionMax, 5))
			if _, _, err := readHello(c); err != nil {
				t.Fatal(err)
			}
			keys[string(c.ConnectionState().PeerCertificates[0].RawSubjectPublicKeyInfo)] = true
			c.Write(new(verdict).encode([]byte("a guess"), dialler, [2][]byte{}, true))
			got, _ := io.ReadAll(c)
			if len(got) < verdictFixed+proofBytes || !bytes.HasSuffix(got, make([]byte, proofBytes)) {
				t.Errorf("a wrong guess is answered with %q", got)
			}
			raw.Close()
			m.Close()
		}
		if len(keys) != 2 {
			t.Error("nodes with the same secret show the same public key")
		}
	})
}

// newHelloBytes returns the hello with which node 2 would open its main link to m.
func (m *Mesh) newHelloBytes(version uint8, level uint64) []byte {
	h := m.newHello(forMain)
	h.versionMax, h.levelMax, h.number, h.instance, h.clock = version, level, 2, 2, m.o.Clock.Micros()
	return h.encode()
}

// pass copies between two connections until either ends. If version is not 0, both hellos claim that version.
func pass(a, b net.Conn, version uint8) {
	ended := make(chan struct{}, 2)
	for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
		go func() {
			defer func() { ended <- struct{}{} }()
			h, _, err := readHello(way[0])
			if err != nil {
				return
			}
			if version != 0 {
				h.versionMax = version
			}
			way[1].Write(h.encode())
			io.Copy(way[1], way[0])
		}()
	}
	<-ended
}

// TestDecryptingRelay has a relay end each node's TLS session. The nodes must not accept each other through it.
func TestDecryptingRelay(t *testing.T) {
	for version, want := range map[uint8]peer.Reason{0: peer.BadSecret, 1: peer.BadCertificate} {
		bubble(t, func(t *testing.T, n *memory) {
			a, _ := start(t, optionsAt(n, 1, EncryptedLevel-1))
			b, _ := start(t, optionsAt(n, 2, EncryptedLevel-1))
			config := open(t, memoryOptions(n, 3)).credentials.Load().tls
			serveAt(t, n, "relay:1", func(from net.Conn) {
				to, _ := n.Dial(t.Context(), b.Address())
				defer to.Close()
				pass(tls.Server(from, config), tls.Client(to, config), version)
			})
			if got := ask(a, "relay:1", peer.Members, "x"); reasonOf(got.err) != want {
				t.Errorf("version %d: %+v, want reason %d", version, got, want)
			}
		})
	}
}

// TestSecondSecret checks every pair of nodes that are at most one step apart in a rotation of the secret, and one that
// has skipped a step.
func TestSecondSecret(t *testing.T) {
	old, next := []byte("the secret that is replaced"), []byte("the secret that replaces it")
	steps := [][2][]byte{{old, nil}, {old, next}, {next, old}, {next, nil}}
	bubble(t, func(t *testing.T, n *memory) {
		a, _ := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		connect := func(i, j int) error {
			return errors.Join(a.SetCredentials(steps[i][0], steps[i][1], nil),
				b.SetCredentials(steps[j][0], steps[j][1], nil), ask(a, b.Address(), peer.Members, "x").err)
		}
		for i := range len(steps) - 1 {
			if err := errors.Join(connect(i, i+1), connect(i+1, i)); err != nil {
				t.Errorf("steps %d and %d: %v", i, i+1, err)
			}
		}
		if err := connect(0, 3); reasonOf(err) != peer.BadSecret {
			t.Errorf("the removed secret: %v", err)
		}
	})
}

// TestChangeToCertificates checks that nodes connect if they are one step apart on the way to a studio's own
// certificates, and that a node that requires certificates accepts no peer without one.
func TestChangeToCertificates(t *testing.T) {
	ours := certificates(t)
	steps := []*Certificates{nil, {Own: ours.Own}, ours, {Own: certificates(t).Own}}
	var m []*Mesh
	for i, step := range steps {
		o := options(uint32(i + 1))
		o.Certificates = step
		node, _ := start(t, o)
		m = append(m, node)
	}
	for _, test := range []struct {
		a, b    int
		refusal peer.Reason
	}{{0, 1, 0}, {1, 2, 0}, {0, 2, peer.BadCertificate}, {3, 2, peer.BadCertificate}} {
		for _, way := range [][2]int{{test.a, test.b}, {test.b, test.a}} {
			got := ask(m[way[0]], m[way[1]].Address(), peer.Members, "x")
			if reasonOf(got.err) != test.refusal || (got.err == nil) != (test.refusal == 0) {
				t.Errorf("step %d dials step %d: %+v", way[0], way[1], got)
			}
		}
	}
}

// TestBatchIsOneWrite checks that queued frames leave in one write, with records that are nearly full.
func TestBatchIsOneWrite(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		wire := &tap{Network: n}
		o := memoryOptions(n, 1)
		o.Network = wire
		a, events := start(t, o)
		b, _ := start(t, memoryOptions(n, 2))
		b.SetNodes([]peer.Node{{Number: 1}})
		a.SetNodes([]peer.Node{{Number: 2, Address: b.Address()}})
		events.want(t, 2, 1, peer.Up)
		synctest.Wait()
		wire.takeWrites()

		c := a.node(2).links[forMain].senders.Load()
		c.mu.Lock()
		for range 30 {
			c.add(head{frameType: frameMessage, channel: peer.Raft}, make([]byte, 100))
			c.add(head{frameType: frameMessage, channel: peer.Raft}, make([]byte, copyMax+1))
		}
		size := c.mu.out.bytes
		c.mu.Unlock()
		synctest.Wait()
		writes := wire.takeWrites()
		if len(writes) != 1 {
			t.Fatalf("%d writes", len(writes))
		}
		const recordOverhead = 22
		if records := (len(writes[0]) - size) / recordOverhead; records != size/recordBytes+1 {
			t.Errorf("%d records for %d bytes", records, size)
		}
	})
}

// TestSlowLink checks that the round trip of TLS does not keep distant nodes from connecting.
func TestSlowLink(t *testing.T) {
	const oneWay = 400 * time.Millisecond
	bubble(t, func(t *testing.T, n *memory) {
		a, _ := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		serveAt(t, n, "far:1", func(from net.Conn) {
			to, _ := n.Dial(t.Context(), b.Address())
			defer to.Close()
			go delay(to, from, oneWay)
			delay(from, to, oneWay)
		})
		b.SetNodes([]peer.Node{{Number: 1}})
		a.SetNodes([]peer.Node{{Number: 2, Address: "far:1"}})
		time.Sleep(7 * oneWay)
		if got := call(a, 2, peer.Raft, "x"); got.err != nil {
			t.Error(got.err)
		}
		a.Close()
		b.Close()
		time.Sleep(time.Minute) // let the relay deliver what it holds
	})
}

// delay copies from one connection to another, in order and with a constant latency.
func delay(to, from net.Conn, latency time.Duration) {
	type packet struct {
		due  time.Time
		data []byte
	}
	packets := make(chan packet, 100)
	go func() {
		defer close(packets)
		for {
			b := make([]byte, readBytes)
			n, err := from.Read(b)
			if err != nil {
				return
			}
			packets <- packet{time.Now().Add(latency), b[:n]}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		to.Write(p.data)
	}
}
