package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const concurrentLogins = 16

type demo struct {
	*runner.Runner
	options    *Options
	run        string // makes user, room and board names unique to this run
	board      string
	addrs      []string
	keyFile    string       // "" for a server that the demo did not start
	console    string       // a login link; "" like keyFile
	restarters []*restarter // one per node of the demo's own cluster
	backend    *client.Client
	bots       []bot
	ledgers    []ledger
	counters   *counters
	audit      audit
	begin      time.Time
}

func (d *demo) rooms() int { return (len(d.bots) + roomBots - 1) / roomBots }

// roomOf returns the i-th bot's room. Consecutive bots share a room, so that each room has bots on
// both protocols.
func (d *demo) roomOf(i int) int  { return i * d.rooms() / len(d.bots) }
func (d *demo) room(i int) string { return fmt.Sprintf("demo-%s-%d", d.run, i) }

// Run shows the bots until the time is up or ctx ends, and then verifies that every acknowledged
// write is stored.
func Run(ctx context.Context, o Options) (s Summary, err error) {
	run := fmt.Sprintf("%08x", rand.Uint32())
	d := &demo{options: &o, run: run, board: "demo-" + run, bots: make([]bot, o.Bots),
		counters: &counters{total: load.NewHistogram()}}
	d.ledgers = make([]ledger, d.rooms())
	// Cancelling ctx stops the bots and the display. Verification and cleanup must still run.
	_, err = runner.Do(context.WithoutCancel(ctx), "demo", runner.Config{Selection: o.Server},
		func(after context.Context, r *runner.Runner) (err error) {
			d.Runner = r
			if err := d.start(ctx); err != nil {
				return err
			}
			defer d.clear(after)
			err = load.Each(ctx, len(d.bots), concurrentLogins,
				func(i int) error { return d.enter(ctx, i) })
			if ctx.Err() != nil {
				return nil
			} else if err != nil {
				return fmt.Errorf("log the bots in: %w", err)
			}
			if err = d.show(ctx); err == nil {
				s, err = d.verify(after)
			}
			return err
		})
	return s, err
}

// show runs the bots and draws frames. All nodes are running when it returns.
func (d *demo) show(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if d.begin = time.Now(); d.options.Seconds > 0 {
		defer time.AfterFunc(load.Seconds(d.options.Seconds), cancel).Stop()
	}
	var failed error
	var once sync.Once
	listening, stopListening := context.WithCancel(context.WithoutCancel(ctx))
	var acting, listeners sync.WaitGroup
	act := func(do func(context.Context) error) {
		acting.Go(func() {
			if err := do(ctx); err != nil {
				once.Do(func() { failed = err })
				cancel()
			}
		})
	}
	for i := range d.bots {
		b := &d.bots[i]
		listeners.Go(func() { d.listen(listening, b) })
		act(func(ctx context.Context) error { return d.act(ctx, b) })
	}
	for _, k := range d.restarters {
		act(k.run)
	}
	if d.options.Kill > 0 {
		acting.Go(func() { killInTurn(ctx, d.restarters, load.Seconds(d.options.Kill)) })
	}
	for _, see := range []func(context.Context){d.readRooms, d.readBoard, d.readNodes} {
		acting.Go(func() { watch(ctx, see) })
	}
	d.draw(ctx)
	acting.Wait()
	stopListening()
	listeners.Wait()
	return failed
}

func (d *demo) draw(ctx context.Context) {
	tick := time.NewTicker(d.options.Every)
	defer tick.Stop()
	before := d.counters.sample()
	for {
		now := d.counters.sample()
		f := d.counters.frame(before, now)
		before = now
		f.Addr, f.KeyFile, f.Elapsed = strings.Join(d.addrs, ","), d.keyFile, time.Since(d.begin)
		f.Console = d.console
		d.fill(&f)
		d.options.Draw(f)
		for drawn := true; drawn; {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				drawn = false
			case number := <-d.options.Toggle:
				if number >= 1 && number <= len(d.restarters) {
					d.restarters[number-1].toggle()
				}
			}
		}
	}
}

// startCluster starts nodes on which the user's own clients follow their matches.
func (d *demo) startCluster(ctx context.Context) error {
	places, err := process.Loopback(d.options.Nodes)
	if err != nil {
		return err
	}
	process.AddPublicURLs(places)
	return d.StartClusterAt(ctx, places)
}

// start starts the servers, or connects to running ones, and creates the leaderboard.
func (d *demo) start(ctx context.Context) (err error) {
	if d.options.Nodes == 1 {
		d.Config.Selection.Admin = true // for the console
		err = d.Start(ctx)
	} else if err = d.startCluster(ctx); err == nil {
		for _, n := range d.Cluster.Nodes {
			d.restarters = append(d.restarters, newRestarter(n, d.counters))
		}
	}
	if err != nil {
		return err
	}
	d.Players.APIKey, d.addrs = d.options.APIKey, d.Addrs()
	if d.Server.Owned() {
		d.keyFile, d.console = d.Server.KeyFile(), d.Server.ConsoleLink(ctx)
	}
	if d.backend, err = d.Players.Dial(ctx, 0, player.Backend); err != nil {
		return err
	}
	return d.Server.CreateBoardsWith(ctx, leaderboard.Incr, d.board)
}

// clear cleans up after a run. On an external server, it deletes the demo's leaderboard. On the
// demo's own server, it only drops the connections, which is faster than ending the sessions.
func (d *demo) clear(ctx context.Context) {
	if !d.Server.Owned() {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		_, _ = d.backend.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: d.board})
		return
	}
	for i := range d.bots {
		if p := d.bots[i].player; p != nil {
			p.Drop()
		}
	}
}
