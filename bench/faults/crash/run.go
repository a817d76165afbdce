package crash

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/power"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// Options configures the benchmark.
type Options struct {
	Cycles int  // number of crashes, at least 1
	Power  bool // cut the power instead of SIGKILL alone; needs root
	Full   bool // fill the disk before each SIGKILL; needs root
	// Clients is the number of leaderboard writers, 1 to ClientsMax. The same number of chat
	// clients runs alongside them.
	Clients   int
	WritesMin int    // acknowledged writes that each cycle must have, at least 1
	Seed      uint64 // random seed for the operations
}

// ClientsMax bounds Options.Clients.
const ClientsMax = 64

// Bounds on how long a cycle writes before the crash.
const (
	writeMin = 200 * time.Millisecond
	writeMax = 1500 * time.Millisecond
	earlyMax = 400 * time.Millisecond // the latest moment for a kill during startup
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{Cycles: 10, Clients: 8, WritesMin: 200}
}

type bench struct {
	*runner.Runner
	options *Options
	random  *rand.Rand
	reader  *client.Client
	workers []*worker
	talkers []*talker
	disk    *power.Disk // nil unless Options.Power or Options.Full is set
	full    *fullDisk   // nil unless Options.Full is set

	faults       faults
	cycles       int
	fewest       int64         // lowest number of acknowledged writes in a cycle
	records      int           // records verified in the last cycle
	messages     int           // messages verified in the last cycle
	slowest      time.Duration // the longest start after a crash
	cuts, copies int           // power cuts, and the disk copies taken for them
	early        int           // crashes injected during server startup
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	r.Logf("seed %d", o.Seed)
	b := &bench{Runner: r, options: o, random: rand.New(rand.NewPCG(o.Seed, 0))}
	err := runner.Steps(ctx, b.start, b.connect)
	for err == nil && b.cycles < o.Cycles && !b.faults.any() {
		err = b.cycle(ctx)
	}
	if err == nil {
		b.conclude()
	}
	return err
}

// backoffMax is a short reconnect backoff, because the server is never down for long.
const backoffMax = 200 * time.Millisecond

func (b *bench) connect(ctx context.Context) error {
	b.Players.Options.BackoffMax = backoffMax
	clients, err := b.Players.DialMany(ctx, player.Backend, b.options.Clients+1)
	if err != nil {
		return err
	}
	b.reader = clients[0]
	rooms := newRooms()
	for i, c := range clients[1:] {
		t := &talker{number: i, models: rooms,
			random: rand.New(rand.NewPCG(b.options.Seed, uint64(i)<<32))}
		if err := t.join(ctx, b.Players); err != nil {
			return err
		}
		for _, m := range t.rooms {
			b.Go(func() { m.Listen(ctx) })
		}
		b.talkers = append(b.talkers, t)
		b.workers = append(b.workers, newWorker(c, i+1, b.options.Seed))
	}
	all := boards()
	if b.options.Full {
		probe := &prober{client: b.reader, owner: grid.UserID("bench", "crash-probe")}
		b.full = &fullDisk{Runner: b.Runner, disk: b.disk, probe: probe}
		all = append(all, board{probeBoard, leaderboard.Descending, leaderboard.Best})
	}
	for _, x := range all {
		_, err := b.reader.CreateBoard(ctx,
			leaderboard.CreateRequest{Board: x.name, Sort: x.sort, Operator: x.operator})
		if err != nil {
			return fmt.Errorf("create a board: %w", err)
		}
	}
	return nil
}

