package postgres

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/recordtest/named"
)

// Proxy injects faults between a database and its clients, per round trip. The fault rates can be
// changed at any time.
type Proxy struct {
	// Setting one of the next three fields to N injects that fault into one in N round trips. Zero
	// disables the fault.
	Cuts      atomic.Int64 // drop the connection, before or after the request is executed
	Conflicts atomic.Int64 // fail with SQLSTATE 40001 without executing
	Delays    atomic.Int64 // delay the reply by up to 50 ms

	Cut   atomic.Int64 // connections dropped so far
	Parts atomic.Int64 // round trips so far, excluding logins

	// Set the next two fields before calling Up.
	Latency time.Duration // added to every round trip
	// Watch is called before each round trip that executes statements, which waits until it
	// returns. It receives the statements of the transaction's round trips, ending with this one.
	Watch func(transaction [][]string)

	server        *pgconn.Config
	network, here string     // where the proxy listens
	cockroach     *Cockroach // may be nil

	mu    sync.Mutex
	down  bool
	conns map[io.Closer]bool // the listener and the client connections
}

// NewProxy returns a proxy for a database, and the URL for connecting through it. Call Up to start
// it.
func NewProxy(t testing.TB, address string) (p *Proxy, through string) {
	t.Helper()
	u, err := url.Parse(address)
	check(t, err)
	server, err := pgconn.ParseConfig(address)
	check(t, err)
	p = &Proxy{server: server, conns: map[io.Closer]bool{}}
	q := u.Query()
	// The proxy must read the client's messages, so only its connection to the server can use TLS.
	maps.DeleteFunc(q, func(name string, _ []string) bool {
		return strings.HasPrefix(name, "ssl") || name == "channel_binding"
	})
	if u.Host != "" {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, err)
		p.network = "tcp"
		p.here = l.Addr().String()
		u.Host = p.here
		q.Set("sslmode", "disable")
		_ = l.Close()
	} else {
		dir, err := os.MkdirTemp("", "throng-proxy-") // a Unix socket needs a short path
		check(t, err)
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
		p.network, p.here = pgconn.NetworkAddress(dir, server.Port)
		q.Set("host", dir)
	}
	named.SetQuery(u, q)
	t.Cleanup(p.Down)
	return p, u.String()
}

// Up starts accepting connections.
func (p *Proxy) Up(t testing.TB) {
	t.Helper()
	l, err := net.Listen(p.network, p.here)
	check(t, err)
	p.mu.Lock()
	p.down = false
	p.conns[l] = true
	p.mu.Unlock()
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			go p.serve(client)
		}
	}()
}

// Down closes all connections and stops accepting new ones.
func (p *Proxy) Down() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.down = true
	for c := range p.conns {
		_ = c.Close()
	}
	clear(p.conns)
}

// keep registers a connection for Down to close. It returns false if the proxy is already down.
func (p *Proxy) keep(c net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.down {
		p.conns[c] = true
	}
	return !p.down
}

func (p *Proxy) end(c net.Conn) {
	_ = c.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, c)
}

// A session is one proxied connection.
type session struct {
	client net.Conn
	server net.Conn
	deaf   atomic.Bool  // drop all further replies
	status atomic.Int32 // last transaction status ('I', 'T' or 'E'), or 0 during login
	late   atomic.Int64 // delay for the next reply
	fault  atomic.Value // see Cockroach.choose

	prepared map[string]string // SQL by statement name
	trips    [][]string        // statements of the open transaction
}

func (p *Proxy) serve(client net.Conn) {
	defer p.end(client)
	server, err := dial(p.server)
	if err != nil {
		return
	}
	defer server.Close()
	if !p.keep(client) {
		return
	}
	s := &session{client: client, server: server, prepared: map[string]string{}}
	go s.answer(p.cockroach)
	in := bufio.NewReader(client)
	for {
		part, err := s.read(in)
		if err != nil {
			return
		}
		ready := s.status.Load() != 0
		if ready {
			p.Parts.Add(1)
		}
		if ready {
			part = p.inspect(s, part)
		}
		time.Sleep(p.Latency)
		mayConflict := ready && part[0] != 'd' // never inject a conflict into COPY data
		if mayConflict && one(&p.Conflicts) {
			if err := s.refuse(); err != nil {
				return
			}
			continue
		}
		if ready && one(&p.Delays) {
			s.late.Store(rand.Int64N(int64(50 * time.Millisecond)))
		}
		cut := ready && one(&p.Cuts)
		if cut {
			p.Cut.Add(1)
			if rand.IntN(2) == 0 {
				return
			}
			s.deaf.Store(true)
		}
		if _, err := server.Write(part); err != nil {
			return
		}
		if cut {
			// wait until the reply goroutine closes the connection
			_, _ = io.Copy(io.Discard, client)
			return
		}
	}
}

