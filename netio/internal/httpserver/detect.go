package httpserver

import (
	"bytes"
	"net/http"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/websocket"
)

// keyHeader marks a WebSocket handshake. The Upgrade header does not, because some proxies add it
// to every request.
const keyHeader = "Sec-Websocket-Key"

// Serves reports whether a new connection whose input is b needs an Exchange. It returns false for
// a WebSocket handshake outside Options.Paths, and for an incomplete request that may be one.
func (s *Server) Serves(b []byte) bool {
	if s == nil || s.isAPI(pack.View(websocket.Path(b))) {
		return s != nil
	}
	if size := headSize(b[:min(len(b), websocket.HandshakeBytesMax)], 0); size > 0 {
		return !hasHeader(b[:size], keyHeader)
	}
	return len(b) >= websocket.HandshakeBytesMax || startsBadly(b)
}

func (s *Server) isAPI(path string) bool {
	return slices.ContainsFunc(s.options.Paths,
		func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// isHandshake reports whether a request belongs to the WebSocket handshake code. Outside the API's
// paths that includes invalid handshakes, so that the client learns what is wrong with them.
func (s *Server) isHandshake(r *http.Request) bool {
	return r.Header[keyHeader] != nil && (!s.isAPI(r.URL.Path) || r.Method == http.MethodGet &&
		r.ContentLength == 0 && strings.EqualFold(r.Header.Get("Upgrade"), "websocket"))
}

// IsHealthCheck reports whether an HTTP request is a load balancer's health check. As in Nakama,
// OPTIONS works on any path, so test for a CORS preflight first.
func IsHealthCheck(r *http.Request) bool {
	path, method := r.URL.Path, r.Method
	return method == http.MethodOptions || (path == "/" || path == "/healthcheck" || path == "") &&
		(method == http.MethodGet || method == http.MethodHead)
}

// hasHeader reports whether the unparsed head of a request has a header with the given name.
func hasHeader(head []byte, name string) bool {
	for line := range bytes.Lines(head) {
		if n := len(name); len(line) > n && line[n] == ':' &&
			bytes.EqualFold(line[:n], []byte(name)) {
			return true
		}
	}
	return false
}
