package mesh

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// TestGarbage checks that a client speaking another protocol is disconnected without a reply. Traffic between nodes
// must be unaffected.
func TestGarbage(t *testing.T) {
	m, s := pair(t, nil)
	var dialed []net.Conn
	before := m[0].Stats().Failed
	for _, text := range []string{"GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\x02\x00\x01\x00\x01",
		"ThPr\x01\x01\xff\xff", "ThPr\x02\x01\x00\x60", "ThPr\x01\x01\x00\x00"} {
		c, err := net.Dial("tcp", m[0].Address())
		if err != nil {
			t.Fatal(err)
		}
		dialed = append(dialed, c)
		c.Write([]byte(text))
		c.(*net.TCPConn).CloseWrite() // or the node waits for the rest of a TLS record
		if got, _ := readAll(c); len(got) > 0 {
			t.Errorf("%q is answered %q", text, got)
		}
	}
	for _, c := range dialed {
		c.Close()
	}
	if got := call(m[1], 1, peer.Raft, "x"); got.err != nil {
		t.Error(got.err)
	}
	if got := s[0].take(); len(got) > 0 {
		t.Errorf("the others: %v", got)
	}
	// There may be extra failed handshakes: if both nodes dialled at once, the discarded connection can count as one.
	if got := m[0].Stats(); got.Failed-before < uint64(len(dialed)) {
		t.Errorf("counted: %+v", got)
	}
}

func readAll(c net.Conn) ([]byte, error) {
	var out bytes.Buffer
	_, err := out.ReadFrom(c)
	return out.Bytes(), err
}

// TestOtherVersion connects with a newer protocol version. The node must reply with its own supported versions.
func TestOtherVersion(t *testing.T) {
	m, _ := pair(t, nil)
	c, err := net.Dial("tcp", m[0].Address())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.Write([]byte("ThPr\x07\x09\x00\x60"))
	got, _ := readAll(c)
	if len(got) < prefaceBytes || !bytes.Equal(got[:6], []byte("ThPr\x01\x02")) {
		t.Errorf("the answer is %q", got)
	}
}

// TestSlowHandshakes checks that stalled handshakes time out and that their number is limited.
func TestSlowHandshakes(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		m, _ := start(t, memoryOptions(n, 1))
		const dials = handshakesMax + 50
		for i := range dials {
			c, err := n.Dial(t.Context(), m.o.Listen)
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				for range i % 8 {
					c.Write([]byte("T")) // trickle one byte per second
					time.Sleep(time.Second)
				}
			}()
			synctest.Wait()
		}
		if got := len(n.connections()) - dials; got > handshakesMax || got < 10 {
			t.Errorf("%d connections are open at the node", got)
		}
		time.Sleep(handshakeMax + time.Second)
		if got := len(n.connections()) - dials; got != 0 {
			t.Errorf("%d connections are open at the node after %v", got, handshakeMax)
		}
		if got := m.shaking.Load(); got != 0 {
			t.Errorf("%d handshakes are under way after %v", got, handshakeMax)
		}
		n.reset()
		time.Sleep(10 * time.Second)
	})
}

// TestBrokenPeer checks that a protocol violation after the handshake closes the connection and has no other effect.
func TestBrokenPeer(t *testing.T) {
	for name, frame := range map[string][]byte{
		"sort":    head{frameType: 9, channel: peer.Raft}.append(nil),
		"channel": head{frameType: frameMessage, channel: peer.ChannelsEnd}.append(nil),
		"length":  head{frameType: frameMessage, channel: peer.Raft, length: peer.BodyBytesMax + 1}.append(nil),
		"answer":  head{frameType: frameAnswer, channel: peer.Raft, call: 7}.append(nil),
		"link":    head{frameType: frameMessage, channel: peer.Snapshot}.append(nil),
		"ping":    head{frameType: framePing, length: 3}.append(nil),
		"open":    append(unanswered(7), unanswered(7)...),
		"pong": append(head{frameType: framePong, length: pongBytes}.append(nil),
			bytes.Repeat([]byte{255}, pongBytes)...),
		"answered": append(head{frameType: frameCall, channel: peer.Raft, call: 0}.append(nil), 0),
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memory) {
				m := open(t, memoryOptions(n, 1))
				events := watch(m)
				m.Serve(peer.Members, func(_ grid.Origin, _ []byte, _ func([]byte)) {})
				m.Start()
				broken, _ := start(t, memoryOptions(n, 2))
				join(m, broken)
				events.want(t, 2, 1, peer.Up)
				synctest.Wait()
				c := broken.node(1).links[forMain].senders.Load()
				c.mu.Lock()
				c.mu.out.small = append(c.mu.out.small, frame...)
				c.mu.out.bytes += len(frame)
				c.mu.waiting += len(frame)
				c.mu.Unlock()
				c.nudge()
				events.want(t, 2, 1, peer.Down)
				events.want(t, 2, 1, peer.Up)
			})
		})
	}
}

