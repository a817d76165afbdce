package sql

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// Old rows of throng_commits are deleted in the background, by key range, to avoid scanning the
// table. On CockroachDB a scan would be slow, because deleted rows are kept for hours, and the scan
// would also wait for every open write transaction.
const (
	// commitsKept is how many throng_commits rows a connection accumulates before deleting them.
	commitsKept = 1000
	// sweepEvery is how often a node deletes the throng_commits rows left by closed or rarely used
	// connections.
	sweepEvery = 30 * time.Minute

	deleteCommits = "DELETE FROM throng_commits " +
		"WHERE connection = $1 AND number > $2 AND number <= $3"
)

// cleanUp runs f in the background until it returns or the store is closed.
func (s *Store) cleanUp(f func(context.Context) error) {
	go func() {
		ctx, cancel := context.WithTimeout(s.running, sweepEvery)
		defer cancel()
		if err := f(ctx); err != nil && s.running.Err() == nil {
			s.options.Logger.Warn("the rows of old commits were not removed", "error", err)
		}
	}()
}

// trimCommits deletes a connection's rows from throng_commits once it has commitsKept of them. If
// the deletion fails, the periodic cleanup removes the rows later.
func (s *Store) trimCommits(c *connState) {
	id, from, to := c.id, c.cleaned, c.number-1 // HasCommits looks for the last row
	if to-from < commitsKept-1 {
		return
	}
	c.cleaned = to
	s.cleanUp(func(ctx context.Context) error {
		ctx, cancel := s.withTimeout(ctx)
		defer cancel(nil)
		_, err := s.pool.Exec(ctx, deleteCommits, id, from, to)
		return err
	})
}

// sweepIfDue starts a background cleanup of throng_commits, at most once per sweepEvery.
func (s *Store) sweepIfDue() {
	now, due := s.options.Clock.Micros(), s.nextSweep.Load()
	if now >= due && s.nextSweep.CompareAndSwap(due, now+sweepEvery.Microseconds()) {
		s.cleanUp(s.sweepCommits)
	}
}

// sweepCommits deletes the throng_commits rows that are older than an hour, one connection at a
// time.
func (s *Store) sweepCommits(ctx context.Context) error {
	type span struct {
		Connection  [16]byte
		First, Last int64
	}
	table := "throng_commits"
	// AS OF SYSTEM TIME is not allowed inside a transaction. Omit it behind a pooler that rejects
	// startup settings, because the query may then run in a transaction that applies those
	// settings.
	if s.pool.cockroach.Load() && s.pool.settings.Unsent() == nil {
		table += " AS OF SYSTEM TIME '-30s'" // a historical read does not contend with writes
	}
	for after := ([16]byte{}); ; {
		spans, err := queryAll(ctx, s.pool, pgx.RowToStructByPos[span],
			"SELECT connection, min(number), max(number) FROM "+table+
				" WHERE connection > $1 AND at < now() - INTERVAL '1 hour'"+
				" GROUP BY connection ORDER BY connection LIMIT 100", after)
		if code := codeOf(err); code == "42P01" || code == "3D000" {
			return nil // the table did not exist yet 30 seconds ago
		}
		if err != nil || len(spans) == 0 {
			return err
		}
		for _, old := range spans {
			after = old.Connection
			if _, err := s.pool.Exec(ctx, deleteCommits, after, old.First-1, old.Last); err != nil {
				return err
			}
		}
	}
}
