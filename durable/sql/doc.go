// Package sql stores record tables (package grid/record) in PostgreSQL or CockroachDB, for one or
// several nodes. It has never run on CockroachDB.
//
// # Tables
//
// SQL tables, columns and indexes are named as in record.Table (schema.go). The SQL types are:
//
//	bytes, text  BYTEA, which sorts bytewise in every database
//	integers     BIGINT
//	IDs          UUID
//	document     doc (JSONB), or _doc (msgpack in BYTEA) if it contains bytes or U+0000
//
// throng_tables holds each table's schema version, and throng_owner the owning cluster.
// throng_marks shows a node that the database has gone back in time (marks.go).
//
// # Connections
//
// Only servers that accept writes are used (config.go). Behind a pooler such as PgBouncer nothing
// is kept in the server's session (connect.go). The pool shrinks while the server is at its
// connection limit (pool.go), and grows with the latency (latency.go). failure.go decides which
// errors are retried. A node's store is limited to one running server (pin.go), which package
// dbhistory chooses among those that the URL leads to (survey.go).
//
// # Transactions
//
// All transactions are serializable: on PostgreSQL most writes lock the owners of their rows
// (lock.go), and everything else is SERIALIZABLE. Writes are buffered until the commit or an
// unplanned scan of their table, and are then sent in bulk. Serialization failures and deadlocks
// (40001, 40P01) are retried after a random delay. Each call costs these round trips:
//
//	View    that preloads all it reads: one, shared by concurrent Views (preload.go)
//	View    otherwise: one per read, and one to commit if there are several (query.go)
//	Update  one for a record.Plan (prefetch.go), one per other read, and one to write and commit
//	Append  one for the whole transaction, if its conditions hold (append.go)
//	Add     three, because new rows use COPY (copy.go), which halves the database's work
//
// If the reply to a COMMIT is lost, the transaction's row in throng_commits decides the outcome
// (commit.go).
//
//	I1  A transaction commits at most once, however often its function is retried.
//	I2  After an error nothing was stored, unless fault.Error.Unknown is set.
package sql
