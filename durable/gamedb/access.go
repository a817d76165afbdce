package gamedb

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// hasAccess asks whether the session's role, or any role that it can switch to, could read, change
// or drop one of Throng's tables in this database, or could grant itself such a role. Throng's
// schemas are recognized by the table throng_owner.
const hasAccess = `SELECT EXISTS (SELECT FROM pg_class marker
	JOIN pg_namespace n ON n.oid = marker.relnamespace
	JOIN pg_class t ON t.relnamespace = n.oid AND t.relkind = 'r'
	JOIN pg_roles r ON pg_has_role(session_user, r.oid, 'MEMBER')
	WHERE marker.relname = 'throng_owner'
	AND (t.relname = ANY ($1::text[]) OR starts_with(t.relname, 'throng_'))
	AND (r.rolcreaterole OR r.oid IN (t.relowner, n.nspowner)
		OR r.rolname IN ('pg_read_server_files', 'pg_write_server_files',
			'pg_execute_server_program')
		OR has_table_privilege(r.oid, t.oid, 'DELETE, TRUNCATE, TRIGGER')
		OR has_any_column_privilege(r.oid, t.oid, 'SELECT, INSERT, UPDATE, REFERENCES')))`

// findStale returns the OIDs of the tables that Nakama has left behind, as the text of an array.
const findStale = `SELECT array_agg(oid)::text FROM pg_class WHERE relkind = 'r'
	AND relnamespace = to_regnamespace('public') AND relname = ANY ($1::text[])`

// staleKey is the key of findStale's result in a connection's custom data.
const staleKey = "stale tables"

// inspect rejects a new connection that has access to Throng's tables. It also records which of
// Nakama's old tables exist in the database.
func (d *Database) inspect(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	var access bool
	if err := conn.QueryRow(ctx, hasAccess, d.options.Protected).Scan(&access); err != nil {
		return err
	}
	if access {
		return errAccess
	}
	var stale *string
	err := conn.QueryRow(ctx, findStale, gamesql.NakamaTables()).Scan(&stale)
	if stale != nil {
		conn.PgConn().CustomData()[staleKey] = *stale
	}
	return err
}

// isCopy tells whether the database has the table by which 'throng export nakama' marks its copy.
const isCopy = `(to_regclass('public.throng_export') IS NOT NULL)`

// IsCopy implements gamesql.Copy. It returns true if the database is unavailable, so that the
// statement reports that failure.
func (d *Database) IsCopy(ctx context.Context) bool {
	p := d.pool.Load()
	if p == nil || p.isCopy.Load() {
		return p != nil
	}
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	var is bool
	if err := p.QueryRow(ctx, "SELECT "+isCopy).Scan(&is); err != nil {
		return true
	}
	if is {
		p.Reset() // connections from before the first export do not know Nakama's tables
		p.isCopy.Store(true)
	}
	return is
}
