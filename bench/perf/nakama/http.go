package nakama

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/thronggrid/throng/bench/load"
)

// client is one HTTP connection. It avoids http.Client, whose goroutines would take CPU time away
// from the servers.
type client struct {
	*server
	index int    // from 0
	group string // the ID of the last group that it created
	conn  net.Conn
	in    *bufio.Reader
	out   []byte
	body  bytes.Buffer
}

// dial opens a connection that closes when ctx ends. The index selects the node.
func (s *server) dial(ctx context.Context, index int) (*client, error) {
	dialer := net.Dialer{Timeout: replyTimeout}
	conn, err := dialer.DialContext(ctx, "tcp", s.addrs[index%len(s.addrs)])
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	return &client{server: s, index: index, conn: conn, in: bufio.NewReaderSize(conn, 32<<10)}, nil
}

// each calls do for every i below n, on up to setupConns connections.
func (s *server) each(ctx context.Context, n int, do func(c *client, i int) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return load.Each(ctx, min(n, setupConns), setupConns, func(first int) error {
		c, err := s.dial(ctx, first)
		for i := first; i < n && err == nil; i += setupConns {
			c.conn.SetDeadline(time.Now().Add(replyTimeout))
			err = do(c, i)
		}
		return err
	})
}

type statusError int

func (e statusError) Error() string { return fmt.Sprintf("HTTP status %d", int(e)) }

func hasStatus(err error, status int) bool { return errors.Is(err, statusError(status)) }

// call sends a request for a route such as "GET /v2/account", as a player or, if a is nil, with the
// server key. The reply is valid until the next call.
func (c *client) call(a *account, route, body string) ([]byte, error) {
	scheme, credential := "", c.basic
	if a != nil {
		scheme, credential = "Bearer ", a.token
	}
	c.out = fmt.Appendf(c.out[:0], "%s HTTP/1.1\r\nHost: %s\r\nAuthorization: %s%s\r\n"+
		"Accept: application/json\r\n", route, c.addrs[0], scheme, credential)
	if body != "" {
		c.out = fmt.Appendf(c.out, "Content-Type: application/json\r\nContent-Length: %d\r\n",
			len(body))
	}
	c.out = append(append(c.out, "\r\n"...), body...)
	if err := c.roundTrip(); err != nil {
		return nil, fmt.Errorf("%s: %w", route, err)
	}
	return c.body.Bytes(), nil
}

func (c *client) roundTrip() error {
	if _, err := c.conn.Write(c.out); err != nil {
		return err
	}
	reply, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	c.body.Reset()
	if _, err := c.body.ReadFrom(io.LimitReader(reply.Body, load.ReplyBytesMax)); err != nil {
		return err
	}
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("%w: %#.300q", statusError(reply.StatusCode), c.body.Bytes())
	}
	return nil
}

func (c *client) rpc(a *account, function, payload string) ([]byte, error) {
	return c.call(a, "POST /v2/rpc/"+function+"?unwrap", payload)
}

// expect is like call, but checks the reply's string fields against pairs of a name and a value.
func (c *client) expect(a *account, route, body string, pairs ...string) error {
	reply, err := c.call(a, route, body)
	for i := 0; i < len(pairs) && err == nil; i += 2 {
		if value, _ := field(reply, pairs[i]); string(value) != pairs[i+1] {
			err = wrong(reply, "%s %q", pairs[i], pairs[i+1])
		}
	}
	return err
}

// field returns the first string with the given name in compact JSON, and the text after it. The
// string must not contain quotes. Decoding a long list would cost more than serving it does.
func field(text []byte, name string) (value, rest []byte) {
	// Quotes are too frequent in JSON to start a fast search with.
	key := []byte(name + `":"`)
	for {
		before, after, found := bytes.Cut(text, key)
		if !found || bytes.HasSuffix(before, []byte(`"`)) {
			value, rest, _ = bytes.Cut(after, []byte(`"`))
			return value, rest
		}
		text = after
	}
}

var errWrong = errors.New("wrong answer")

func wrong(reply []byte, want string, args ...any) error {
	return fmt.Errorf("%w: want %s, got %#.600q", errWrong, fmt.Sprintf(want, args...), reply)
}