// inspect shows a round trip to Watch, and returns what to send to the database.
func (p *Proxy) inspect(s *session, part []byte) []byte {
	s.report(part, func(trips [][]string) {
		if p.Watch != nil {
			p.Watch(trips)
		}
		if p.cockroach != nil {
			p.cockroach.choose(s, trips[len(trips)-1])
		}
	})
	if p.cockroach != nil {
		return p.cockroach.translate(part)
	}
	return part
}

// report passes the statements that a round trip executes to watch.
func (s *session) report(part []byte, watch func([][]string)) {
	var statements []string
	for in := bufio.NewReader(bytes.NewReader(part)); ; {
		m, err := message(in, nil)
		if err != nil {
			break
		}
		switch fields := strings.SplitN(string(m[5:]), "\x00", 3); m[0] {
		case 'P': // parse: name, SQL
			s.prepared[fields[0]] = fields[1]
		case 'B': // bind: portal, name
			statements = append(statements, s.prepared[fields[1]])
		case 'Q':
			statements = append(statements, fields[0])
		}
	}
	if s.status.Load() == 'I' {
		s.trips = nil
	}
	if len(statements) > 0 {
		s.trips = append(s.trips, statements)
		watch(s.trips)
	}
}

// one returns true with probability 1/N, where N is the argument's value. It returns false if N is
// 0.
func one(in *atomic.Int64) bool {
	n := in.Load()
	return n > 0 && rand.Int64N(n) == 0
}

// read returns the client's messages up to the next one that expects a reply.
func (s *session) read(in *bufio.Reader) (part []byte, err error) {
	if _, err := in.Peek(1); err != nil {
		return nil, err
	}
	if s.status.Load() == 0 { // pass startup and authentication through unparsed
		part = make([]byte, in.Buffered())
		_, err = io.ReadFull(in, part)
		return part, err
	}
	for {
		at := len(part)
		if part, err = message(in, part); err != nil {
			return nil, err
		}
		switch part[at] {
		case 'S', 'Q', 'X', 'H', 'c', 'f': // sync, query, terminate, flush, the end of a copy
			return part, nil
		}
	}
}

// message reads one PostgreSQL protocol message and appends it to the given slice.
func message(in *bufio.Reader, to []byte) ([]byte, error) {
	head, err := in.Peek(5)
	if err != nil {
		return to, err
	}
	at := len(to)
	to = append(to, make([]byte, 1+int(binary.BigEndian.Uint32(head[1:])))...)
	_, err = io.ReadFull(in, to[at:])
	return to, err
}

// refuse sends the client a serialization failure (SQLSTATE 40001), in place of the database's
// reply.
func (s *session) refuse() error {
	b := errorMessage("40001")
	status := byte(s.status.Load())
	if status == 'T' {
		status = 'E'
	}
	_, err := s.client.Write(append(b, 'Z', 0, 0, 0, 5, status))
	return err
}

func errorMessage(code string) []byte {
	fields := "SERROR\x00VERROR\x00C" + code + "\x00Minjected failure\x00\x00"
	return append(binary.BigEndian.AppendUint32([]byte{'E'}, uint32(4+len(fields))), fields...)
}

// answer forwards the database's replies to the client.
func (s *session) answer(c *Cockroach) {
	defer s.client.Close()
	in := bufio.NewReader(s.server)
	for {
		b, err := message(in, nil)
		if err != nil || s.deaf.Load() {
			return
		}
		if b[0] == 'Z' {
			s.status.Store(int32(b[5]))
			time.Sleep(time.Duration(s.late.Swap(0)))
		}
		if c != nil {
			b = c.inject(s, b)
		}
		if _, err := s.client.Write(b); err != nil {
			return
		}
	}
}
