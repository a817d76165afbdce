package tickets

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/client"
)

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Nodes   int     // 1 to process.NodesMax
	Tickets int     // unmatchable tickets in the pool, up to TicketsMax; unused with Kill
	Rate    float64 // new tickets per second, up to RateMax; unused with Kill
	Kill    bool    // kill the node that runs the matchmaker; needs three nodes
	Players int     // used only with Kill; up to PlayersMax, rounded down to a multiple of 12
}

const (
	// TicketsMax is the maximum number of unmatchable tickets. It leaves room in the pool for new
	// tickets.
	TicketsMax = matchmaker.TicketsMax / 2
	// RateMax is the maximum number of new tickets per second.
	RateMax = 5000
	// PlayersMin is the smallest number of players who can queue.
	PlayersMin = dozen
	// PlayersMax is the maximum number of players. Each needs one of the local TCP ports.
	PlayersMax = 25_000

	foundInMax = 1000 // target delay until a possible match is announced, in ms
	coreMax    = 20   // target CPU use, in percent of a core
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 1, Tickets: 100_000, Rate: 1000, Players: 10_008,
		Seconds: 20, Warm: 5 * time.Second}
}

// Connections returns the number of connections that a run opens at once.
func (o *Options) Connections() int {
	if o.Kill {
		return o.Players
	}
	return int(o.Rate*waitMax.Seconds()) + connectors
}

const connectors = 128

type bench struct {
	*runner.Runner
	options *Options
	ledger  *ledger
	players []*client.Client
	playing sync.WaitGroup
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o, ledger: newLedger()}
	r.Config.Args = append(r.Config.Args, "--session-grace", "1h")
	if err := r.StartNodes(ctx, o.Nodes); err != nil {
		return err
	}
	r.Defer(b.playing.Wait)
	play := b.steady
	if o.Kill {
		play = b.withKills
	}
	if err := play(ctx); err != nil {
		return err
	}
	b.ledger.check(r.Report)
	return nil
}

func (b *bench) connect(ctx context.Context, n int) (err error) {
	b.Logf("connecting %d players", n)
	b.players, err = b.Players.DialMany(ctx, "bench-player", n)
	return err
}

func (b *bench) waiting(ctx context.Context) (int, error) {
	s, err := b.players[0].MatchmakerStats(ctx)
	return s.Tickets, err
}
