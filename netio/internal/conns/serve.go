package conns

import (
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/netio/internal/proxy"
	"github.com/thronggrid/throng/netio/internal/secure"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// serve processes as much of the connection's input as its state allows.
func (k *Conn) serve() {
	if c, is := k.socket.(*secure.Conn); is {
		k.serveSecured(c)
		return
	}
	k.serveBytes()
}

// serveBytes processes plaintext or decrypted input.
func (k *Conn) serveBytes() {
	l := k.loop
	switch {
	case k.State == Gone:
	case k.awaitsClose():
		k.skipToClose()
	case k.State >= Leaving:
		k.socket.Discard(-1)
	case k.State == HTTP:
		k.receiveHTTP()
	case k.Is(parked) && k.inHandshake(): // the handshake is queued
		if k.socket.InboundBuffered() > queuedBytesMax {
			l.Counts.BadFrames.Add(1)
			k.close()
		}
	case k.Is(turned):
		k.sendRejection()
	default:
		k.serveSocket()
	}
}

// serveSocket processes frames and WebSocket messages, or detects a new connection's transport.
func (k *Conn) serveSocket() {
	l := k.loop
	came := k.socket.InboundBuffered()
	if k.ws != nil {
		came += len(k.ws.rest)
	}
	if k.State == Greeting {
		if came > k.greetingMax() {
			k.GoodbyeWith(wire.Goodbye{Reason: wire.BadHello, Text: tooEager})
			k.serveBytes()
		}
		return // leave the input buffered until the session is open
	}
	if came == 0 || k.Is(parked) && came < k.FrameMax() && !k.readsAhead() {
		return
	}
	if k.ws != nil {
		k.serveMessages()
		return
	}
	if came < int(k.need) {
		return
	}
	b, err := k.socket.Peek(-1)
	if err != nil {
		return
	}
	if invariant.Enabled {
		l.copied = append(l.copied[:0], b...)
		defer invariant.Poison(l.copied)
		b = l.copied
	}
	used, foreign := 0, k.State == Fresh // a new connection may start with PROXY, TLS or HTTP
	_, secured := k.socket.(*secure.Conn)
	speaksTLS := l.server.options.TLS != nil
	switch {
	case foreign && proxy.IsHeader(b):
		used = k.proxied(b)
	case foreign && !secured && isTLS(b) && speaksTLS:
		k.handshake(b)
		return
	case foreign && !secured && isTLS(b):
		used = k.refuseTLS(b)
	case foreign && !secured && speaksTLS:
		used = k.refusePlain(b)
	case foreign && isHTTP2(b) && l.server.options.HTTP != nil:
		if len(b) >= len(http2Preface) {
			k.beginHTTP2()
		}
		return
	case foreign && websocket.IsHTTP(b):
		if l.server.options.HTTP.Serves(b) {
			k.beginHTTP()
			return
		}
		used = k.upgradeWebSocket(b)
	default:
		used, foreign = k.frames(b), false
	}
	l.traffic.bytesIn += uint64(used)
	if used > 0 && k.State != Gone {
		k.socket.Discard(used)
	}
	if foreign && used > 0 {
		k.serveBytes() // more input may follow the header
	}
}

// park defers the connection's buffered input to a later loop iteration.
func (k *Conn) park() {
	l := k.loop
	if k.Is(parked) {
		return
	}
	k.Mark(parked, true)
	if !k.Is(Choked) { // slow readers are resumed by checkStalled instead
		l.parked.add(k.Number())
		l.Wake()
	}
}

// Pause leaves the connection's input buffered until ServeParked is called. If more than FrameMax
// bytes accumulate, frames are served or rejected despite the pause.
func (k *Conn) Pause() { k.Mark(parked, true) }

// ServeWaiting does the work that earlier loop iterations postponed. It checks whether slow readers
// have caught up, serves buffered requests until l.Budget is used up, and then handles finished
// worker jobs and HTTP requests.
func (l *Loop) ServeWaiting() {
	for range min(l.stalled.len(), stalledTurn) {
		if k := l.table.get(l.stalled.take()); k != nil {
			k.checkStalled()
		}
	}
	for n := l.parked.len(); n > 0 && l.Budget > 0; n-- {
		if k := l.table.get(l.parked.take()); k != nil {
			k.ServeParked()
		}
	}
	l.handleResults()
	l.sendResponses()
	l.flushHTTP2()
	l.startQueuedHandshakes(queuedTurn)
}

// ServeParked resumes a paused connection and serves its buffered input.
func (k *Conn) ServeParked() {
	k.loop.now = k
	k.Mark(parked, false)
	k.serve()
}
