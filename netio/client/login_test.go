package client

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/wire"
)

// loginServer is a fake server that accepts only one credential and issues tokens a limited number of times.
type loginServer struct {
	script
	mu    sync.Mutex
	takes Credential
	shown []Credential
	fails int           // number of token requests to fail with a temporary error
	asked chan struct{} // receives a value for each token request
}

func startLoginServer(t *testing.T, takes Credential, tokens int) (*loginServer, string) {
	p := &loginServer{takes: takes, asked: make(chan struct{}, 16)}
	p.hello = p.greet
	p.serve = func(c *scripted, f wire.Frame) {
		own := wire.Tokens{Session: "own session token", Refresh: "own refresh token"}
		switch {
		case f.Kind == leaderboard.KindSubmit:
			c.submitted(f)
		case f.Kind == wire.KindToken:
			if p.fails > 0 {
				p.fails--
				c.fail(f, fault.Error{Code: fault.ResourceExhausted})
			} else if c.number <= tokens {
				c.reply(f, own.Append(nil))
			} else {
				c.fail(f, fault.Error{Code: fault.Unimplemented})
			}
			p.asked <- struct{}{}
		}
	}
	return p, startScript(t, &p.script)
}

func (p *loginServer) greet(c *scripted, f wire.Frame) {
	h := helloIn(f)
	p.mu.Lock()
	defer p.mu.Unlock()
	shown := Credential{provider: h.Provider, secret: h.Credential}
	p.shown = append(p.shown, shown)
	if shown != p.takes {
		c.fail(f, fault.Error{Code: fault.Unauthenticated, Message: "expired"})
		c.Close()
		return
	}
	var w wire.Welcome
	if h.Credential == "another user's" {
		w.User = grid.UserID("custom", "y")
	}
	if h.Provider == wire.ProviderRefresh {
		w.Tokens = &wire.Tokens{Session: "next session token", Refresh: "next refresh token"}
	}
	c.welcome(f, w)
}

// cut closes all connections and changes the credential that the server accepts.
func (p *loginServer) cut(takes Credential) {
	p.mu.Lock()
	p.takes = takes
	p.mu.Unlock()
	p.script.cut()
}

// failsOf returns a function that submits a score and expects the given error code. That function ignores the error's
// Unknown flag.
func failsOf(t *testing.T, c *Client) func(fault.Code) {
	return func(want fault.Code) {
		t.Helper()
		if err := submit(within(t), c); fault.CodeOf(err) != want {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

// When its credential expires, the client reconnects with the tokens that it fetched earlier.
func TestOwnTokensOutliveTheCredential(t *testing.T) {
	p, addr := startLoginServer(t, JWT("first"), 3)
	c := connect(t, addr, JWT("first"))
	ctx := within(t)
	for _, takes := range []Credential{
		SessionToken("own session token"), RefreshToken("own refresh token"),
		RefreshToken("next refresh token"),
	} {
		awaits(t, p.asked)
		if err := submit(ctx, c); err != nil { // This round trip ensures that the tokens have arrived.
			t.Fatal(err)
		}
		p.cut(takes)
		if err := submit(ctx, c); err != nil {
			t.Fatalf("with %v: %v", takes, err)
		}
	}
}

// A failed token request is retried before the credential expires.
func TestTokensAreAskedForAgain(t *testing.T) {
	p, addr := startLoginServer(t, JWT("first"), 1)
	p.fails = 2
	ctx := within(t)
	c := connectWith(t, addr, Options{Credential: JWT("first"), BackoffMax: time.Millisecond})
	// Make one more call after the third token request, to ensure that the tokens have arrived.
	for last := false; !last; {
		last = len(p.asked) == 3
		if err := submit(ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	p.cut(SessionToken("own session token"))
	if err := submit(ctx, c); err != nil {
		t.Error(err)
	}
}

// NewCredential is called when needed and retried on failure.
func TestNewCredential(t *testing.T) {
	p, addr := startLoginServer(t, JWT("first"), 9)
	asked := 0
	c := connectWith(t, addr, Options{NewCredential: func(context.Context) (Credential, error) {
		switch asked++; asked {
		case 1:
			return JWT("first"), nil
		case 2:
			return Credential{}, errors.New("the account service is down")
		case 3:
			return JWT("second"), nil
		}
		return Credential{}, fault.New(fault.PermissionDenied, "banned")
	}})
	p.cut(JWT("second"))
	if err := submit(within(t), c); err != nil {
		t.Error(err)
	}
	fails := failsOf(t, c)
	p.cut(JWT("third"))
	fails(fault.PermissionDenied)
	if asked != 4 || len(p.asked) > 0 {
		t.Errorf("asked %d times for a credential, %d times for tokens", asked, len(p.asked))
	}
}

// Once its credential is rejected, the client fails calls immediately until SetCredential supplies another.
func TestSetCredential(t *testing.T) {
	p, addr := startLoginServer(t, JWT("first"), 0)
	c := connect(t, addr, JWT("first"))
	fails := failsOf(t, c)
	awaits(t, p.asked)
	p.cut(JWT("second"))
	fails(fault.Unauthenticated)
	fails(fault.Unauthenticated)
	check(t, c.SetCredential(Custom("short")), fault.InvalidArgument, false)
	check(t, c.SetCredential(Credential{}), fault.InvalidArgument, false)

	if err := c.SetCredential(JWT("second")); err != nil {
		t.Fatal(err)
	}
	if err := submit(within(t), c); err != nil {
		t.Error(err)
	}
	// The credential is not used until the next reconnect.
	if err := c.SetCredential(JWT("another user's")); err != nil {
		t.Fatal(err)
	}
	p.cut(JWT("another user's"))
	fails(fault.Unauthenticated)
	c.Close()
	check(t, c.SetCredential(JWT("second")), fault.Cancelled, false)
}

// Callbacks run on a disconnect, on a reconnect and when the client gives up.
func TestCallbacks(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	l, news := &line{}, make(chan string, 16)
	ctx := within(t)
	c := connectWith(t, n.addr, Options{Credential: Custom("player-ann"), Dial: l.dial,
		Disconnected: func(c *Client, why error) {
			if Retryable(why) {
				news <- "lost"
			} else {
				news <- fault.CodeOf(why).String()
			}
		},
		Reconnected: func(c *Client, resumed bool) {
			if _, err := c.Tokens(ctx); err == nil && resumed { // a callback may make blocking calls
				news <- "back"
			}
		},
	})
	hears := func(want ...string) {
		t.Helper()
		for _, w := range want {
			select {
			case got := <-news:
				if got != w {
					t.Fatalf("heard %q, want %q", got, w)
				}
			case <-time.After(patience):
				t.Fatalf("did not hear %q", w)
			}
		}
	}
	for range 3 {
		l.cut(false)
		hears("lost", "back")
	}
	other := connect(t, n.addr, Custom("player-ann"))
	if _, err := other.EndSession(ctx, endOf(c)); err != nil {
		t.Fatal(err)
	}
	hears("FAILED_PRECONDITION")
	c.Close()
	if len(news) > 0 {
		t.Errorf("heard %q of a client that it has closed", <-news)
	}
}
