package player

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

// Backend is the player ID that logs in with the server key.
const Backend = ""

const closesAtOnce = 128

// Crowd connects simulated players to a set of nodes, and closes all of their connections at once.
// Set its fields before the first player connects. Its methods are safe for concurrent use.
type Crowd struct {
	Options client.Options // for SDK clients; the crowd adds the credential and TLS
	Retries int            // how often Dial retries a failed first connection
	APIKey  string         // for logins on Nakama's protocol

	addrs     []string
	tls       *tls.Config
	serverKey string
	web       http.Client

	mu      sync.Mutex
	closers []func()
}

// NewCrowd returns an empty crowd for the nodes at addrs. A nil config turns TLS off.
func NewCrowd(addrs []string, config *tls.Config, serverKey string) *Crowd {
	return &Crowd{APIKey: APIKey, addrs: addrs, tls: config, serverKey: serverKey,
		web: http.Client{Transport: &http.Transport{
			TLSClientConfig: config, IdleConnTimeout: idleMax,
			MaxConnsPerHost: connsMax, MaxIdleConnsPerHost: connsMax}}}
}

// FastFailover returns client options with short timeouts, so that a client quickly moves from an
// unresponsive node to the next one.
func FastFailover() client.Options {
	return client.Options{
		HelloIn: 2 * time.Second, PingEvery: time.Second, BackoffMax: 250 * time.Millisecond}
}

// Dial logs an SDK client in with a custom ID, or as Backend. The client prefers the node with the
// given index, modulo the number of nodes, and fails over to the others.
func (c *Crowd) Dial(ctx context.Context, node int, id string) (*client.Client, error) {
	return c.DialWith(ctx, node, id, c.Options)
}

// DialWith is like Dial, but uses o instead of the crowd's client options.
func (c *Crowd) DialWith(
	ctx context.Context, node int, id string, o client.Options,
) (*client.Client, error) {
	x, err := c.Open(ctx, node, id, o)
	if err == nil {
		c.onClose(func() { x.Close() })
	}
	return x, err
}

// Open is like DialWith, but the caller closes the client.
func (c *Crowd) Open(
	ctx context.Context, node int, id string, o client.Options,
) (*client.Client, error) {
	if id != Backend {
		o.Credential = client.Custom(id)
	}
	o.First = c.addrs[node%len(c.addrs)]
	server := process.Throng{Addr: strings.Join(c.addrs, ","), TLS: c.tls, Key: c.serverKey}
	x, err := server.Dial(ctx, o)
	for i := 0; err != nil && i < c.Retries && ctx.Err() == nil; i++ {
		process.Pause(ctx, o.BackoffMax)
		x, err = server.Dial(ctx, o)
	}
	return x, err
}

// DialMany logs in n clients, spread over the nodes. Their IDs are "name-0", "name-1" and so on,
// unless name is Backend.
func (c *Crowd) DialMany(ctx context.Context, name string, n int) ([]*client.Client, error) {
	all := make([]*client.Client, n)
	err := load.Each(ctx, n, connsMax, func(i int) (err error) {
		id := name
		if name != Backend {
			id = fmt.Sprintf("%s-%d", name, i)
		}
		all[i], err = c.Dial(ctx, i, id)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// Connect opens n raw TCP or TLS connections, spread over the nodes, and calls setUp on each. At
// most atOnce connections are being set up at a time.
func (c *Crowd) Connect(
	ctx context.Context, n, atOnce int, setUp func(i int, conn net.Conn) error,
) ([]net.Conn, error) {
	all := make([]net.Conn, n)
	return all, load.Each(ctx, n, atOnce, func(i int) (err error) {
		all[i], err = load.Dial(ctx, c.addr(i), c.tls,
			func(conn net.Conn) error { return setUp(i, conn) })
		if err != nil {
			return fmt.Errorf("connection %d: %w", i+1, err)
		}
		c.onClose(func() { all[i].Close() })
		return nil
	})
}

func (c *Crowd) addr(node int) string { return c.addrs[node%len(c.addrs)] }

func (c *Crowd) url(node int) string {
	if c.tls != nil {
		return "https://" + c.addr(node)
	}
	return "http://" + c.addr(node)
}

func (c *Crowd) onClose(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closers = append(c.closers, f)
}

// Close ends all sessions and closes all connections. The crowd can then be used again.
func (c *Crowd) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = load.Each(context.Background(), len(c.closers), closesAtOnce, func(i int) error {
		c.closers[i]()
		return nil
	})
	c.closers = nil
	c.web.CloseIdleConnections()
}

// Reconnects counts how often clients reconnected, and how often that resumed their session.
type Reconnects struct{ Total, Resumed int }

// Add adds the given clients' reconnect counts to r.
func (r *Reconnects) Add(clients ...*client.Client) {
	for _, c := range clients {
		s := c.Stats()
		r.Total += s.Connects - 1
		r.Resumed += s.Resumed
	}
}
