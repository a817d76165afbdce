package gamedb

import (
	"context"
	"errors"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

// hasAccess asks whether the session's role, or any role that it can switch to, could read, change
// or drop one of Throng's tables in this database, or could grant itself such a role. Throng's
// schemas are recognized by the table throng_owner.
const hasAccess = `SELECT EXISTS (SELECT 1 FROM pg_class marker
	JOIN pg_namespace n ON n.oid = marker.relnamespace
	JOIN pg_class t ON t.relnamespace = n.oid AND t.relkind = 'r'
	JOIN pg_roles r ON pg_has_role(session_user, r.oid, 'MEMBER')
	WHERE marker.relname = 'throng_owner'
	AND (t.relname::text = ANY ($1::text[]) OR t.relname::text ~ '^throng_')
	AND (r.rolcreaterole OR r.oid IN (t.relowner, n.nspowner)
		OR r.rolname IN ('pg_read_server_files', 'pg_write_server_files',
			'pg_execute_server_program')
		OR has_table_privilege(r.oid, t.oid, 'DELETE, TRUNCATE, TRIGGER')
		OR has_any_column_privilege(r.oid, t.oid, 'SELECT, INSERT, UPDATE, REFERENCES')))`

// findStale returns the OIDs of the tables that Nakama has left behind, as the text of an array.
const findStale = `SELECT coalesce(array_agg(oid)::text, '') FROM pg_class WHERE relkind = 'r'
	AND relnamespace = to_regnamespace('public') AND relname = ANY ($1::text[])`

// session is what inspect has found out about a connection.
type session struct {
	pgserver.Server
	setup     string // follows each BEGIN; see pgserver.Settings.SetLocal
	needsPath bool   // setup sets search_path
	stale     string // the result of findStale
	described int    // counts a Go module's statements
}

const sessionKey = "throng"

func sessionOf(pg *pgconn.PgConn) *session { return pg.CustomData()[sessionKey].(*session) }

// inspect rejects a new connection that has access to Throng's tables, or is in the wrong schema.
func (d *Database) inspect(ctx context.Context, conn *pgx.Conn, settings *pgserver.Settings) error {
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	server, err := pgserver.Identify(ctx, conn)
	if err != nil {
		return err
	}
	s := &session{Server: server, setup: settings.SetLocal()}
	conn.PgConn().CustomData()[sessionKey] = s
	if _, s.needsPath = settings.Unsent()["search_path"]; !s.needsPath {
		err := settings.CheckSchema(ctx, conn)
		if err != nil && !errors.Is(err, pgserver.ErrNoSchema) { // a script may create it
			return err
		}
	}
	var access bool
	switch err := conn.QueryRow(ctx, hasAccess, d.options.Protected).Scan(&access); {
	case access:
		return errAccess
	case err != nil || s.Cockroach: // the guard needs pg_locks, which is empty there
		return err
	}
	return conn.QueryRow(ctx, findStale, gamesql.NakamaTables()).Scan(&s.stale)
}

// isCopy reports whether 'throng export nakama' keeps a copy of this game in the database. Its
// marker table alone does not show that, because it stays there when the game moves to Nakama.
func (d *Database) isCopy(ctx context.Context, pg *pgconn.PgConn) (bool, error) {
	if sessionOf(pg).Cockroach { // an export needs PostgreSQL
		return false, nil
	}
	query := func(sql string) *pgconn.Result {
		return pg.ExecParams(ctx, sql, nil, nil, nil, nil).Read()
	}
	r := query(`SELECT has_table_privilege(marker, 'SELECT')
		FROM to_regclass('public.throng_export') marker WHERE marker IS NOT NULL`)
	// Earlier releases did not grant access to the marker.
	if len(r.Rows) == 0 || string(r.Rows[0][0]) != "t" || d.options.IsLive == nil {
		return len(r.Rows) > 0, r.Err
	}
	r = query(`SELECT cluster, (extract(epoch FROM snapshot_time) * 1e6)::int8
		FROM public.throng_export`)
	if len(r.Rows) == 0 {
		return false, r.Err
	}
	snapshot, _ := strconv.ParseInt(string(r.Rows[0][1]), 10, 64) // an int8 always parses
	return d.options.IsLive(ctx, string(r.Rows[0][0]), snapshot)
}

// IsCopy implements gamesql.Copy. It returns true if the database is unavailable, so that the
// statement reports that failure. It remembers a copy, because a guard checks each read again.
func (d *Database) IsCopy(ctx context.Context) bool {
	p := d.pool.Load()
	if p == nil || p.isCopy.Load() {
		return p != nil
	}
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	c, err := p.acquire(ctx)
	if err != nil {
		return true
	}
	is, err := d.isCopy(ctx, c.Conn().PgConn())
	if c.Release(); err != nil {
		return true
	}
	if is {
		p.Reset() // connections from before the first export do not know Nakama's tables
		p.isCopy.Store(true)
	}
	return is
}
