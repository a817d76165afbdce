package conns

import (
	"log/slog"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
	"github.com/thronggrid/throng/netio/wire"
)

// fakeClient pairs a fake socket with the server's Conn for it.
type fakeClient struct {
	connstest.Socket
	k *Conn
}

// fakeHandler holds each connection's pending pushes. Conn.Links stores how many there are.
type fakeHandler struct {
	pushes map[*Conn][][]byte
}

func (*fakeHandler) Serve(*Conn, wire.Frame, int) bool { return true }
func (*fakeHandler) AdmitPing(*Conn) bool              { return true }
func (*fakeHandler) Blocked(*Conn) bool                { return false }
func (*fakeHandler) Settled(*Conn) bool                { return true }
func (*fakeHandler) Turn(bool) bool                    { return false }
func (*fakeHandler) Flush()                            {}
func (h *fakeHandler) Closed(k *Conn)                  { delete(h.pushes, k) }

func (h *fakeHandler) push(k *Conn, frame []byte) {
	h.pushes[k] = append(h.pushes[k], frame)
	k.Links++
}

func (h *fakeHandler) TakePush(k *Conn) (frames []byte, count int) {
	frames = h.pushes[k][0]
	h.pushes[k] = h.pushes[k][1:]
	k.Links--
	return frames, 1
}

// newFakeLoop returns a loop that serves no sockets.
func newFakeLoop(t testing.TB) (*Loop, *fakeHandler) {
	o := Options{HTTPReadTimeout: 30 * time.Second,
		Loops: 1, ConnectionsMax: 100, UnauthenticatedMax: 100, FrameBytesMax: wire.FrameBytesMax,
		MessageBytesMax: wire.MessageBytesMax, OutBytesMax: 1 << 20, ReadsPerTurn: 100, HelloTimeout: time.Hour,
		PingAfter: time.Minute, Now: clock.Nanos(), Logger: slog.New(slog.DiscardHandler)}
	l, h := new(Loop), &fakeHandler{make(map[*Conn][][]byte)}
	l.Init(New(t.Context(), o), connstest.Events{}, h)
	return l, h
}

// connect opens a connection of a client that answers pings.
func connect(l *Loop) *fakeClient {
	s := &fakeClient{k: new(Conn)}
	l.Open(s, s.k, s.k)
	s.k.Greet(true)
	s.k.Welcome()
	return s
}
