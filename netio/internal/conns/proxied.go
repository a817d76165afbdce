package conns

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"

	"github.com/thronggrid/throng/netio/internal/proxy"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// A connection from a trusted proxy is first counted under the proxy's address, which has no
// connection limit. Once the proxy reports the client's address, the connection is counted under
// that address instead.

// proxied handles a PROXY header and returns the bytes consumed.
func (k *Conn) proxied(b []byte) (used int) {
	l := k.loop
	k.need = 0
	client, size, err := proxy.Header(b)
	_, peer := networkOf(k.socket.RemoteAddr())
	trusted := l.server.limits.Load().Proxies.Has(peer)
	switch {
	case err != nil || !trusted && size > wire.HelloBytesMax:
		if trusted {
			l.server.options.Logger.Warn("a trusted proxy's PROXY header cannot be read, so its "+
				"client is refused", "proxy", peer, "error", err)
		}
		l.Counts.BadFrames.Add(1)
		k.GoodbyeWith(wire.Goodbye{
			Reason: wire.BadFrame, Text: "the PROXY header cannot be read",
		})
		return len(b)
	case size > len(b):
		k.need = int32(size)
		return 0
	case !trusted:
		return k.refuseProxy(b, size, peer)
	}
	if why := k.countForClient(client); why != "" {
		k.reject(noRoom(why))
	}
	return size
}

// refuseProxy rejects a connection from an untrusted proxy. The bytes after the PROXY header
// determine whether it sends an HTTP error or a goodbye frame.
func (k *Conn) refuseProxy(b []byte, size int, peer netip.Addr) (used int) {
	if len(b) < size+websocket.SniffBytes {
		k.need = int32(size + websocket.SniffBytes)
		return 0
	}
	k.loop.server.options.Logger.Warn("PROXY header from an untrusted address: if the proxy is "+
		"yours, add it to trusted_proxies", "address", peer)
	k.refuseForeign(websocket.IsHTTP(b[size:]), http.StatusForbidden, fmt.Sprintf(
		"a PROXY header came from %v: add that proxy to trusted_proxies, or disable the header",
		peer))
	return len(b)
}

// clientBehind returns the client address in X-Forwarded-For. It returns the zero Addr if the
// header is empty or its sender is not a trusted proxy.
func (s *Server) clientBehind(from net.Addr, f proxy.Forwarding) netip.Addr {
	proxies := s.limits.Load().Proxies
	_, peer := networkOf(from)
	if f == (proxy.Forwarding{}) || !proxies.Has(peer) {
		return netip.Addr{}
	}
	return proxies.Client(peer, f, s.options.Logger)
}

// countForClient attributes the connection to client instead of its proxy. It returns the reason to
// reject the client, or "".
func (k *Conn) countForClient(client netip.Addr) (why string) {
	l := k.loop
	at, ok := k.socket.RemoteAddr().(*net.TCPAddr)
	if !ok || !client.IsValid() {
		return ""
	}
	was, _ := networkOf(at)
	l.server.addresses.remove(was)
	*at = net.TCPAddr{IP: client.AsSlice()} // safe: gnet does not share this address
	return l.server.countConn(at)
}

// refuseForeign rejects a connection with an HTTP error if web is set, and a goodbye otherwise.
func (k *Conn) refuseForeign(web bool, status int, text string) {
	k.loop.Counts.Refused.Add(1)
	if !web {
		k.GoodbyeWith(wire.Goodbye{Reason: wire.HelloExpected, Text: text})
		return
	}
	k.queueRefusal(status, text)
	k.stopServing()
}
