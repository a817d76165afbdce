package conns

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"

	"github.com/thronggrid/throng/netio/internal/secure"
	"github.com/thronggrid/throng/netio/websocket"
)

// isTLS reports whether a connection that begins with b speaks TLS.
func isTLS(b []byte) bool {
	const handshake, major = 22, 3
	return len(b) >= websocket.SniffBytes && b[0] == handshake && b[1] == major
}

// firstRecord returns the size of the first TLS record in b, or 0 if its length is invalid. That
// many bytes are buffered before a handshake goroutine starts.
func firstRecord(b []byte) int {
	const headBytes, recordBytesMax = 5, 16 << 10
	if len(b) < headBytes {
		return headBytes
	}
	if n := int(b[3])<<8 | int(b[4]); n <= recordBytesMax {
		return headBytes + n
	}
	return 0
}

// tlsConfig returns the TLS configuration of the port that k was accepted on.
func (k *Conn) tlsConfig() *tls.Config {
	o := &k.loop.server.options
	if o.GRPCTLS != nil {
		if a, is := k.socket.LocalAddr().(*net.TCPAddr); is && a.Port == o.GRPCPort {
			return o.GRPCTLS
		}
	}
	return o.TLS
}

// secured continues after the TLS handshake has finished or failed.
func (k *Conn) secured(c *secure.Conn, err error) {
	if sent := c.Open(err == nil); sent != nil || k.State == Gone {
		return // gnet has closed the connection
	}
	if err != nil {
		k.loop.Counts.Refused.Add(1)
		k.begin()
		k.stopServing() // let the client read the TLS alert
		return
	}
	k.serve()
}

// serveSecured decrypts and serves input, including data that precedes a TLS close.
func (k *Conn) serveSecured(c *secure.Conn) {
	if k.State >= Leaving && !k.awaitsClose() {
		c.DiscardAll()
		return
	}
	wasLeaving := k.State == Leaving
	err := c.Receive()
	if k.State != Gone {
		k.serveBytes()
	}
	if err == nil {
		return
	}
	if wasLeaving && k.State == Leaving { // the client may still read the last replies
		c.DiscardAll()
		k.stopAwaitingClose()
		k.finish()
	} else if h := k.loop.http.active[k]; h != nil && errors.Is(err, io.EOF) {
		c.DiscardAll()
		h.endInput()
	} else {
		k.close()
	}
}

// inHandshake reports whether an unfinished TLS handshake prevents writing to the client.
func (k *Conn) inHandshake() bool {
	if c, is := k.socket.(*secure.Conn); is {
		return !c.IsOpen()
	}
	if k.State != Fresh || k.ws != nil || k.loop.server.options.TLS == nil {
		return false
	}
	b, err := k.socket.Peek(-1)
	return err == nil && isTLS(b)
}

// refuseTLS rejects a TLS client on a plaintext port. It replies in HTTP, which TLS libraries
// recognise and report helpfully.
func (k *Conn) refuseTLS(b []byte) (used int) {
	k.refuseForeign(true, http.StatusBadRequest, "this port, client_addr, speaks no TLS: "+
		"connect without, set tls_cert_file, or connect through a proxy that ends TLS and is "+
		"named in trusted_proxies")
	return len(b)
}

const wantsTLS = "this port, client_addr, speaks TLS: connect with it (https, wss)"

// refusePlain rejects a plaintext client on a TLS port, once its protocol is known.
func (k *Conn) refusePlain(b []byte) (used int) {
	if len(b) < websocket.SniffBytes {
		return 0
	}
	k.refuseForeign(websocket.IsHTTP(b), http.StatusBadRequest, wantsTLS)
	return len(b)
}
