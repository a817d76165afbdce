package call

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// WorkersMax is how many requests a Client has in flight to each shard. The same number of
	// batched writes may be in flight to the record tables.
	WorkersMax = 1024
	// TransactionsMax limits the concurrent read transactions that requests run on the record
	// tables. Write transactions have a separate limit of the same size.
	TransactionsMax = 128
)

// budgets holds a concurrency limiter for each dependency that operations wait for.
type budgets struct {
	set     *budget.Set
	shardOf func(grid.Slot) int // may be nil
	shards  sync.Map            // maps a shard's number to its *budget.Budget

	writes, history, passwords *budget.Budget
}

func newBudgets(o *Options) *budgets {
	set, cores := o.Budgets, o.Cores
	return &budgets{set: set, shardOf: o.ShardOf,
		writes:  set.Get(DatabaseBudget("database writes", WorkersMax)),
		history: set.Get(DatabaseBudget("chat history", max(8, 2*cores))),
		passwords: set.Get(budget.Options{Name: "passwords", Running: max(1, cores/2),
			Wait: 5 * time.Second, Stall: 5 * time.Second, Typical: 30 * time.Millisecond})}
}

// DatabaseBudget returns the options for limiting concurrent calls to the database.
func DatabaseBudget(name string, running int) budget.Options {
	return budget.Options{Name: name, Running: running, Wait: 2 * time.Second,
		Stall: 2 * time.Second, Adaptive: true, FailFast: true}
}

// shard returns the budget of the shard that holds a slot.
func (b *budgets) shard(slot grid.Slot) *budget.Budget {
	number := 0
	if b.shardOf != nil && slot < grid.Slots {
		number = max(0, b.shardOf(slot))
	}
	found, ok := b.shards.Load(number)
	if !ok {
		const election = 3 * time.Second // long enough to replace a failed leader
		found = b.set.Get(budget.Options{Name: "shard " + strconv.Itoa(number),
			Running: WorkersMax, Wait: election, Stall: election})
		b.shards.Store(number, found)
	}
	return found.(*budget.Budget)
}

// Budgets returns the node's budgets.
func (c *Client) Budgets() *budget.Set { return c.budgets.set }

// Compute runs a password hash, on at most half of the cores. It implements grid.Calls.
func (c *Client) Compute(ctx context.Context, run func()) (ran bool) {
	return c.budgets.passwords.Do(ctx, func() error { run(); return nil }) == nil
}

// Complete calls op.Complete, which reads the chat archive, within the archive's budget.
func (c *Client) Complete(
	ctx context.Context, op *grid.Op, body, part, out []byte,
) (reply []byte, err error) {
	err = c.budgets.history.Do(ctx, func() error {
		reply, err = op.Complete(body, part, out)
		return err
	})
	return reply, err
}

// withOwner returns a context whose calls count towards the caller's share of each budget.
func withOwner(ctx context.Context, c *grid.Caller) context.Context {
	if budget.HasOwner(ctx) {
		return ctx
	}
	user := c.User
	if c.Server {
		user = grid.ID{}
	}
	ctx = budget.For(ctx, budget.Owner(user, c.Peer))
	if c.Script { // matches and callbacks have no client to retry, so they may queue longer
		budget.MarkChanged(ctx)
	}
	return ctx
}

// noteWrite records that the request of ctx has had side effects, unless the write's error shows
// that it was refused.
func noteWrite(ctx context.Context, err error) {
	if err == nil || fault.Of(err).Unknown || fault.Of(err).Retry == 0 {
		budget.MarkChanged(ctx)
	}
}

// budgetedStore is a record.Store that limits how many transactions run at once for client
// requests. Background work limits its own concurrency, and is never refused.
type budgetedStore struct {
	store          record.Store
	views, updates *budget.Budget
}

// over wraps a store to limit its concurrent transactions. It returns nil and record.None
// unchanged.
func (b *budgets) over(store record.Store) record.Store {
	if _, none := store.(record.None); none || store == nil {
		return store
	}
	s := &budgetedStore{store: store,
		views:   b.set.Get(DatabaseBudget("database reads", TransactionsMax)),
		updates: b.set.Get(DatabaseBudget("database transactions", TransactionsMax))}
	if batcher, is := store.(record.Batcher); is {
		return &budgetedBatcher{s, batcher, b.writes}
	}
	return s
}

// budgetedBatcher is a budgetedStore whose batched functions count as batched writes.
type budgetedBatcher struct {
	*budgetedStore
	batcher record.Batcher
	writes  *budget.Budget
}

// Batch implements record.Batcher.
func (s *budgetedBatcher) Batch(
	ctx context.Context, p *record.Plan, f func(record.Tx) error,
) error {
	if err := budget.BeginWrite(ctx); err != nil {
		return err
	}
	err := transact(ctx, s.writes, func() error { return s.batcher.Batch(ctx, p, f) })
	noteWrite(ctx, err)
	return err
}

// Later implements record.Batcher.
func (s *budgetedBatcher) Later(f func(record.Tx) error) { s.batcher.Later(f) }

// View implements record.Store.
func (s *budgetedStore) View(ctx context.Context, f func(record.Reader) error) error {
	return transact(ctx, s.views, func() error { return s.store.View(ctx, f) })
}

// Update implements record.Store.
func (s *budgetedStore) Update(ctx context.Context, f func(record.Tx) error) error {
	if err := budget.BeginWrite(ctx); err != nil {
		return err
	}
	err := transact(ctx, s.updates, func() error { return s.store.Update(ctx, f) })
	noteWrite(ctx, err)
	return err
}

var errDatabaseLate = &fault.Error{Code: fault.Unavailable, Retry: time.Second,
	Message: "the database did not answer in time: nothing was stored; retry later"}

func transact(ctx context.Context, b *budget.Budget, run func() error) error {
	if !budget.HasOwner(ctx) {
		return run()
	}
	err := b.Do(ctx, run)
	if ctx.Err() == context.DeadlineExceeded && fault.CodeOf(err) == fault.Cancelled {
		return errDatabaseLate
	}
	return err
}
