package server_test

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

// TestResumeAfterLogin checks that a client logged in by email or linked device resumes its session after a disconnect,
// without sending the password again.
func TestResumeAfterLogin(t *testing.T) {
	addr, _ := program.Start(t, t.TempDir(), "--single-session=true")
	ann, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Device("anns-old-phone")})
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close()
	phone := account.Identity{Provider: account.Device, ID: "anns-new-phone"}
	email := account.Identity{Provider: account.Email, ID: "ann@example.com"}
	program.Must(t, ann.Link(t.Context(), grid.ID{}, phone, ""),
		ann.Link(t.Context(), grid.ID{}, email, "correct horse"))
	for _, shown := range []client.Credential{
		client.Device(phone.ID), client.Email(email.ID, "correct horse", program.APIKey),
	} {
		var seen loginsSeen
		back := make(chan bool, 1)
		c, err := program.Dial(t.Context(), addr, client.Options{
			Credential: shown,
			Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
				return &loginConn{c, &seen}, err
			},
			Reconnected: func(_ *client.Client, resumed bool) { back <- resumed },
		})
		if err != nil {
			t.Fatal(err)
		}
		if c.User() != ann.User() {
			t.Errorf("%v logs in, and is %v", shown, c.User())
		}
		seen.posts.Store(0)
		_ = seen.greeted.Load().Close()
		if resumed := <-back; !resumed || seen.posts.Load() != 0 {
			t.Errorf("%v: the session goes on: %v, after %d HTTP logins", shown, resumed, seen.posts.Load())
		}
		_ = c.Close()
	}
	for _, wrong := range []client.Credential{
		client.Email(email.ID, "correct house", program.APIKey),
		client.Email(email.ID, "correct horse", "another-key"),
	} {
		_, err := program.Dial(t.Context(), addr, client.Options{Credential: wrong})
		if fault.CodeOf(err) != fault.Unauthenticated {
			t.Errorf("%v: %v", wrong, err)
		}
	}
}

// loginsSeen records how a client has used its connections.
type loginsSeen struct {
	posts   atomic.Int32
	greeted atomic.Pointer[loginConn] // the latest that has carried a hello
}

type loginConn struct {
	net.Conn
	seen *loginsSeen
}

func (c *loginConn) Write(b []byte) (int, error) {
	if bytes.HasPrefix(b, []byte("POST ")) {
		c.seen.posts.Add(1)
	} else if f, _, _ := wire.Next(b, wire.FrameBytesMax); f.Kind == wire.KindHello {
		c.seen.greeted.Store(c)
	}
	return c.Conn.Write(b)
}
