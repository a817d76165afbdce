package gamedb

import (
	"context"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// A guard keeps one call's SQL away from Nakama's old tables. It looks at the transaction's locks,
// so it also notices views, functions and triggers. A commit releases the locks, so the guard opens
// a transaction if there is none, and splits the SQL before each COMMIT. Behind a pooler, that
// also lets it apply the URL's settings to every transaction.
type guard struct {
	database *Database
	pg       *pgconn.PgConn
	language gamesql.Language
	many     bool // the call accepts several statements
	owns     bool // the guard's user must end the transaction, which the SQL did not open
	last     step // what has run since the last check
}

// A step is a class of statements.
type step int

const (
	setting  step = iota // needs no check, whose query would also fix the isolation level
	using                // reads or writes rows
	altering             // may lock an old table, for example to drop a foreign key to it
	beginning
	committing
)

var copiesRows = regexp.MustCompile(`(?is)\bcreate(\s+\w+)?\s+(table|materialized)\b.*\bas\b`)

// dropsSetup matches the statements after which a transaction is without the URL's search_path.
var dropsSetup = regexp.MustCompile(
	`(?i)\b(and\s+chain|reset\s+(all|search_path)|search_path\s*(to|=)\s*default)\b`)

func stepOf(verb, statement string) step {
	switch verb {
	case "set", "reset", "show", "lock", "savepoint", "release", "rollback", "abort":
		return setting
	case "begin", "start":
		return beginning
	case "commit", "end":
		return committing
	case "create", "alter", "drop", "grant", "revoke", "do":
		if schemaChange.MatchString(statement) && !copiesRows.MatchString(statement) {
			return altering
		}
	case "analyze":
		return altering
	}
	return using
}

func (g *guard) needed() bool { return sessionOf(g.pg).stale != "" || sessionOf(g.pg).setup != "" }

// setUp applies the URL's settings to a transaction that the module has just begun.
func (g *guard) setUp(ctx context.Context) error {
	if setup := sessionOf(g.pg).setup; setup != "" {
		return g.pg.Exec(ctx, setup).Close()
	}
	return nil
}

// run passes the SQL to execute, in parts whose statements are of one class. Call check afterwards.
func (g *guard) run(ctx context.Context, text string, execute func(string) error) error {
	if !g.needed() {
		return execute(text)
	}
	for kind, part := range gamesql.Split(text, stepOf) {
		if !g.many {
			part = text
		}
		err := g.check(ctx, kind == committing)
		switch {
		case err != nil:
			g.owns = g.owns || kind == committing // a failed commit ends the transaction
		case kind == beginning:
			g.owns = false
		case g.pg.TxStatus() == 'I':
			g.owns, err = true, g.pg.Exec(ctx, "BEGIN"+sessionOf(g.pg).setup).Close()
		}
		if err == nil {
			g.last, err = kind, execute(part)
		}
		unset := kind == beginning || kind != using && dropsSetup.MatchString(part)
		if err == nil && unset && !g.pg.IsBusy() {
			err = g.setUp(ctx)
		}
		if err != nil || !g.many {
			return err
		}
	}
	return nil
}

const (
	// staleLocks lists the transaction's locks on the old tables, whose OIDs replace %s.
	staleLocks = `WITH held AS (SELECT relation, mode FROM pg_locks WHERE pid = pg_backend_pid()),
		stale AS (SELECT *, concat(' ', relation, mode) AS id,
			mode IN ('RowExclusiveLock', 'AccessExclusiveLock') AS writes
			FROM held WHERE relation = ANY ('%s'::oid[])) `
	// allowLocks makes findLock ignore these locks until the transaction ends.
	allowLocks = staleLocks + `SELECT set_config('throng.locks', string_agg(id, ''), true)
		FROM stale`
	// findLock returns a table that was used, and how, with writes first. RowShareLock
	// comes from SELECT FOR UPDATE, but also from the check of a foreign key, which is allowed.
	findLock = staleLocks + `SELECT relname, CASE WHEN writes THEN 'write' END
		FROM stale JOIN pg_class c ON c.oid = relation
		WHERE strpos(coalesce(current_setting('throng.locks', true), ''), id) = 0
		AND (writes OR (mode = 'AccessShareLock' OR mode = 'RowShareLock'
			AND NOT EXISTS (SELECT FROM pg_constraint JOIN held ON held.relation = conrelid
				WHERE confrelid = c.oid AND held.mode = 'RowExclusiveLock')))
		ORDER BY 2, 1 LIMIT 1`
)

// check fails if the open transaction has used an old table. Before a commit, it first runs the
// deferred triggers.
func (g *guard) check(ctx context.Context, beforeCommit bool) error {
	stale, query := sessionOf(g.pg).stale, findLock
	if stale == "" || g.pg.TxStatus() != 'T' {
		return nil
	}
	if g.last == altering {
		if err := g.pg.Exec(ctx, fmt.Sprintf(allowLocks, stale)).Close(); err != nil {
			return err
		}
	}
	if beforeCommit {
		query = "SET CONSTRAINTS ALL IMMEDIATE; " + query
	} else if g.last != using {
		return nil
	}
	results, err := g.pg.Exec(ctx, fmt.Sprintf(query, stale)).ReadAll()
	if err != nil || len(results[len(results)-1].Rows) == 0 {
		return err
	}
	row := results[len(results)-1].Rows[0]
	if len(row[1]) == 0 { // an exported copy may be read
		if is, err := g.database.isCopy(ctx, g.pg); is || err != nil {
			return err
		}
	}
	return gamesql.Use{Table: string(row[0]), Verb: string(row[1])}.Explain(g.language)
}
