package netio

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

// withTokens configures a server to issue and accept tokens.
func withTokens(t *testing.T) func(*Options) {
	t.Helper()
	tokens := tokensAt(t, nil)
	return func(o *Options) { o.Tokens = tokens }
}

// tokensAt returns Tokens that use the given clock, or the real one if it is nil.
func tokensAt(t *testing.T, now func() time.Time) *credential.Tokens {
	t.Helper()
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	if err != nil {
		t.Fatal(err)
	}
	tokens, err := credential.New(credential.Options{Keys: keys, Now: now})
	if err != nil {
		t.Fatal(err)
	}
	return tokens
}

// studioAt returns a verifier for the issuer "studio" and a function that signs tokens.
func studioAt(t *testing.T, now func() time.Time) (*credential.BackendJWT, func(issuer string) string) {
	t.Helper()
	secret := bytes.Repeat([]byte("studio.."), 4)
	studio, err := credential.NewBackendJWT(credential.BackendJWTOptions{Key: secret, Issuer: "studio", Now: now})
	if err != nil {
		t.Fatal(err)
	}
	return studio, func(issuer string) string {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
			"sub": "player 1", "iss": issuer, "exp": time.Now().Add(time.Hour).Unix(),
		}).SignedString(secret)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
}

// tokens requests a session token and a refresh token.
func (p *peer) tokens() (w wire.Tokens) {
	p.t.Helper()
	f := p.reply(p.send(wire.KindToken, 0, pack.AppendArray(nil, 0)))
	in := pack.NewCursor(f.Body)
	if err := w.Decode(&in); err != nil || f.Flags != wire.Reply {
		p.t.Fatalf("tokens: %+v, %v", f, err)
	}
	return w
}

// refused sends a hello and expects an error reply followed by a goodbye.
func (s *serving) refused(provider, credential string, code fault.Code, r wire.Reason) {
	s.t.Helper()
	s.refusedHello(helloWith(provider, credential), code, r)
}

func (s *serving) refusedHello(h *wire.Hello, code fault.Code, r wire.Reason) {
	s.t.Helper()
	p := s.dial()
	p.failure(p.send(wire.KindHello, 0, h.Append(nil)), code)
	p.goodbye(r)
}

func helloWith(provider, credential string) *wire.Hello {
	h := aHello()
	h.Provider, h.Credential = provider, credential
	return &h
}

// TestTokens checks that session tokens are reusable and refresh tokens are single-use. Neither kind is accepted in
// place of the other.
func TestTokens(t *testing.T) {
	s := serve(t, withTokens(t))
	p := s.login()
	w := p.tokens()
	if now := time.Now(); w.SessionUntil.Before(now) || w.RefreshUntil.Before(w.SessionUntil) {
		t.Errorf("the tokens last until %v and %v", w.SessionUntil, w.RefreshUntil)
	}
	for range 3 {
		q := s.loginAs(helloWith(wire.ProviderToken, w.Session))
		if q.welcome.User != p.welcome.User || q.welcome.Session == p.welcome.Session {
			t.Errorf("welcome %+v after %+v", q.welcome, p.welcome)
		}
		q.works()
	}
	q := s.loginAs(helloWith(wire.ProviderRefresh, w.Refresh))
	if q.welcome.User != p.welcome.User || p.welcome.Tokens != nil {
		t.Errorf("welcome %+v after %+v", q.welcome, p.welcome)
	}
	next := q.tokens()
	s.refused(wire.ProviderRefresh, w.Refresh, fault.Unauthenticated, wire.Unauthenticated)
	s.loginAs(helloWith(wire.ProviderRefresh, next.Refresh)).works()
	s.loginAs(helloWith(wire.ProviderRefresh, q.welcome.Tokens.Refresh)).works()
	s.loginAs(helloWith(wire.ProviderToken, q.welcome.Tokens.Session)).works()

	s.refused(wire.ProviderToken, w.Refresh, fault.Unauthenticated, wire.Unauthenticated)
	s.refused(wire.ProviderRefresh, w.Session, fault.Unauthenticated, wire.Unauthenticated)
	s.refused(wire.ProviderToken, w.Session+"A", fault.Unauthenticated, wire.Unauthenticated)
	s.refused(wire.ProviderJWT, w.Session, fault.Unauthenticated, wire.Unauthenticated)
	server := s.loginServer()
	server.failure(server.send(wire.KindToken, 0, pack.AppendArray(nil, 0)), fault.FailedPrecondition)
}

