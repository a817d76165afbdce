package steady

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// writeTimeout limits one write, including the SDK's retries.
const writeTimeout = 30 * time.Second

// Load is a set of players who write scores at a fixed rate. It is safe for concurrent use.
type Load struct {
	Writers []*Writer

	run    *runner.Runner
	stop   context.CancelFunc
	work   sync.WaitGroup
	totals *totals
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
	p := &Load{run: r, totals: newTotals()}
	r.Players.Options = player.FastFailover()
	clients, err := r.Players.DialMany(ctx, "writer", len(boards)*len(r.Servers))
	if err != nil {
		return nil, err
	}
	working, stop := context.WithCancel(ctx)
	p.stop = stop
	r.Defer(p.work.Wait)
	p.work.Go(func() { p.totals.watch(working) })
	now, gap := time.Now(), load.Seconds(float64(len(clients))/rate)
	for i, c := range clients {
		w := &Writer{Shard: i / len(r.Servers), Node: i%len(r.Servers) + 1, client: c}
		w.Board, w.observed.last = boards[w.Shard], now
		p.Writers = append(p.Writers, w)
		p.work.Go(func() {
			for due := range load.Schedule(working, now.Add(load.Seconds(float64(i)/rate)), gap) {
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

// Reconnects returns how often the writers have reconnected.
func (p *Load) Reconnects() (n player.Reconnects) {
	for _, w := range p.Writers {
		n.Add(w.client)
	}
	return n
}
