package sql

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/grid/record"
)

// tx is one attempt at a transaction. Only the goroutine that runs its callback may use it.
type tx struct {
	record.Attempt
	ctx    context.Context // the caller's context plus the database timeout
	store  *Store
	shapes *shapes
	conn   *pgxpool.Conn // nil until the first statement
	reads  int           // number of reads so far
	more   *atomic.Bool  // predicts whether this View will read more than once
	long   bool          // an earlier attempt of this View read more than once
	kept   map[*shape]writes
	added  map[*shape][]*record.Row     // rows from Add, for tables without other buffered writes
	wrote  bool                         // some buffered writes have been sent
	noCopy bool                         // use INSERT instead of COPY
	early  map[*shape]map[string]*early // prefetched rows, by encoded key
	pages  map[pageID]record.Page       // preloaded pages; see preload.go
	ranges map[*shape]map[span]*pager   // the first rows of ranges that an Update has read

	needs    *needs         // shared by the attempts at an Update; nil for a View
	began    isolation      // the isolation that the attempt began with
	unlocked []record.Owner // owners to lock in the next round trip
	owners   []record.Owner // a reusable buffer

	appended *record.Append // sent with the commit; see append.go
	scratch  []byte

	broken  error // first database error
	unknown bool  // the transaction may have committed despite the error
}

var _ record.Tx = (*tx)(nil)

// do runs the transaction's callback, and commits if it succeeds.
func (x *tx) do(f func(*tx) error) error {
	defer x.release()
	err := x.Begin()
	if err == nil {
		err = x.End(f(x))
	}
	if err != nil || !x.open() && !x.writes() {
		return err
	}
	if x.more != nil && x.reads == 1 {
		x.more.Store(false)
	}
	return x.commit()
}

// writes reports whether the transaction has sent or buffered any write.
func (x *tx) writes() bool { return x.wrote || x.appended != nil || len(x.kept)+len(x.added) > 0 }

// batch returns the start of the next round trip's statements, which begin the transaction and take
// locks as necessary. If search_path must be set first, it begins the transaction immediately.
func (x *tx) batch() (b *pgx.Batch, err error) {
	b = &pgx.Batch{}
	if x.conn != nil {
		return b, x.lock(b, false)
	}
	if x.conn, err = x.store.acquire(x.ctx); err != nil {
		return nil, x.fail(err)
	}
	state, opening := stateOf(x.conn), x.opening()
	if state.setup != "" {
		opening = append(slices.Clip(opening), state.setup)
	}
	if !state.setupFirst {
		for _, statement := range opening {
			b.Queue(statement)
		}
	} else if _, err := x.conn.Exec(x.ctx, strings.Join(opening, "; ")); err != nil {
		return nil, x.fail(err)
	}
	return b, x.lock(b, true)
}

// open reports whether the transaction has begun in the database, and not ended.
func (x *tx) open() bool { return x.conn != nil && x.conn.Conn().PgConn().TxStatus() != 'I' }

// release returns the connection to the pool. An open transaction is rolled back in the background.
func (x *tx) release() {
	conn, open := x.conn, x.open()
	x.conn = nil
	switch {
	case conn == nil:
	case !open || conn.Conn().IsClosed():
		x.store.pool.release(conn)
	default:
		go func() {
			ctx, cancel := x.store.withTimeout(context.WithoutCancel(x.ctx))
			defer cancel(nil)
			_, _ = conn.Exec(ctx, "ROLLBACK") // if this fails, the pool closes the connection
			x.store.pool.release(conn)
		}()
	}
}

// fail records a database error and aborts the attempt.
func (x *tx) fail(err error) error {
	x.broken = cmp.Or(x.broken, err)
	return x.Fail(err)
}

// shape checks that the transaction is usable and returns a table's layout.
func (x *tx) shape(t *record.Table) (*shape, error) {
	if err := x.Begin(); err != nil {
		return nil, err
	}
	s := x.shapes.of[t]
	if s == nil {
		return nil, x.Fail(record.Unopened(t))
	}
	return s, nil
}
