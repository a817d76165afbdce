package chatter

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Nodes   int     // 1 to process.NodesMax
	Rate    float64 // messages per second when measuring latency, load.RateMin to load.RateMax
	Fills   int     // how many times to time 1,000 sessions joining a room, at least 1
	Members int     // room size for RunJSON; must exceed its 8 senders
}

// Crowd is the number of sessions that join one room in the test of join speed.
const Crowd = 1000

const (
	// openDepth is how many messages each sender may have in flight when sending at a fixed rate.
	openDepth = 64
	// pushedMin is the fraction of chat pushes that must be delivered before the measurement ends.
	pushedMin = 0.8
)

// Defaults returns the default options. Latency is measured at half the throughput target.
func Defaults() Options {
	return Options{
		Nodes:   1,
		Seconds: 20, Warm: time.Second,
		Rate: 22_500, Fills: 5, Members: Crowd,
	}
}

type bench struct {
	*runner.Runner
	options *Options
	rooms   []string
	sent    int64 // acknowledged messages, in all rooms
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	if err := r.StartNodes(ctx, o.Nodes); err != nil {
		return err
	}
	shards := o.Nodes
	if shards == 1 {
		shards = runtime.GOMAXPROCS(0) // a single server's default shard count
	}
	// The random prefix avoids reusing the rooms of an earlier run on the same server.
	prefix := fmt.Sprintf("bench-%08x", rand.Uint32())
	b := &bench{Runner: r, options: o,
		rooms: load.Rooms(r.Config.Table(shards), prefix, load.TalkRooms)}
	return runner.Steps(ctx, b.closed, b.open, b.histories, b.fills)
}

func (b *bench) closed(ctx context.Context) error {
	b.Logf("%d senders in %d rooms at full speed for %g s",
		load.Talkers, len(b.rooms), b.options.Seconds)
	m, err := b.send(ctx, load.Chat(load.ThrongChat(b.rooms)))
	if err != nil {
		return err
	}
	b.Logf("closed loop: %.0f messages/s, %.1f µs CPU, p99 %.2f ms",
		m.PerSecond(), m.CPU, m.Quantile(99))
	noteClosed(b.Report, &m, b.options.Nodes)
	return nil
}

func noteClosed(r *report.Report, m *load.Measured, nodes int) {
	m.Report(r, "messages")
	r.Metric("pushes", float64(m.Pushes)/m.Elapsed.Seconds(), "1/s")
	if nodes == 1 {
		r.AtLeast("T8, rate", m.PerSecond(), 45_000, "messages/s")
	}
	notePushes(r, "closed loop", m)
}

func (b *bench) open(ctx context.Context) error {
	b.Logf("the same senders at %g messages/s, for %g s", b.options.Rate,
		b.options.Seconds)
	d := newDeliveries(b)
	m, err := b.send(ctx, load.Plan{
		Depth: openDepth, Rate: b.options.Rate, Dialect: load.ThrongTalk(b.rooms, d.onPush()),
	})
	if err != nil {
		return fmt.Errorf("at --rate %g: %w", b.options.Rate, err)
	}
	b.Logf("open loop: %.0f messages/s, p50 %.2f, p99 %.2f ms",
		m.PerSecond(), m.Quantile(50), m.Quantile(99))
	noteOpen(b.Report, &m, b.options.Nodes)
	d.note(b.Report)
	return nil
}

func noteOpen(r *report.Report, m *load.Measured, nodes int) {
	r.Metric("at the rate, messages", m.PerSecond(), "1/s")
	r.Metric("at the rate, server CPU", m.CPU, "µs/op")
	load.ReportLatency(r, "at the rate", m.Latency)
	if nodes == 1 {
		r.AtMost("T8, p99", m.Quantile(99), 20, "ms")
	}
	notePushes(r, "at the rate", m)
}

func notePushes(r *report.Report, when string, m *load.Measured) {
	want := pushedMin * load.RoomTalkers * float64(m.Ops)
	r.Check(when+": messages are pushed to their room", float64(m.Pushes) >= want,
		"%d messages, %d pushes, want at least %.0f", m.Ops, m.Pushes, want)
}

func (b *bench) send(ctx context.Context, p load.Plan) (load.Measured, error) {
	p.Addrs, p.Conns, p.Seed, p.Source = b.userAddrs(), load.Talkers, 1, load.Talk
	m, err := b.Measure(ctx, b.options.Timing, p)
	b.sent += m.Total
	return m, err
}

// histories verifies every room's history. This benchmark's clusters have no chat archive, so in a
// cluster it only counts the messages.
func (b *bench) histories(ctx context.Context) error {
	c, err := b.Players.Dial(ctx, 0, "chat-reader")
	if err != nil {
		return err
	}
	defer c.Close()
	if b.options.Nodes > 1 {
		return b.counts(ctx, c)
	}
	b.Logf("reading the histories of %d messages", b.sent)
	begin := time.Now()
	var read []transcript
	for i, name := range b.rooms {
		t := transcript{room: i, rooms: len(b.rooms)}
		if err := t.read(ctx, c, name); err != nil {
			return fmt.Errorf("read the history of %s: %w", name, err)
		}
		read = append(read, t)
	}
	took := time.Since(begin)
	n := noteHistories(b.Report, read, b.sent)
	b.Metric("history read", float64(n)/took.Seconds(), "1/s")
	b.Logf("%d messages read in %.1f s", n, took.Seconds())
	return nil
}

const (
	fillTimeout = 30 * time.Second
	connectors  = 16
)

func (b *bench) fills(ctx context.Context) error {
	conns, err := b.Players.Connect(ctx, Crowd, connectors, func(i int, c net.Conn) error {
		_, err := load.Handshake(c, wire.ProviderCustom, fmt.Sprintf("crowd-%d", i))
		return err
	})
	if err != nil {
		return fmt.Errorf("connect the room's members: %w", err)
	}
	var took []float64
	for i := range b.options.Fills {
		room := fmt.Sprintf("%s-full-%d", b.rooms[0], i)
		d, err := fill(ctx, conns, string(grid.AppendKey(nil, grid.StreamRoom, room)))
		if err != nil {
			return fmt.Errorf("fill a room: %w", err)
		}
		took = append(took, d.Seconds())
		b.Logf("a room of %d filled in %.3f s", Crowd, d.Seconds())
	}
	noteFills(b.Report, took, b.options.Nodes)
	return nil
}

func noteFills(r *report.Report, took []float64, nodes int) {
	r.Metric("a room of 1,000 filled", report.Median(took), "s")
	if nodes == 1 {
		r.AtMost("T10", report.Median(took), 0.2, "s")
	}
}

// fill measures how long all sessions take to join a stream concurrently.
func fill(ctx context.Context, conns []net.Conn, key string) (time.Duration, error) {
	begin := time.Now()
	err := load.Each(ctx, len(conns), len(conns), func(i int) error {
		c := conns[i]
		return load.Within(ctx, c, fillTimeout, func() error { return load.Enter(c, key, "") })
	})
	return time.Since(begin), err
}
