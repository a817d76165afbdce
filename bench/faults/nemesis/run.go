package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// warm and calm are how long clients run before and after a fault.
	warm = 500 * time.Millisecond
	calm = 300 * time.Millisecond
	// recoveryTimeout limits the wait for all boards and rooms to accept writes after a fault.
	recoveryTimeout = 30 * time.Second
	// apart is the minimum time between two faults that wipe a node's data. repairTimeout is how
	// long the cluster may take to replace the lost replicas.
	apart, repairTimeout = deadAfter + 30*time.Second, deadAfter + 48*time.Second
	// silentMax is the longest that a board or room may go without a write; 5 s is typical. If two
	// node faults overlap, a shard may lose its quorum, so the limit grows by the longer fault's
	// duration. Database faults never extend the limit.
	silentMax = 15 * time.Second
)

type bench struct {
	*runner.Runner
	options  *Options
	random   *rand.Rand
	world    *world
	crowd    *crowd
	watch    *watch
	counters *counters
	begin    time.Time
	deck     deck
	underWay string // describes the faults of the current round

	rounds           []*round
	faults           []report.Fault
	fewest           int64         // fewest writes acknowledged between a fault and recovery
	silent           time.Duration // longest time that a board or room went without a write
	worked           time.Duration // total time that clients were running
	batches          int           // acknowledged batches of storage writes
	matchStats       matchStats
	tournamentsEnded int     // tournaments whose end callback ran
	before           float64 // writes per second before the first fault
	found            verdict
	ghosts           []string // stale or missing presences
	stalled          []string
	misreported      []string // faults that the status missed, and false alarms
	calm             calmRun
	ended            []string
	undone           []string // admin commands that failed or did not finish
	refused          int      // admin commands rejected during another fault
	short            []string // cluster health problems at the end of the run
	unrepaired       []string // replicas whose files stayed damaged or missing
	unequal          []string // replica mismatches at the end
	// snapshotsMin is how many snapshots the leaders must have sent by the end of the run. It
	// counts the wiped nodes that had a snapshot, since each needs a new one to catch up.
	snapshotsMin int
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) (err error) {
	r.Logf("seed %d", o.Seed)
	b := &bench{Runner: r, options: o, random: rand.New(rand.NewPCG(o.Seed, 0)),
		watch: newWatch(), counters: newCounters(o.Nodes)}
	if b.world, err = open(ctx, r, o); err != nil {
		return err
	}
	if b.crowd, err = connectClients(ctx, b.world, o); err != nil {
		return err
	}
	if b.crowd.periods != nil {
		b.world.damage = &fileDamage{periods: b.crowd.periods, random: b.random}
	}
	b.deck = newDeck(showing(o.Break, b.world.faultKinds()), b.random)
	if err = runner.Steps(ctx, b.runRounds, b.loadDiary, b.finish, b.failOver); err == nil {
		b.conclude()
	}
	return err
}

func (b *bench) runRounds(ctx context.Context) error {
	if b.options.Calm {
		if err := b.settle(ctx); err != nil {
			return err
		}
	}
	b.begin = time.Now()
	if b.options.Break == forgetsEvicted {
		return b.noteFinding(ctx, b.evictionRound(ctx))
	}
	for n := 1; b.needsRound(time.Since(b.begin)) && !b.bad(); n++ {
		if err := b.roundWithFindings(ctx, n); err != nil {
			return err
		}
		if b.options.Calm {
			b.watchCalm(ctx, calmRest)
		}
	}
	if b.options.Minutes < evictionMinutes || b.options.Calm || b.bad() {
		return nil
	}
	return b.noteFinding(ctx, b.evictionRound(ctx))
}

// roundWithFindings runs a round, and adds its faults to the description of each failure.
func (b *bench) roundWithFindings(ctx context.Context, number int) error {
	findings := []*[]string{&b.found.texts, &b.ghosts, &b.stalled, &b.misreported, &b.ended,
		&b.undone, &b.unrepaired}
	var before []int
	for _, texts := range findings {
		before = append(before, len(*texts))
	}
	err := b.noteFinding(ctx, b.round(ctx, number))
	if b.underWay == "" {
		return err
	}
	suffix := " (" + b.underWay + ")"
	for i, texts := range findings {
		addSuffix((*texts)[before[i]:], suffix)
	}
	b.watch.describeUnexpected(suffix)
	if err != nil {
		return fmt.Errorf("%w%s", err, suffix)
	}
	return nil
}

func addSuffix(texts []string, suffix string) {
	for i := range texts {
		texts[i] += suffix
	}
}

// needsRound reports whether to inject another fault. A slow machine gets limited extra time to
// reach the minimum. A run with a planted bug gets none, because it uses only a few fault kinds.
func (b *bench) needsRound(elapsed time.Duration) bool {
	length := time.Duration(b.options.Minutes * float64(time.Minute))
	return elapsed < length ||
		b.options.Break == "" && !b.enoughFaults() && elapsed < 2*length+time.Minute
}

func (b *bench) enoughFaults() bool {
	faults, sorts := b.options.faultsMin()
	return b.options.Calm || len(b.faults) >= faults && len(b.sorts()) >= sorts
}

