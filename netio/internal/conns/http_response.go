package conns

import (
	"net/http"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	responsesTurn = 1024      // HTTP responses started per loop iteration
	pieceBytes    = 256 << 10 // bytes of one response body written per loop iteration
)

// run implements task. It runs the request's handler, and passes the response to the loop.
func (h *httpConn) run() {
	l := h.conn.loop
	if h.expired() {
		h.shed(fault.Unavailable, tooSaturated)
	} else {
		l.server.options.HTTP.Handle(h.Exchange)
	}
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if !l.Inbox.Closed {
		l.Inbox.handled = append(l.Inbox.handled, h)
	}
}

// respondSoon sends a response that the loop itself has produced. If more requests follow, it waits
// for the next loop iteration, so that a long pipeline cannot monopolise the loop.
func (h *httpConn) respondSoon() {
	if h.beginHandling(); h.InputBytes() == 0 {
		h.respond()
		return
	}
	l := h.conn.loop
	l.http.handled = append(l.http.handled, h)
	l.Wake()
}

// sendResponses starts sending the responses that are ready.
func (l *Loop) sendResponses() {
	taken := 0
	defer func() { l.http.handled = slices.Delete(l.http.handled, 0, taken) }()
	for _, h := range l.http.handled[:min(len(l.http.handled), responsesTurn)] {
		taken++
		l.server.http.requests.release(&h.request)
		l.load.finish(&h.ticket)
		l.now = h.conn
		if h.conn.State == Gone {
			h.recycle()
		} else {
			h.respond()
		}
	}
}

// respond starts sending the response.
func (h *httpConn) respond() {
	k, l := h.conn, h.conn.loop
	if h.phase = sending; h.Panicked {
		k.close()
		return
	}
	if l.server.closing() {
		h.DropInput()
	}
	if b := h.ResponseBody(); len(b) > smallHTTPBytes && !h.claimOutput(cap(b)) {
		h.dropResponse()
	}
	body := h.ResponseBody()
	n := min(len(body), flushBytes)
	l.http.scratch, h.unsent = append(h.BeginResponse(l.http.scratch[:0]), body[:n]...), body[n:]
	k.deadline = l.after(httpResponseTimeout)
	if k.writeHTTP(l.http.scratch) {
		h.send()
	}
}

// dropResponse replaces a response that does not fit into the output quota with an error. The
// handler has run, so the error suggests a retry only if the request was a read.
func (h *httpConn) dropResponse() {
	const cause = "too many large responses are pending; "
	if isRead(h.Request) {
		h.shed(fault.ResourceExhausted, cause+"retry shortly")
	} else {
		h.shed(fault.Aborted, cause+"the request has run, so check its effect before repeating it")
	}
}

// isRead reports whether a request is known to be safe to repeat. In Nakama's API, a function may
// write even if it is called with GET, and storage objects are read with POST.
func isRead(r *http.Request) bool {
	if method, isGRPC := strings.CutPrefix(r.URL.Path, grpcPath); isGRPC {
		return slices.ContainsFunc([]string{"Get", "List", "Read"},
			func(verb string) bool { return strings.HasPrefix(method, verb) })
	}
	if r.Method == http.MethodGet {
		return !strings.HasPrefix(r.URL.Path, "/v2/rpc/")
	}
	return r.Method == http.MethodPost && r.URL.Path == "/v2/storage"
}

// resumeResponse continues sending k's response, if it has one.
func (k *Conn) resumeResponse() {
	if h := k.loop.http.active[k]; h != nil && h.phase == sending {
		h.send()
	} else if c := k.loop.http.http2[k]; c != nil {
		c.flush()
	}
}

// send writes the next piece of the response if the socket has accepted the previous one.
func (h *httpConn) send() {
	k, l := h.conn, h.conn.loop
	if len(h.unsent) > 0 && k.Unread() == 0 {
		n := min(len(h.unsent), pieceBytes)
		if !k.writeHTTP(h.unsent[:n]) {
			return
		}
		h.unsent = h.unsent[n:]
	}
	switch unread := k.Unread(); {
	case unread == 0 && len(h.unsent) == 0:
		h.endResponse()
	case k.timedOut(), h.output.amount == 0 && !h.claimOutput(unread+cap(h.ResponseBody())):
		l.Counts.SlowReaders.Add(1)
		k.close()
	default:
		if k.stall(); unread == 0 {
			l.Wake()
		}
	}
}

// endResponse continues with the next request after a response has been sent.
func (h *httpConn) endResponse() {
	s := h.conn.loop.server
	if h.Closes() || s.cut.Load() {
		h.conn.endHTTP()
		return
	}
	s.http.output.release(&h.output)
	h.releaseForwarded()
	h.EndResponse()
	h.phase, h.unsent = receiving, nil
	h.advance()
}

// writeHTTP writes b to the socket, and reports whether the connection is still open.
func (k *Conn) writeHTTP(b []byte) bool {
	if _, err := k.socket.Write(b); err != nil {
		k.close()
	}
	return k.State != Gone
}
