package gamedb

import (
	"context"
	"fmt"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

const (
	// resetSession does the work of DISCARD ALL, but can share a message with COMMIT. That saves a
	// round trip, and makes a pooler send both to the same server connection.
	resetSession = `SET SESSION AUTHORIZATION DEFAULT; ` + resetCockroach +
		`; UNLISTEN *; SELECT pg_advisory_unlock_all()`
	resetCockroach = `CLOSE ALL; RESET ROLE; RESET ALL; DEALLOCATE ALL; DISCARD TEMP;
		DISCARD SEQUENCES`
	// lockSchema makes schema changes take turns. Without it, even CREATE TABLE IF NOT EXISTS fails
	// when several nodes run it at once. The number spells "throng" in ASCII.
	lockSchema = `SELECT pg_advisory_xact_lock(x'7468726f6e67'::bigint)`
)

// schemaChange matches SQL that may change the schema. A false match only takes an unneeded lock.
var schemaChange = regexp.MustCompile(`(?i)\b(create|alter|drop|grant|revoke)\s`)

// attempt is one execution of a statement.
type attempt struct {
	gamesql.Statement
	database *Database
	conn     *pgx.Conn
	bare     bool // run without a transaction block

	result           gamesql.Result
	began            bool // the connection has answered
	hasBegin         bool // the script's SQL contains BEGIN
	mayHaveCommitted bool
}

// run executes the statement. It either resets the session or closes the connection.
func (a *attempt) run(ctx context.Context) error {
	if err := budget.BeginWrite(ctx); err != nil { // even a SELECT may write
		return err
	}
	pg := a.conn.PgConn()
	err, end := a.execute(ctx), "ROLLBACK; "
	if pg.TxStatus() == 'I' { // no transaction is open
		end = ""
	} else if err == nil {
		end = "COMMIT; "
	}
	if err == nil || a.mayHaveCommitted {
		budget.MarkChanged(ctx)
	}
	reset := resetSession
	if sessionOf(pg).Cockroach {
		reset = resetCockroach
	}
	done, endErr := pg.Exec(ctx, end+reset).ReadAll()
	if endErr != nil {
		_ = pg.Close(ctx)
	}
	if err == nil && end != "" && len(done) == 0 {
		a.mayHaveCommitted = a.mayHaveCommitted || !isConflict(endErr)
		return endErr
	}
	return err
}

// execute begins a transaction and runs the statement in it.
func (a *attempt) execute(ctx context.Context) (err error) {
	pg, changesSchema := a.conn.PgConn(), len(a.Parameters) == 0 && schemaChange.MatchString(a.Text)
	s, beforeChange := sessionOf(pg), lockSchema
	if s.Cockroach { // it has no advisory locks, and makes concurrent changes retry instead
		beforeChange = pgserver.KeepDDLInTransaction
	}
	if s.LocksNewTables {
		beforeChange += "; SET LOCAL " + pgserver.SchemaLocked + " = off"
	}
	if a.bare && s.needsPath {
		a.began = true
		return errBare
	} else if !a.bare {
		// The server's own timeouts release the locks if this node disappears.
		err = pg.Exec(ctx, "BEGIN"+s.setup+fmt.Sprintf("; SET LOCAL statement_timeout = %d; "+
			"SET LOCAL idle_in_transaction_session_timeout = %[1]d",
			(max(0, clock.Left(ctx))+time.Second).Milliseconds())).Close()
	}
	if a.began, a.mayHaveCommitted = err == nil, a.bare; a.began && changesSchema && !a.bare {
		err = pg.Exec(ctx, beforeChange).Close()
	}
	g := guard{database: a.database, pg: pg, language: a.Language,
		many: !a.WantsRows && len(a.Parameters) == 0}
	execute := func(part string) error {
		if !g.many {
			return a.executeOne(ctx)
		}
		return a.executeMany(ctx, part)
	}
	if a.bare {
		err = execute(a.Text)
	} else if err == nil {
		err = g.run(ctx, a.Text, execute)
	}
	switch {
	case err != nil:
		return err
	case a.hasBegin && !g.owns && pg.TxStatus() != 'I':
		return errOpen
	}
	return g.check(ctx, true)
}

// commitWord matches SQL that may commit its own transaction.
var commitWord = regexp.MustCompile(`(?i)\bcommit\b|;\s*(end|rollback|abort)\b`)

// executeMany runs any number of statements without parameters, and discards their rows.
func (a *attempt) executeMany(ctx context.Context, text string) error {
	results := a.conn.PgConn().Exec(ctx, text)
	for results.NextResult() {
		tag, _ := results.ResultReader().Close() // results.Close returns the error too
		a.completed(tag)
	}
	err := results.Close()
	if a.conn.IsClosed() && commitWord.MatchString(a.Text) { // the reply to COMMIT may be lost
		a.mayHaveCommitted = true
	}
	return err
}

// executeOne runs one statement with bound parameters.
func (a *attempt) executeOne(ctx context.Context) error {
	pg := a.conn.PgConn()
	described, err := pg.Prepare(ctx, "", a.Text, nil)
	if err != nil {
		return err
	}
	values, err := encodeParameters(described.ParamOIDs, a.Parameters)
	if err != nil {
		return err
	}
	ctx, abort := context.WithCancel(ctx)
	defer abort()
	rows := pg.ExecParams(ctx, a.Text, values, described.ParamOIDs, nil, formats(described.Fields))
	if a.WantsRows {
		if err := readRows(rows, a.conn.TypeMap(), &a.result); err != nil {
			abort() // otherwise Close would read all remaining rows
			_, _ = rows.Close()
			return err
		}
	}
	tag, err := rows.Close()
	a.completed(tag)
	return err
}

// completed records that the database has finished one of the script's statements.
func (a *attempt) completed(tag pgconn.CommandTag) {
	a.result.Affected = tag.RowsAffected()
	switch tag.String() {
	case "BEGIN", "START TRANSACTION":
		a.hasBegin = true
	case "COMMIT":
		a.mayHaveCommitted = true
	}
}
