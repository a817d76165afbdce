package sql

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/record"
)

// PostgreSQL's SERIALIZABLE tracks reads by index page or by table, so it aborts transactions that
// share no row. Write transactions therefore run at READ COMMITTED, and take an advisory lock on
// each record.Owner before they read or write its rows. Strict two-phase locking keeps them
// serializable.
//
// A transaction waits only in its first statement, which locks in numerical order, so it cannot
// deadlock. If it needs another lock later and that is busy, it restarts and takes them all first.
//
// A transaction that cannot name its owners is SERIALIZABLE instead. The two kinds would not notice
// each other's reads, so they exclude each other through a lock on throng_tables. LOCK TABLE is the
// only way to wait before the snapshot is taken.

// isolation is the way in which a write transaction is kept apart from others.
type isolation int

const (
	serializable isolation = iota // on CockroachDB, or only bulk tables are used
	locking                       // locks owners
	fenced                        // serializable, and excludes all locking transactions
)

const (
	// locksMax limits a transaction's use of PostgreSQL's lock table, which by default holds about
	// 7,000 locks for the whole server.
	locksMax = record.RowsMax + 100

	// waitForLocks also limits how long a node that freezes between round trips keeps the locks.
	waitForLocks = `SELECT set_config('idle_in_transaction_session_timeout', '3s', TRUE), ` +
		`count(CASE WHEN alone THEN pg_advisory_xact_lock(id) ` +
		`ELSE pg_advisory_xact_lock_shared(id) END)` + fromLocks
	// tryLocks fails with lockBusy, so that the statements sent with it do not run.
	tryLocks = `SELECT (CASE WHEN bool_and(CASE WHEN alone THEN pg_try_advisory_xact_lock(id) ` +
		`ELSE pg_try_advisory_xact_lock_shared(id) END) THEN 'true' ELSE '` + lockBusy +
		`' END)::BOOLEAN` + fromLocks
	fromLocks = ` FROM unnest($1::BIGINT[], $2::BOOLEAN[]) AS locks (id, alone)`
	lockBusy  = "harmless: a lock is busy, and Throng will retry"
)

// errRestart restarts a write transaction at once, because it has learnt more about its needs.
var errRestart = errors.New("the transaction must restart")

// needs records what the attempts at a write transaction have used so far.
type needs struct {
	owners map[record.Owner]bool // true if the lock must be exclusive
	bulk   bool                  // a table without owners
	wide   bool                  // rows of unknown owners, or of too many
	last   *shape                // the table with owners that was used last, if any

	noAppend bool // an Append was refused
}

// isolation returns the isolation that the transaction needs, as far as is known.
func (x *tx) isolation() isolation {
	switch n := x.needs; {
	case n.last == nil || x.store.pool.cockroach.Load():
		return serializable
	case n.bulk || n.wide:
		return fenced
	}
	return locking
}

// use notes that the transaction uses a table, and reports whether it must lock the rows.
func (x *tx) use(s *shape) bool {
	n := x.needs
	if n == nil {
		return false // a View
	}
	if n.bulk = n.bulk || s.Bulk; !s.Bulk {
		n.last = s
	}
	return x.isolation() == locking
}

// locksRows reports whether lookups in a table lock their rows, as they do for writes on
// CockroachDB. Writers of a popular row then queue, instead of aborting each other's batches.
// Isolation does not depend on these locks.
func (x *tx) locksRows(s *shape) bool {
	return x.needs != nil && !s.Bulk && x.store.pool.cockroach.Load()
}

func (s *shape) forUpdate() string { return " FOR UPDATE OF " + quote(s.Name) }

// useRow notes that the next round trip needs a row's locks.
func (x *tx) useRow(s *shape, key []record.Value, shared bool) {
	if !x.use(s) {
		return
	}
	x.owners = s.AppendOwners(x.owners[:0], key)
	for _, owner := range x.owners {
		alone := !shared
		if shared {
			_, alone = x.store.upgraded.Load(owner)
		}
		x.need(owner, alone)
	}
}

