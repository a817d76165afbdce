package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

const currency = "coins"

// gamblersCoins holds each gambler's first balance. The last one often cannot pay.
var gamblersCoins = []int64{1000, 1000, 1000, stake + 2}

// casino runs the card game's clients and deploys, and records what books_test.go checks.
type casino struct {
	w         *world
	gamblers  []*gambler
	spectator *guest
	outage    *outage // nil in most tests

	mu      sync.Mutex
	tables  []*tableLog        // by table.Number; a creation that has failed leaves one too
	steps   map[[32]byte]*life // the process that has last run each step, by the step's seed
	ran     map[callID]bool    // the calls that have reached the game, even if that was undone
	shown   []sighting
	answers []callAnswer
}

// tableLog is what the casino knows of a table.
type tableLog struct {
	id        grid.ID
	isDurable bool
	hasThrown bool    // a crash or an undo may have taken that back
	result    *result // nil until ended has run
	attempts  int     // how often ended has run
	endedOn   *life   // and where it last did
}

// result is what a table's ended has found, and what it must pay.
type result struct {
	table
	reason string
	prizes []payment
}

// sighting is a view that has reached a player.
type sighting struct {
	view
	in string // the kind of message
}

// callAnswer is an answer that has reached a player. It has either a view or an error.
type callAnswer struct {
	call callID
	view view
	err  string
}

func newCasino(w *world) *casino {
	return &casino{w: w, steps: map[[32]byte]*life{}, ran: map[callID]bool{}}
}

// isOpen reports whether the run has the card game. It adds a sixth to a run's CPU time, so every third seed has none.
func (c *casino) isOpen() bool { return c.w.seed%3 != 0 || c.outage != nil }

// run fills the wallets, and then plays until the faults end.
func (c *casino) run() {
	if !c.isOpen() {
		return
	}
	w := c.w
	for n := range gamblersCoins {
		c.gamblers = append(c.gamblers, w.newGambler(n))
	}
	c.spectator = w.newGuest(0)
	c.spectator.watches = true
	var busy sync.WaitGroup
	for n, g := range c.gamblers {
		c.fund(g.user, gamblersCoins[n])
		busy.Go(g.run)
	}
	busy.Go(c.spectator.watchTables)
	busy.Go(c.deploy)
	busy.Go(c.stopTables)
	busy.Wait()
}

func (c *casino) fund(user grid.ID, coins int64) {
	err := c.w.records.store.Update(context.Background(), func(tx record.Tx) error {
		return tx.Put(wallet.Table, wallet.ImportedRow(user, wallet.Amounts{currency: coins}, 0))
	})
	c.w.failIf(err != nil, "fill a wallet: %v", err)
}

// deploy keeps activating new versions of the game, on one node after another.
func (c *casino) deploy() {
	w := c.w
	r := w.chance()
	for w.faulty() && w.failed() == nil {
		time.Sleep(between(r, time.Second, 12*time.Second))
		for _, i := range r.Perm(len(w.nodes)) {
			w.log.Info("deploy", "node", i, "version", 1+w.nodes[i].deploys.Add(1))
			time.Sleep(between(r, 0, 300*time.Millisecond))
		}
	}
}

// openTable chooses a table's version as deploy.Node.OpenMatch does.
func (n *node) openTable(d *dealer, module string) authoritative.Handler {
	active := func() uint64 { return 1 + n.deploys.Load() }
	version := active()
	_, saved := authoritative.SavedCode(d.host)
	if saved.Checksum != "" {
		version = saved.Version
	}
	authoritative.SetOrigin(d.host, authoritative.Origin{Module: module, Checksum: fmt.Sprint("files ", version),
		Version: func() uint64 { return version },
		Active: func() authoritative.Code {
			return authoritative.Code{Checksum: fmt.Sprint("files ", active()), Version: active()}
		}})
	if version < active() {
		n.w.count("tables resumed with an old version", 1)
		time.Sleep(between(n.w.chance(), 0, 200*time.Millisecond)) // the node loads that version
	}
	d.version = version
	d.isDurable = module == durableModule
	return d
}

// stopTables is an operator who now and then ends one of the newest tables.
func (c *casino) stopTables() {
	w := c.w
	r := w.chance()
	for w.faulty() && w.failed() == nil {
		time.Sleep(between(r, time.Second, 12*time.Second))
		l := w.nodes[r.IntN(len(w.nodes))].gateway()
		id, exists := c.recentTable(r)
		if l == nil || !exists || !l.still.runs(askWithin) {
			continue
		}
		ctx, cancel := context.WithTimeout(l.ctx, askWithin)
		err := l.matches.Stop(ctx, id)
		w.log.Info("stop a table", "match", id, "error", err)
		isExpected := err == nil || ctx.Err() != nil || transient(err) || fault.CodeOf(err) == fault.NotFound
		w.failIf(!isExpected, "stop a table: %v", err)
		cancel()
	}
}

// recentTable picks one of the newest tables, if there are any.
func (c *casino) recentTable(r *rand.Rand) (_ grid.ID, exists bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	newest := c.tables[max(len(c.tables)-3, 0):]
	if len(newest) == 0 {
		return grid.ID{}, false
	}
	return newest[r.IntN(len(newest))].id, true
}

// addTable returns the number of a new table.
func (c *casino) addTable(id grid.ID, isDurable bool) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables = append(c.tables, &tableLog{id: id, isDurable: isDurable})
	return len(c.tables) - 1
}

func (c *casino) noteStep(seed [32]byte, on *life) {
	c.mu.Lock()
	before := c.steps[seed]
	c.steps[seed] = on
	c.mu.Unlock()
	if before == on {
		c.w.count("steps repeated by their process", 1)
	} else if before != nil {
		c.w.count("steps replayed by another process", 1)
	}
}

func (c *casino) noteMisdeal(table int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables[table].hasThrown = true
}

func (c *casino) noteCall(call callID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ran[call] = true
}

func (c *casino) hasRun(call callID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ran[call]
}

// noteEnded fails the run unless each run of a table's ended finds the same. It returns the number of this run.
func (c *casino) noteEnded(r result, on *life) (attempt int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.tables[r.Number]
	c.w.log.Info("ended", "match", t.id, "result", fmt.Sprintf("%+v", r))
	if t.result != nil {
		c.w.failIf(!reflect.DeepEqual(*t.result, r), "table %d ends in two ways: %+v, and then %+v",
			r.Number, *t.result, r)
	}
	if t.result != nil && t.endedOn != on {
		c.w.count("payouts resumed by another process", 1)
	}
	t.result = &r
	t.endedOn = on
	t.attempts++
	return t.attempts
}

func (c *casino) noteShown(v view, in string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shown = append(c.shown, sighting{v, in})
}

func (c *casino) noteAnswer(a callAnswer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answers = append(c.answers, a)
}
