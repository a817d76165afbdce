package conns

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// Protocol is an alternative WebSocket protocol, such as Nakama's. Its messages are translated to
// and from frames, so upper layers see only frames. Its clients cannot resume sessions or fetch
// missed pushes. Implementations must be comparable.
type Protocol interface {
	// Binary reports whether the protocol uses binary rather than text WebSocket messages, in both
	// directions.
	Binary() bool
	// AppendPush appends the message for a pushed frame, if the protocol has one. It must be safe
	// for concurrent use, because a broadcast is translated once for all recipients.
	AppendPush(text []byte, f wire.Frame) []byte
}

// Translator converts between a Protocol's messages and frames for one connection.
type Translator interface {
	framing() *webSocket // see Framing
	Protocol() Protocol
	// AppendRequest appends the request frame for a client message, if it needs one. An error is
	// sent to the client and closes the connection.
	AppendRequest(frames, text []byte) ([]byte, error)
	// AppendFrame appends the message, if any, for a reply or push addressed to this connection.
	AppendFrame(text []byte, f wire.Frame) []byte
	// AppendNext appends any follow-up requests. One client message may need several requests in
	// sequence, so a frame passed to AppendFrame can trigger another request.
	AppendNext(frames []byte) []byte
	// Overdue is called on every ping and pong. It resumes the client messages that have waited too
	// long for a push, such as a join confirmation. AppendNext then returns their next requests.
	Overdue()
	// Begins reports whether a request frame is the first step of a client's message. Only then can
	// refusing it leave no effect.
	Begins(id uint32) bool
	// Busy reports whether a client message or one of its hooks is unfinished.
	Busy() bool
	// AfterHook returns the after-hook that a client message is owed, until AfterHookBegun.
	AfterHook() (hook AfterHook, owed bool)
	AfterHookBegun()
	// HoldEarly keeps a stream's broadcasts from reaching the client before the reply to its join.
	// It takes translated messages and returns the ones to write now. It may copy the others and
	// hold them for AppendReleased.
	HoldEarly(key string, messages []byte) []byte
	// AppendReleased appends the messages that HoldEarly held back, once the join has been
	// answered.
	AppendReleased(messages []byte) []byte
}

// KindHook is an internal request with which a Translator runs a script hook for a client's
// message. The body is an array of four fields: the message's name, such as "channel_join"; the
// message as JSON; the server's JSON response to that message; and the message's grid.Priority. A
// nil response selects the before-hook, and any other selects the after-hook. The reply has one
// field: the client's message, which a before-hook may have changed.
const KindHook grid.Kind = 0x0081

// AfterHook holds the arguments of a client message's after-hook; see KindHook.
type AfterHook struct {
	ID      uint32 // the frame id of the message's requests
	Name    string
	Request []byte
	Reply   []byte // nil until the message has succeeded
}

// ErrKept is returned by Translator.AppendRequest when a client message must wait behind earlier
// messages. It is not a failure: a later call to Translator.AppendNext returns the message's
// request frames.
var ErrKept = errors.New("the message is queued behind others")

// Detect selects the protocol for a WebSocket upgrade request. It returns nil for the binary
// protocol. For another protocol, it returns a Translator and a hello built from the request. To
// reject the client, it must return a *fault.Error.
type Detect func(*websocket.Request) (Translator, *wire.Hello, error)

// Protocol returns the connection's alternative protocol, such as Nakama's. It returns nil for
// Throng's binary protocol.
func (k *Conn) Protocol() Protocol {
	if k.ws == nil || k.ws.translator == nil {
		return nil
	}
	return k.ws.translator.Protocol()
}

// HoldEarly returns the stream messages that may be written now. The connection's translator, if
// any, holds back messages that would arrive before the reply to the client's join.
func (k *Conn) HoldEarly(key string, messages []byte) []byte {
	if k.ws == nil || k.ws.translator == nil {
		return messages
	}
	return k.ws.translator.HoldEarly(key, messages)
}

// unfinished holds a partial message or an unsent upgrade response for a client of another
// protocol. It is allocated separately to keep idle connections small.
type unfinished struct {
	begun []byte // a partially received message
	// accepted is the unsent upgrade response. It is held until the session is open, so that a
	// failed login can still get an HTTP error. If the server upgraded first and then closed the
	// WebSocket, a browser could not tell why.
	accepted []byte
}

// accept queues the delayed WebSocket upgrade response, if any, ahead of all other output.
func (k *Conn) accept() {
	if w := k.ws; k.Protocol() != nil && w.unfinished != nil {
		k.begin()
		k.out.control = slices.Insert(k.out.control, 0, w.unfinished.accepted...)
		w.unfinished = nil
	}
}

// refuse sends an HTTP error instead of a goodbye, and returns true, if the client expects HTTP:
// it has begun its first request, or its WebSocket upgrade response has been delayed.
func (k *Conn) refuse(g *wire.Goodbye) bool {
	switch {
	case k.Protocol() != nil && k.ws.unfinished != nil && k.ws.unfinished.accepted != nil:
		k.ws = nil
		k.loop.Counts.WebSockets.Add(-1)
	case k.State != Fresh || k.ws != nil || !websocket.IsHTTP(k.opening()):
		return false
	}
	status := http.StatusServiceUnavailable
	if g.Reason == wire.Unauthenticated {
		status = http.StatusUnauthorized
	}
	k.queueRefusal(status, cmp.Or(g.Text, g.Reason.Text()))
	return true
}

