package load

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Generator sends the requests that a Plan describes. It is safe for concurrent use.
type Generator struct {
	conns []*conn
	stop  atomic.Bool // set to stop sending new requests
	wg    sync.WaitGroup
	free  func() bool // unregisters the context.AfterFunc callback

	mu struct {
		sync.Mutex
		err   error // the first error
		since time.Time
	}
}

// Stats holds a load's operation counts and latencies over one time interval.
type Stats struct {
	Ops     int64
	Pushes  int64 // pushes received
	Elapsed time.Duration
	Latency *hdrhistogram.Histogram // in microseconds
}

// PerSecond returns the operations per second.
func (s *Stats) PerSecond() float64 { return float64(s.Ops) / s.Elapsed.Seconds() }

// Quantile returns the q-th latency percentile in milliseconds.
func (s *Stats) Quantile(q float64) float64 { return Millis(s.Latency, q) }

// Start opens the plan's connections and starts sending requests. If ctx ends, the load fails with
// the context's cause.
func Start(ctx context.Context, p Plan) (*Generator, error) {
	if err := p.check(); err != nil {
		return nil, err
	}
	g := &Generator{}
	for i := range p.Conns {
		c, err := newConn(ctx, g, &p, i)
		if err != nil {
			g.closeAll()
			return nil, err
		}
		g.conns = append(g.conns, c)
	}
	g.free = context.AfterFunc(ctx, func() { g.fail(context.Cause(ctx)) })
	g.mu.since = time.Now()
	for _, c := range g.conns {
		g.wg.Go(func() { g.fail(c.loop()) })
	}
	return g, nil
}

func newConn(ctx context.Context, g *Generator, p *Plan, i int) (*conn, error) {
	dialect := p.Dialect(p.Depth)
	n, err := Dial(ctx, p.Addrs[i%len(p.Addrs)], p.TLS, dialect.Open)
	if err != nil {
		return nil, fmt.Errorf("connect the load: %w", err)
	}
	c := &conn{
		g: g, net: n, dialect: dialect, depth: uint64(p.Depth), sliding: p.Sliding,
		in: make([]byte, 0, readBytes), at: make([]time.Time, p.Depth), busy: make([]bool, p.Depth),
		random: rand.New(rand.NewPCG(p.Seed, uint64(i)+1)),
	}
	c.source = p.Source(i, c.random)
	c.mu.latency = NewHistogram()
	if p.Rate > 0 {
		c.gap = time.Duration(float64(time.Second) * float64(p.Conns) / p.Rate)
	}
	return c, nil
}

// fail records err as the load's error and ends the load at once. It does nothing if err is nil or
// the load has already failed.
func (g *Generator) fail(err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err != nil && g.mu.err == nil {
		g.mu.err = err
		g.stop.Store(true)
		g.closeAll()
	}
}

func (g *Generator) closeAll() {
	for _, c := range g.conns {
		c.net.Close()
	}
}

// Interval returns the measurements since the previous call, or since the start.
func (g *Generator) Interval() Stats {
	s := Stats{Latency: NewHistogram()}
	for _, c := range g.conns {
		c.mu.Lock()
		s.Ops += c.mu.ops
		s.Pushes += c.mu.pushes
		s.Latency.Merge(c.mu.latency)
		c.mu.ops, c.mu.pushes = 0, 0
		c.mu.latency.Reset()
		c.mu.Unlock()
	}
	now := time.Now()
	g.mu.Lock()
	s.Elapsed = now.Sub(g.mu.since)
	g.mu.since = now
	g.mu.Unlock()
	return s
}

// progressed reports whether a request was answered since the last call of Interval, or the load
// has ended.
func (g *Generator) progressed() bool {
	return g.stop.Load() || slices.ContainsFunc(g.conns, func(c *conn) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.mu.ops > 0
	})
}

// Wait returns when every connection has sent all of its operations and received the replies.
func (g *Generator) Wait() error {
	g.wg.Wait()
	g.free()
	g.closeAll()
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.mu.err
}

// Stop sends no new requests, waits for the replies and returns the load's error.
// A server that does not answer within drainTimeout is an error.
func (g *Generator) Stop() error {
	g.stop.Store(true)
	for _, c := range g.conns {
		c.wake()
	}
	t := time.AfterFunc(drainTimeout, func() {
		g.fail(errors.New("the server did not answer all requests that were sent"))
	})
	defer t.Stop()
	return g.Wait()
}

const drainTimeout = 30 * time.Second
