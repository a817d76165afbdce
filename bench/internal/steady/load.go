package steady

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// requestTimeout limits one write or login, including the SDK's retries.
const requestTimeout = 30 * time.Second

// Load is a set of players who write scores at a fixed rate. It is safe for concurrent use, except
// for AddLogins, AddMatches and Window.
type Load struct {
	Writers []*Writer

	Writes        Samples
	Logins        Samples
	Relayed       Samples // deliveries in relayed matches
	Authoritative Samples // deliveries in authoritative matches, with the wait for the next tick

	run      *runner.Runner
	working  context.Context // ends when the load stops
	stop     context.CancelFunc
	work     sync.WaitGroup
	totals   *totals
	clients  []*client.Client // all that stay connected
	visitors *visitors        // nil without logins
	routes   []*route

	// The previous call of Window: its time, and the number of writes that had begun.
	windowBegan  time.Time
	windowWrites int
}

// Start creates one leaderboard per shard, and calls StartOn.
func Start(ctx context.Context, r *runner.Runner, shards int, rate float64) (*Load, error) {
	boards := r.Boards(shards)
	if err := r.Server.CreateBoardsWith(ctx, leaderboard.Incr, boards...); err != nil {
		return nil, err
	}
	return StartOn(ctx, r, boards, rate)
}

// StartOn starts one writer per leaderboard and node. Together they make rate writes per second,
// until Conclude is called or the run ends. The leaderboards must add up a player's scores.
func StartOn(ctx context.Context, r *runner.Runner, boards []string, rate float64) (*Load, error) {
	var perWriter []string
	for _, board := range boards {
		perWriter = append(perWriter, slices.Repeat([]string{board}, len(r.Servers))...)
	}
	return start(ctx, r, perWriter, len(perWriter), rate)
}

// spreadClients is the number of connections that the writers of StartSpread share, for each node.
const spreadClients = 16

// StartSpread is like StartOn, but starts only one writer per leaderboard, so that there can be
// hundreds of them.
func StartSpread(
	ctx context.Context, r *runner.Runner, boards []string, rate float64,
) (*Load, error) {
	return start(ctx, r, boards, spreadClients*len(r.Servers), rate)
}

// start starts one writer for each element of boards. They are dealt out to the clients in turn.
func start(
	ctx context.Context, r *runner.Runner, boards []string, clients int, rate float64,
) (p *Load, err error) {
	p = &Load{run: r, totals: newTotals()}
	r.Players.Options = player.FastFailover()
	p.clients, err = r.Players.DialMany(ctx, "writer", clients)
	if err != nil {
		return nil, err
	}
	p.working, p.stop = context.WithCancel(ctx)
	r.Defer(p.work.Wait)
	p.work.Go(func() { p.totals.watch(p.working) })
	now := time.Now()
	gap := load.Seconds(float64(len(boards)) / rate)
	for i, board := range boards {
		w := &Writer{Board: board, Shard: i / len(r.Servers), Node: i%len(r.Servers) + 1,
			client: p.clients[i%clients]}
		w.observed.last = now
		p.Writers = append(p.Writers, w)
		p.work.Go(func() {
			for due := range load.Schedule(p.working, now.Add(load.Seconds(float64(i)/rate)), gap) {
				p.work.Go(func() { p.write(ctx, w, due) })
			}
		})
	}
	return p, nil
}

// Mark restarts the measurement of each writer's recovery time (Writer.Next) and longest stall
// (Writer.Stall). Recovery time counts from began, which is typically the start of a fault.
func (p *Load) Mark(began time.Time) {
	now := time.Now()
	for _, b := range p.Writers {
		b.mark(began, now)
	}
}

// Reconnects returns how often the players have reconnected.
func (p *Load) Reconnects() (n player.Reconnects) {
	n.Add(p.clients...)
	return n
}
