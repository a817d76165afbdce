package conns

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/wire"
)

// httpLoop is an event loop's HTTP state.
type httpLoop struct {
	active  map[*Conn]*httpConn // connections with a request in progress
	unused  []*httpConn         // kept for reuse
	handled []*httpConn         // requests whose responses are ready, oldest first
	scratch []byte              // space for the first write of a response

	logins        []login // logins that wait for their turn, oldest first; see logins.go
	loginPace     Pacer
	loginsPaced   atomic.Bool  // loginPace has a limit; read by HTTP/2 handlers
	loginsUnpaced atomic.Int64 // HTTP/2 logins that have started in this tick without a limit

	http2     map[*Conn]*http2Conn // the connections that speak HTTP/2
	unflushed connQueue            // HTTP/2 connections whose output or state has changed
}

// httpPhase is the progress of an HTTP request.
type httpPhase uint8

const (
	receiving httpPhase = iota // the request is incomplete
	handling                   // the handler is running, or its response is queued for the loop
	sending                    // the socket has not accepted the whole response yet
)

// httpConn is the state that an HTTP connection borrows from its loop while it has a request in
// progress. Any write may close the connection, after which its httpConn must not be used.
// Each HTTP/2 request has an httpConn of its own, which is used only for its quotas.
type httpConn struct {
	*httpserver.Exchange
	conn      *Conn
	phase     httpPhase
	priority  grid.Priority
	ticket    ticket
	ready     time.Time // when the request was complete
	unsent    []byte    // the part of the response body that has not been written
	network   network   // the client's network for quotas; 0 if exempt
	forwarded net.Addr  // the client named by a trusted proxy's X-Forwarded-For, or nil

	request, input, output claim // this connection's shares of the server's httpQuotas
}

// beginHTTP turns a new connection into an HTTP connection and serves its input.
func (k *Conn) beginHTTP() {
	k.State = HTTP
	k.loop.unauthenticatedCount--
	k.receiveHTTP()
}

// receiveHTTP consumes an HTTP connection's input.
func (k *Conn) receiveHTTP() {
	b, err := k.socket.Peek(-1)
	if err != nil || len(b) == 0 {
		return
	}
	if c := k.loop.http.http2[k]; c != nil {
		fits := c.feed(b)
		if k.socket.Discard(-1); !fits {
			k.loop.Counts.HTTPShed.Add(1)
			k.close()
		}
		return
	}
	h := k.loop.http.active[k]
	if h == nil {
		h = k.activate()
	}
	h.Feed(b)
	k.socket.Discard(-1)
	if h.phase == receiving {
		h.advance()
	} else {
		h.claimInput()
	}
}

// activate lends an httpConn to an idle connection.
func (k *Conn) activate() *httpConn {
	l := k.loop
	if len(l.http.unused) == 0 {
		h := &httpConn{Exchange: l.server.options.HTTP.NewExchange()}
		l.http.unused = append(l.http.unused, h)
	}
	last := len(l.http.unused) - 1
	h := l.http.unused[last]
	l.http.unused[last] = nil
	l.http.unused, l.http.active[k] = l.http.unused[:last], h
	h.conn, h.network = k, l.server.limitedNetwork(k.socket.RemoteAddr())
	return h
}

// advance parses buffered input, and starts the request once it is complete.
func (h *httpConn) advance() {
	k, step := h.conn, h.Next()
	if step != httpserver.Upgrade && step != httpserver.Rejected &&
		h.Request != nil && h.Request.RemoteAddr == "" && !h.identify(k.socket.RemoteAddr()) {
		step = httpserver.Rejected
	}
	switch step {
	case httpserver.Idle:
		if h.Closes() {
			k.endHTTP()
			return
		}
		k.releaseHTTP()
		k.waitOn(idleList)
	case httpserver.Incomplete:
		if k.waitOn(receivingList); !h.claimInput() {
			h.shed(fault.Unavailable, tooMuchInput)
			h.respondSoon()
		}
	case httpserver.Continue:
		if k.writeHTTP([]byte(httpserver.ContinueResponse)) {
			h.advance()
		}
	case httpserver.Ready:
		h.start()
	case httpserver.Rejected:
		h.respondSoon()
	case httpserver.Upgrade:
		k.upgradeHTTP(h.UpgradeRequest())
	}
}

// start passes a complete request to its handler, unless too many are in flight.
func (h *httpConn) start() {
	server := h.conn.loop.server.options.HTTP
	switch r := h.Request; {
	case isExempt(r):
		server.Handle(h.Exchange)
		h.respondSoon()
	case !h.admit():
		h.shed(fault.Unavailable, tooSaturated)
		h.respondSoon()
	case h.claimRequest(r.URL.Path):
		h.beginHandling()
		h.dispatch()
	default:
		h.conn.loop.load.finish(&h.ticket)
		h.shed(fault.Unavailable, tooManyRequests)
		h.respondSoon()
	}
}

func (h *httpConn) beginHandling() {
	h.phase = handling
	h.conn.waitOn(unlisted)
	h.claimInput()
}

// endInput answers the requests that have arrived, and then closes the connection.
func (h *httpConn) endInput() {
	h.EndInput()
	h.ClientGone()
	if h.phase == receiving {
		h.advance()
	}
}

// upgradeHTTP switches an HTTP connection to WebSocket. It resets k to the state of a new
// connection, and then processes the upgrade request.
func (k *Conn) upgradeHTTP(request []byte) {
	l := k.loop
	k.releaseHTTP()
	l.table.remove(k) // renumber k, because l.unauthenticated may still list its old number
	l.table.add(k)
	k.State = Fresh
	k.addUnauthenticated()
	if l.server.cut.Load() {
		k.refuseHTTP(noRoom(wire.CutOff.Text()))
		return
	}
	k.upgradeWebSocket(request)
}

// endHTTP closes an HTTP connection gracefully, so that a client that is still sending can read the
// last response.
func (k *Conn) endHTTP() {
	k.releaseHTTP()
	k.stopServing()
	k.finish()
}

// releaseHTTP cancels k's HTTP timeout and takes away its httpConn, if any. If a handler is using
// the httpConn, sendResponses recycles it later.
func (k *Conn) releaseHTTP() {
	k.waitOn(unlisted)
	if c := k.loop.http.http2[k]; c != nil {
		delete(k.loop.http.http2, k)
		_ = c.Close() // never fails
	}
	if h := k.loop.http.active[k]; h != nil {
		delete(k.loop.http.active, k)
		if h.phase == handling {
			h.ClientGone()
		} else {
			h.recycle()
		}
	}
}

// recycle releases h's memory quota and returns h to its loop's pool.
func (h *httpConn) recycle() {
	l := h.conn.loop
	h.releaseQuotas()
	h.Reset()
	*h = httpConn{Exchange: h.Exchange}
	if len(l.http.unused) < pooledHTTPMax {
		l.http.unused = append(l.http.unused, h)
	}
}
