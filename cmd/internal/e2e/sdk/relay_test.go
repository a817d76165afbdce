package sdk_test

import (
	"bytes"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/wire"
)

// relay forwards connections to a server, and can break them.
type relay struct {
	addr string
	down atomic.Bool // new connections are closed

	mu    sync.Mutex
	pairs map[*pair]bool
}

type pair struct {
	client, server net.Conn
	muted          atomic.Bool // the server's bytes are dropped
	dead           atomic.Bool // all bytes are dropped, and the server's side stays open
}

func listen(t *testing.T, serve func(net.Conn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	program.Must(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go serve(c)
		}
	}()
	return l.Addr().String()
}

func passAll([]byte) bool { return true }

func newRelay(t *testing.T, to string) *relay { return newFilter(t, to, passAll) }

// startingAt returns a relay for each address. All but the first refuse connections until a client has been welcomed
// through the first, because the SDKs choose among their addresses at random.
func startingAt(t *testing.T, addrs ...string) (relays []*relay, via []string) {
	var others []*relay
	for _, addr := range addrs[1:] {
		r := newRelay(t, addr)
		r.down.Store(true)
		others = append(others, r)
	}
	open := sync.OnceFunc(func() {
		for _, r := range others {
			r.down.Store(false)
		}
	})
	first := newFilter(t, addrs[0], func(b []byte) bool {
		if hasWelcome(b) {
			open()
		}
		return true
	})
	relays = append([]*relay{first}, others...)
	for _, r := range relays {
		via = append(via, r.addr)
	}
	return relays, via
}

func hasWelcome(b []byte) bool {
	const lengthBytes = 4
	return bytes.Contains(b, wire.Begin(nil, wire.KindHello, wire.Reply, 1)[lengthBytes:])
}

// newFilter returns a relay that drops a read from the server unless pass returns true.
func newFilter(t *testing.T, to string, pass func([]byte) bool) *relay {
	r := &relay{pairs: map[*pair]bool{}}
	t.Cleanup(r.cut)
	r.addr = listen(t, func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("tcp", to)
		if err != nil {
			return
		}
		p := &pair{client: client, server: server}
		r.mu.Lock()
		r.pairs[p] = true
		r.mu.Unlock()
		if !r.down.Load() {
			go p.forward(server, client, passAll)
			p.forward(client, server, func(b []byte) bool { return !p.muted.Load() && pass(b) })
		}
		server.Close()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.pairs, p)
	})
	return r
}

func (p *pair) forward(to, from net.Conn, pass func([]byte) bool) {
	defer func() {
		if !p.dead.Load() {
			to.Close()
		}
	}()
	for b := make([]byte, 16<<10); ; {
		n, err := from.Read(b)
		if err == nil && pass(b[:n]) && !p.dead.Load() {
			_, err = to.Write(b[:n])
		}
		if err != nil {
			return
		}
	}
}

func (r *relay) eachPair(do func(*pair)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p := range r.pairs {
		do(p)
	}
}

func (r *relay) isIdle() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.pairs) == 0
}

func (r *relay) cut() { r.eachPair(func(p *pair) { p.client.Close() }) }

// mute drops everything that the server sends on the present connections.
func (r *relay) mute() { r.eachPair(func(p *pair) { p.muted.Store(true) }) }

// offline cuts the player's connection, and keeps it cut while the function runs.
func (r *relay) offline(p *player, during func()) {
	p.t.Helper()
	before := len(p.events("state reconnecting"))
	r.down.Store(true)
	r.cut()
	p.await(func() bool { return len(p.events("state reconnecting")) > before },
		func() string { return "still online" })
	during()
	r.down.Store(false)
}
