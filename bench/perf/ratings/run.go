package ratings

import (
	"context"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/ssp"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// boardName names the benchmark's leaderboard. On an external server, the leaderboard is deleted
// afterwards.
const boardName = "bench/fide-ratings"

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	source, dump, err := openFiles(o)
	if err != nil {
		return err
	}
	defer source.Close()
	if dump != nil {
		r.Cleanup(dump.Close)
	}
	file, tokens, err := readFile(ctx, r, source)
	if err != nil {
		return err
	}
	p := &play{Runner: r, options: o, dump: dump, tokens: tokens}
	if p.asked, err = o.asked(file); err != nil {
		return err
	}
	if p.model, err = newModel(file); err != nil {
		return err
	}
	return runner.Steps(ctx, p.connect, p.submit, p.verify)
}

type play struct {
	*runner.Runner
	options *Options
	model   *model
	dump    *os.File // receives the final leaderboard; may be nil
	clients []*client.Client
	asked   map[ssp.List]bool // the rating lists whose top ten is shown
	tokens  int               // ratings in the file, counted independently of the parser

	acked   atomic.Int64  // ratings acknowledged so far
	halfway chan struct{} // closed when half of the ratings are acknowledged
	once    sync.Once     // closes halfway
}

// connect starts the server, connects the clients and creates an empty leaderboard.
func (p *play) connect(ctx context.Context) (err error) {
	if err := p.Start(ctx); err != nil {
		return err
	}
	if p.clients, err = p.Players.DialMany(ctx, player.Backend, p.options.Conns); err != nil {
		return err
	}
	old := leaderboard.DeleteRequest{Board: boardName}
	if _, err := p.clients[0].DeleteBoard(ctx, old); err != nil {
		return fmt.Errorf("delete the board of an earlier run: %w", err)
	}
	return p.Server.CreateBoards(ctx, boardName)
}

// submit submits all rating lists, and shows the top ten of the requested ones. If Options.Restart
// is set, it restarts the server halfway.
func (p *play) submit(ctx context.Context) error {
	file := p.model.file
	p.halfway = make(chan struct{})
	meter := process.NewMeter(p.Server.Process())
	again := make(chan restarted, 1)
	if p.options.Restart {
		p.Go(func() { again <- p.restart(ctx) })
	}
	begin := time.Now()
	for i, l := range file.Lists() {
		if err := p.list(ctx, i, l); err != nil {
			return err
		}
		if i+1 == len(file.Lists()) || file.Lists()[i+1].Year != l.Year {
			n := p.acked.Load()
			rate := float64(n) / time.Since(begin).Seconds()
			p.Logf("%v: %d ratings, %.0f/s", l, n, rate)
		}
		if p.asked[l] {
			if err := p.showTop(ctx, i, l); err != nil {
				return err
			}
		}
	}
	took, acked := time.Since(begin), p.acked.Load()
	p.Metric("ratings submitted", float64(acked), "")
	p.Metric("submit time", took.Seconds(), "s")
	p.Metric("submit rate", float64(acked)/took.Seconds(), "1/s")
	p.Metric("client CPU", meter.OwnPerOp(acked), "µs/submit")
	if p.options.Restart {
		r := <-again
		p.Check("restarted halfway", true, "SIGKILL after %d acknowledged ratings, with more in "+
			"flight; serving again after %.2f s", r.acked, r.took.Seconds())
		p.Metric("restart", r.took.Seconds(), "s")
	}
	if cpu := meter.PerOp(acked); !math.IsNaN(cpu) { // CPU time is unknown after a restart
		p.Metric("server CPU", cpu, "µs/submit")
	}
	return nil
}

// restart kills and restarts the server halfway through, with submits in flight.
func (p *play) restart(ctx context.Context) (r restarted) {
	select {
	case <-p.halfway:
	case <-ctx.Done():
		return restarted{}
	}
	p.Server.Kill()
	r.acked = p.acked.Load()
	p.Logf("killed the server after %d ratings", r.acked)
	if err := p.Server.Start(ctx); err != nil {
		p.Fail(fmt.Errorf("restart the server halfway: %w", err))
		return r
	}
	r.took = p.Server.Took
	p.Logf("the server restarted in %v", r.took.Round(time.Millisecond))
	return r
}

func (p *play) showTop(ctx context.Context, index int, l ssp.List) error {
	top, err := p.model.top(ctx, p.clients[0], index)
	if err != nil {
		return err
	}
	wrong := p.model.wrong(top, l)
	detail := p.model.describe(top)
	lines := strings.ReplaceAll(detail, "; ", "\n  ")
	p.Logf("top ten of %v:\n  %s", l, lines)
	if wrong != "" {
		detail = wrong + ": " + detail
	}
	p.Check(fmt.Sprintf("top ten of %v as in the file", l), wrong == "", "%s", detail)
	return nil
}
