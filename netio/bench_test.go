//go:build unix

package netio

import (
	"fmt"
	"io"
	"sync"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// echoShards is a fake that replies immediately, so that benchmarks measure only the network layer. Write results are
// delivered once per flush.
type echoShards struct{ queue chan func() }

func (s *echoShards) Open(deliver grid.Deliver) grid.ShardClient {
	l := &echoClient{shards: s, deliver: deliver}
	l.pool.New = func() any {
		return &grid.Outcomes{Recycle: func(o *grid.Outcomes) { l.pool.Put(o) }}
	}
	return l
}

func (*echoShards) Listen(func(*grid.Effects)) {}

func (*echoShards) Origin() grid.Origin { return grid.OriginOf(1, 7) }

type echoClient struct {
	shards  *echoShards
	deliver grid.Deliver
	pool    sync.Pool
	next    *grid.Outcomes
}

func (c *echoClient) Write(_ grid.Slot, kind grid.Kind, _ grid.RequestID, _ []byte, ref grid.Ref) error {
	if c.next == nil {
		c.next = c.pool.Get().(*grid.Outcomes)
		c.next.Refs, c.next.Ends, c.next.Bytes = c.next.Refs[:0], c.next.Ends[:0], c.next.Bytes[:0]
	}
	c.next.Refs = append(c.next.Refs, ref)
	c.next.Bytes = append(c.next.Bytes, 0, 0x91)
	if kind == session.KindOpen {
		c.next.Bytes = grid.AppendSession(c.next.Bytes, 1)
	} else {
		c.next.Bytes = append(c.next.Bytes, 1)
	}
	c.next.Ends = append(c.next.Ends, uint32(len(c.next.Bytes)))
	return nil
}

func (c *echoClient) Flush() {
	o := c.next
	c.next = nil
	c.shards.queue <- func() { c.deliver(o) }
}

func (c *echoClient) Ask(grid.Slot, grid.Level, grid.Kind, []byte, grid.Ref) error {
	return fault.New(fault.Unimplemented, "no")
}

func (c *echoClient) Confirm(grid.Slot, grid.Ref) error { return fault.New(fault.Unimplemented, "no") }

func (c *echoClient) Read(_ grid.Slot, _ grid.Level, _ grid.Kind, _, out []byte) ([]byte, error) {
	return pack.AppendInt(pack.AppendArray(out, 1), 7), nil
}

// benchmark sends batches of 64 requests from 50 users. It runs without rate limits, and with limits too high to reach.
// Client and server share the cores, so the client only sends prepared bytes and counts replies.
func benchmark(b *testing.B, kind grid.Kind, body []byte) {
	most := Rate{PerSecondMax, BurstMax}
	b.Run("rates=off", func(b *testing.B) { exchange(b, kind, body, &Limits{}) })
	b.Run("rates=on", func(b *testing.B) { exchange(b, kind, body, &Limits{Session: most, User: most}) })
	// A hook on another operation must not slow this one down.
	b.Run("hooks=others", func(b *testing.B) { exchange(b, kind, body, &Limits{}, kindSay) })
}

func exchange(b *testing.B, kind grid.Kind, body []byte, limits *Limits, hooked ...grid.Kind) {
	const conns, depth = 50, 64
	shards := &echoShards{queue: make(chan func(), 1024)}
	go func() {
		for f := range shards.queue {
			f()
		}
	}()
	defer close(shards.queue)
	s, err := Start(Options{Addr: "127.0.0.1:0", Shards: shards, Ops: fakeOps(nil), ConnectionsMax: 1000,
		Limits: limits})
	if err != nil {
		b.Fatal(err)
	}
	defer s.stop()
	for _, kind := range hooked {
		if err := s.calls.SetHooks(hooksOf(kind, nil)); err != nil {
			b.Fatal(err)
		}
	}
	v := &serving{Server: s, t: b}
	one := request(kind, 0, 1, body)
	var batch []byte
	for range depth {
		batch = append(batch, one...)
	}
	peers := make([]*peer, conns)
	for i := range peers {
		h := aHello()
		h.Credential = fmt.Sprintf("player-%04d", i)
		peers[i] = v.loginAs(&h)
	}
	answer := len(request(kind, wire.Reply, 1, []byte{0x91, 1})) * depth
	b.ReportAllocs()
	var before, after syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	b.ResetTimer()
	var wg sync.WaitGroup
	for i := range peers {
		wg.Go(func() {
			buf := make([]byte, answer)
			for range max(1, b.N/conns/depth) {
				peers[i].Write(batch)
				if _, err := io.ReadFull(peers[i], buf); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	cpu := after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
	b.ReportMetric(float64(cpu)/float64(b.N), "cpu-ns/op") // includes the client's CPU time
	b.ReportMetric(float64(s.metric("throng_socket_writes_total"))/float64(b.N), "writes/op")
	for _, p := range peers {
		p.Close()
	}
}

func BenchmarkReads(b *testing.B)  { benchmark(b, kindGet, get("0123456789abcdef")) }
func BenchmarkWrites(b *testing.B) { benchmark(b, kindPut, put(1, 1, "0123456789abcdef", 7)) }
