package conns

import (
	"errors"
	"testing"

	"github.com/thronggrid/throng/netio/internal/conns/connstest"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

const upgradeRequest = "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"

// mute is a fake protocol that produces no messages or requests.
type mute struct{ *Framing }

func (mute) Protocol() Protocol                             { return mute{} }
func (mute) AfterHook() (AfterHook, bool)                   { return AfterHook{}, false }
func (mute) AfterHookBegun()                                {}
func (mute) HoldEarly(_ string, b []byte) []byte            { return b }
func (mute) Begins(uint32) bool                             { return true }
func (mute) Busy() bool                                     { return false }
func (mute) AppendReleased(b []byte) []byte                 { return b }
func (mute) Overdue()                                       {}
func (mute) Binary() bool                                   { return false }
func (mute) AppendNext(frames []byte) []byte                { return frames }
func (mute) AppendRequest(frames, _ []byte) ([]byte, error) { return frames, nil }
func (mute) AppendFrame(text []byte, _ wire.Frame) []byte   { return text }
func (mute) AppendPush(text []byte, _ wire.Frame) []byte    { return text }
func detectMute(*websocket.Request) (Translator, *wire.Hello, error) {
	return mute{new(Framing)}, new(wire.Hello), nil
}

// broken is a fake socket whose first write fails and closes the connection.
type broken struct {
	connstest.Socket
	k *Conn
}

func (b *broken) Write([]byte) (int, error) {
	b.k.Closed()
	return 0, errors.New("connection reset")
}

func (b *broken) Writev([][]byte) (int, error) { return b.Write(nil) }

// newWebLoop returns a loop whose WebSocket clients all use a fake translated protocol.
func newWebLoop(t *testing.T) *Loop {
	l, _ := newFakeLoop(t)
	policy, err := websocket.NewPolicy(nil)
	if err != nil {
		t.Fatal(err)
	}
	l.server.options.WebSocket, l.server.options.Detect = policy, detectMute
	return l
}

// TestGoneWhileUpgraded: a client that disconnects during the upgrade is not counted as a WebSocket.
func TestGoneWhileUpgraded(t *testing.T) {
	l := newWebLoop(t)
	b := &broken{k: new(Conn)}
	l.Open(b, b.k, b.k)
	b.k.upgradeWebSocket([]byte(upgradeRequest))
	b.k.Welcome()
	b.k.Flush()
	if n := l.Counts.WebSockets.Load(); b.k.State != Gone || n != 0 {
		t.Errorf("state %d, %d speak WebSocket", b.k.State, n)
	}
}

// TestAnotherProtocol checks two rules for translated protocols. Every message counts against the read budget, even if
// it produces no request. A client that misses a push is disconnected.
func TestAnotherProtocol(t *testing.T) {
	l := newWebLoop(t)
	c := &fakeClient{k: new(Conn)}
	l.Open(c, c.k, c.k)
	c.k.upgradeWebSocket([]byte(upgradeRequest))
	c.k.Greet(true)
	c.k.Welcome()
	before := l.Budget
	c.k.translate(&websocket.Event{Kind: websocket.Data, Data: []byte("hm"), Last: true})
	if l.Budget != before-1 {
		t.Errorf("the budget is %d, and was %d", l.Budget, before)
	}
	c.k.Miss()
	c.k.tellMissed()
	if c.k.State != Leaving || c.k.ws.text != tooSlow {
		t.Errorf("state %d, %q", c.k.State, c.k.ws.text)
	}
}

// TestLongMessage checks that an oversized message closes the connection, even if it arrives in fragments.
func TestLongMessage(t *testing.T) {
	l := newWebLoop(t)
	const most = wire.MessageBytesMax
	for size, want := range map[int]websocket.Code{most: 0, most + 1: websocket.TooBig} {
		c := &fakeClient{k: new(Conn)}
		l.Open(c, c.k, c.k)
		c.k.upgradeWebSocket([]byte(upgradeRequest))
		c.k.Greet(true)
		c.k.Welcome()
		c.k.translate(&websocket.Event{Kind: websocket.Data, Data: make([]byte, 10)})
		c.k.translate(&websocket.Event{Kind: websocket.Data, Data: make([]byte, size-10), Last: true})
		if c.k.ws.code != want {
			t.Errorf("after a message of %d bytes the code is %d, want %d", size, c.k.ws.code, want)
		}
	}
}

// late is a fake translator that produces a request when Overdue is called.
type late struct {
	mute
	next []byte
}

func (l *late) Overdue()                   { l.next = []byte("frame") }
func (l *late) AppendNext(b []byte) []byte { b, l.next = append(b, l.next...), nil; return b }

// TestOverdue: a ping or pong resumes messages that wait for a lost push.
func TestOverdue(t *testing.T) {
	for _, kind := range []websocket.Kind{websocket.Ping, websocket.Pong} {
		l := newWebLoop(t)
		c := &fakeClient{k: new(Conn)}
		l.Open(c, c.k, c.k)
		c.k.upgradeWebSocket([]byte(upgradeRequest))
		c.k.Greet(true)
		c.k.Welcome()
		c.k.ws.translator = new(late)
		c.k.event(websocket.Event{Kind: kind}, nil)
		if string(c.k.ws.rest) != "frame" || !c.k.Is(parked) {
			t.Errorf("%d: %q waits to be served", kind, c.k.ws.rest)
		}
	}
}
