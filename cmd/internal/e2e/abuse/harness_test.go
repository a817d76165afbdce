package abuse

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

// victim is the server process under test.
type victim struct {
	t        *testing.T
	addr     string
	http     string
	dir      string // the data directory
	process  *os.Process
	tls      *tls.Config  // the clients' TLS configuration, or nil without TLS
	answered atomic.Int64 // completed requests of the well-behaved client
	failed   atomic.Bool  // a request of the well-behaved client failed
	users    atomic.Int64 // number of user ids generated so far
}

func startVictim(t *testing.T, flags ...string) *victim {
	v := &victim{t: t, dir: t.TempDir()}
	both, process := program.Start(t, v.dir, append(flags, "--http-addr", "127.0.0.1:0",
		"--session-requests-per-second=0", "--user-requests-per-second=0")...)
	v.addr, v.http, _ = strings.Cut(both, " http=")
	v.process = process
	return v
}

// largeRoom is the name of a chat room with a long history, which tests read to get large replies.
const largeRoom = "quarry"

// startGoodClient runs a well-behaved client until the test ends.
func (v *victim) startGoodClient() {
	v.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	// With the default PingEvery, the client would reconnect when a busy machine stalls the server.
	c, err := program.Dial(ctx, v.addr, client.Options{
		Credential: client.Custom("well-behaved"), TLS: v.tls, PingEvery: program.Patience, Patience: program.Patience})
	if err != nil {
		v.t.Fatal(err)
	}
	r, err := c.Join(ctx, largeRoom, client.JoinOptions{})
	if err != nil {
		v.t.Fatal(err)
	}
	stone := strings.Repeat("x", chat.ContentBytesMax)
	for range chat.HistoryBytesMax / chat.ContentBytesMax {
		if _, err := r.Send(ctx, stone); err != nil {
			v.t.Fatal(err)
		}
	}
	ended := make(chan struct{})
	var took []time.Duration
	go func() {
		defer close(ended)
		pace := time.NewTicker(4 * time.Millisecond) // pacing keeps this client from using a whole CPU
		defer pace.Stop()
		for ; ctx.Err() == nil; <-pace.C {
			began := time.Now()
			_, err := r.Count(ctx)
			if err == nil {
				err = r.SetStatus(ctx, "here")
			}
			if err != nil && ctx.Err() == nil {
				v.t.Errorf("the well-behaved client failed: %v", err)
				v.failed.Store(true)
				return
			}
			took = append(took, time.Since(began))
			v.answered.Add(1)
		}
	}()
	v.t.Cleanup(func() {
		stop()
		<-ended
		if s := c.Stats(); s.Connects != 1 {
			v.t.Errorf("the well-behaved client had to connect %d times", s.Connects)
		}
		c.Close()
		slices.Sort(took)
		n := len(took)
		v.t.Logf("well-behaved client: %d replies, p50 %v, p99 %v, max %v",
			n, took[n/2], took[n*99/100], took[n-1])
		if took[n-1] > program.Patience {
			v.t.Errorf("the well-behaved client waited for %v", took[n-1])
		}
	})
}

// memory returns the process's peak resident memory in megabytes.
func (v *victim) memory(t *testing.T) int {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", v.process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`VmHWM:\s+([0-9]+) kB`).FindSubmatch(text)
	if found == nil {
		t.Fatalf("no VmHWM in %s", text)
	}
	kb, _ := strconv.Atoi(string(found[1]))
	return kb >> 10
}

// abuser is a hostile client that uses TCP or WebSocket.
type abuser struct {
	*testing.T
	*victim
	web  bool
	from net.IP // the source address; nil for the default
}

// user returns a unique custom login id for a new player.
func (a *abuser) user() string { return fmt.Sprint("abuser-", a.users.Add(1)) }

// checkHealthy checks that the well-behaved client makes progress and that memory is within bounds.
func (a *abuser) checkHealthy() {
	a.Helper()
	from := a.answered.Load()
	program.Eventually(a, "the well-behaved client is answered", func() bool {
		if a.answered.Load() >= from+20 {
			return true
		}
		if a.failed.Load() {
			a.Fatal("the well-behaved client is not answered any more")
		}
		return false
	})
	if m := a.memory(a.T); m > memoryMax {
		a.Errorf("the server used %d MB, want at most %d", m, memoryMax)
	}
}

// guest is one raw connection of a hostile test client.
type guest struct {
	net.Conn
	t       *testing.T
	in      []byte
	id      uint32
	welcome wire.Welcome
}

// dial opens a connection but does not log in.
func (a *abuser) dial() *guest {
	a.Helper()
	d := net.Dialer{}
	if a.from != nil {
		d.LocalAddr = &net.TCPAddr{IP: a.from}
	}
	c, err := d.Dial("tcp", a.addr)
	if err != nil {
		a.Fatal(err)
	}
	a.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(program.Patience))
	if a.web {
		d := ws.Dialer{NetDial: func(context.Context, string, string) (net.Conn, error) { return c, nil }}
		if _, _, _, err := d.Dial(a.Context(), "ws://"+a.addr+"/"); err != nil {
			a.Fatal(err)
		}
		c.SetDeadline(time.Now().Add(program.Patience))
		c = &webConn{Conn: c}
	}
	return &guest{Conn: c, t: a.T}
}

// login connects and logs in as a new player. It fails the test if the login is rejected.
func (a *abuser) login() *guest { return a.loginAs(aHello(a.user())) }

