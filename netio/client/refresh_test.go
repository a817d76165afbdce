package client

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// deaf is a connection that discards the server's reply to hello and then closes.
type deaf struct{ net.Conn }

func (d deaf) Read(b []byte) (int, error) {
	n, err := d.Conn.Read(b)
	if f, _, _ := wire.Next(b[:n], wire.ReplyBytesMax); f.Kind == wire.KindPing {
		return n, err // the node's answer before hello
	}
	d.Close()
	return 0, errors.New("the answer is lost")
}

// store records renewed tokens, as a game would save them between runs.
type store struct {
	mu     sync.Mutex
	tokens []wire.Tokens
}

func (s *store) renewed(t wire.Tokens) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tokens = append(s.tokens, t)
}

func (s *store) all() []wire.Tokens {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tokens
}

// A player who logs in with a single-use refresh token must always be left with a valid token, even if the reply with
// the replacement is lost or the session ends.
func TestRefreshTokenAlone(t *testing.T) {
	m := newMemory(t)
	n := serveMemory(t, m, "127.0.0.1:0")
	ctx := within(t)
	ann := connect(t, n.addr, Custom("player-ann"))
	first := must[wire.Tokens](t)(ann.Tokens(ctx)).Refresh

	var kept store
	var lost atomic.Int32 // number of replies to drop
	l := &line{}
	o := Options{Credential: RefreshToken(first), Renewed: kept.renewed}
	o.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := l.dial(ctx, addr)
		if err == nil && lost.Add(-1) >= 0 {
			conn = deaf{conn}
		}
		return conn, err
	}
	lost.Store(3)
	for range 3 {
		_, err := Dial(ctx, n.addr, o)
		check(t, err, fault.Unavailable, false)
	}
	c := connectWith(t, n.addr, o)
	if c.User() != ann.User() || len(kept.all()) != 1 {
		t.Fatalf("user %v, want %v; %d times tokens", c.User(), ann.User(), len(kept.all()))
	}

	// Resuming the session does not use up the current refresh token.
	lost.Store(2)
	before := c.Session()
	l.cut(false)
	must[session.ListReply](t)(c.Sessions(ctx, session.ListRequest{}))
	if s := c.Stats(); s.Resumed != 1 || c.Session() != before || len(kept.all()) != 1 {
		t.Errorf("%+v, %d times tokens", s, len(kept.all()))
	}

	// Replacing a lost session uses up the refresh token, and the client receives a new one.
	l.cut(true)
	r := session.EndRequest{Session: before}
	if end, err := ann.EndSession(ctx, r); err != nil || !end.Ended {
		t.Fatalf("end a session: %+v, %v", end, err)
	}
	lost.Store(2)
	l.up()
	must[session.ListReply](t)(c.Sessions(ctx, session.ListRequest{}))
	tokens := kept.all()
	if c.Session() == before || len(tokens) != 2 {
		t.Fatalf("session %d after %d, %d times tokens", c.Session(), before, len(tokens))
	}
	for _, used := range []string{first, tokens[0].Refresh} {
		_, err := Dial(ctx, n.addr, Options{Credential: RefreshToken(used)})
		check(t, err, fault.Unauthenticated, false)
	}
	connect(t, n.addr, RefreshToken(tokens[1].Refresh))
}

// If the client has nothing else to send, it sends a ping to confirm that the handshake reply arrived.
func TestWelcomesAreConfirmed(t *testing.T) {
	for name, w := range map[string]wire.Welcome{
		"tokens":  {Tokens: &wire.Tokens{Refresh: "next"}},
		"resumed": {Resumed: true},
	} {
		pinged := make(chan struct{}, 1)
		s := &script{hello: func(c *scripted, f wire.Frame) {
			w.Session = 1
			c.welcome(f, w)
		}}
		s.serve = func(_ *scripted, f wire.Frame) {
			if f.Kind != wire.KindPing {
				t.Errorf("%s: %+v came first", name, f)
			}
			pinged <- struct{}{}
		}
		c := connectWith(t, startScript(t, s), Options{Credential: RefreshToken("first"), PingEvery: time.Hour})
		awaits(t, pinged)
		c.Close()
	}
}
