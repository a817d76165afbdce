package gamedb

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

var (
	errAccess = fault.New(fault.FailedPrecondition, "the role in script_sql_url has access to "+
		"Throng's tables; use a separate database, or a role without privileges on them")
	errOpen = fault.New(fault.InvalidArgument, "a transaction cannot span calls, so this one was "+
		"rolled back: each call is a transaction, and WITH can combine several changes")
	errBare = fault.New(fault.FailedPrecondition, "this statement cannot run in a transaction, "+
		"so the pooler cannot give it the search_path of script_sql_url: use ALTER ROLE SET")
	errRows = fault.New(fault.ResourceExhausted,
		"the result has more than %d rows: add a LIMIT", gamesql.RowsMax)
	errBytes = fault.New(fault.ResourceExhausted,
		"the result has more than %d bytes: select fewer rows or columns", gamesql.BytesMax)
)

// forbidsTransaction reports whether a statement failed because it cannot run inside a transaction.
// Examples are VACUUM and procedures that commit.
func forbidsTransaction(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (e.Code == "25001" || e.Code == "2D000")
}

// isConflict reports a serialization failure, a deadlock, or a race to create the same object.
func isConflict(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (e.Code == "40001" || e.Code == "40P01" ||
		e.Code == "23505" && e.SchemaName == "pg_catalog")
}

// explain converts a statement's failure to an error for the script.
func (d *Database) explain(ctx context.Context, err error, mayHaveCommitted bool) error {
	if e, ok := errors.AsType[*fault.Error](err); ok {
		return e
	}
	cause := "the connection to the game's database was lost"
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "40003" {
		cause = "the game's database does not know the statement's outcome"
	} else if ok && e.SeverityUnlocalized != "FATAL" && e.Severity != "FATAL" {
		return fault.New(fault.InvalidArgument, "%.1000v", e)
	}
	if _, ok := errors.AsType[*pgproto3.ExceededMaxBodyLenErr](err); ok {
		return errBytes
	}
	if ctx.Err() != nil {
		cause = fmt.Sprintf("the statement timed out (script_sql_timeout is %v)", d.options.Timeout)
	}
	if mayHaveCommitted {
		return &fault.Error{Code: fault.Unavailable, Unknown: true,
			Message: cause + "; its changes may have been stored"}
	}
	return &fault.Error{Code: fault.Unavailable, Retry: time.Second,
		Message: cause + "; nothing was stored"}
}
