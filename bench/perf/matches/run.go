package matches

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	connectors   = 16 // concurrent connects
	drainTimeout = 30 * time.Second
)

type bench struct {
	*runner.Runner
	options *Options
	games   []*game
	fast    atomic.Bool
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o}
	if o.Authoritative {
		t := &ticking{bench: b}
		return runner.Steps(ctx, t.start, t.create, t.seat, t.watch, t.count)
	}
	if err := r.StartNodes(ctx, o.Nodes); err != nil {
		return err
	}
	return runner.Steps(ctx, b.enter, b.steady, b.flood)
}

func (b *bench) enter(ctx context.Context) error {
	b.Logf("joining %d players to %d matches",
		Players*b.options.Matches, b.options.Matches)
	b.newGames()
	err := b.connect(ctx, Players*len(b.games), func(i int, conn net.Conn) error {
		return b.games[i/Players].players[i%Players].enter(conn,
			fmt.Sprintf(`{"cid":"1","match_create":{"name":"bench-%d"}}`, i/Players))
	})
	b.each(func(p *participant) {
		if err == nil {
			err = load.Within(ctx, p.conn, drainTimeout, p.awaitPlayers)
		}
	})
	if err != nil {
		return err
	}
	b.listen(ctx)
	return nil
}

func (b *bench) newGames() {
	for range b.options.Matches {
		g := &game{fast: &b.fast}
		for i := range g.players {
			g.players[i] = newParticipant(g, i)
		}
		b.games = append(b.games, g)
	}
}

func (b *bench) listen(ctx context.Context) {
	b.each(func(p *participant) { b.Go(func() { b.Fail(p.listen(ctx, p.receive)) }) })
}

func (b *bench) each(do func(*participant)) {
	for _, g := range b.games {
		for _, p := range g.players {
			do(p)
		}
	}
}

// steady measures the latency of match messages that are sent at a fixed rate, alternating between
// Throng and the bare relay.
func (b *bench) steady(ctx context.Context) error {
	sides := []*bench{b}
	if !b.options.NoBare {
		bare, err := startBare(ctx, b.Runner, b.options)
		if err != nil {
			return err
		}
		sides = append(sides, bare)
	}
	b.Logf("sending %g messages/s per player for %g s per server", b.options.Rate,
		b.options.Seconds)
	var all [2][]load.Measured
	for i := range rounds {
		for k := range sides {
			at := (i + k) % len(sides)
			all[at] = append(all[at], sides[at].round(ctx))
		}
	}
	m := total(all[0])
	b.record("at the rate", m)
	load.ReportLatency(b.Report, "at the rate", m.Latency)
	if b.options.NoBare {
		b.Note("T20's p99 has no verdict: double the open file limit to measure the bare relay")
		return b.drain(ctx, "at the rate")
	}
	b.compare(all[0], all[1])
	return cmp.Or(b.drain(ctx, "at the rate"), sides[1].drain(ctx, "bare relay"))
}

// round measures one part of the time at the fixed rate, and waits for its last messages.
func (b *bench) round(ctx context.Context) load.Measured {
	o := b.options
	playing, stop := context.WithCancel(ctx)
	var senders sync.WaitGroup
	for _, g := range b.games {
		begin := time.Now().Add(load.Seconds(rand.Float64() / o.Rate / Players))
		senders.Go(func() { b.Fail(g.play(playing, begin, o.Rate)) })
	}
	m := b.measure(ctx, runner.Timing{Warm: o.Warm / rounds, Seconds: o.Seconds / rounds})
	stop()
	senders.Wait()
	b.awaitDeliveries(ctx)
	for _, g := range b.games { // the last messages may be the slowest
		m.Latency.Merge(g.took.Take())
	}
	return m
}

