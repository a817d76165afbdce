package mesh

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// A memory is an in-memory Network for use in a synctest bubble.
type memory struct {
	mu        sync.Mutex
	listeners map[string]*memoryListener
	open      map[*memoryConn]struct{} // both ends of all connections
	most      int                      // peak number of connections
	delay     func() time.Duration     // optional dial latency
	cut       chan struct{}            // set during a partition, and closed when it heals
}

func newMemory() *memory {
	return &memory{listeners: map[string]*memoryListener{}, open: map[*memoryConn]struct{}{}}
}

// A memoryListener is an in-memory listener with an accept backlog.
type memoryListener struct {
	network *memory
	address string
	backlog chan net.Conn
	once    sync.Once
	closed  chan struct{}
}

type memoryAddr string

func (a memoryAddr) Network() string { return "memory" }
func (a memoryAddr) String() string  { return string(a) }

func (n *memory) Listen(address string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := &memoryListener{network: n, address: address, backlog: make(chan net.Conn, 16),
		closed: make(chan struct{})}
	n.listeners[address] = l
	return l, nil
}

func (l *memoryListener) Addr() net.Addr { return memoryAddr(l.address) }

func (l *memoryListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *memoryListener) Close() error {
	l.once.Do(func() {
		l.network.mu.Lock()
		if l.network.listeners[l.address] == l {
			delete(l.network.listeners, l.address)
		}
		l.network.mu.Unlock()
		close(l.closed)
		for {
			select {
			case c := <-l.backlog:
				c.Close()
			default:
				return
			}
		}
	})
	return nil
}

func (n *memory) Dial(ctx context.Context, address string) (net.Conn, error) {
	n.mu.Lock()
	delay, cut := time.Duration(0), n.cut
	if n.delay != nil {
		delay = n.delay()
	}
	n.mu.Unlock()
	if cut == nil {
		cut = make(chan struct{})
		close(cut)
	}
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	select {
	case <-cut: // the network is not partitioned
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[address]
	if l == nil {
		return nil, ErrRefused
	}
	a, b := net.Pipe()
	near, far := &memoryConn{Conn: a, network: n}, &memoryConn{Conn: b, network: n}
	near.read.L, far.read.L = &near.gate, &far.gate
	n.open[near], n.open[far] = struct{}{}, struct{}{}
	n.most = max(n.most, len(n.open)/2)
	l.backlog <- far
	return near, nil
}

// A memoryConn is one end of a connection.
type memoryConn struct {
	net.Conn
	network *memory
	gate    sync.Mutex
	read    sync.Cond
	deaf    bool // if set, reads block
	closed  bool
}

func (c *memoryConn) RemoteAddr() net.Addr { return memoryAddr("there:1") }

func (c *memoryConn) Read(b []byte) (int, error) {
	k, err := c.Conn.Read(b)
	c.gate.Lock()
	defer c.gate.Unlock()
	for c.deaf && !c.closed {
		c.read.Wait()
	}
	return k, err
}

func (c *memoryConn) Close() error {
	c.Conn.Close()
	c.network.mu.Lock()
	delete(c.network.open, c)
	c.network.mu.Unlock()
	c.gate.Lock()
	c.closed = true
	c.gate.Unlock()
	c.read.Broadcast()
	return nil
}

// connections returns every open connection endpoint.
func (n *memory) connections() []*memoryConn {
	n.mu.Lock()
	defer n.mu.Unlock()
	var out []*memoryConn
	for c := range n.open {
		out = append(out, c)
	}
	return out
}

// reset breaks all connections.
func (n *memory) reset() {
	for _, c := range n.connections() {
		c.Close()
	}
}

// part partitions the network until heal is called.
func (n *memory) part() {
	n.mu.Lock()
	n.cut = make(chan struct{})
	n.mu.Unlock()
	for _, c := range n.connections() {
		c.setDeaf(true)
	}
}

func (n *memory) heal() {
	n.mu.Lock()
	close(n.cut)
	n.cut = nil
	n.mu.Unlock()
	for _, c := range n.connections() {
		c.setDeaf(false)
	}
}

func (c *memoryConn) setDeaf(deaf bool) {
	c.gate.Lock()
	c.deaf = deaf
	c.gate.Unlock()
	c.read.Broadcast()
}

// buffered is a memory network on which both sides can write at once, as they do when TLS rejects a dialler.
type buffered struct{ *memory }

func (n buffered) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := n.memory.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	for _, way := range [][2]net.Conn{{c, far}, {far, c}} {
		go func() {
			defer way[0].Close()
			io.Copy(way[0], way[1])
		}()
	}
	return near, nil
}

// offsetClock is a clock that is skewed by a fixed offset.
type offsetClock struct {
	clock.Clock
	offset time.Duration
}

func (c offsetClock) Micros() int64 { return c.Clock.Micros() + c.offset.Microseconds() }

// bubble runs a test in simulated time, over a network in memory.
func bubble(t *testing.T, f func(t *testing.T, n *memory)) {
	synctest.Test(t, func(t *testing.T) { f(t, newMemory()) })
}

// memoryOptions returns the options for a node on the in-memory network.
func memoryOptions(n *memory, number uint32) Options {
	o := options(number)
	o.Network, o.Listen, o.Clock = n, string(rune('a'+number))+":1", clock.Real()
	o.Address = o.Listen
	return o
}

// otherService listens at other:1 as a process that is not a node. It reads once, calls react, and closes the
// connection.
func otherService(t *testing.T, n *memory, react func(net.Conn)) net.Listener {
	other, err := n.Listen("other:1")
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		for {
			c, err := other.Accept()
			if err != nil {
				return
			}
			c.Read(make([]byte, readBytes))
			react(c)
			c.Close()
		}
	}()
	return other
}

// start opens and starts a mesh that echoes every call. It also returns the mesh's connection events.
func start(t testing.TB, o Options) (*Mesh, *seen) {
	m := open(t, o)
	s := watch(m)
	for c := range peer.Channel(peer.ChannelsEnd) {
		m.Serve(c, echo)
	}
	m.Start()
	return m, s
}
