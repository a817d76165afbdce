package sql

import (
	"context"
	"strings"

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
	return snapshot, snapshot.step(func() (err error) {
		if x.shapes, err = s.shapes(x.ctx); err == nil {
			x.conn, err = s.pool.acquire(x.ctx)
		}
		return err
	})
}

// Take fixes the snapshot's moment, in one round trip. A later call replaces that moment.
func (s *Snapshot) Take() error {
	statements := []string{"BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY",
		stateOf(s.tx.conn).setup, "SET LOCAL idle_in_transaction_session_timeout = 0", "SELECT 1"}
	if stateOf(s.tx.conn).Cockroach {
		// A read of the present moves to a later time, or fails, when it meets a recent write.
		statements[0] = "BEGIN AS OF SYSTEM TIME '-1us'"
	}
	if s.tx.open() {
		statements = append([]string{"ROLLBACK"}, statements...)
	}
	return s.step(func() error {
		_, err := s.tx.conn.Exec(s.tx.ctx, strings.Join(statements, "; "))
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

// step runs one exchange with the database, within the time limit of a transaction.
func (s *Snapshot) step(f func() error) error {
	ctx, cancel := s.tx.store.withTimeout(s.ctx)
	defer cancel(nil)
	s.tx.ctx = ctx
	err := f()
	s.tx.ctx = s.ctx
	if err != nil {
		return s.tx.store.explain(&tx{broken: err})
	}
	return nil
}

// Close releases the connection.
func (s *Snapshot) Close() { s.tx.release() }