func (b *bench) cycle(ctx context.Context) error {
	var stop atomic.Bool
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before := b.acked()
	errs := make([]error, len(b.workers)+len(b.talkers))
	for i, w := range b.workers {
		wg.Go(func() { errs[i] = w.run(ctx, &stop) })
	}
	for i, t := range b.talkers {
		wg.Go(func() { errs[len(b.workers)+i] = t.run(ctx, &stop) })
	}
	process.Pause(ctx, writeMin+time.Duration(b.random.Int64N(int64(writeMax-writeMin))))
	if b.full != nil {
		if err := b.full.fillDisk(ctx, power.Pace(b.cycles)%power.Paces); err != nil {
			return err
		}
	}
	atCrash := b.acked()
	if err := b.crash(ctx); err != nil {
		return err
	}
	if err := b.restart(ctx); err != nil {
		b.faults.impossible("after crash %d: %v", b.cycles+1, err)
		return nil
	}
	b.slowest = max(b.slowest, b.Server.Took)
	if b.full != nil {
		if err := b.full.started(ctx); err != nil {
			return err
		}
	}
	stop.Store(true)
	wg.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, err := range errs {
		if err != nil {
			b.faults.impossible("%v", err)
		}
	}
	return b.compare(ctx, atCrash-before, b.acked()-before)
}

func (b *bench) compare(ctx context.Context, atCrash, acked int64) error {
	records, f, err := verify(ctx, b.reader, b.workers)
	if err != nil {
		return err
	}
	messages, g, err := verifyRooms(ctx, b.talkers)
	if err != nil {
		return err
	}
	f.add(&g)
	if b.full != nil {
		if err := b.full.probe.verify(ctx, &f); err != nil {
			return err
		}
	}
	b.faults.add(&f)
	b.records, b.messages = records, messages
	if b.cycles++; b.cycles == 1 || atCrash < b.fewest {
		b.fewest = atCrash
	}
	b.Logf(
		"cycle %d: %d writes acknowledged before the crash, %d more after it; "+
			"ready in %.2f s; %d records, %d messages: %d lost, %d doubled, %d halved, %d other",
		b.cycles, atCrash, acked-atCrash, b.Server.Took.Seconds(), records, messages,
		f.lost, f.doubled, f.halved, f.other)
	return nil
}

func (b *bench) acked() int64 {
	n := int64(0)
	for _, w := range b.workers {
		n += w.acked.Load()
	}
	for _, t := range b.talkers {
		n += t.acked.Load()
	}
	return n
}

func (b *bench) conclude() {
	r, f := b.Report, &b.faults
	unknown := 0
	for _, w := range b.workers {
		unknown += w.unknown
	}
	var n player.Reconnects
	for _, t := range b.talkers {
		unknown += t.unknown
		n.Add(t.client)
	}
	r.Metric("crashes", float64(b.cycles), "")
	r.Metric("crashes while starting", float64(b.early), "")
	r.Metric("writes acknowledged", float64(b.acked()), "")
	r.Metric("fewest writes acknowledged before a crash", float64(b.fewest), "")
	r.Metric("answers that said unknown", float64(unknown), "")
	r.Metric("records compared, last cycle", float64(b.records), "")
	r.Metric("messages compared, last cycle", float64(b.messages), "")
	r.Metric("sessions resumed", float64(n.Resumed), "")
	r.Metric("sessions opened anew", float64(n.Total-n.Resumed), "")
	r.Metric("slowest start after a crash", b.slowest.Seconds(), "s")
	if b.full != nil {
		b.full.metrics(r)
	} else if b.options.Power {
		r.Metric("power cuts", float64(b.cuts), "")
		r.Metric("copies of the disk thrown away", float64(b.copies-b.cuts), "")
	}
	r.Check("no acknowledged write lost", f.lost == 0, "%d lost", f.lost)
	r.Check("no write done twice", f.doubled == 0, "%d doubled", f.doubled)
	r.Check("no write half done", f.halved == 0, "%d halved", f.halved)
	r.Check("every answer and order possible", f.other == 0, "%d impossible", f.other)
	if f.any() {
		r.Check("what did not hold", false, "%s", strings.Join(f.examples, "; "))
	}
	r.Check("every cycle ran and wrote enough",
		f.any() || b.cycles == b.options.Cycles && b.fewest >= int64(b.options.WritesMin),
		"%d of %d cycles, at least %d writes before each crash (minimum %d); seed %d",
		b.cycles, b.options.Cycles, b.fewest, b.options.WritesMin, b.options.Seed)
}
