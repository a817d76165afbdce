package sql

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Every write transaction reads throng_owner to check that its cluster still owns the database. In
// CockroachDB one node serves all reads of a row, so that row would be a hot spot. We therefore
// keep 256 copies of it, which load-based splitting can spread over the nodes. Each connection
// picks a copy by its random ID.
const (
	ownerCopies = `CREATE TABLE IF NOT EXISTS throng_owner_copies (number BIGINT PRIMARY KEY, ` +
		`cluster UUID NOT NULL)`

	refreshCopies = `INSERT INTO throng_owner_copies SELECT n, cluster ` +
		`FROM throng_owner, generate_series(0, 255) AS numbers (n) ` +
		`ON CONFLICT (number) DO UPDATE SET cluster = excluded.cluster ` +
		`WHERE throng_owner_copies.cluster <> excluded.cluster`

	// These statements insert a transaction's row into throng_commits. If another cluster owns the
	// database, the subquery yields NULL for a NOT NULL column, which fails the transaction.
	recordCommit         = `INSERT INTO throng_commits VALUES ($1, $2, ` + falseIfOwner + `)`
	falseIfOwner         = `(SELECT FALSE FROM throng_owner WHERE one AND cluster = $3)`
	recordCommitWithCopy = `INSERT INTO throng_commits VALUES ($1, $2, ` +
		`(SELECT FALSE FROM throng_owner_copies WHERE number = $4 AND cluster = $3))`
)

// queueCommitRecord queues the statement that inserts the current transaction's row into
// throng_commits.
func (s *Store) queueCommitRecord(b *pgx.Batch, c *connState) {
	if s.pool.cockroach.Load() {
		b.Queue(recordCommitWithCopy, c.id, c.number, *s.owner.Load(), int64(c.id[0]))
	} else {
		b.Queue(recordCommit, c.id, c.number, *s.owner.Load())
	}
}

// copyOwner copies the owning cluster's ID to throng_owner_copies, which commits check on
// CockroachDB. Once it returns, the previous owner can no longer commit.
func (s *Store) copyOwner(ctx context.Context) error {
	if !s.pool.cockroach.Load() {
		return nil
	}
	_, err := s.pool.Exec(ctx, refreshCopies)
	return err
}