func (a *abuser) loginAs(h wire.Hello) *guest {
	a.Helper()
	g := a.dial()
	g.say(h)
	g.welcomed()
	return g
}

// webConn is a net.Conn that wraps the binary protocol in WebSocket messages.
type webConn struct {
	net.Conn
	rest []byte
}

func (c *webConn) Write(b []byte) (int, error) {
	return len(b), wsutil.WriteClientBinary(c.Conn, bytes.Clone(b)) // WebSocket masking would modify b
}

func (c *webConn) Read(b []byte) (n int, err error) {
	if len(c.rest) == 0 {
		if c.rest, _, err = wsutil.ReadServerData(c.Conn); err != nil {
			return 0, err
		}
	}
	n = copy(b, c.rest)
	c.rest = c.rest[n:]
	return n, nil
}

// socket returns the underlying TCP connection.
func (g *guest) socket() *net.TCPConn {
	if w, ok := g.Conn.(*webConn); ok {
		return w.Conn.(*net.TCPConn)
	}
	return g.Conn.(*net.TCPConn)
}

func aHello(user string) wire.Hello {
	return wire.Hello{VersionMin: 1, VersionMax: 1, Provider: wire.ProviderCustom,
		Credential: user, Nonce: []byte("0123456789abcdef"), Agent: "abuse"}
}

func frameOf(kind grid.Kind, id uint32, body []byte) []byte {
	return wire.End(append(wire.Begin(nil, kind, 0, id), body...), 0)
}

func (g *guest) say(h wire.Hello) { g.send(wire.KindHello, h.Append(nil)) }

func (g *guest) send(kind grid.Kind, body []byte) (id uint32) {
	g.t.Helper()
	g.id++
	if _, err := g.Write(frameOf(kind, g.id, body)); err != nil {
		g.t.Fatal("write:", err)
	}
	return g.id
}

// next reads a frame. It returns an error once the connection is closed.
func (g *guest) next() (wire.Frame, error) {
	for {
		f, size, err := wire.Next(g.in, wire.ReplyBytesMax)
		if err != nil {
			return f, err
		}
		if size <= len(g.in) {
			g.in = g.in[size:]
			return f, nil
		}
		buf := make([]byte, 4<<10)
		n, err := g.Read(buf)
		if g.in = append(g.in, buf[:n]...); n == 0 && err != nil {
			return f, err
		}
	}
}

// reply skips pushes and returns the next reply, which must have the given id.
func (g *guest) reply(id uint32) wire.Frame {
	g.t.Helper()
	for {
		f, err := g.next()
		switch {
		case err != nil:
			g.t.Fatalf("wait for the reply %d: %v", id, err)
		case f.Flags&wire.Reply == 0:
			continue
		case f.ID != id:
			g.t.Fatalf("request %d was answered with %+v", id, f)
		}
		return f
	}
}

// code returns a reply's error code, or OK.
func (g *guest) code(f wire.Frame) fault.Code {
	g.t.Helper()
	if f.Flags&wire.Error == 0 {
		return fault.OK
	}
	in := pack.NewCursor(f.Body)
	e, err := fault.Decode(&in)
	if err != nil || e.Message == "" {
		g.t.Fatalf("the error %+v, %v: want a sentence that says what to do", e, err)
	}
	return e.Code
}

// ask sends a request and checks the reply's code.
func (g *guest) ask(kind grid.Kind, body []byte, want fault.Code) wire.Frame {
	g.t.Helper()
	f := g.reply(g.send(kind, body))
	if code := g.code(f); code != want {
		g.t.Errorf("request %#04x: %v, want %v", uint16(kind), code, want)
	}
	return f
}

// ping checks that the connection answers a ping.
func (g *guest) ping() {
	g.t.Helper()
	g.ask(wire.KindPing, pack.AppendArray(nil, 0), fault.OK)
}

func (g *guest) welcomed() {
	g.t.Helper()
	f := g.reply(1)
	in := pack.NewCursor(f.Body)
	if f.Flags&wire.Error != 0 || g.welcome.Decode(&in) != nil {
		g.t.Fatalf("hello was answered with %v", g.code(f))
	}
}

// goodbye reads until the server closes the connection. It checks that the close reason is among the expected ones and
// returns it.
func (g *guest) goodbye(reasons ...wire.Reason) (said wire.Reason) {
	g.t.Helper()
	for {
		f, err := g.next()
		if err == nil && f.Kind == wire.KindGoodbye {
			in := pack.NewCursor(f.Body)
			var b wire.Goodbye
			if b.Decode(&in) != nil || b.Text == "" {
				g.t.Fatalf("the goodbye %x", f.Body)
			}
			said = b.Reason
		}
		if err != nil {
			g.ended(err, said)
			break
		}
	}
	if slices.Contains(reasons, said) {
		return said
	}
	g.t.Errorf("goodbye %v, want %v", said, reasons)
	return said
}

// ended checks that the read error on a closed connection is consistent with the close reason that the server sent.
func (g *guest) ended(err error, said wire.Reason) {
	g.t.Helper()
	if _, web := g.Conn.(*webConn); !web {
		if !errors.Is(err, io.EOF) {
			g.t.Errorf("the connection ended with %v", err)
		}
		return
	}
	want := ws.StatusPolicyViolation
	if said.Reconnect() {
		want = ws.StatusGoingAway
	}
	var closed wsutil.ClosedError
	if !errors.As(err, &closed) || closed.Code != want {
		g.t.Errorf("the connection ended with %v, want %d", err, want)
	}
}
