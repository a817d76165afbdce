package lan

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

const (
	chunkBytes = 32 << 10
	chunksMax  = 1024 // in flight in one direction; reading pauses beyond that
	// resend is the delay that simulates TCP retransmitting a lost packet.
	resend      = 200 * time.Millisecond
	dialTimeout = 5 * time.Second
)

// Proxies injects network faults with a TCP proxy in front of each node's peer port.
type Proxies struct {
	*Rules
	listeners []net.Listener
	targets   []string           // peer addresses by node number, from 1
	nodeOf    func(net.Addr) int // the node that a connection comes from
	life      context.Context    // cancelled by Close
	end       context.CancelFunc
	group     sync.WaitGroup

	pairs sync.Map // the set of open connections; keys are *pair
}

type pair struct {
	from, to int
	near     *net.TCPConn // connection to the node that dialed
	far      *net.TCPConn // connection to the node that was dialed
}

// NewProxies starts one proxy per target. The targets are the peer addresses of nodes 1 to n, and
// need not be listening yet. nodeOf maps a source address to its node number, or to Clients. The
// caller must Close the result.
func NewProxies(targets []string, nodeOf func(net.Addr) int) (*Proxies, error) {
	rules, err := NewRules(len(targets))
	if err != nil {
		return nil, err
	}
	p := &Proxies{Rules: rules, targets: append([]string{""}, targets...), nodeOf: nodeOf}
	p.life, p.end = context.WithCancel(context.Background())
	for i := range targets {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, errors.Join(fmt.Errorf("start a proxy: %w", err), p.Close())
		}
		p.listeners = append(p.listeners, l)
		p.group.Go(func() { p.accept(l, i+1) })
	}
	return p, nil
}

// Addr returns the address of a node's proxy.
func (p *Proxies) Addr(node int) string { return p.listeners[node-1].Addr().String() }

func (p *Proxies) accept(l net.Listener, to int) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		p.group.Go(func() { p.join(c.(*net.TCPConn), to) })
	}
}

// join proxies an accepted connection to its target, first waiting while the link is cut.
func (p *Proxies) join(near *net.TCPConn, to int) {
	x := &pair{from: p.nodeOf(near.RemoteAddr()), to: to, near: near}
	defer context.AfterFunc(p.life, func() { near.Close() })()
	if !p.await(x.from, to) || !p.await(to, x.from) {
		near.Close()
		return
	}
	dialer := net.Dialer{Timeout: dialTimeout}
	far, err := dialer.DialContext(p.life, "tcp", p.targets[to])
	if err != nil {
		reset(near)
		return
	}
	x.far = far.(*net.TCPConn)
	p.pairs.Store(x, nil)
	defer p.pairs.Delete(x)
	defer context.AfterFunc(p.life, func() { far.Close() })()
	var both sync.WaitGroup
	both.Go(func() { p.pump(x.from, x.to, near, x.far) })
	both.Go(func() { p.pump(x.to, x.from, x.far, near) })
	both.Wait()
}

// await blocks while the link between the two nodes is cut. It returns false if the proxies are
// closed.
func (p *Proxies) await(from, to int) bool {
	for {
		f, changed := p.at(from, to)
		if !f.Cut {
			return p.life.Err() == nil
		}
		select {
		case <-changed:
		case <-p.life.Done():
			return false
		}
	}
}

type chunk struct {
	due   time.Time
	bytes []byte
}

// pump copies one direction of a connection, and closes both ends when the copying stops.
func (p *Proxies) pump(from, to int, in, out *net.TCPConn) {
	chunks := make(chan chunk, chunksMax)
	ctx, cancel := context.WithCancel(p.life)
	var writer sync.WaitGroup
	writer.Go(func() {
		defer in.Close()
		defer out.Close()
		defer cancel()
		sleep, err := NewTimer(ctx)
		for c := range chunks {
			if err != nil || sleep(c.due) != nil || !p.await(from, to) {
				return
			}
			p.passed.Add(1)
			if _, err := out.Write(c.bytes); err != nil {
				return
			}
		}
	})
	defer writer.Wait()
	defer close(chunks)
	for b := make([]byte, chunkBytes); ; {
		n, err := in.Read(b)
		if err != nil {
			return
		}
		select {
		case chunks <- p.depart(bytes.Clone(b[:n]), from, to):
		case <-ctx.Done():
			return
		}
	}
}

func (p *Proxies) depart(b []byte, from, to int) chunk {
	f, _ := p.at(from, to)
	wait := f.wait()
	if f.lost() {
		p.dropped.Add(1)
		wait += resend
	}
	if wait > 0 {
		p.delayed.Add(1)
	}
	return chunk{time.Now().Add(wait), b}
}

// Reset resets all connections from and to a node, and returns how many there were.
func (p *Proxies) Reset(node int) int {
	n := 0
	for key := range p.pairs.Range {
		if x := key.(*pair); x.from == node || x.to == node {
			reset(x.near)
			reset(x.far)
			n++
		}
	}
	return n
}

// reset closes a connection with a TCP RST.
func reset(c *net.TCPConn) {
	_ = c.SetLinger(0) // fails if already closed
	c.Close()
}

// Close ends all proxies and their connections.
func (p *Proxies) Close() error {
	p.end()
	var errs []error
	for _, l := range p.listeners {
		errs = append(errs, l.Close())
	}
	p.group.Wait()
	return errors.Join(errs...)
}