// noteFinding records an unexpected reply, a node failure, a damaged replica or a failed admin
// command for the report. It returns any other error.
func (b *bench) noteFinding(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return err
	case errors.As(err, new(failure)):
		b.ended = append(b.ended, err.Error())
	case errors.As(err, new(unrepaired)):
		b.unrepaired = append(b.unrepaired, err.Error())
	case errors.As(err, new(refusal)):
		b.undone = append(b.undone, err.Error())
	case errors.As(err, new(*fault.Error)):
		b.watch.noteUnexpected("%v", err)
	default:
		return err
	}
	return nil
}

// bad reports whether the run should stop because a check failed. With a planted bug, a
// non-linearizable history is not enough: the run continues until it finds a specific write that
// was lost or applied twice.
func (b *bench) bad() bool {
	_, _, _, unexpected, _ := b.watch.totals()
	found := b.found.bad() || unexpected > 0
	if b.options.Break != "" {
		found = b.found.lost+b.found.doubled > 0
	}
	return found || len(b.stalled)+len(b.ended)+len(b.undone)+len(b.unrepaired) > 0
}

func (b *bench) round(ctx context.Context, number int) error {
	if err := b.crowd.reconnect(ctx, b.world); err != nil {
		return err
	}
	r := newRound(number, b.begin, b.world.database != nil)
	if b.options.Break == "" {
		r.matchLoad = new(matchLoad)
	}
	defer r.leave(ctx)
	if err := r.open(ctx, b.world, b.crowd); err != nil {
		return err
	}
	b.rounds = append(b.rounds, r)
	began := time.Now()
	r.start(ctx, b.crowd, b.watch, b.options.Seed)
	process.Pause(ctx, warm)
	if number == 1 {
		b.before = b.rate(time.Since(began))
	}
	if b.options.Calm {
		b.watchCalm(ctx, calmLoad)
	} else if err := b.inject(ctx, r); err != nil {
		return err
	}
	process.Pause(ctx, calm)
	r.halt()
	b.worked += time.Since(began)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err := b.record(r.checkRooms(ctx)); err != nil {
		return err
	}
	acked, err := b.checkStored(ctx, r, b.crowd.players[number%len(b.crowd.players)])
	if b.batches += acked; err != nil {
		return err
	}
	return b.checkTogether(ctx, r)
}

// record adds the violations that a check found to the run, and returns the check's error.
func (b *bench) record(v verdict, err error) error {
	b.found.add(v)
	return err
}

// checkStored checks a round's leaderboards and storage objects. It returns the number of object
// batches that were acknowledged.
func (b *bench) checkStored(ctx context.Context, r *round, c *client.Client) (int, error) {
	if err := b.record(r.checkBoards(ctx, c)); err != nil {
		return 0, err
	}
	v, acked, err := r.checkObjects(ctx, b.crowd)
	return acked, b.record(v, err)
}

// finish rechecks all rounds and the cluster's final state.
func (b *bench) finish(ctx context.Context) error {
	if b.bad() {
		return nil
	}
	b.Logf("rechecking all %d rounds", len(b.rounds))
	for i, r := range b.rounds {
		if err := b.recheck(ctx, r, b.crowd.players[i%len(b.crowd.players)]); err != nil {
			return b.noteFinding(ctx, err)
		}
	}
	if err := b.noteFinding(ctx, b.presences(ctx)); err != nil {
		return err
	}
	if err := b.noteFinding(ctx, b.checkLeft(ctx)); err != nil {
		return err
	}
	if err := b.noteFinding(ctx, b.checkPeriods(ctx)); err != nil {
		return err
	}
	err := process.Retry(ctx, repairTimeout, backoffMax, b.Cluster.Nodes[0].Healthy)
	if err != nil {
		b.short = []string{err.Error()}
	} else if err := retryAdmin(ctx, b.Cluster.Nodes[0], "verify"); err != nil {
		b.unequal = []string{err.Error()}
	}
	b.counters.scrape(ctx, b.Cluster)
	return ctx.Err()
}

func (b *bench) recheck(ctx context.Context, r *round, c *client.Client) error {
	if _, err := b.checkStored(ctx, r, c); err != nil {
		return err
	}
	if err := b.record(r.recheckRooms(ctx, c)); err != nil {
		return err
	}
	v, received, err := r.checkTournaments(ctx, c)
	b.tournamentsEnded += received
	return b.record(v, err)
}

// presences waits until every chat client sees all chat clients' sessions in the lobby, and no
// others.
func (b *bench) presences(ctx context.Context) error {
	end := time.Now().Add(sessionGrace + deadAfter + deliveryTimeout)
	for at, stream := range b.crowd.lobby {
		var wrong string
		var err error
		if !process.Poll(ctx, time.Until(end), 20*time.Millisecond, func() bool {
			got, failed := readback.Sessions(ctx, stream)
			wrong, err = compare(got, b.crowd.sessions()), failed
			return wrong == "" || err != nil
		}) {
			b.ghosts = append(b.ghosts, fmt.Sprintf("talker %d sees %s", at, wrong))
		}
		if err != nil {
			return fmt.Errorf("read the lobby: %w", err)
		}
	}
	return nil
}
