package sql

import (
	"context"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Snapshot reads the tables as of one moment. Unlike a View, it has no time limit and is not
// retried. It occupies a connection until Close, and is not safe for concurrent use.
type Snapshot struct {
	record.Reader
	tx  *tx
	ctx context.Context
}

// NewSnapshot reserves a connection. The caller must call Take before it reads.
func (s *Store) NewSnapshot(ctx context.Context) (*Snapshot, error) {
	x := &tx{Attempt: record.NewAttempt(ctx), store: s, long: true}
	snapshot := &Snapshot{x, x, ctx}
	err := snapshot.step(snapshot.reserve)
	if err != nil {
		snapshot.Close()
		return nil, err
	}
	return snapshot, nil
}

// reserve takes a connection, and keeps it in a transaction, where idle_session_timeout cannot end
// it before Take.
func (s *Snapshot) reserve() (err error) {
	x := s.tx
	x.shapes, err = x.store.shapes(x.ctx)
	if err != nil {
		return err
	}
	x.conn, err = x.store.acquire(x.ctx)
	if err != nil {
		return err
	}
	_, err = x.conn.Exec(x.ctx, stateOf(x.conn).BeginLong("", ""))
	return err
}

// Take fixes the snapshot's moment, in one round trip. A later call replaces that moment.
func (s *Snapshot) Take() error {
	state := stateOf(s.tx.conn)
	mode := "ISOLATION LEVEL REPEATABLE READ READ ONLY"
	if state.Cockroach {
		// A read of the present moves to a later time, or fails, when it meets a recent write.
		mode = "AS OF SYSTEM TIME '-1us'"
	}
	statements := "ROLLBACK; " + state.BeginLong(mode, state.setup) + "; SELECT 1"
	return s.step(func() error {
		_, err := s.tx.conn.Exec(s.tx.ctx, statements)
		return err
	})
}

// Scan implements record.Reader.
func (s *Snapshot) Scan(t *record.Table, r record.Range) (page record.Page, err error) {
	err = s.step(func() error {
		page, err = s.tx.Scan(t, r)
		return err
	})
	return page, err
}

// step runs one exchange with the database, within the time limit of a transaction. Only
// operators take snapshots, so an error includes the database's own.
func (s *Snapshot) step(f func() error) error {
	ctx, cancel := s.tx.store.withTimeout(s.ctx)
	defer cancel(nil)
	s.tx.ctx = ctx
	err := f()
	s.tx.ctx = s.ctx
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	code := fault.Unavailable
	if classify(err) == permanent {
		code = fault.Internal
	}
	return fault.New(code, "read a snapshot of the database: %v", err)
}

// Close releases the connection.
func (s *Snapshot) Close() { s.tx.release() }
