package conns

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"

	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// webSocket is the state of a WebSocket connection. Without a translator, its payload is treated as
// a raw stream of frames, and each flush becomes one message.
type webSocket struct {
	decoder     websocket.Decoder
	code        websocket.Code // the close code; text is the close reason
	closed      bool           // the close frame was written
	awaitsClose bool           // the client's close frame is still expected; see shutdown.go
	saidGoodbye bool           // the close frame is being delayed; see close_delay.go
	moved       bool           // the goodbye ends a move, so the delay is longer
	quietSince  uint32         // when that delay began, as returned by millis, or 0
	translator  Translator     // nil for the binary protocol
	unfinished  *unfinished    // partial message or unsent upgrade response, or nil
	rest        []byte         // payload not yet served, or nil
	text        string
}

// Framing must be embedded in a Translator. It holds the connection's WebSocket state, so that the
// two are one heap object.
type Framing struct{ ws webSocket }

func (f *Framing) framing() *webSocket { return &f.ws }

// upgradeWebSocket performs the WebSocket handshake and returns the bytes consumed.
func (k *Conn) upgradeWebSocket(b []byte) (used int) {
	l := k.loop
	var translator Translator
	var hello *wire.Hello
	accept := func(r *websocket.Request) (err error) {
		if detect := l.server.options.Detect; detect != nil {
			translator, hello, err = detect(r)
		}
		return err
	}
	v, used, response, r := l.server.options.WebSocket.Handshake(b, l.response[:0], accept)
	if v == websocket.Unfinished {
		return 0
	}
	if v == websocket.Upgraded {
		client := l.server.clientBehind(k.socket.RemoteAddr(), r.Forwarded)
		if text := k.countForClient(client); text != "" {
			l.server.Counts.Rejected.Add(1)
			v, used = websocket.Refused, len(b)
			response = websocket.AppendRefusal(response[:0], http.StatusServiceUnavailable, text)
		}
	}
	l.response = response
	if v == websocket.Upgraded && translator != nil {
		l.Counts.Upgraded.Add(1)
		l.Counts.WebSockets.Add(1)
		k.ws = translator.framing()
		k.ws.decoder.Ends, k.ws.decoder.Text = true, !translator.Protocol().Binary()
		k.ws.translator = translator
		k.ws.unfinished = &unfinished{accepted: bytes.Clone(response)}
		k.greet(hello)
		return used
	}
	k.begin()
	k.out.frames = append(k.out.frames, response...)
	if v == websocket.Refused {
		l.Counts.Refused.Add(1)
		k.stopServing()
		return used
	}
	l.Counts.Upgraded.Add(1)
	if k.Flush(); k.State == Gone { // send the response before WebSocket framing starts
		return used
	}
	l.Counts.WebSockets.Add(1)
	k.ws = new(webSocket)
	return used
}

