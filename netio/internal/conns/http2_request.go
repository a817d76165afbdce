package conns

import (
	"net/http"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// ServeHTTP serves one HTTP/2 request with the same handler and quotas as an HTTP/1 request. It
// runs on a goroutine of net/http, so it must not use state that belongs to the event loop.
func (c *http2Conn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s, h := c.conn.loop.server, &httpConn{conn: c.conn}
	h.Exchange = s.options.HTTP.NewStream(r, h.reroute)
	defer h.releaseQuotas()
	defer c.post()
	c.used.Store(true)
	switch {
	case !h.identify(c.client):
	case !h.ReceiveStream(h.claimInput):
		h.shed(fault.Unavailable, tooMuchInput)
	case !isExempt(r) && !h.claimRequest(r.URL.Path):
		h.shed(fault.Unavailable, tooManyRequests)
	case !isExempt(r) && !h.admit():
		h.shed(fault.Unavailable, tooSaturated)
	default:
		c.running.Add(1)
		defer c.running.Add(-1)
		c.post()
		if !h.awaitTurn(r) {
			h.shed(fault.Unavailable, tooSaturated)
			break
		}
		s.http.input.release(&h.input)
		s.options.HTTP.Handle(h.Exchange)
		c.conn.loop.load.finish(&h.ticket)
	}
	if h.Panicked || !h.claimStreamOutput() {
		panic(http.ErrAbortHandler) // makes net/http reset the stream
	}
	if s.closing() {
		w.Header().Set("Connection", "close") // makes net/http send a GOAWAY frame
	}
	h.SendStream(w)
}

// reroute implements httpserver.Reroute.
func (h *httpConn) reroute(path string) error {
	l := h.conn.loop
	if l.server.http.requests.release(&h.request); h.claimRequest(path) {
		return nil
	}
	l.Counts.HTTPShed.Add(1)
	return fault.New(fault.Unavailable, tooManyRequests)
}

// claimStreamOutput moves an HTTP/2 request from the request quota to the output quota, because
// its client may be slow to accept the response. If the output quota is used up, a large response
// is replaced with an error, and a small one stays in the request quota. It returns false if no
// quota covers the response body.
func (h *httpConn) claimStreamOutput() bool {
	if h.claimOutput(httpserver.StreamBytes + cap(h.ResponseBody())) {
		h.conn.loop.server.http.requests.release(&h.request)
		return true
	}
	if len(h.ResponseBody()) > smallHTTPBytes {
		h.dropResponse()
	}
	return len(h.ResponseBody()) == 0 || h.request.amount > 0
}