func unanswered(call uint64) []byte {
	return head{frameType: frameCall, channel: peer.Members, call: call}.append(nil)
}

// TestTooLarge checks that an oversized request fails with ErrTooLarge, and an oversized reply with ErrLost.
func TestTooLarge(t *testing.T) {
	m, _ := pair(t, nil)
	long := string(make([]byte, peer.BodyBytesMax+1))
	if got := call(m[0], 2, peer.Raft, long); !errors.Is(got.err, peer.ErrTooLarge) {
		t.Errorf("a call that is too long: %v", got.err)
	}
	if got := call(m[0], 2, peer.Raft, long[1:]); !errors.Is(got.err, peer.ErrLost) {
		t.Errorf("a call whose answer is too long: %v", got.err)
	}
	if got := call(m[0], 2, peer.Raft, "x"); got.err != nil {
		t.Errorf("and then: %v", got.err)
	}
}

// TestRestart checks that a restarted node can connect while the connections of its previous process are still open.
func TestRestart(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		for i := range uint64(3) {
			for _, c := range n.connections() {
				c.setDeaf(true)
			}
			o := memoryOptions(n, 2)
			o.Incarnation = 2 + i
			b, _ = start(t, o)
			join(a, b)
			events.want(t, 2, 1+i, peer.Down)
			events.want(t, 2, 2+i, peer.Up)
			time.Sleep(time.Second)
		}
	})
}

// certificates returns certificates for nodes on loopback. Each call creates a new certificate authority.
func certificates(t *testing.T) *Certificates {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "nodes"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IsCA: true,
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	authority, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(authority)
	return &Certificates{Own: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, Authorities: pool}
}

// TestTLS checks that nodes with certificates need no cluster secret. A peer with a missing or untrusted certificate
// must be refused.
func TestTLS(t *testing.T) {
	ours, others := certificates(t), certificates(t)
	m, events := pair(t, func(o *Options) { o.Certificates, o.Secret = ours, nil })
	for _, body := range []string{"", "x", string(make([]byte, 1<<20))} {
		if got := call(m[0], 2, peer.Snapshot, body); got != (outcome{"echo " + body, nil}) {
			t.Errorf("a call of %d bytes over TLS: %v", len(body), got.err)
		}
	}
	others.Authorities = ours.Authorities // the outsider trusts our CA, but we do not trust its CA
	naked := options(3)
	for name, config := range map[string]*Certificates{"other authority": others, "no certificate": nil} {
		o := naked
		o.Certificates = config
		if config != nil {
			o.Secret = nil // so that only the certificate is wrong
		}
		outside := open(t, o)
		outside.Start()
		if got := ask(outside, m[0].Address(), peer.Members, "x"); !errors.Is(got.err, peer.ErrUnreachable) &&
			!errors.Is(got.err, peer.ErrLost) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	for i := range m {
		if got := events[i].take(); len(got) > 0 {
			t.Errorf("node %d got %v", i+1, got)
		}
	}
	m[1].Close()
	events[0].want(t, 2, 1, peer.Gone) // exit detection also works over real sockets
}

// TestOptions checks that invalid options are rejected with advice.
func TestOptions(t *testing.T) {
	for name, change := range map[string]func(*Options){
		"no clock":       func(o *Options) { o.Clock = nil },
		"short secret":   func(o *Options) { o.Secret = []byte("short") },
		"no secret":      func(o *Options) { o.Secret = nil },
		"no certificate": func(o *Options) { o.Certificates = &Certificates{} },
		"nothing to verify": func(o *Options) {
			o.Secret = nil
			o.Certificates = &Certificates{Own: certificates(t).Own}
		},
		"levels":  func(o *Options) { o.LevelMin = 6 },
		"number":  func(o *Options) { o.Number = numberMax + 1 },
		"address": func(o *Options) { o.Address = string(make([]byte, AddressBytesMax+1)) },
		"queue":   func(o *Options) { o.QueueBytesMax = -1 },
		"listen":  func(o *Options) { o.Listen = "nowhere" },
	} {
		o := options(1)
		change(&o)
		if m, err := Open(o); err == nil {
			m.Close()
			t.Errorf("%s: opened", name)
		}
	}
}
