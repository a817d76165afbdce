package sim

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// records simulates the database that all nodes share. It never loses data. During the fault period calls sometimes
// fail, even after a transaction has committed.
type records struct {
	w     *world
	store *memory.Store

	mu   sync.Mutex
	rand *rand.Rand
}

var _ record.Store = (*records)(nil)

func newRecords(w *world) *records {
	store, err := memory.New(slot.Tables()...)
	w.failIf(err != nil, "%v", err)
	return &records{w: w, store: store, rand: rand.New(rand.NewPCG(w.seed, 52))}
}

// away returns the error for an unavailable database.
func away(unknown bool) error {
	return &fault.Error{Code: fault.Unavailable, Unknown: unknown, Retry: time.Second,
		Message: "the simulated database does not answer"}
}

// draw sleeps for a random latency and decides whether the call fails before or after executing.
func (r *records) draw() (before, after bool) {
	r.mu.Lock()
	takes, fails := between(r.rand, 0, 20*time.Millisecond), r.rand.IntN(30)
	r.mu.Unlock()
	time.Sleep(takes)
	faulty := r.w.faulty()
	return faulty && fails == 0, faulty && fails == 1
}

// View implements record.Store.
func (r *records) View(ctx context.Context, f func(record.Reader) error) error {
	if before, _ := r.draw(); before {
		return away(false)
	}
	return r.store.View(ctx, f)
}

// Update implements record.Store.
func (r *records) Update(ctx context.Context, f func(record.Tx) error) error {
	before, after := r.draw()
	if before {
		return away(false)
	}
	if err := r.store.Update(ctx, f); err != nil || !after {
		return err
	}
	return away(true)
}

// processRecords is one process's connection to the database. It has outages that outlast a callback's time limit.
type processRecords struct {
	*records
	of        *life
	downUntil time.Time // guarded by records.mu
	hangs     bool      // calls wait for the end of the outage, instead of failing; also guarded
}

// outageEvery is how many of a process's transactions pass between two outages, on average.
const outageEvery = 40

// Update implements record.Store. A paused process may commit long after another has taken its work over.
func (r *processRecords) Update(ctx context.Context, f func(record.Tx) error) error {
	left, hangs := r.outage()
	if left > 0 && !hangs || r.of.node.noDatabase.Load() {
		return away(false)
	}
	time.Sleep(left)
	r.of.still.wait()
	if r.of.crashed.Load() { // see processArchive
		return away(false)
	}
	return r.records.Update(ctx, f)
}

// outage may start an outage. It returns how long the present one still lasts.
func (r *processRecords) outage() (left time.Duration, hangs bool) {
	faulty := r.w.faulty()
	r.mu.Lock()
	defer r.mu.Unlock()
	if faulty && time.Now().After(r.downUntil) && r.rand.IntN(outageEvery) == 0 {
		r.downUntil = time.Now().Add(between(r.rand, 0, 3*callbackWithin))
		r.hangs = r.rand.IntN(2) == 0
	}
	return max(time.Until(r.downUntil), 0), r.hangs
}

// services returns the grid.Services of a simulated edge.
func (w *world) services(c *client) grid.Services {
	return grid.Services{Archive: w.archive, Records: w.records, Clock: clock.Real(), Functions: counting{},
		Matches: edgeMatches{c}, Calls: edgeCalls{slotCalls{client: c}}}
}

// edgeCalls simulates an edge that may crash after a record transaction, before it notifies the slots.
type edgeCalls struct{ slotCalls }

// Repeat implements grid.Calls.
func (c edgeCalls) Repeat(
	ctx context.Context, s grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	give := c.takeTurn()
	dies := c.dying || c.w.faulty() && c.rand.IntN(6) == 0
	if give(); dies {
		return nil, errDown
	}
	return c.slotCalls.Repeat(ctx, s, kind, body)
}

const (
	// sweepPause matches the interval of outbox.Sweeper.
	sweepPause = 5 * time.Second
	// sweepers is the number of outbox sweepers. Two are enough to race.
	sweepers = 2
)

// sweep redelivers overdue outbox messages until the run ends.
func (w *world) sweep(n uint64) {
	c := w.newClient(n, newNumbers(byte(n)))
	c.patient = true
	s := w.services(c)
	for !w.closing() {
		time.Sleep(sweepPause)
		if c.nextNode(); w.nodes[c.node].gateway() != nil {
			// The next sweep retries any failure.
			_ = outbox.Sweep(context.Background(), &s, slog.New(slog.DiscardHandler))
		}
	}
}

// settleOutbox waits until the database's outbox is empty. Until then, redelivered commands may still add join or leave
// messages to rooms.
func (w *world) settleOutbox() {
	w.await(followsWithin, func() (problem string) {
		err := w.records.View(context.Background(), func(tx record.Reader) error {
			page, err := tx.Scan(outbox.Table, record.Range{Limit: 1})
			if err == nil && len(page.Rows) > 0 {
				problem = fmt.Sprintf("the command %v is still in the outbox", page.Rows[0].Key[0].UUID())
			}
			return err
		})
		w.failIf(err != nil, "read the outbox: %v", err)
		return problem
	})
}
