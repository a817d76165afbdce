// Package pgserver adapts to whatever answers at a PostgreSQL URL: PostgreSQL or CockroachDB,
// directly or through a connection pooler. The record store, the scripts' SQL, the import and the
// export share it.
//
// A pooler in transaction mode may use another server connection after each transaction. Code that
// opens its own connections must therefore follow these rules:
//
//	P1  Connect through Settings, and apply Settings.Unsent in every transaction.
//	P2  Parse a statement in the round trip that runs it. pgx.QueryExecModeDescribeExec does not,
//	    and can run another client's statement.
//	P3  Leave no named statement, setting or lock in the session.
package pgserver

import (
	"context"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5"
)

// Server describes the other end of a connection.
type Server struct {
	Cockroach bool
	Pooled    bool
	// LocksNewTables is set if the server has the setting SchemaLocked.
	LocksNewTables bool

	hasTransactionTimeout bool // PostgreSQL has it from version 17
}

// ErrReadOnly describes a server that accepts no writes.
var ErrReadOnly = errors.New("the server is a standby, or the database is read-only")

// KeepDDLInTransaction is for CockroachDB, which by default commits before a schema change. That
// would also end the transaction's settings.
const KeepDDLInTransaction = "SET LOCAL autocommit_before_ddl = off"

// SchemaLocked names a setting of CockroachDB that must be off when a table is created. Otherwise
// the table's schema cannot be changed inside a transaction.
const SchemaLocked = "create_table_with_schema_locked"

// Identify finds out what a connection leads to.
func Identify(ctx context.Context, c *pgx.Conn) (Server, error) {
	const query = `SELECT version(), pg_backend_pid(),
		current_setting('transaction_timeout', true) IS NOT NULL,
		current_setting('` + SchemaLocked + `', true) IS NOT NULL`
	var s Server
	var version string
	var pid int64
	err := c.QueryRow(ctx, query, pgx.QueryExecModeExec).
		Scan(&version, &pid, &s.hasTransactionTimeout, &s.LocksNewTables)
	s.Cockroach = strings.Contains(version, "CockroachDB")
	// A pooler makes up the process ID that it reports at login.
	s.Pooled = uint32(pid) != c.PgConn().PID()
	return s, err
}

// BeginLong returns the SQL that begins a transaction to which none of the server's timeouts
// applies. The mode follows BEGIN. The setup applies the connection's other settings, and runs
// first because it may set timeouts. Both can be empty. Only the setup can take a snapshot.
func (s Server) BeginLong(mode, setup string) string {
	statements := []string{
		"BEGIN " + mode,
		setup,
		"SET LOCAL statement_timeout = 0",
		"SET LOCAL lock_timeout = 0",
		"SET LOCAL idle_in_transaction_session_timeout = 0",
	}
	if s.hasTransactionTimeout {
		statements = append(statements, "SET LOCAL transaction_timeout = 0")
	}
	return strings.Join(statements, "; ")
}

func (s Server) String() string {
	name := "PostgreSQL"
	if s.Cockroach {
		name = "CockroachDB"
	}
	if s.Pooled {
		name += " behind a pooler"
	}
	return name
}
