package sim

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/nakama"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/router"
)

// edge is the server's real edge for Nakama's API, on a simulated node and a simulated event loop.
type edge struct {
	gnet.EventLoop
	w       *world
	calls   *gridcall.Client
	api     *nakama.Server
	server  *netio.Server
	handler gnet.EventHandler
	tasks   chan func()
}

// routed is a node's grid.Shards.
type routed struct {
	*router.Router
	listen func(func(*grid.Effects))
}

func (r routed) Listen(f func(*grid.Effects)) { r.listen(f) }

type emptyFunctions struct{}

func (emptyFunctions) Call(context.Context, *grid.Caller, string, string, string) (string, error) {
	return "", nil
}

// callsOf returns the client that the server would use on a node. The store may be nil.
func callsOf(at *assembly.Node, store record.Store) (*gridcall.Client, grid.Shards) {
	s := grid.Services{Records: store, Clock: clock.Real(), Gateways: at.Forwarder, Functions: emptyFunctions{}}
	accounts, shards := new(account.Client), grid.Shards(routed{at.Router, at.Forwarder.Listen})
	if store != nil {
		queue := commit.Over(shards, commit.Options{Ops: slot.Ops(new(s)), Records: store, Clock: s.Clock,
			FindAccount: accounts.Check})
		shards, s.Records = queue, queue.Records()
	}
	calls := gridcall.New(gridcall.Options{Shards: shards, Ops: slot.Ops, Services: s, Accounts: at.Accounts(),
		Random: func(b []byte) { rand.Read(b) }, Now: clock.Nanos(), ShardOf: at.Shards.ShardOf})
	accounts.Calls = calls
	return calls, shards
}

// startEdge takes over a running node's pushes. The caller must stop the edge.
func (w *world) startEdge(n *node, store record.Store) *edge {
	at, _ := n.running()
	calls, shards := callsOf(at, store)
	e := &edge{w: w, calls: calls, tasks: make(chan func(), 1024)}
	keys, err := credential.ParseKeys("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f")
	w.failIf(err != nil, "parse the keys: %v", err)
	e.api, err = nakama.New(nakama.Options{Calls: calls, APIKey: "key", Gateways: at.Forwarder, Keys: keys})
	w.failIf(err != nil, "open the API: %v", err)
	e.server, err = netio.Start(netio.Options{Shards: shards, Calls: calls, Ops: calls.Ops(), Loops: 1,
		Relays: func() netio.Relays { return at.Forwarder.NewRelayer() },
		Detect: e.api.Detect, Logins: e.api.Logins(),
		Transport: func(h gnet.EventHandler) gnet.EventHandler { e.handler = h; return h }})
	w.failIf(err != nil, "start the edge: %v", err)
	e.api.UseStatuses(e.server.MirrorStatuses(128 << 20))
	go func() {
		for task := <-e.tasks; task != nil; task = <-e.tasks {
			task()
		}
	}()
	return e
}

func (e *edge) stop() {
	stopped := make(chan struct{})
	e.tasks <- func() { close(stopped) }
	e.tasks <- nil
	<-stopped
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = e.server.Shutdown(ctx)
}

// Execute implements gnet.EventLoop.
func (e *edge) Execute(ctx context.Context, task gnet.Runnable) error {
	e.tasks <- func() { _ = task.Run(ctx) }
	return nil
}

// Close implements gnet.EventLoop.
func (e *edge) Close(c gnet.Conn) error {
	c.(*webSocket).closed.Do(func() { e.handler.OnClose(c, nil) })
	return nil
}

// rest sends "METHOD path body" with a session token, or else with the API key.
func (e *edge) rest(token, request string) (status int, reply string) {
	parts := append(strings.SplitN(request, " ", 3), "")
	r, w := httptest.NewRequest(parts[0], parts[1], strings.NewReader(parts[2])), httptest.NewRecorder()
	if r.Header.Set("Authorization", "Bearer "+token); token == "" {
		r.SetBasicAuth("key", "")
	}
	e.api.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

// must is like rest for a request that has to succeed.
func (e *edge) must(token, request string) string {
	status, reply := e.rest(token, request)
	e.w.failIf(status != 200, "%s: %d %s", request, status, reply)
	return reply
}

// logIn returns a session token for a custom id.
func (e *edge) logIn(id string) string {
	var s struct{ Token string }
	_ = json.Unmarshal([]byte(e.must("", `POST /v2/account/authenticate/custom {"id":"`+id+`"}`)), &s)
	return s.Token
}

// webSocket is a player's connection. It implements the methods of gnet.Conn that the server uses.
type webSocket struct {
	gnet.Conn
	edge    *edge
	context any
	in      []byte
	out     chan []byte
	closed  sync.Once
}

// connect opens a socket, and waits until its session exists.
func (e *edge) connect(token string) *webSocket {
	s := &webSocket{edge: e, out: make(chan []byte, 1024)}
	e.tasks <- func() { e.handler.OnOpen(s) }
	s.write([]byte("GET /ws?status=true&token=" + token + " HTTP/1.1\r\nHost: game\r\nUpgrade: websocket\r\n" +
		"Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"))
	s.await("101 Switching")
	s.ask(`"ping":{}`)
	return s
}

func (s *webSocket) disconnect() { s.edge.tasks <- func() { _ = s.edge.Close(s) } }

func (s *webSocket) write(b []byte) {
	s.edge.tasks <- func() {
		s.in = append(s.in, b...)
		s.edge.handler.OnTraffic(s)
	}
}

// ask sends a message, and returns the output that contains the reply.
func (s *webSocket) ask(message string) string {
	text := fmt.Sprintf("%-126s", `{"cid":"1",`+message+`}`) // padded, so that the length takes two bytes
	s.write(append(binary.BigEndian.AppendUint16([]byte{0x81, 0xfe}, uint16(len(text))), "\x00\x00\x00\x00"+text...))
	reply := s.await(`"cid":"1"`)
	s.edge.w.failIf(strings.Contains(reply, `"error"`), "%s: %q", message, reply)
	return reply
}

func (s *webSocket) await(text string) string {
	for late := time.After(time.Minute); ; {
		select {
		case b := <-s.out:
			if bytes.Contains(b, []byte(text)) {
				return string(b)
			}
		case <-late:
			s.edge.w.failIf(true, "a socket does not receive %s", text)
			return ""
		}
	}
}

func (s *webSocket) Peek(n int) ([]byte, error) {
	switch {
	case n > len(s.in):
		return nil, io.ErrShortBuffer
	case n <= 0:
		return s.in, nil
	}
	return s.in[:n], nil
}

func (s *webSocket) Discard(n int) (int, error) {
	if n <= 0 || n > len(s.in) {
		n = len(s.in)
	}
	s.in = s.in[n:]
	return n, nil
}

func (s *webSocket) Writev(parts [][]byte) (int, error) {
	b := slices.Concat(parts...)
	s.out <- b
	return len(b), nil
}

func (s *webSocket) Write(b []byte) (int, error) { return s.Writev([][]byte{b}) }
func (s *webSocket) Fd() int                     { return -1 }
func (s *webSocket) Context() any                { return s.context }
func (s *webSocket) SetContext(context any)      { s.context = context }
func (s *webSocket) EventLoop() gnet.EventLoop   { return s.edge }
func (s *webSocket) RemoteAddr() net.Addr        { return nil }
func (s *webSocket) InboundBuffered() int        { return len(s.in) }
func (s *webSocket) OutboundBuffered() int       { return 0 }

func (s *webSocket) SetKeepAlive(bool, time.Duration, time.Duration, int) error { return nil }
