package sim

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

var faultFor = flag.Duration("sim.faults", 60*time.Second, "how long faults strike, in simulated time")

const (
	clients           = 4
	clientsPerSession = 2
	// checkStepsMax limits the search for a linearization. A limit in time would depend on the machine's load.
	checkStepsMax = 20_000_000
)

// world is the state of one simulation run.
type world struct {
	seed     uint64
	began    time.Time
	ended    time.Time // when close returned
	shards   int
	replicas int // 0 for the default
	log      *slog.Logger
	logFile  string
	net      *network
	nodes    []*node
	// background tracks the goroutines that restart nodes, end faults and shut down old processes.
	background *tasks
	pushes     *pushDelivery
	archive    *archive
	diary      *diary
	records    *records
	players    []*player
	boardCycle *boardCycle
	duelists   []*duelist
	tickets    tickets
	fighters   []*fighter
	arena      arena
	casino     *casino
	payroll    *payroll // nil unless the world has jobs and refunds
	quiz       quizLog
	owners     owners

	mu           sync.Mutex
	until        time.Time // end of the fault period
	healed       time.Time // when the last fault was removed
	rand         *rand.Rand
	failure      error  // the first violation found
	stacks       string // the goroutines at that moment
	events       int64
	names        int
	conns        uint64
	parties      [parties]grid.ID
	partiesDrawn uint64
	hosts        sync.Map // the host of each hostedTerm, and the settings of each hostedRevision
	history      []porcupine.Operation
	written      written
	stats        stats
	over         bool // the run is ending, so no node may start

	calm bool // nodes take snapshots and evict chat as rarely as a real server

	checkpoints *checkpoints // nil unless the test takes checkpoints
	timelines   record.Store // nil unless the database is a witness of the nodes

	retains    bool         // the nodes apply retention rules
	clockShift atomic.Int64 // how far all correct clocks are ahead of synctest's, in µs

	alone     atomic.Bool  // start nodes in single-node mode
	staysDown atomic.Bool  // no node may start for now
	finishing atomic.Int32 // the stopping nodes that still save their matches
}

// size is the node and shard count of a simulated cluster.
type size struct{ nodes, shards int }

// sizes lists the cluster sizes that seeds cycle through: a single node, fully replicated clusters, and one with more
// nodes than replicas.
var sizes = []size{{1, 2}, {3, 1}, {3, 3}, {5, 3}}

func newWorld(t *testing.T, seed uint64, of size) *world {
	w := &world{seed: seed, began: time.Now(), shards: of.shards, net: newNetwork(seed),
		rand: rand.New(rand.NewPCG(seed, 0)), written: make(written), background: newTasks(),
		stats: make(stats)}
	w.openLog(t)
	w.owners.metas = make([]metaReplica, of.nodes)
	for i := range of.nodes {
		w.nodes = append(w.nodes, &node{w: w, index: i, disk: newDisk(),
			addr: fmt.Sprintf("machine-%d", i)})
	}
	w.pushes, w.archive, w.records = newPushDelivery(w), newArchive(w), newRecords(w)
	w.boardCycle, w.diary = w.newBoardCycle(), w.newDiary()
	w.duelists = []*duelist{w.newDuelist(0), w.newDuelist(1)}
	for n := range players {
		w.players = append(w.players, w.newPlayer(n))
	}
	w.casino = newCasino(w)
	w.arena.bouts = make(map[grid.ID]*bout)
	for n := range fighters {
		w.fighters = append(w.fighters, w.newFighter(n))
	}
	return w
}

// addresses returns the addresses of all machines except one.
func (w *world) addresses(but *node) (all []string) {
	for _, n := range w.nodes {
		if n != but {
			all = append(all, n.addr)
		}
	}
	return all
}

// run runs one simulation. It closes all nodes before any failure is reported.
func (w *world) run() { w.runWith() }

// runWith is like run, with further checks of the healed cluster.
func (w *world) runWith(further ...func()) {
	go w.net.run()
	survey := w.survey()
	w.live()
	cycles := func() { w.failIf(!w.boardCycle.run(), "no board can be made and deleted in the healed world") }
	checks := []func(){w.removeMembers, w.settles, w.settleMembers, w.settleOutbox,
		w.settlePresences, w.settleRooms, w.settleSignals, w.settleTickets, w.settleBoards,
		w.settleAccounts, w.settleDuel, w.settleBouts, w.casino.settle, w.settleFollowers, w.diary.settle, cycles,
		w.agrees}
	for _, step := range append(checks, further...) {
		if w.failed() == nil { // each check depends on the earlier ones
			step()
		}
	}
	survey()
	w.close()
}

// close closes all nodes, including starting ones, which synctest requires before the test ends.
func (w *world) close() {
	if w.failed() != nil {
		w.logReplicas()
	}
	w.mu.Lock()
	w.over = true
	w.mu.Unlock()
	for range 2 {
		for _, n := range w.nodes {
			n.close()
		}
		w.background.Wait()
	}
	w.net.close()
	w.count("snapshots sent", int(w.net.snapshots.Load()))
	w.count("snapshots cut off in the middle", int(w.net.torn.Load()))
	time.Sleep(10 * time.Second) // let pending operations time out
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = time.Now()
	w.log.Info("end", "step", steps(), "events", w.stats.String())
}

func (w *world) closing() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.over
}

// faulty reports whether the fault period is still running.
func (w *world) faulty() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Now().Before(w.until)
}

// injectFaults sets the fault period to end after d.
func (w *world) injectFaults(d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.until = time.Now().Add(d)
}

// createBoards retries until the starting cluster has created the leaderboards.
func (w *world) createBoards() {
	w.await(foundWithin, func() string {
		if !w.newClient(1, newNumbers(1)).create() {
			return "the boards could not be created"
		}
		return ""
	})
}

