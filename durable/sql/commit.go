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
	return x.sendCommit(b, us)
}

// sendCommit sends the last round trip of a write transaction, and determines its outcome.
func (x *tx) sendCommit(b *pgx.Batch, us *connState) error {
	// Ignore cancellation, because interrupting COMMIT would leave the outcome unknown.
	ctx, cancel := x.store.withTimeout(context.WithoutCancel(x.ctx))
	defer cancel(nil)
	commit := Commit{Connection: us.id, Number: us.number, At: x.store.options.Clock.Micros()}
	err := x.exec(ctx, b)
	switch {
	case err != nil && classify(err) == interrupted:
		return x.settle(ctx, commit)
	case err != nil:
		return err
	case x.appended != nil && x.needs.noAppend:
		return x.refuseAppend()
	case !x.store.admits(us.serverID): // the commit counts only if the next server has it
		x.broken = errOtherServer
		return x.settle(ctx, commit)
	}
	x.store.pool.observe(commit.At)
	x.store.NoteCommit(commit)
	x.store.trimCommits(us)
	return nil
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

// settle determines the outcome of a COMMIT whose reply was lost, or came from a server that the
// cluster has left.
func (x *tx) settle(ctx context.Context, commit Commit) error {
	// If the connection were reused, it could delete the transaction's row in throng_commits.
	_ = x.conn.Conn().Close(ctx)
	x.release() // looking up the outcome needs a place in the pool
	for {
		committed, err := x.store.decide(ctx, commit)
		switch {
		case err == nil && committed:
			x.store.NoteCommit(commit)
			x.broken = nil
			return nil
		case err == nil:
			return x.broken
		case ctx.Err() != nil:
			x.unknown = true
			return errors.Join(x.broken, err)
		}
		x.store.rest(ctx, pauseMax)
	}
}

// decide reports whether a transaction's row is in throng_commits. If not, it inserts a row with
// the same key, marked void, so that a late commit of the transaction fails on the duplicate key.
func (s *Store) decide(ctx context.Context, commit Commit) (committed bool, err error) {
	var void bool
	var server string
	err = s.pool.with(ctx, func(c *pgx.Conn) error {
		server = identityOf(c.PgConn()).id
		return c.QueryRow(ctx, "INSERT INTO throng_commits VALUES ($1, $2, TRUE) "+
			"ON CONFLICT (connection, number) DO UPDATE SET void = throng_commits.void "+
			"RETURNING void", commit.Connection, commit.Number).Scan(&void)
	})
	if err == nil && !s.admits(server) {
		err = errOtherServer
	}
	return !void, err
}
