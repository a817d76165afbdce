package peer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

type side struct {
	name   string
	addr   string
	child  *process.Process
	server *redis.Server                                 // nil for Throng and the floor
	metric func(name string, value float64, unit string) // records a metric for this server
	// spins is set if the server keeps a core busy while it is idle, as Valkey's I/O threads do.
	spins bool

	// These functions implement each workload in the server's protocol.
	boards   func(depth int) load.Dialect
	chat     func(rooms []string) func(depth int) load.Dialect
	signals  func(room string) func(depth int) load.Dialect
	listener func(i int, room string) load.Listener
}

type sample struct {
	rate     float64 // operations a second
	p50, p99 float64 // latency in ms
	cpu      float64 // server CPU time per operation, in µs
	ownCPU   float64 // load generator CPU time per operation, in µs
}

const warmUp = 500 * time.Millisecond

// alone runs f while the other servers that would take a core from s are suspended.
func (b *bench) alone(s *side, f func() error) (err error) {
	for _, other := range b.peers {
		if other.spins && other != s {
			if err := other.child.Pause(); err != nil {
				return err
			}
			defer func() { err = cmp.Or(err, other.child.Continue()) }()
		}
	}
	return f()
}

// work runs one short measurement against a server.
type work func(ctx context.Context, b *bench, s *side, seed uint64) (sample, error)

func onBoards(kind load.Kind, conns, depth int) work {
	return func(ctx context.Context, b *bench, s *side, seed uint64) (sample, error) {
		return b.measure(ctx, s, load.Plan{
			Conns: conns, Depth: depth, Seed: seed, Dialect: s.boards,
			Source: load.Random(kind, boards, b.options.Members),
		})
	}
}

func (b *bench) measure(ctx context.Context, s *side, p load.Plan) (sample, error) {
	d := load.Seconds(b.options.Seconds)
	p.Addrs = []string{s.addr}
	m, err := load.Measure(ctx, p, min(warmUp, d), d, s.child)
	if err != nil {
		return sample{}, fmt.Errorf("%s: %w", s.name, err)
	}
	return sample{m.PerSecond(), m.Quantile(50), m.Quantile(99), m.CPU, m.OwnCPU}, nil
}

// listeners is the number of room members in the fan-out workloads.
const listeners = 1000

func chatting(ctx context.Context, b *bench, s *side, seed uint64) (sample, error) {
	p := load.Chat(s.chat(b.rooms))
	p.Seed = seed
	return b.measure(ctx, s, p)
}

// signalling returns a workload that counts deliveries of non-durable messages to a large room.
func signalling(conns, depth int) work {
	return func(ctx context.Context, b *bench, s *side, seed uint64) (sample, error) {
		room := load.Rooms(nil, "large", 1)[0]
		a, err := load.Listen(ctx, s.addr, listeners, func(i int) load.Listener {
			return s.listener(i, room)
		})
		if err != nil {
			return sample{}, fmt.Errorf("%s: %w", s.name, err)
		}
		defer a.Close()
		return b.measure(ctx, s, load.Plan{Conns: conns, Depth: depth, Sliding: true, Seed: seed,
			Dialect: s.signals(room), Source: load.Talk, Audience: a})
	}
}
