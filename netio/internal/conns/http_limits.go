package conns

import (
	"net"
	"net/http"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/internal/proxy"
)

const (
	// HTTPRequestsMax is how many HTTP requests a node handles at once. A large request counts once
	// more for every requestUnitBytes of its size.
	HTTPRequestsMax = 8192
	// HTTPInputBytesMax limits the memory of a node's incomplete and pipelined HTTP requests.
	HTTPInputBytesMax = 128 << 20
	// HTTPOutputBytesMax limits the memory of a node's unsent HTTP responses.
	HTTPOutputBytesMax = 128 << 20

	requestUnitBytes = 32 << 10
	smallHTTPBytes   = 16 << 10 // requests and responses up to this size have reserved memory

	tooMuchInput    = "too many incomplete requests are pending; retry shortly"
	tooManyRequests = "too many requests are in progress; retry shortly"

	grpcPath = "/nakama.api.Nakama/" // a gRPC call's path is this prefix and the method's name
)

// isExempt reports whether a request is a health check or a CORS preflight. These are exempt from
// the limit on requests in flight. Over HTTP/1, they are served on the event loop.
func isExempt(r *http.Request) bool {
	if httpserver.IsGRPC(r) {
		return r.URL.Path == grpcPath+"Healthcheck"
	}
	return httpserver.IsHealthCheck(r) // includes all OPTIONS requests
}

// httpQuotas bounds the resources that HTTP clients hold on a node.
type httpQuotas struct{ requests, input, output quota }

func (q *httpQuotas) init() {
	q.requests = quota{total: HTTPRequestsMax, small: 1}
	q.input = quota{total: HTTPInputBytesMax, small: smallHTTPBytes}
	q.output = quota{total: HTTPOutputBytesMax, small: smallHTTPBytes}
}

// HTTPUsage returns how much of HTTPRequestsMax is in use, and the memory of incomplete requests
// and unsent responses.
func (s *Server) HTTPUsage() (requests, bytes int) {
	return s.http.requests.usage(), s.http.input.usage() + s.http.output.usage()
}

// routeOf returns the route that a request counts against in the request quota: the first three
// path segments, such as /v2/rpc/buy. Account paths keep a fourth segment, so that a slow login
// method cannot starve the others. The result is in lower case, because RPC function names are
// case-insensitive.
func routeOf(path string) string {
	segments := 3
	if strings.HasPrefix(path, "/v2/account/") {
		segments++
	}
	for i, slashes := 0, 0; i < len(path); i++ {
		if path[i] != '/' {
			continue
		}
		if slashes++; slashes > segments {
			path = path[:i]
		}
	}
	return strings.ToLower(path)
}

// identify sets a request's client address once its headers have arrived. The argument is the
// address of the connection's peer.
//
// A trusted proxy sends many clients' requests on one connection. Each proxied request therefore
// counts as one connection towards its client's per-address limit. If that limit is exceeded,
// identify sets an error response and returns false.
func (h *httpConn) identify(from net.Addr) bool {
	s, r := h.conn.loop.server, h.Request
	if a := s.clientBehind(from, proxy.ForwardingOf(r.Header)); a.IsValid() {
		from = &net.TCPAddr{IP: a.AsSlice()}
		h.forwarded = from
		if why := s.countConn(from); why != "" && !httpserver.IsPreflight(r) {
			s.Counts.Rejected.Add(1)
			h.Reject(http.StatusServiceUnavailable, why)
			return false
		}
	}
	r.RemoteAddr, h.network = formatAddr(from), s.limitedNetwork(from)
	return true
}

// releaseForwarded stops counting a proxied request as a connection of its client.
func (h *httpConn) releaseForwarded() {
	if h.forwarded != nil {
		n, _ := networkOf(h.forwarded)
		h.conn.loop.server.addresses.remove(n)
		h.forwarded, h.network = nil, 0
	}
}

// releaseQuotas releases everything that the request counts against.
func (h *httpConn) releaseQuotas() {
	q := &h.conn.loop.server.http
	q.requests.release(&h.request)
	q.input.release(&h.input)
	q.output.release(&h.output)
	h.releaseForwarded()
}

// claimRequest reserves quota for running the handler of a path, and reports whether it succeeded.
func (h *httpConn) claimRequest(path string) bool {
	return h.conn.loop.server.http.requests.replace(&h.request,
		claim{1 + h.RequestBytes()/requestUnitBytes, h.network, routeOf(path)})
}

// claimInput reserves memory quota for the connection's buffered input. If too little quota is
// left, it drops the input and returns false.
func (h *httpConn) claimInput() bool {
	want := claim{amount: h.InputBytes(), network: h.network}
	if h.phase == receiving {
		want.amount += h.RequestBytes()
	}
	fits := h.conn.loop.server.http.input.replace(&h.input, want)
	if !fits {
		h.DropInput()
	}
	return fits
}

// claimOutput reserves memory quota for n unsent response bytes, and reports whether it succeeded.
func (h *httpConn) claimOutput(n int) bool {
	return h.conn.loop.server.http.output.replace(&h.output, claim{amount: n, network: h.network})
}

// shed replaces the response with an overload error.
func (h *httpConn) shed(code fault.Code, text string) {
	h.conn.loop.Counts.HTTPShed.Add(1)
	h.Shed(code, text)
}