// A refresh token stays valid until the client shows that it received the replacement token. The client does so by
// sending another frame, or by logging in with the replacement.
func TestRefreshTokenOfALostWelcome(t *testing.T) {
	s := serve(t, withTokens(t))
	w := s.login().tokens()
	hello := helloWith(wire.ProviderRefresh, w.Refresh)
	lost := s.loginAs(hello)
	s.loginAs(hello).Close()
	lost.goodbye(wire.SessionReplaced)
	s.sessionsAre(2, 1)
	p := s.loginAs(hello)
	s.sessionsAre(2, 0)
	p.works()
	s.refused(wire.ProviderRefresh, w.Refresh, fault.Unauthenticated, wire.Unauthenticated)

	hello = helloWith(wire.ProviderRefresh, p.welcome.Tokens.Refresh)
	q := s.loginAs(hello)
	q.Close()
	s.loginAs(helloWith(wire.ProviderRefresh, q.welcome.Tokens.Refresh))
	s.refused(wire.ProviderRefresh, hello.Credential, fault.Unauthenticated, wire.Unauthenticated)
}

// Frames sent before the handshake reply do not show that the client received its new tokens, so the old refresh token
// stays valid.
func TestFramesBehindHelloUseNoTokenUp(t *testing.T) {
	s := serve(t, withTokens(t))
	w := s.login().tokens()
	hello := helloWith(wire.ProviderRefresh, w.Refresh)
	s.shards.freeze()
	p := s.dial()
	p.send(wire.KindHello, 0, hello.Append(nil))
	ping := p.send(wire.KindPing, 0, pack.AppendArray(nil, 0))
	s.until("it is being opened", func() bool { return s.shards.waiting() == 1 })
	s.shards.release()
	p.welcomed()
	p.reply(ping)
	s.loginAs(hello).works()
	p.goodbye(wire.SessionReplaced)
}

// TestTokensAndResume checks that both session tokens and refresh tokens can resume a session. A refresh token is
// consumed only when it opens a new session.
func TestTokensAndResume(t *testing.T) {
	s := serve(t, withTokens(t))
	p := s.login()
	w := p.tokens()
	h := helloWith(wire.ProviderToken, w.Session)
	h.Resume = &p.welcome.Resume
	q := s.loginAs(h)
	if !q.welcome.Resumed || q.welcome.Session != p.welcome.Session {
		t.Errorf("welcome %+v after %+v", q.welcome, p.welcome)
	}
	h = helloWith(wire.ProviderRefresh, w.Refresh)
	h.Resume = &q.welcome.Resume
	r := s.loginAs(h)
	if !r.welcome.Resumed || r.welcome.Session != p.welcome.Session || r.welcome.Tokens != nil {
		t.Errorf("welcome %+v after %+v", r.welcome, q.welcome)
	}
	r.works()
	h.Resume = &q.welcome.Resume // this resume token is no longer valid
	other := s.loginAs(h)
	if other.welcome.Resumed || other.welcome.Session == p.welcome.Session || other.welcome.Tokens == nil {
		t.Errorf("welcome %+v after %+v", other.welcome, r.welcome)
	}
	other.works()
	h.Resume = &r.welcome.Resume // a valid resume token, but the refresh token is used up
	s.refusedHello(h, fault.Unauthenticated, wire.Unauthenticated)
	r.works()
}

func TestNoTokens(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	p.failure(p.send(wire.KindToken, 0, pack.AppendArray(nil, 0)), fault.Unimplemented)
	for _, provider := range []string{wire.ProviderToken, wire.ProviderRefresh, wire.ProviderJWT} {
		s.refused(provider, "a.b.c", fault.Unauthenticated, wire.Unauthenticated)
	}
}

