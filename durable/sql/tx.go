package sql

import (
	"cmp"
	"context"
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
	shapes map[*record.Table]*shape
	begin  string        // the BEGIN statement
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

	scratch []byte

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
func (x *tx) writes() bool { return x.wrote || len(x.kept)+len(x.added) > 0 }

// connect acquires a connection from the pool, unless the transaction already has one.
func (x *tx) connect() (err error) {
	if x.conn == nil {
		if x.conn, err = x.store.pool.acquire(x.ctx); err != nil {
			return x.fail(err)
		}
	}
	return nil
}

// start queues BEGIN in the given empty batch. If search_path must be set first, it sends BEGIN
// immediately instead.
func (x *tx) start(b *pgx.Batch) error {
	state := stateOf(x.conn)
	if state.setupFirst {
		if _, err := x.conn.Exec(x.ctx, x.begin+"; "+state.setup); err != nil {
			return x.fail(err)
		}
		return nil
	}
	b.Queue(x.begin)
	if state.setup != "" {
		b.Queue(state.setup)
	}
	return nil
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
	s := x.shapes[t]
	if s == nil {
		return nil, x.Fail(record.Unopened(t))
	}
	return s, nil
}
