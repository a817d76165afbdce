package gamedb

import (
	"context"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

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

// isCopy reports whether 'throng export nakama' keeps a copy of this game in the database. Its
// marker table alone does not show that, because it stays there when the game moves to Nakama.
func (d *Database) isCopy(ctx context.Context, pg *pgconn.PgConn) (bool, error) {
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
	var is bool
	if p.AcquireFunc(ctx, func(c *pgxpool.Conn) (err error) {
		is, err = d.isCopy(ctx, c.Conn().PgConn())
		return err
	}) != nil {
		return true
	}
	if is {
		p.Reset() // connections from before the first export do not know Nakama's tables
		p.isCopy.Store(true)
	}
	return is
}
