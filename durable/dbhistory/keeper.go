package dbhistory

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// Interval is the pause between a node's marks and heartbeats.
	Interval = time.Second
	// shortPause replaces Interval while requests wait for a move.
	shortPause = 100 * time.Millisecond
	// moveTime is how long a move may take before the steps slow down to Interval.
	moveTime = 10 * time.Second
	// startWait limits how long a start waits for a move, so that the game's modules can use the
	// database as they load. By default, a missing node is declared dead in half that time.
	startWait = 30 * time.Second
)

// Cluster is what a Keeper needs of its node's cluster.
type Cluster interface {
	// Choice returns the last committed choice that this node has applied.
	Choice() Choice
	// Commit makes a choice the cluster's. It fails if a different one has that number or a higher.
	Commit(ctx context.Context, c Choice) error
	// Exchange calls Keeper.Answer on the other live nodes. The result is complete if it includes
	// every node that was live when the choice was committed, and still is.
	Exchange(ctx context.Context, c Choice) (reports map[uint32]Report, complete bool)
	// Announce calls Keeper.NoteLoss on the live nodes, and reports whether it reached them all.
	Announce(ctx context.Context, l Loss) bool
	// InContact must turn false before the other nodes can declare this one dead.
	InContact() bool
}

// Options configures a Keeper. All fields are required.
type Options struct {
	Store     *sql.Store // its options must have Keeper.Admits and Keeper.CheckWrite
	Cluster   Cluster
	ClusterID grid.ID
	Node      uint32
	// Prepare creates the tables of a new database, or takes them over for a restored cluster.
	Prepare func(context.Context) error
	// Save stores the node's state durably. Saved is the last state, or nil.
	Save  func([]byte) error
	Saved []byte
}

// Keeper keeps one node on the cluster's history of the database.
type Keeper struct {
	clock   clock.Clock
	log     *slog.Logger
	options Options // set by Start

	admitted atomic.Pointer[string] // the server that may run transactions, or nil
	hasRival atomic.Bool            // see CheckWrite
	surveyed atomic.Pointer[survey] // a background survey that step has yet to record, or nil
	wake     chan struct{}          // signals a new choice
	unsaved  chan struct{}          // signals a change of state
	stop     context.CancelFunc     // nil until Start
	running  sync.WaitGroup
	saving   sync.Mutex // keeps the saves in order; taken before mu

	// These belong to the goroutine that runs step.
	pinned      string // the last argument of Store.UseServer
	lastReached int64  // when the chosen server last answered, in µs
	markErrors  int    // marks that have failed in a row, although heartbeats work

	mu       sync.Mutex
	state    state
	status   Status
	reaches  bool         // see Report.Reaches
	favours  string       // see Report.Favours
	servers  []sql.Server // the result of the last survey
	hosts    []string     // see Hosts
	revision int          // counts the changes of state.Losses that call for a repair
}

// New returns a Keeper that admits no transaction until Start. It can already answer other nodes,
// so that a slow start does not hold up a failover.
func New(c clock.Clock, log *slog.Logger) *Keeper {
	return &Keeper{
		clock:   c,
		log:     log,
		wake:    make(chan struct{}, 1),
		unsaved: make(chan struct{}, 1),
	}
}

// Start runs the Keeper until Stop. It returns once transactions are admitted, or are not about to
// be: a node also starts while its database is unavailable.
func (k *Keeper) Start(ctx context.Context, o Options) error {
	k.options = o
	if err := k.load(); err != nil {
		return err
	}
	k.lastReached = k.clock.Micros()
	deadline := k.lastReached + startWait.Microseconds()
	for k.step(ctx) == moving && k.clock.Micros() < deadline {
		if !k.pause(ctx, shortPause) {
			return ctx.Err()
		}
	}
	ctx, k.stop = context.WithCancel(context.WithoutCancel(ctx))
	k.running.Go(func() { k.run(ctx) })
	k.running.Go(func() { k.keepSaving(ctx) })
	k.running.Go(func() { k.keepSurveying(ctx) })
	return nil
}

// Stop writes a last mark, which covers all of the node's commits, and saves the state.
func (k *Keeper) Stop(ctx context.Context) {
	if k.stop == nil {
		return
	}
	k.stop()
	k.running.Wait() // so that no step replaces the mark at the same time
	if k.Status().Serving {
		_ = k.mark(ctx, k.choice()) // after a failure, the commits themselves are saved
	}
	k.save()
}

// Admits reports whether transactions may begin and be acknowledged on a server.
func (k *Keeper) Admits(server string) bool {
	admitted := k.admitted.Load()
	return admitted != nil && *admitted == server && k.options.Cluster.InContact()
}

// progress is the outcome of a step.
type progress int

const (
	serving progress = iota // the node uses the chosen server
	moving                  // the next steps are likely to get there
	stuck                   // the database or the operator must act first
)

func (k *Keeper) run(ctx context.Context) {
	for pause := Interval; k.pause(ctx, pause); {
		pause = Interval
		if k.step(ctx) == moving && k.unreachedFor() < moveTime {
			pause = shortPause
		}
		k.announceLosses(ctx)
	}
}

// pause waits for the next step, and returns false if ctx has ended.
func (k *Keeper) pause(ctx context.Context, d time.Duration) bool {
	timer := k.clock.AfterFunc(d, func() { signal(k.wake) })
	defer timer.Stop()
	select {
	case <-k.wake:
	case <-k.options.Store.Refusals():
		clock.Wait(k.clock, shortPause, ctx.Done()) // a busy node must not step all the time
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// step uses the chosen server if it can, and otherwise works towards a server that it can use.
func (k *Keeper) step(ctx context.Context) progress {
	k.learn(k.options.Cluster.Choice())
	choice := k.choice()
	// A survey counts only if the chosen server still answers after it. Otherwise a server that has
	// just restarted would be reported as a second one.
	surveyed := k.surveyed.Swap(nil)
	usesChoice := choice.Active && choice.Server == k.pinned
	if usesChoice && k.serve(ctx, choice) {
		if surveyed != nil {
			k.recordSurvey(*surveyed)
		}
		return serving
	}
	if ctx.Err() != nil {
		return stuck
	}
	k.mu.Lock()
	if k.status.Serving { // no mark covers the last commits
		signal(k.unsaved)
	}
	k.status.Serving = false
	k.status.Checked = false
	k.mu.Unlock()
	return k.search(ctx, choice)
}

func (k *Keeper) unreachedFor() time.Duration {
	last := max(k.lastReached, lastCommit(k.options.Store.RecentCommits()))
	return time.Duration(k.clock.Micros()-last) * time.Microsecond
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
