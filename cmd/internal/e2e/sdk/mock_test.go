package sdk_test

import (
	"bufio"
	"encoding/binary"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// list is a msgpack array. Its elements are nil, bool, int, int64, string, []byte, list or map[string]any.
type list = []any

// raw is a value that is already encoded.
type raw []byte

func encode(b []byte, value any) []byte {
	switch v := value.(type) {
	case bool:
		return pack.AppendBool(b, v)
	case int:
		return pack.AppendInt(b, int64(v))
	case int64:
		return pack.AppendInt(b, v)
	case string:
		return pack.AppendString(b, v)
	case []byte:
		return pack.AppendBytes(b, v)
	case raw:
		return append(b, v...)
	case list:
		b = pack.AppendArray(b, len(v))
		for _, element := range v {
			b = encode(b, element)
		}
		return b
	case map[string]any:
		b = pack.AppendMap(b, len(v))
		for _, name := range slices.Sorted(maps.Keys(v)) {
			b = encode(encode(b, name), v[name])
		}
		return b
	}
	return pack.AppendNil(b)
}

func decode(in *pack.Cursor) any {
	switch in.Kind() {
	case pack.KindBool:
		return in.Bool()
	case pack.KindNumber:
		return in.Int()
	case pack.KindString:
		return string(in.String())
	case pack.KindBytes:
		return slices.Clone(in.Bytes())
	case pack.KindArray:
		all := make(list, in.Array())
		for i := range all {
			all[i] = decode(in)
		}
		return all
	case pack.KindMap:
		all := map[string]any{}
		for range in.Map() {
			name := string(in.String())
			all[name] = decode(in)
		}
		return all
	}
	in.Skip()
	return nil
}

func frame(kind grid.Kind, flags wire.Flags, id uint32, body any) []byte {
	return wire.End(encode(wire.Begin(nil, kind, flags, id), body), 0)
}

func fields(f wire.Frame) list {
	all, _ := decode(new(pack.NewCursor(f.Body))).(list)
	return all
}

// mock is a server whose frames the test writes. It accepts TCP and WebSocket, and answers only pings by itself.
type mock struct {
	t           *testing.T
	addr        string
	conns       chan *mockConn
	requestsMax int
	holdsProbes bool // a ping that precedes hello is left to the test
}

type mockConn struct {
	t *testing.T
	net.Conn
	node      string // the address that the client has dialled
	webSocket bool
	writing   sync.Mutex
	frames    chan wire.Frame // closed at the end of the connection
	hello     list
}

func newMock(t *testing.T) *mock {
	m := &mock{t: t, conns: make(chan *mockConn, 1000), requestsMax: 64}
	m.addr = m.addNode()
	return m
}

// addNode returns another address of the mock.
func (m *mock) addNode() string {
	return listen(m.t, func(conn net.Conn) {
		defer conn.Close()
		c := &mockConn{t: m.t, Conn: conn, node: conn.LocalAddr().String(), frames: make(chan wire.Frame, 10_000)}
		in := bufio.NewReader(conn)
		defer close(c.frames)
		var stream io.Reader = in
		if first, err := in.Peek(1); err == nil && first[0] == 'G' {
			socket := struct {
				io.Reader
				io.Writer
			}{in, conn}
			if _, err := (ws.Upgrader{Protocol: func([]byte) bool { return true }}).Upgrade(socket); err != nil {
				return
			}
			c.webSocket, stream = true, &messageReader{socket: socket}
		}
		m.conns <- c
		c.read(stream, m.holdsProbes)
	})
}

type messageReader struct {
	socket io.ReadWriter
	rest   []byte
}

func (r *messageReader) Read(b []byte) (n int, err error) {
	if len(r.rest) == 0 {
		r.rest, err = wsutil.ReadClientBinary(r.socket)
	}
	n = copy(b, r.rest)
	r.rest = r.rest[n:]
	return n, err
}

func (c *mockConn) read(in io.Reader, holdsPing bool) {
	for ; ; holdsPing = false {
		b := make([]byte, 4)
		if _, err := io.ReadFull(in, b); err != nil {
			return
		}
		b = append(b, make([]byte, binary.BigEndian.Uint32(b))...)
		if _, err := io.ReadFull(in, b[4:]); err != nil {
			return
		}
		if f, _, _ := wire.Next(b, wire.FrameBytesMax); f.Kind == wire.KindPing && !holdsPing {
			c.reply(f)
		} else {
			c.frames <- f
		}
	}
}

// write ignores errors, because many tests make the client close the connection.
func (c *mockConn) write(b []byte) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.webSocket {
		_ = wsutil.WriteServerBinary(c.Conn, b)
	} else {
		_, _ = c.Conn.Write(b)
	}
}

// leave closes the connection after a goodbye. Like a real server, it gives a WebSocket's client time to close first.
func (c *mockConn) leave() {
	if c.webSocket {
		_ = c.SetReadDeadline(time.Now().Add(program.Patience))
		for range c.frames {
		}
	}
	c.Close()
}

func (c *mockConn) reply(to wire.Frame, body ...any) {
	c.write(frame(to.Kind, wire.Reply, to.ID, body))
}

func (c *mockConn) refuse(to wire.Frame, body ...any) {
	c.write(frame(to.Kind, wire.Reply|wire.Error, to.ID, body))
}

func (c *mockConn) push(kind grid.Kind, body ...any) { c.write(frame(kind, 0, 0, body)) }

func receive[T any](t *testing.T, from <-chan T) (value T, open bool) {
	t.Helper()
	select {
	case value, open = <-from:
	case <-time.After(program.Patience):
		t.Fatal("the client has sent nothing")
	}
	return value, open
}

// expect returns the client's next frame, which must have the kind.
func (c *mockConn) expect(kind grid.Kind) wire.Frame {
	c.t.Helper()
	f, open := receive(c.t, c.frames)
	if f.Kind != kind {
		c.t.Fatalf("got a frame of kind %#x with %v (connected: %v), want %#x", f.Kind, fields(f), open, kind)
	}
	return f
}

var (
	mockUser    = []byte("a user's 16 byte")
	mockSession = []byte("session1")
	mockResume  = []byte("session1 and its secret.")
)

// nextHello returns the next connection that sends a hello, and that frame.
func (m *mock) nextHello() (*mockConn, wire.Frame) {
	m.t.Helper()
	for {
		c, _ := receive(m.t, m.conns)
		if f, open := receive(m.t, c.frames); open { // or the client has given up on this connection
			return c, f
		}
	}
}

// accept answers the next hello.
func (m *mock) accept(streams ...any) *mockConn {
	m.t.Helper()
	c, hello := m.nextHello()
	m.welcome(c, hello, streams...)
	return c
}

// welcome answers a hello. The session is resumed if the client asks for that.
func (m *mock) welcome(c *mockConn, hello wire.Frame, streams ...any) {
	c.hello = fields(hello)
	c.reply(hello, 1, mockUser, m.requestsMax, 65536, "mock", mockSession, mockResume, c.hello[6] != nil, streams,
		nil, []byte("trace id"), 0, "a field of a later release")
}

func (m *mock) connect(d *driver, l login) (*player, *mockConn) {
	m.t.Helper()
	p, connecting := d.dial(m.t, l, m.addr)
	c := m.accept()
	p.user = connecting.value()
	return p, c
}
