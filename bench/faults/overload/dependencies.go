package overload

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/runner"
)

const (
	shopWorkers = 32
	shopTakes   = 250 * time.Millisecond
)

// shop simulates an external HTTP service with a fixed capacity. It queues excess requests, and
// processes them even after their clients have given up.
type shop struct {
	addr    net.Addr
	workers chan struct{}
	seen    sync.Map // the set of query strings that have arrived
}

func openShop(r *runner.Runner) (*shop, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("start the shop: %w", err)
	}
	s := &shop{addr: l.Addr(), workers: make(chan struct{}, shopWorkers)}
	server := &http.Server{Handler: s}
	r.Cleanup(server.Close)
	go server.Serve(l)
	return s, nil
}

// ServeHTTP implements http.Handler.
func (s *shop) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	s.seen.Store(r.URL.RawQuery, nil)
	s.workers <- struct{}{}
	time.Sleep(shopTakes)
	<-s.workers
}

// module returns Lua source with one function that calls the shop, and one that does not.
func (s *shop) module() string {
	return fmt.Sprintf(`local nk = require("nakama")
nk.register_rpc(function(_, order) nk.http_request("http://%s/?" .. order, "POST", {}) end, "buy")
nk.register_rpc(function(_, payload) return payload end, "echo")`, s.addr)
}

// link is a proxy for PostgreSQL that limits the bandwidth towards it.
type link struct {
	url    string // database URL that points at the proxy
	socket string // PostgreSQL's Unix socket
	rate   int    // bytes per second
	// wire is locked while data is in transit. Holding it makes the database hang.
	wire sync.Mutex
}

// openLink starts a proxy for the local database with the given URL.
func openLink(r *runner.Runner, database string, rate int) (*link, error) {
	u, err := url.Parse(database)
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("start the database's proxy: %w", err)
	}
	r.Cleanup(l.Close)
	k := &link{socket: filepath.Join(u.Query().Get("host"), ".s.PGSQL.5432"), rate: rate}
	u.Host, u.RawQuery = l.Addr().String(), "sslmode=disable"
	k.url = u.String()
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go k.forward(client)
		}
	}()
	return k, nil
}

// forward proxies one connection until either side closes it.
func (k *link) forward(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("unix", k.socket)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		_, _ = io.Copy(client, server)
		client.Close()
	}()
	for buffer := make([]byte, 64<<10); err == nil; {
		var n int
		if n, err = client.Read(buffer); err == nil {
			k.wire.Lock()
			time.Sleep(time.Duration(n) * time.Second / time.Duration(k.rate))
			k.wire.Unlock()
			_, err = server.Write(buffer[:n])
		}
	}
}
