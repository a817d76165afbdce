package mesh

import (
	"bytes"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// A handshake holds a connection, both nodes' hello messages, and the measured clock offset.
type handshake struct {
	stream *stream  // used for I/O
	raw    net.Conn // the underlying connection, used for Close
	us     hello
	them   hello
	dialed string // the address that we dialled, or "" for an incoming connection

	// credentials stay the same for the whole handshake. Otherwise a reload could combine an
	// unverified certificate with an empty secret.
	credentials *credentials
	isPlainText bool   // see plaintext.go
	secret      []byte // the cluster secret that the peer has proved

	offset, roundTrip time.Duration // how far the peer's clock is ahead, ± roundTrip/2
}

// newHandshake prepares the handshake on a new connection. dialed is "" for an incoming one.
func (m *Mesh) newHandshake(raw net.Conn, dialed string) *handshake {
	return &handshake{stream: newStream(raw), raw: raw, dialed: dialed,
		credentials: m.credentials.Load()}
}

// id returns the connection's ID, which is the same on both nodes.
func (g *handshake) id() uint64 {
	if g.dialed != "" {
		return g.us.connection()
	}
	return g.them.connection()
}

func (m *Mesh) newHello(p purpose) hello {
	self := m.self.Load()
	h := hello{versionMin: versionMin, versionMax: versionMax, purpose: p, number: self.number,
		cluster: self.cluster, generation: self.generation, incarnation: m.o.Incarnation,
		levelMax: m.o.LevelMax, instance: m.instance, address: m.o.Address}
	m.o.Random(h.nonce[:])
	return h
}

// proofKeys returns the keys for the proofs, one for each cluster secret. It needs the peer's
// hello.
func (g *handshake) proofKeys() ([][]byte, error) {
	if g.isPlainText || g.them.versionMax < versionTLS {
		return g.oldProofKeys()
	}
	return g.credentials.sessionKeys(g.session())
}

// session returns the TLS session of a connection that is not in plain text.
func (g *handshake) session() *tls.Conn { return g.stream.Conn.(*tls.Conn) }

func (g *handshake) roles() (ours, theirs role) {
	if g.dialed != "" {
		return dialler, accepter
	}
	return accepter, dialler
}

// dialHandshake runs the dialler's side of the handshake. The nodes exchange hello messages and
// then verdicts (accept or refuse), with the dialler sending first. The check callback may refuse
// the peer after seeing the peer's hello. If either side refuses, the error is a *peer.Refusal. The
// caller must close the connection if the handshake fails or takes too long.
func (m *Mesh) dialHandshake(g *handshake, check func(*hello) *peer.Refusal) error {
	var hellos [2][]byte
	sent := clock.System(m.o.Clock)
	g.us.clock = sent
	hellos[0] = g.us.encode()
	if _, err := g.stream.Write(hellos[0]); err != nil {
		return err
	}
	var err error
	if g.them, hellos[1], err = readHello(g.stream); err != nil {
		// If the peer rejected our certificate, the error may only appear on this first read.
		return explainVersion(explainTLS(err))
	}
	g.measure(sent, clock.System(m.o.Clock), g.them.clock)
	keys, err := g.proofKeys()
	if err != nil {
		return err
	}
	refusal := m.checkCompatible(g)
	if refusal == nil && g.them.purpose != g.us.purpose {
		return errGarbage
	}
	if refusal == nil {
		refusal = check(&g.them)
	}
	ours := verdictOf(refusal, clock.System(m.o.Clock))
	if _, err = g.stream.Write(ours.encode(keys[0], dialler, hellos, true)); err != nil {
		return err
	}
	theirs, proven, err := readVerdict(g.stream, accepter, hellos, keys[0])
	switch {
	case err != nil:
		return err
	case !proven && (theirs.reason == peer.BadSecret || theirs.reason == 0 || refusal != nil):
		return wrongSecret()
	case !proven:
		return errGarbage
	case refusal != nil:
		return refusal
	case theirs.reason != 0:
		return &peer.Refusal{Reason: theirs.reason, Text: theirs.text, ByPeer: true}
	}
	g.secret = g.credentials.secrets[0]
	return nil
}

// acceptHandshake runs the accepting side of the handshake, except for the final message, which
// accepts or refuses the connection. The caller builds that message with seal and sends it, unless
// err is set. If the handshake found a reason to refuse the peer, refusal holds the reason.
func (m *Mesh) acceptHandshake(g *handshake) (
	seal func(*peer.Refusal) []byte, refusal *peer.Refusal, err error,
) {
	var hellos [2][]byte
	if g.them, hellos[0], err = readHello(g.stream); err != nil {
		if errors.As(err, new(errVersion)) { // send our hello to show the versions that we support
			g.us = m.newHello(forMain)
			g.stream.Write(g.us.encode())
		}
		return nil, nil, explainVersion(err)
	}
	g.us = m.newHello(g.them.purpose)
	sent := clock.System(m.o.Clock)
	g.us.clock = sent
	hellos[1] = g.us.encode()
	if _, err = g.stream.Write(hellos[1]); err != nil {
		return nil, nil, err
	}
	keys, err := g.proofKeys()
	if err != nil {
		return nil, nil, err
	}
	theirs, proven, err := readVerdict(g.stream, dialler, hellos, keys...)
	if err != nil {
		return nil, nil, err
	}
	seal = func(r *peer.Refusal) []byte {
		return verdictOf(r, clock.System(m.o.Clock)).encode(theirs.key, accepter, hellos, proven)
	}
	g.measure(sent, clock.System(m.o.Clock), theirs.clock)
	switch {
	case !proven:
		refusal = wrongSecret()
	case theirs.reason != 0:
		refusal = &peer.Refusal{Reason: theirs.reason, Text: theirs.text, ByPeer: true}
	default:
		i := slices.IndexFunc(keys, func(key []byte) bool { return bytes.Equal(key, theirs.key) })
		g.secret = g.credentials.secrets[i]
		refusal = m.checkCompatible(g)
	}
	return seal, refusal, nil
}

// measure estimates the peer's clock offset from one round trip. sent and received are local times,
// and theirs is the timestamp in the peer's reply.
func (g *handshake) measure(sent, received, theirs int64) {
	g.roundTrip = time.Duration(received-sent) * time.Microsecond
	g.offset = time.Duration(theirs-(sent+received)/2) * time.Microsecond
}

func verdictOf(r *peer.Refusal, now int64) *verdict {
	if r == nil {
		return &verdict{clock: now}
	}
	return &verdict{reason: r.Reason, clock: now, text: r.Text}
}

// explainVersion converts a protocol version mismatch into a peer.Refusal that advises an upgrade.
// It returns other errors unchanged.
func explainVersion(err error) error {
	if v, ok := errors.AsType[errVersion](err); ok {
		return refuse(peer.BadVersion,
			"%v: stop all nodes, and start them with the newer release", v)
	}
	return err
}