// TestExpiredTokens: an expired token can resume its session but not open a new one.
func TestExpiredTokens(t *testing.T) {
	var late atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(late.Load())) }
	studio, sign := studioAt(t, now)
	tokens := tokensAt(t, now)
	s := serve(t, func(o *Options) { o.BackendJWT, o.Tokens = studio, tokens })
	first := s.loginAs(helloWith(wire.ProviderJWT, sign("studio")))
	own := first.tokens()
	late.Store(int64(30 * 24 * time.Hour))

	last := first
	for _, h := range []*wire.Hello{
		helloWith(wire.ProviderJWT, sign("studio")), helloWith(wire.ProviderToken, own.Session),
	} {
		s.refusedHello(h, fault.Unauthenticated, wire.Unauthenticated)
		wrong := last.welcome.Resume
		wrong.Secret[0]++
		h.Resume = &wrong
		s.refusedHello(h, fault.Unauthenticated, wire.Unauthenticated)
		h.Resume = &last.welcome.Resume
		q := s.loginAs(h)
		if !q.welcome.Resumed || q.welcome.Session != first.welcome.Session {
			t.Errorf("%s: welcome %+v after %+v", h.Provider, q.welcome, first.welcome)
		}
		q.works()
		last = q
	}
	for _, h := range []*wire.Hello{
		helloWith(wire.ProviderJWT, sign("another")), helloWith(wire.ProviderRefresh, own.Refresh),
	} {
		h.Resume = &last.welcome.Resume
		s.refusedHello(h, fault.Unauthenticated, wire.Unauthenticated)
	}
	last.works()

	server := s.loginServer()
	server.done(server.send(session.KindEnd, 0,
		unnumbered(&session.EndRequest{Session: last.welcome.Session, User: last.welcome.User})))
	last.goodbye(wire.SessionEnded)
	h := helloWith(wire.ProviderJWT, sign("studio"))
	h.Resume = &last.welcome.Resume
	s.refusedHello(h, fault.Unauthenticated, wire.Unauthenticated)
}

// If shutdown begins while a worker is verifying a client's token, the connection closes once the worker finishes.
func TestShutdownDuringACheck(t *testing.T) {
	busy := make(chan struct{})
	var checks atomic.Int32
	studio, sign := studioAt(t, func() time.Time {
		if checks.Add(1) == 1 {
			busy <- struct{}{}
			<-busy
		}
		return time.Now()
	})
	s := serve(t, func(o *Options) { o.BackendJWT, o.Loops, o.Workers = studio, 1, 1 })
	idle, first, p := s.login(), s.dial(), s.dial()
	first.send(wire.KindHello, 0, helloWith(wire.ProviderJWT, sign("studio")).Append(nil))
	<-busy
	p.send(wire.KindHello, 0, helloWith(wire.ProviderJWT, "header.claims.signature").Append(nil))
	s.until("its token waits for the worker", func() bool { return s.sessions.Checking() == 1 })
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(context.Background()) }()
	idle.goodbye(wire.Shutdown)
	close(busy)
	if f := first.frame(); f.Kind != wire.KindHello || f.Flags&wire.Error != 0 {
		t.Fatalf("got %+v, want a welcome", f)
	}
	first.goodbye(wire.Shutdown)
	if f := p.frame(); f.Kind != wire.KindHello || f.Flags&wire.Error == 0 {
		t.Fatalf("got %+v, want a refusal", f)
	}
	p.goodbye(wire.Unauthenticated)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Slow archive reads do not delay logins.
func TestReadsDoNotHoldUpLogins(t *testing.T) {
	studio, sign := studioAt(t, nil)
	s := serve(t, func(o *Options) { o.BackendJWT, o.Workers = studio, 1 })
	reader := s.login()
	id := reader.send(kindPart, 0, get("block"))
	<-s.shards.blocked
	s.loginAs(helloWith(wire.ProviderJWT, sign("studio"))).works()
	s.shards.unblock <- struct{}{}
	reader.reply(id)
}

// TestStudioTokens: a backend's JWT authenticates the user named by its sub claim.
func TestStudioTokens(t *testing.T) {
	studio, sign := studioAt(t, nil)
	s := serve(t, func(o *Options) { o.BackendJWT = studio })
	p := s.loginAs(helloWith(wire.ProviderJWT, sign("studio")))
	if p.welcome.User != grid.UserID("jwt", "player 1") {
		t.Errorf("welcome %+v", p.welcome)
	}
	p.works()
	s.refused(wire.ProviderJWT, sign("another"), fault.Unauthenticated, wire.Unauthenticated)
	s.refused(wire.ProviderJWT, "", fault.Unauthenticated, wire.Unauthenticated)
}