// useWritten is like useRow for a row that is written. Two transactions that share a lock cannot
// both upgrade it, so after an upgrade the store takes that lock exclusively from the start.
func (x *tx) useWritten(s *shape, key []record.Value) {
	if !x.use(s) {
		return
	}
	x.owners = s.AppendOwners(x.owners[:0], key)
	for _, owner := range x.owners {
		if alone, known := x.needs.owners[owner]; known && !alone {
			x.store.upgraded.Store(owner, true)
		}
		x.need(owner, true)
	}
}

// useRange notes that the next round trip needs the lock that covers a range.
func (x *tx) useRange(s *shape, r *record.Range) {
	if !x.use(s) {
		return
	}
	if owner, ok := s.RangeOwner(r); ok {
		x.need(owner, true)
	} else if !r.Loose {
		x.needs.wide = true
	}
}

func (x *tx) need(owner record.Owner, alone bool) {
	n := x.needs
	was, known := n.owners[owner]
	if known && (was || !alone) {
		return
	}
	if n.owners == nil {
		n.owners = map[record.Owner]bool{}
	}
	n.owners[owner], x.unlocked = alone, append(x.unlocked, owner)
	n.wide = n.wide || len(n.owners) > locksMax
}

// opening returns the statements that begin the transaction.
func (x *tx) opening() []string {
	if x.needs == nil {
		return []string{"BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY"}
	}
	if x.began = x.isolation(); x.began == fenced {
		x.store.logFence(x.needs)
	}
	return x.shapes.openings[x.began]
}

// logFence reports a transaction that holds up the others, at most once a minute.
func (s *Store) logFence(n *needs) {
	now, due := s.options.Clock.Micros(), s.nextFenceLog.Load()
	if now >= due && s.nextFenceLog.CompareAndSwap(due, now+time.Minute.Microseconds()) {
		s.options.Logger.Info("a large transaction holds up other database writes while it runs",
			"table", n.last.Name, "owners", len(n.owners))
	}
}

// openings returns the statements that begin each kind of write transaction. The name of
// throng_tables must be qualified, because they can run before search_path is set.
func openings(catalog string) [3][]string {
	const begin = "BEGIN ISOLATION LEVEL "
	lock := "LOCK TABLE " + catalog + " IN "
	return [...][]string{
		serializable: {begin + "SERIALIZABLE"},
		locking:      {begin + "READ COMMITTED", lock + "ROW EXCLUSIVE MODE"},
		fenced:       {begin + "SERIALIZABLE", lock + "SHARE MODE"},
	}
}

// lock queues the statement that takes the missing locks. It waits for them only if the batch
// begins the transaction.
func (x *tx) lock(b *pgx.Batch, begins bool) error {
	statement, owners := tryLocks, x.unlocked
	switch x.unlocked = nil; {
	case x.needs == nil:
		return nil
	case x.began != x.isolation():
		return x.fail(errRestart)
	case x.began == fenced && begins:
		statement, owners = waitForLocks, nil // only for its timeout
	case x.began != locking || !begins && len(owners) == 0:
		return nil
	case begins:
		statement, owners = waitForLocks, slices.Sorted(maps.Keys(x.needs.owners))
	}
	ids, alone := make([]int64, len(owners)), make([]bool, len(owners))
	for i, owner := range owners {
		ids[i], alone[i] = int64(owner), x.needs.owners[owner]
	}
	b.Queue(statement, ids, alone)
	return nil
}

// restarts reports whether the attempt has failed only because of its locks or a refused Append.
func (x *tx) restarts() bool {
	switch code := codeOf(x.broken); {
	case code == "53200" && x.began == locking: // the server's lock table is full
		x.needs.wide = true
		return true
	case code == "22P02":
		return strings.Contains(x.broken.Error(), lockBusy)
	}
	return errors.Is(x.broken, errRestart)
}
