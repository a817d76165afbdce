package client

import (
	"net"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// script is a fake server that passes each frame to the test's callbacks.
type script struct {
	net.Listener
	t     *testing.T
	wg    sync.WaitGroup
	serve func(c *scripted, f wire.Frame)
	hello func(c *scripted, f wire.Frame) // if nil, every hello is accepted
	deaf  bool                            // ignore requests to end the session

	mu     sync.Mutex
	conns  []net.Conn
	hellos int
}

// scripted is one connection to the fake server.
type scripted struct {
	net.Conn
	number int // 1 for the first connection that says hello, 2 for the second, and so on
	frames int // frames served on this connection, excluding hello
	seq    uint64
	low    uint64
}

func startScript(t *testing.T, s *script) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.Listener, s.t = l, t
	s.wg.Go(s.accept)
	t.Cleanup(func() {
		l.Close()
		s.cut()
		s.wg.Wait()
	})
	return l.Addr().String()
}

// cut ends all connections.
func (s *script) cut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		c.Close()
	}
}

func (s *script) accept() {
	for {
		c, err := s.Accept()
		if err != nil {
			return
		}
		s.mu.Lock()
		s.conns = append(s.conns, c)
		k := &scripted{Conn: c}
		s.mu.Unlock()
		s.wg.Go(func() { s.read(k) })
	}
}

func (s *script) read(c *scripted) {
	defer c.Close()
	l := &link{conn: c}
	for l.fill() == nil {
		l.frames(func(f wire.Frame) {
			if f.Kind == wire.KindHello {
				s.mu.Lock()
				s.hellos++
				c.number = s.hellos
				s.mu.Unlock()
			}
			switch {
			case f.Kind == wire.KindPing && c.number == 0:
				c.reply(f, []byte{wire.EmptyArray})
			case f.Kind == wire.KindHello && s.hello == nil:
				c.welcome(f, wire.Welcome{})
			case f.Kind == wire.KindHello:
				s.hello(c, f)
			case f.Kind == session.KindEnd && !s.deaf:
				c.reply(f, []byte{0x91, 0xc3})
			default:
				c.frames++
				if f.Kind == leaderboard.KindSubmit {
					in := pack.NewCursor(f.Body)
					in.Array()
					c.seq, c.low = in.Uint(), in.Uint()
				}
				s.serve(c, f)
			}
		})
	}
}

func helloIn(f wire.Frame) (h wire.Hello) {
	in := pack.NewCursor(f.Body)
	if err := h.Decode(&in); err != nil {
		panic(err)
	}
	return h
}

// welcome replies to a hello with w, after filling in default values.
func (c *scripted) welcome(f wire.Frame, w wire.Welcome) {
	if w.User == (grid.ID{}) {
		w.User = grid.UserID("custom", "x")
	}
	w.Version, w.RequestsMax, w.FrameBytesMax = wire.Version, 64, 4096
	c.reply(f, w.Append(nil))
}

func (c *scripted) reply(f wire.Frame, body []byte) {
	c.Write(wire.End(append(wire.Begin(nil, f.Kind, wire.Reply, f.ID), body...), 0))
}

func (c *scripted) fail(f wire.Frame, e fault.Error) {
	c.Write(wire.End(e.Append(wire.Begin(nil, f.Kind, wire.Reply|wire.Error, f.ID)), 0))
}

func (c *scripted) goodbye(r wire.Reason) {
	g := wire.Goodbye{Reason: r, Text: "as the script says", After: time.Millisecond}
	c.Write(wire.End(g.Append(wire.Begin(nil, wire.KindGoodbye, 0, 0)), 0))
}

// submitted sends a successful reply to a Submit request.
func (c *scripted) submitted(f wire.Frame) { c.reply(f, []byte{0x93, 1, 0, 0xc3}) }