// greetingMax returns how much input may be buffered while the session is being opened. Clients of
// other protocols get a higher limit, because they are already authenticated and do not wait for a
// welcome.
func (k *Conn) greetingMax() int {
	if k.Protocol() != nil {
		return k.FrameMax()
	}
	return greetingBytesMax
}

// Translator returns the translator of a client of another protocol, or nil.
func (k *Conn) Translator() Translator {
	if k.ws == nil {
		return nil
	}
	return k.ws.translator
}

// greet opens a session for a client of another protocol, using the hello derived from its upgrade
// request.
func (k *Conn) greet(h *wire.Hello) {
	h.Nonce = make([]byte, wire.NonceBytesMin)
	rand.Read(h.Nonce) // never fails
	l := k.loop
	l.asked = wire.End(h.Append(wire.Begin(l.asked[:0], wire.KindHello, 0, 0)), 0)
	k.take(l.asked)
}

// translate appends a WebSocket fragment to the client message being received. Once the message is
// complete, it is converted to request frames and served.
func (k *Conn) translate(e *websocket.Event) {
	l, w := k.loop, k.ws
	text := e.Data
	if w.unfinished != nil || !e.Last {
		if w.unfinished == nil {
			w.unfinished = new(unfinished)
		}
		w.unfinished.begun = append(w.unfinished.begun, e.Data...)
		text = w.unfinished.begun
	}
	if most := l.server.options.MessageBytesMax; len(text) > most {
		l.Counts.BadFrames.Add(1)
		l.server.logRefusal("realtime_message_bytes_max", "a socket sent a larger message")
		k.hangUp(websocket.TooBig,
			fmt.Sprintf("a message may have %d bytes: realtime_message_bytes_max", most))
		return
	}
	if !e.Last {
		return
	}
	if w.unfinished = nil; l.Shutdown && k.isDeaf() {
		return
	}
	frames, err := w.translator.AppendRequest(l.asked[:0], text)
	if err == ErrKept {
		l.Budget--
		return
	}
	if err != nil {
		l.Counts.BadFrames.Add(1)
		k.hangUp(websocket.PolicyViolation, err.Error())
		return
	}
	l.asked = frames
	if len(frames) > 0 {
		if !k.answerAhead(frames) {
			k.take(frames)
		}
		return
	}
	l.Budget-- // the message needs no request, so rate-limit it like a ping
	l.handler.AdmitPing(k)
}

// translateOut replaces the last frame in b with the equivalent message in the client's protocol.
func (k *Conn) translateOut(b []byte) []byte {
	l, t := k.loop, k.ws.translator
	f, _, _ := wire.Next(b[k.out.start:], math.MaxInt32)
	text := t.AppendFrame(l.said[:0], f)
	if cap(text) <= flushBytes {
		l.said = text
	}
	if b = b[:k.out.start]; len(text) > 0 {
		b = append(appendHead(b, t.Protocol(), len(text)), text...)
	}
	k.askNext()
	return t.AppendReleased(b)
}

// askNext queues the translator's follow-up requests as input for a later loop iteration.
func (k *Conn) askNext() {
	if n := len(k.ws.rest); k.State == Open {
		if k.ws.rest = k.ws.translator.AppendNext(k.ws.rest); len(k.ws.rest) > n {
			k.park()
		}
	}
}

// askOverdue resumes client messages that have waited too long for a push, such as a join
// confirmation. It runs on pings and pongs.
func (k *Conn) askOverdue() {
	if t := k.ws.translator; t != nil {
		t.Overdue()
		k.askNext()
	}
}

// Translate converts pushed frames to p's WebSocket messages and appends them to messages.
func Translate(messages []byte, p Protocol, frames []byte) []byte {
	for len(frames) > 0 {
		f, size, err := wire.Next(frames, math.MaxInt32)
		if err != nil || size > len(frames) {
			break // unreachable: the server encoded these frames
		}
		frames = frames[size:]
		// The size of a WebSocket header depends on the payload's length, so append the payload
		// first and then insert the header before it.
		var room [websocket.HeadBytesMax]byte
		start := len(messages)
		messages = p.AppendPush(messages, f)
		if n := len(messages) - start; n > 0 {
			messages = slices.Insert(messages, start, appendHead(room[:0], p, n)...)
		}
	}
	return messages
}

// appendHead appends the WebSocket header for a message of n bytes.
func appendHead(b []byte, p Protocol, n int) []byte {
	if p.Binary() {
		return websocket.AppendHead(b, n)
	}
	return websocket.AppendTextHead(b, n)
}

// TranslateAs passes the current username to the connection's translator, if that has a SetUsername
// method. Nakama's replies include the username.
func (k *Conn) TranslateAs(username string) {
	if k.ws == nil || username == "" {
		return
	}
	if t, can := k.ws.translator.(interface{ SetUsername(string) }); can {
		t.SetUsername(username)
	}
}