// serveMessages processes WebSocket input. It unmasks the payload in place, so payload left in
// gnet's buffer would be unmasked twice. Any payload that cannot be served yet is therefore copied
// to k.ws.rest.
func (k *Conn) serveMessages() {
	l := k.loop
	w := k.ws
	if len(w.rest) > 0 {
		if k.take(nil); k.State == Gone {
			return // closed as a slow reader
		}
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
	used, most := 0, k.FrameMax()
	defer func() { l.traffic.bytesIn += uint64(used) }()
	for k.State.AwaitsHello() || k.State == Open {
		left := len(b) - used
		if left == 0 {
			break
		}
		// A close frame must not overtake the requests sent before it.
		if k.Is(parked) && len(w.rest)+left < most &&
			(!k.readsAhead() || w.decoder.Closes(b[used:])) {
			break
		}
		e, n, err := w.decoder.Next(b[used:min(len(b), used+most)])
		used += n
		if k.event(e, err); e.Kind == websocket.More && n == 0 {
			break
		}
	}
	if used > 0 && k.State != Gone {
		k.socket.Discard(used)
	}
	if k.State == Leaving {
		k.serveBytes()
	}
}

// event handles one result from the WebSocket decoder.
func (k *Conn) event(e websocket.Event, err error) {
	l := k.loop
	switch wrong, failed := errors.AsType[*websocket.CloseError](err); {
	case failed:
		l.Counts.BadFrames.Add(1)
		k.hangUp(wrong.Code, wrong.Text)
	case e.Kind == websocket.Data && k.ws.translator != nil:
		k.translate(&e)
	case e.Kind == websocket.Data:
		k.take(e.Data)
	case e.Kind == websocket.Ping:
		l.Budget--
		if !l.handler.AdmitPing(k) {
			return
		}
		k.begin()
		k.out.control = websocket.AppendPong(k.out.control, e.Data)
		k.askOverdue()
	case e.Kind == websocket.Pong:
		k.askOverdue()
	case e.Kind == websocket.Close:
		if e.Code == websocket.TooBig {
			l.server.logRefusal(fault.NoSetting, tooBigForClient)
		}
		k.hangUp(e.Code, "")
	}
}

// take appends payload to the buffered input, serves the complete frames and keeps the remainder.
func (k *Conn) take(piece []byte) {
	w := k.ws
	if len(w.rest) == 0 {
		used := k.frames(piece)
		if k.State < Leaving && used < len(piece) {
			w.rest = append(w.rest, piece[used:]...)
		}
		return
	}
	w.rest = append(w.rest, piece...)
	used := k.frames(w.rest)
	if used >= len(w.rest) || k.State >= Leaving {
		w.rest = nil
		return
	}
	w.rest = append(w.rest[:0], w.rest[used:]...)
}

// hangUp stops serving requests, and closes the connection with the given WebSocket close code and
// text. Unlike Goodbye, it sends no goodbye frame first.
func (k *Conn) hangUp(c websocket.Code, text string) {
	k.ws.code, k.ws.text = c, text
	k.begin()
	k.stopServing()
}

// closing sets the WebSocket close code and close reason to match the goodbye g. On the binary
// protocol the reason starts with the goodbye's number, for a client that has missed the goodbye.
func (w *webSocket) closing(g *wire.Goodbye) {
	if w == nil {
		return
	}
	w.saidGoodbye = g.Reason != wire.Silent // a silent client would not read it in time
	w.moved = g.Reason == wire.Moved
	w.code, w.text = websocket.PolicyViolation, g.Text
	if w.translator == nil {
		w.text = fmt.Sprintf("%d: %s", g.Reason, g.Text)
	}
	if g.Reason.Reconnect() {
		w.code = websocket.GoingAway
	}
}

// closeCode returns the WebSocket close code to send. Clients of other protocols, such as Nakama's,
// get Normal instead of PolicyViolation or Unsupported. For them, only the close text explains the
// error.
func (w *webSocket) closeCode() websocket.Code {
	switch w.code {
	case websocket.PolicyViolation, websocket.Unsupported:
		if w.translator != nil {
			return websocket.Normal
		}
	}
	return w.code
}

// writeClose writes the close frame and reports whether all output has been sent.
func (k *Conn) writeClose() bool {
	if w := k.ws; !w.closed {
		w.closed = true
		k.deadline = k.loop.tick + LingerTicks
		k.begin()
		k.out.control = websocket.AppendClose(k.out.control, w.closeCode(), w.text)
		k.write(nil)
	}
	return k.State != Gone && k.Unread() == 0
}

// hasControl reports whether control frames wait to be written.
func (k *Conn) hasControl() bool { return k.out != nil && len(k.out.control) > 0 }

// transmit gives bytes to gnet, as one message if the connection speaks WebSocket.
func (k *Conn) transmit(b []byte) error {
	l := k.loop
	if k.ws == nil {
		l.traffic.bytesOut += uint64(len(b))
		_, err := k.socket.Write(b)
		return err
	}
	parts := l.pieces[:0]
	if k.hasControl() {
		parts = append(parts, k.out.control)
		k.out.control = k.out.control[:0]
	}
	switch {
	case len(b) == 0:
	case k.ws.translator != nil:
		parts = append(parts, b) // the translator's output already has WebSocket headers
	default:
		parts = append(parts, websocket.AppendHead(l.headRoom[:0], len(b)), b)
	}
	for _, p := range parts {
		l.traffic.bytesOut += uint64(len(p))
	}
	_, err := k.socket.Writev(parts)
	clear(l.pieces[:])
	return err
}