// live runs the clients under faults, then removes the faults and checks that the cluster soon accepts writes.
func (w *world) live() {
	time.Sleep(between(w.chance(), 0, periodSeconds*time.Second)) // vary when board resets fall in the run
	w.injectFaults(*faultFor)                                     // inject faults during startup as well
	for _, n := range w.nodes {
		n.start()
	}
	w.createBoards()
	w.injectFaults(*faultFor)
	w.net.tearSnapshots()
	var busy sync.WaitGroup
	var s *numbers
	for i := range clients {
		if i%clientsPerSession == 0 {
			s = newNumbers(byte(10 + i))
		}
		c := w.newClient(uint64(10+i), s)
		c.direct = i%2 == 0
		busy.Go(func() {
			for w.faulty() && w.failed() == nil {
				c.operate()
				time.Sleep(time.Duration(c.rand.IntN(int(400 * time.Millisecond))))
			}
		})
	}
	busy.Go(func() {
		for w.faulty() && w.failed() == nil {
			w.boardCycle.run()
			time.Sleep(between(w.boardCycle.rand, 0, 2*time.Second))
		}
	})
	busy.Go(w.diary.run)
	for i := range registrars {
		r := w.newRegistrar(uint64(20 + i))
		busy.Go(func() {
			for w.faulty() && w.failed() == nil {
				r.operate()
				time.Sleep(between(r.rand, 0, time.Second))
			}
		})
	}
	for _, p := range w.players {
		busy.Go(func() {
			for w.faulty() && w.failed() == nil {
				p.play()
				time.Sleep(time.Duration(p.rand.IntN(int(400 * time.Millisecond))))
			}
		})
	}
	for _, d := range w.duelists {
		busy.Go(func() {
			for w.faulty() && w.failed() == nil {
				d.play()
				time.Sleep(between(d.rand, 0, time.Second))
			}
		})
	}
	for _, f := range w.fighters {
		busy.Go(func() {
			for w.faulty() && w.failed() == nil {
				f.fight()
				time.Sleep(between(f.rand, 0, 600*time.Millisecond))
			}
		})
	}
	for i := range sweepers {
		w.background.Go(func() { w.sweep(uint64(30 + i)) })
	}
	busy.Go(w.casino.run)
	busy.Go(w.payroll.run)
	busy.Go(w.changeStatuses)
	busy.Go(w.revokeTokens)
	busy.Go(w.checkAges)
	busy.Go(w.announce)
	w.faults()
	w.heal()
	if w.failed() == nil {
		w.recovers()
	}
	busy.Wait()
}

// linearizable checks the histories of boards and of accounts.
func (w *world) linearizable() {
	slices.SortFunc(w.history, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	var ofBoards, ofAccounts []porcupine.Operation
	for _, o := range w.history {
		if _, is := o.Input.(naming); is {
			ofAccounts = append(ofAccounts, o)
		} else {
			ofBoards = append(ofBoards, o)
		}
	}
	w.follows(model, ofBoards)
	w.follows(accountModel, ofAccounts)
}

// follows fails unless the history is proven linearizable for the model.
func (w *world) follows(model porcupine.Model, history []porcupine.Operation) {
	if w.failed() != nil {
		return
	}
	var tried atomic.Int64
	limited := model
	limited.Step = func(state, input, output any) (bool, any) {
		if tried.Add(1) > checkStepsMax {
			return false, state
		}
		return model.Step(state, input, output)
	}
	result, info := porcupine.CheckOperationsVerbose(limited, history, 0)
	if result == porcupine.Ok {
		return
	}
	if tried.Load() > checkStepsMax {
		result = porcupine.Unknown
	}
	drawing := "it is drawn beside the log"
	if err := porcupine.VisualizePath(model, info, w.logFile+".html"); err != nil {
		drawing = err.Error()
	}
	w.fail(w.ended, fmt.Sprintf("the history of %d operations is %s; %s", len(history), result, drawing))
}

// leader returns the leader of a random shard, or nil. The result may be a deposed leader that has not noticed yet.
func (w *world) leader(r *rand.Rand) *node {
	g := r.IntN(w.shards)
	for _, i := range r.Perm(len(w.nodes)) {
		if at, _ := w.nodes[i].running(); at != nil && at.Shards.Serving(g) {
			return w.nodes[i]
		}
	}
	return nil
}

// event returns a strictly increasing timestamp for the history, in ns.
func (w *world) event() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events = max(w.events+1, time.Now().UnixNano())
	return w.events
}

func (w *world) name() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.names++
	return w.names
}

func (w *world) record(o porcupine.Operation, done bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.history = append(w.history, o)
	w.stats["operations"]++
	if !done {
		w.stats["unknown outcomes"]++
	}
}

// failIf records the first violation and returns; loops then end when they see w.failed. It is safe for concurrent use.
func (w *world) failIf(bad bool, format string, args ...any) {
	if bad {
		w.fail(time.Now(), fmt.Sprintf(format, args...))
	}
}

// fail records a violation at the given simulated time, unless there was an earlier one.
func (w *world) fail(at time.Time, violation string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure != nil {
		return
	}
	place := fmt.Sprintf("seed %d at %v", w.seed, at.Sub(w.began))
	if replayable {
		place += fmt.Sprint(", step ", steps())
	}
	w.failure = fmt.Errorf("%s: %s", place, violation)
	w.stacks = bubbleStacks()
	record := slog.NewRecord(at, slog.LevelError, "violation", 0)
	record.Add("error", w.failure)
	_ = w.log.Handler().Handle(context.Background(), record) // the test prints the failure too
}

func (w *world) failed() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure
}
