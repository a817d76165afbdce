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
}

// ErrReadOnly describes a server that accepts no writes.
var ErrReadOnly = errors.New("the server is a standby, or the database is read-only")

// KeepDDLInTransaction is for CockroachDB, which by default commits before a schema change. That
// would also end the transaction's settings.
const KeepDDLInTransaction = "SET LOCAL autocommit_before_ddl = off"

// Identify finds out what a connection leads to.
func Identify(ctx context.Context, c *pgx.Conn) (Server, error) {
	var version string
	var pid int64
	err := c.QueryRow(ctx, "SELECT version(), pg_backend_pid()", pgx.QueryExecModeExec).
		Scan(&version, &pid)
	// A pooler makes up the process ID that it reports at login.
	return Server{strings.Contains(version, "CockroachDB"), uint32(pid) != c.PgConn().PID()}, err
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
