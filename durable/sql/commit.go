package sql

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// commits is the statement that creates throng_commits. The table records whether each write
// transaction committed, for the case that the reply to COMMIT is lost. Transactions are numbered
// per connection.
const commits = `CREATE TABLE IF NOT EXISTS throng_commits (connection UUID, number BIGINT, ` +
	`void BOOLEAN NOT NULL, at TIMESTAMPTZ NOT NULL DEFAULT now(), ` +
	`PRIMARY KEY (connection, number))`

// takenOver reports whether a commit failed because another cluster owns the database. That shows
// up as a NOT NULL violation on the column "void" of throng_commits. We search the message text for
// the column name, because CockroachDB's error has it nowhere else and does not name the table.
func takenOver(err error) bool {
	return codeOf(err) == "23502" && strings.Contains(err.Error(), "void")
}

// commit sends the buffered writes and commits the transaction.
func (x *tx) commit() error {
	if x.appended != nil && x.reads+len(x.kept)+len(x.added) > 0 {
		return x.refuseAppend()
	}
	b, err := x.batch()
	if err != nil {
		return err
	}
	if !x.writes() {
		b.Queue("COMMIT")
		return x.exec(x.ctx, b)
	}
	us := stateOf(x.conn)
	if !x.noCopy && len(x.added) > 0 {
		if err := x.copyAdded(b); err != nil {
			return err
		}
		b = &pgx.Batch{}
	}
	for _, t := range x.store.options.Tables { // write tables in a fixed order to avoid deadlocks
		if s := x.shapes.of[t]; x.kept[s] != nil || x.added[s] != nil {
			x.flush(b, s)
		}
	}
	us.number++
	if x.appended != nil {
		x.queueAppend(b, us)
	} else {
		x.store.queueCommitRecord(b, us)
	}
	b.Queue("COMMIT")
	// Ignore cancellation from here on, because interrupting COMMIT would leave the outcome
	// unknown.
	ctx, cancel := x.store.withTimeout(context.WithoutCancel(x.ctx))
	defer cancel(nil)
	began := x.store.options.Clock.Micros()
	if err = x.exec(ctx, b); err == nil {
		if x.appended != nil && x.needs.noAppend {
			return x.refuseAppend()
		}
		x.store.pool.observe(began)
		x.store.recent.add(us)
		x.store.trimCommits(us)
	} else if classify(err) == interrupted {
		// Close the connection. If it were reused, it could delete the throng_commits row that
		// shows whether this transaction committed.
		_ = x.conn.Conn().Close(ctx)
		x.release() // free a place in the pool, because looking up the outcome needs a connection
		return x.settle(ctx, us.id, us.number)
	}
	return err
}

// exec sends statements that return no rows.
func (x *tx) exec(ctx context.Context, b *pgx.Batch) error {
	err := x.conn.SendBatch(ctx, b).Close()
	if err == nil {
		return nil
	}
	if takenOver(err) {
		err = fmt.Errorf("%w: another cluster has taken it over", errUnusable)
	}
	return x.fail(err)
}

// settle determines the outcome of a COMMIT whose reply was lost. The transaction committed if its
// row is in throng_commits. Otherwise settle inserts a row with the same key, marked void, so that
// a late commit of the transaction fails on the duplicate key.
func (x *tx) settle(ctx context.Context, id [16]byte, number int64) error {
	x.unknown = true
	for {
		var void bool
		err := x.store.pool.QueryRow(ctx, "INSERT INTO throng_commits VALUES ($1, $2, TRUE) "+
			"ON CONFLICT (connection, number) DO UPDATE SET void = throng_commits.void "+
			"RETURNING void", id, number).Scan(&void)
		switch {
		case err == nil && !void:
			x.broken, x.unknown = nil, false
			return nil
		case err == nil:
			x.unknown = false
			return x.broken
		case ctx.Err() != nil:
			return errors.Join(x.broken, err)
		}
		x.store.rest(ctx, pauseMax)
	}
}
