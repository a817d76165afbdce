package mesh

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"

	"github.com/thronggrid/throng/shard/peer"
)

// usePeerAddr is the advice for every way in which a process that is not a node may react. An
// HTTP server rejects a hello that happens to contain a newline, and otherwise waits for more.
const usePeerAddr = "use the peer_addr of a node (its port is 7402 by default)"

// explain converts a dial or handshake error into a peer.Refusal whose text suggests a fix. It
// returns nil if the cause is not recognized.
func explain(err error) *peer.Refusal {
	var refusal *peer.Refusal
	switch {
	case errors.As(err, &refusal):
		return refusal
	case errors.Is(err, errGarbage):
		return refuse(peer.NoNode, "%v: %s", errGarbage, usePeerAddr)
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return refuse(peer.NoNode, "the remote process closed the connection: %s "+
			"that runs this release", usePeerAddr)
	}
	return nil
}

// unresponsive returns the error for a process that accepts a connection but never replies.
func unresponsive() *peer.Refusal {
	return refuse(peer.NoNode, "the remote process does not answer as a node: %s "+
		"that is running and has already joined", usePeerAddr)
}

// explainTLS converts a certificate error into a peer.Refusal, and another violation of TLS into
// errGarbage. It returns other errors unchanged. It matches on text because crypto/tls does not
// export most error types.
func explainTLS(err error) error {
	if err == nil {
		return nil
	}
	unverified, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if ok && unverified.UnverifiedCertificates[0].Subject.CommonName == placeholderName {
		return missingCertificate()
	}
	said, theirs := strings.CutPrefix(err.Error(), "remote error: tls: ")
	if !theirs && !strings.HasPrefix(said, "tls: ") {
		return err
	}
	if !strings.Contains(said, "certificate") {
		return fmt.Errorf("%w: %w", errGarbage, err)
	}
	r := refuse(peer.BadCertificate, "certificate verification between the nodes failed (%s): %s",
		strings.TrimPrefix(said, "tls: "), giveCertificates)
	r.ByPeer = theirs
	return r
}

// giveCertificates is the advice for every connection that is refused because of a certificate.
const giveCertificates = "give each node a certificate signed by an authority in the others' " +
	"`peer_tls_ca_file`"

func missingCertificate() *peer.Refusal {
	return refuse(peer.BadCertificate, "the other node has no certificate: %s", giveCertificates)
}

// ownAddress reports whether a dialed connection leads to this node's own listener. The handshake
// cannot detect that, because a joining node does not accept connections yet.
func (m *Mesh) ownAddress(c net.Conn) bool {
	if m.listener == nil {
		return false
	}
	from, ok1 := c.LocalAddr().(*net.TCPAddr)
	to, ok2 := c.RemoteAddr().(*net.TCPAddr)
	own, ok3 := m.listener.Addr().(*net.TCPAddr)
	return ok1 && ok2 && ok3 && from.IP.Equal(to.IP) && to.Port == own.Port &&
		(own.IP.IsUnspecified() || own.IP.Equal(to.IP))
}

func itself() *peer.Refusal {
	return refuse(peer.Itself, "this address is the node's own: list other nodes in `join`")
}
