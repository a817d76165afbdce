package postgres

import (
	"io"
	"net"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// Relay is a loopback address that stands for a host name or a load balancer. When it leads to
// another server, its open connections stay where they are.
type Relay struct {
	t        testing.TB
	listener net.Listener

	mu      sync.Mutex
	servers []*pgconn.Config
	clients []net.Conn // all connections so far
}

// NewRelay returns a relay that leads to a server from StartOwn, or to a pooler or proxy for one.
func NewRelay(t testing.TB, url string) *Relay {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	r := &Relay{t: t, listener: listener}
	r.LeadTo(url)
	go r.accept()
	return r
}

// Address returns the relay's host and port.
func (r *Relay) Address() string { return r.listener.Addr().String() }

// URL returns the URL for connecting through the relay.
func (r *Relay) URL() string {
	return "postgres://throng@" + r.Address() + "/postgres?sslmode=disable"
}

// LeadTo sends new connections to the given servers in turn.
func (r *Relay) LeadTo(urls ...string) {
	r.t.Helper()
	var servers []*pgconn.Config
	for _, url := range urls {
		server, err := pgconn.ParseConfig(url)
		check(r.t, err)
		servers = append(servers, server)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.servers = servers
}

// CloseConnections ends the open connections, as the end of their lifetime would.
func (r *Relay) CloseConnections() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, client := range r.clients {
		_ = client.Close() // it may be closed already
	}
}

func (r *Relay) accept() {
	for {
		client, err := r.listener.Accept()
		if err != nil {
			return
		}
		go forward(client, r.assignServer(client))
	}
}

func (r *Relay) assignServer(client net.Conn) *pgconn.Config {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.clients = append(r.clients, client)
	return r.servers[len(r.clients)%len(r.servers)]
}

// forward copies bytes both ways, until either side closes its connection.
func forward(client net.Conn, to *pgconn.Config) {
	defer client.Close()
	server, err := dial(to)
	if err != nil {
		return // the client reports the closed connection
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
}
