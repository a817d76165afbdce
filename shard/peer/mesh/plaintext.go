package mesh

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/shard/peer"
)

// Releases up to 0.7.0 speak version 1 of the protocol. It uses TLS only with a studio's
// certificates, and keys its proofs with the cluster secret itself. This file has what a rolling
// upgrade from 0.7.0 needs. The next release can drop that part, together with Options.Level and
// the node's record of the level. Keep acceptPlainText and oldProofKeys for as long as an old node
// should be told why it is refused, and refuse all its messages.
//
// Nobody on the path can make two newer nodes use version 1. The proofs cover the hellos, so a
// valid proof shows that the peer itself has said that it knows no later version.

// EncryptedLevel is the feature level from which no message is sent in plain text.
const EncryptedLevel = 8

var (
	errPlainText = errors.New("it was not encrypted, and the upgrade has been finalised")
	errDowngrade = errors.New("the TLS handshake was cut off, although the node supports TLS")
)

// A securer runs the dialler's side of the TLS handshake, or leaves the connection in plain text.
type securer func(context.Context, *handshake) error

// allowsPlainText reports whether the cluster may still have nodes of 0.7.0.
func (m *Mesh) allowsPlainText() bool {
	return m.o.Level != nil && m.o.Level() < EncryptedLevel
}

// withFallback makes an attempt to connect with TLS. An old node closes such a connection without a
// reply, and then gets a second attempt in plain text.
func (m *Mesh) withFallback(attempt func(securer) error) error {
	mayBeOld := false
	err := attempt(func(ctx context.Context, g *handshake) error {
		err := g.dialTLS(ctx)
		wasClosed := err != nil && ctx.Err() == nil && theirs(err)
		mayBeOld = wasClosed && !g.credentials.verifies
		return err
	})
	if !mayBeOld || !m.allowsPlainText() {
		return err
	}
	return attempt(func(_ context.Context, g *handshake) error {
		g.isPlainText = true
		return nil
	})
}

// acceptPlainText handles an incoming connection whose first bytes are not TLS. The handshake goes
// on at any feature level, because it is the only way to tell an old node why it is refused.
func (g *handshake) acceptPlainText(first []byte) error {
	if string(first) != magic {
		return errGarbage
	}
	if g.credentials.verifies {
		return missingCertificate()
	}
	g.isPlainText = true
	return nil
}

// oldProofKeys is proofKeys for a connection in plain text, or a peer that claims version 1.
func (g *handshake) oldProofKeys() ([][]byte, error) {
	switch {
	case g.them.versionMax >= versionTLS:
		return nil, errDowngrade
	case g.isPlainText && g.credentials.verifies: // they were reloaded between the two attempts
		return nil, missingCertificate()
	case !g.isPlainText && !g.credentials.verifies:
		// These proofs are not bound to the TLS session, so only certificates can authenticate it.
		return nil, refuse(peer.BadCertificate, "a node of an older release requires "+
			"certificates: set `peer_tls_ca_file` on all nodes until they are upgraded")
	}
	return g.credentials.secrets, nil
}

// mayCarryMessages reports whether a connection is encrypted, or is allowed not to be.
func (m *Mesh) mayCarryMessages(g *handshake) bool {
	if !g.isPlainText {
		return true
	}
	return g.them.levelMax < EncryptedLevel && m.allowsPlainText()
}

func plainTextRefused(h *hello) *peer.Refusal {
	return refuse(peer.BadLevel, "the node at %.100s runs a release that does not encrypt its "+
		"traffic, which is required from feature level %d: run the version that the other nodes "+
		"run", h.address, EncryptedLevel)
}