// total combines the measurements of several rounds.
func total(parts []load.Measured) (m load.Measured) {
	m.Latency = load.NewHistogram()
	for _, p := range parts {
		m.Ops, m.Elapsed = m.Ops+p.Ops, m.Elapsed+p.Elapsed
		m.CPU, m.OwnCPU = m.CPU+p.CPU*float64(p.Ops), m.OwnCPU+p.OwnCPU*float64(p.Ops)
		m.Latency.Merge(p.Latency)
	}
	m.CPU, m.OwnCPU = m.CPU/float64(m.Ops), m.OwnCPU/float64(m.Ops)
	return m
}

// compare reports the bare relay's results, and Throng's p99 relative to them.
func (b *bench) compare(own, bare []load.Measured) {
	m, peer := total(bare), b.Peer("bare relay", map[string]string{})
	peer.Metric("at the rate, deliveries", m.PerSecond(), "1/s")
	peer.Metric("at the rate, p50", m.Quantile(50), "ms")
	peer.Metric("at the rate, p99", m.Quantile(99), "ms")
	var ratios []float64
	for i := range own {
		ratios = append(ratios, own[i].Quantile(99)/bare[i].Quantile(99))
	}
	b.MedianAtMost("T20, p99", ratios, latencyMax, "× a bare relay")
}

// flood measures how many match messages are delivered when players send at full speed.
func (b *bench) flood(ctx context.Context) error {
	b.Logf("sending at full speed for %g s", b.options.Seconds)
	b.fast.Store(true)
	var failed error
	b.each(func(p *participant) { failed = errors.Join(failed, p.sendOne(time.Time{})) })
	if failed != nil {
		return failed
	}
	m := b.measure(ctx, b.options.Timing)
	b.record("as fast as they go", m)
	b.fast.Store(false)
	if m.CPU > 0 { // false if the CPU time is unknown (NaN)
		b.AtLeast("T20", 1e6/m.CPU, perCoreMin, "deliveries/s for each core")
	}
	return b.drain(ctx, "as fast as they go")
}

// measure warms up the running load and measures it.
func (b *bench) measure(ctx context.Context, t runner.Timing) load.Measured {
	process.Pause(ctx, t.Warm)
	for _, g := range b.games {
		g.took.Take()
	}
	m := b.Observe(ctx, t.Seconds, b.received)
	m.Latency = load.NewHistogram()
	for _, g := range b.games {
		m.Latency.Merge(g.took.Take())
	}
	return m
}

func (b *bench) record(name string, m load.Measured) {
	b.Logf("%s: %.0f deliveries/s, %.2f µs CPU", name, m.PerSecond(), m.CPU)
	b.Metric(name+", deliveries", m.PerSecond(), "1/s")
	b.Metric(name+", server CPU", m.CPU, "µs/delivery")
	b.Metric(name+", players' CPU", m.OwnCPU, "µs/delivery")
}

func (b *bench) received() (n int64) {
	b.each(func(p *participant) { n += p.got.Load() })
	return n
}

// awaitDeliveries waits until all messages have arrived, or for drainTimeout.
func (b *bench) awaitDeliveries(ctx context.Context) (got, want int64) {
	got = -1
	process.Await(ctx, drainTimeout, func() bool {
		last := got
		got, want = b.received(), 0
		b.each(func(p *participant) { want += p.due() })
		return got == want && got == last
	})
	return got, want
}

// drain waits for all messages and checks the number of deliveries.
func (b *bench) drain(ctx context.Context, when string) error {
	got, want := b.awaitDeliveries(ctx)
	b.Check(when+": each message came to those it was for", got == want,
		"%d delivered, want %d", got, want)
	return context.Cause(ctx)
}

// connect logs n players in, opens their sockets and runs the callback on each socket.
func (b *bench) connect(ctx context.Context, n int, enter func(int, net.Conn) error) error {
	tokens, err := b.Players.Logins(ctx, "bench-player", n)
	if err != nil {
		return err
	}
	_, err = b.Players.Connect(ctx, n, connectors, func(i int, conn net.Conn) error {
		if err := player.OpenHidden(conn, tokens[i]); err != nil {
			return err
		}
		return enter(i, conn)
	})
	return err
}
