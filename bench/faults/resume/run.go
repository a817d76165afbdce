package resume

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Nodes    int           // 1 to process.NodesMax; in a cluster, nodes are killed too
	Sessions int           // at least SessionsMin
	Drops    int           // number of times that connections are dropped, at least 1
	Every    time.Duration // the time between two rounds of dropped connections
	Rate     float64       // messages a second in all rooms, load.RateMin to load.RateMax
}

// SessionsMin is the smallest number of sessions: one room.
const SessionsMin = roomSize

const (
	roomSize = 10
	// Each round of disconnects closes 1/cutPart of the sockets.
	cutPart = 5
	senders = 32
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Nodes: 1, Sessions: 2000, Drops: 20, Every: time.Second, Rate: 2000,
	}
}

const (
	settleTimeout = 60 * time.Second
	joinTimeout   = 2 * time.Minute
)

type bench struct {
	*runner.Runner
	options *Options
	rooms   []*transcript.Room
	members []*member
	said    atomic.Int64  // messages generated
	sent    atomic.Int64  // messages acknowledged
	failed  atomic.Int64  // sends that were rejected or had an unknown outcome
	failure string        // describes the first failed send
	lost    int           // connections lost to cuts and node kills
	back    time.Duration // longest time for a killed node's sessions to reconnect
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o}
	if err := r.StartNodes(ctx, o.Nodes); err != nil {
		return err
	}
	if err := b.join(ctx); err != nil {
		return err
	}
	for _, m := range b.members {
		r.Go(func() { m.joined.Listen(ctx) })
	}
	begin := time.Now()
	if err := b.chat(ctx); err != nil {
		return err
	}
	took := time.Since(begin)
	r.Logf("waiting until every member has received all messages")
	b.settle(ctx)
	seen := b.outcome(took)
	err := b.checkPresences(ctx, &seen)
	seen.note(r.Report)
	return err
}

func (b *bench) join(ctx context.Context) error {
	tag := rand.Uint32() // avoids reusing the rooms of an earlier run on the same server
	for i := range b.options.Sessions {
		if i%roomSize == 0 {
			name := fmt.Sprintf("resume-%08x-%d", tag, i/roomSize)
			b.rooms = append(b.rooms, transcript.New(name))
		}
		b.members = append(b.members, &member{room: b.rooms[i/roomSize], number: i})
	}
	ctx, cancel := context.WithTimeoutCause(ctx, joinTimeout,
		fmt.Errorf("%d sessions could not join within %v", len(b.members), joinTimeout))
	defer cancel()
	err := load.Each(ctx, len(b.members), senders, func(i int) error {
		return b.members[i].join(ctx, b.Players)
	})
	if err != nil {
		return err
	}
	b.Logf("%d sessions in %d rooms", len(b.members), len(b.rooms))
	return nil
}

// chat sends messages while it periodically cuts some of the connections. In a cluster, it
// alternates between cutting connections and killing a node.
func (b *bench) chat(ctx context.Context) error {
	sending, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	for w := range senders {
		wg.Go(func() { b.talk(sending, ctx, w) })
	}
	for i := 0; i < b.options.Drops && ctx.Err() == nil; i++ {
		process.Pause(ctx, b.options.Every)
		if b.Cluster != nil && i%2 == 1 {
			if err := b.kill(ctx, i/2); err != nil {
				return err
			}
			continue
		}
		// Wait until all clients have reconnected. Otherwise a client that is still disconnected
		// could be counted as losing its connection twice.
		b.awaitReconnects(ctx)
		cut := 0
		for _, k := range rand.Perm(len(b.members))[:len(b.members)/cutPart] {
			if b.members[k].cut() {
				cut++
			}
		}
		b.lost += cut
		b.Logf("drop %d: %d sockets cut, %d messages acknowledged",
			i+1, cut, b.sent.Load())
	}
	process.Pause(ctx, b.options.Every)
	return nil
}

// talk is one of the sender goroutines. It sends messages from its share of the sessions in turn,
// until the first context ends. A send that is in flight is allowed to finish.
func (b *bench) talk(sending, ctx context.Context, part int) {
	gap := load.Seconds(senders / b.options.Rate)
	due := time.Now()
	for n := 0; sending.Err() == nil; n++ {
		m := b.members[(n*senders+part)%len(b.members)]
		if err := m.send(ctx, b.said.Add(1)); err == nil {
			b.sent.Add(1)
		} else if b.failed.Add(1) == 1 {
			b.failure = "; " + err.Error()
		}
		due = due.Add(time.Duration(rand.ExpFloat64() * float64(gap)))
		process.Pause(sending, time.Until(due))
	}
}

func (b *bench) settle(ctx context.Context) {
	process.Await(ctx, settleTimeout, func() bool {
		return b.count((*member).behind) == 0 && b.count((*member).disconnected) == 0
	})
}

func (b *bench) awaitReconnects(ctx context.Context) {
	process.Await(ctx, settleTimeout, func() bool { return b.count((*member).disconnected) == 0 })
}

func (b *bench) count(match func(*member) bool) (n int) {
	for _, m := range b.members {
		if match(m) {
			n++
		}
	}
	return n
}

// kill kills a node, waits until its sessions have moved to other nodes, and restarts it.
func (b *bench) kill(ctx context.Context, n int) error {
	node := b.Cluster.Nodes[n%len(b.Cluster.Nodes)]
	lost := b.count(func(m *member) bool { return m.lose(node.Addr) })
	begin := time.Now()
	node.Kill()
	b.awaitReconnects(ctx)
	took := time.Since(begin)
	b.lost += lost
	b.back = max(b.back, took)
	b.Logf("killed node %d with %d sessions; all reconnected after %.2f s",
		node.Number(), lost, took.Seconds())
	return node.Rejoin(ctx)
}
