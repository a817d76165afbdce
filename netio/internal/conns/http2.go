package conns

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/websocket"
)

const (
	// HTTP2StreamsMax is how many requests one HTTP/2 connection may have open at once.
	HTTP2StreamsMax = 256

	http2WindowBytes = 128 << 10 // how much request data a client may send ahead of the server
	http2FrameBytes  = 16 << 10  // largest frame that a client may send
	http2Preface     = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
)

// http2Conn is a connection that speaks HTTP/2, usually for gRPC. The event loop keeps the socket
// and its TLS session, and exchanges bytes with net/http's goroutines through a pipe. net/http
// enforces the timeouts.
type http2Conn struct {
	pipe
	conn *Conn
	// server serves only this connection, because http.Server.Shutdown is the only way to send a
	// GOAWAY frame and cannot be undone.
	server  *http.Server
	began   int64 // as returned by Loop.Nanos
	leaving bool  // goAway has been called

	running atomic.Int32 // requests that have been received and not yet answered
	used    atomic.Bool  // a request has begun since the last call to flush
	posted  atomic.Bool  // the connection is in the loop's Inbox
}

// isHTTP2 reports whether a connection that begins with b speaks HTTP/2. The preface, which is a
// client's first message, may be incomplete.
func isHTTP2(b []byte) bool {
	n := min(len(b), len(http2Preface))
	return n >= websocket.SniffBytes && string(b[:n]) == http2Preface[:n]
}

// beginHTTP2 turns a new connection into an HTTP/2 connection and serves its input.
func (k *Conn) beginHTTP2() {
	l, s := k.loop, k.loop.server
	client := k.socket.RemoteAddr()
	if a, is := client.(*net.TCPAddr); is {
		client = &net.TCPAddr{IP: a.IP, Port: a.Port} // gnet reuses the memory of a.Zone
	}
	c := &http2Conn{conn: k, began: l.Nanos()}
	c.pipe = pipe{client: client, network: s.limitedNetwork(client), quota: &s.http.input,
		notify: c.post}
	c.changed.L = &c.mu
	c.server = &http.Server{Handler: c, Protocols: new(http.Protocols),
		IdleTimeout: s.options.HTTPIdleTimeout, ReadTimeout: s.options.HTTPReadTimeout,
		// The write timeout counts from the request's start.
		WriteTimeout:   s.options.HTTPReadTimeout + httpResponseTimeout,
		MaxHeaderBytes: httpserver.HeaderBytesMax, DisableGeneralOptionsHandler: true,
		ErrorLog: slog.NewLogLogger(s.options.Logger.Handler(), slog.LevelDebug),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: HTTP2StreamsMax, MaxReadFrameSize: http2FrameBytes,
			MaxReceiveBufferPerConnection: http2WindowBytes,
			MaxReceiveBufferPerStream:     http2WindowBytes,
		}}
	c.server.Protocols.SetUnencryptedHTTP2(true)
	l.http.http2[k] = c
	go c.server.Serve(newPipeListener(&c.pipe))
	k.waitOn(idleList)
	k.beginHTTP()
}

// post schedules a call to flush on the event loop. It is safe for concurrent use.
func (c *http2Conn) post() {
	if c.posted.Swap(true) {
		return
	}
	l := c.conn.loop
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if !l.Inbox.Closed {
		l.Inbox.http2 = append(l.Inbox.http2, c.conn.Number())
		l.PostTurn()
	}
}

// flushHTTP2 flushes the HTTP/2 connections that have asked for it.
func (l *Loop) flushHTTP2() {
	for range min(l.http.unflushed.len(), responsesTurn) {
		if c := l.http.http2[l.table.get(l.http.unflushed.take())]; c != nil {
			l.now = c.conn
			c.posted.Store(false)
			c.flush()
		}
	}
}

// flush moves net/http's output to the socket, and ends the connection if net/http has closed the
// pipe. A connection with nothing to answer or send is listed as idle, so that it can be evicted.
func (c *http2Conn) flush() {
	k := c.conn
	busy := c.running.Load() > 0
	out, closed := c.takeOutput(k.Unread() == 0)
	if len(out) > 0 && !k.writeHTTP(out) {
		return
	}
	if c.used.Swap(false) {
		k.waitOn(unlisted) // the connection returns to the end of the idle list
	}
	switch {
	case closed:
		k.endHTTP()
	case k.Unread() > 0:
		k.waitOn(unlisted)
		k.stall()
	case busy:
		k.waitOn(unlisted)
	default:
		k.waitOn(idleList)
	}
}

// goAway tells the client to send no more requests. The connection closes once the open requests
// are answered.
func (c *http2Conn) goAway() {
	if c.leaving {
		return
	}
	c.leaving = true
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // Shutdown need not wait for the connection
	go c.server.Shutdown(ctx)
}
