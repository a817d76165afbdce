package sql

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/record"
)

// preflight checks that the database is usable before anything is created in it. It returns the
// names of the tables, indexes and other relations in the current schema.
func (s *Store) preflight(ctx context.Context) (existing []string, err error) {
	existing, err = queryAll(ctx, s.pool, pgx.RowTo[string], "SELECT c.relname::TEXT "+
		"FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "+
		"WHERE n.nspname = current_schema()")
	if err != nil {
		return nil, err
	}
	var ours []string
	if slices.Contains(existing, "throng_tables") {
		ours, err = queryAll(ctx, s.pool, pgx.RowTo[string], "SELECT name FROM throng_tables")
		if err != nil {
			return nil, err
		}
	}
	if err := s.checkSchema(ctx, len(ours) > 0); err != nil {
		return nil, err
	}
	if err := s.checkEncoding(ctx, len(ours) > 0); err != nil {
		return nil, err
	}
	var taken []string
	for _, t := range s.options.Tables {
		if !slices.Contains(ours, t.Name) {
			names, err := s.takenNames(ctx, t, existing)
			if err != nil {
				return nil, err
			}
			taken = append(taken, names...)
		}
	}
	if len(taken) > 0 {
		return nil, fmt.Errorf("%w: %s: tables or indexes with these names exist and do not "+
			"belong to Throng (is this Nakama's database?); nothing was created; use a separate "+
			"database, or a separate schema with ?search_path=",
			errUnusable, strings.Join(taken, ", "))
	}
	return existing, nil
}

// takenNames returns the table and index names that t needs but another application already uses.
// It is called for tables that are not in our catalog.
//
// An existing table that has the expected columns is assumed to be ours. Another node may have
// created it and not yet added it to the catalog, or been interrupted in between.
func (s *Store) takenNames(
	ctx context.Context, t *record.Table, existing []string,
) (taken []string, err error) {
	if !slices.Contains(existing, t.Name) {
		for i := range t.Indexes {
			if name := indexName(t, i); slices.Contains(existing, name) {
				taken = append(taken, name)
			}
		}
		return taken, nil
	}
	columns := strings.Join(names(slices.Concat(t.Key, t.At(1).Columns)), ", ")
	_, err = s.pool.Exec(ctx, "SELECT "+columns+", doc, _doc FROM "+quote(t.Name)+" LIMIT 0")
	if code := codeOf(err); code == "42703" || code == "42809" { // missing column, or not a table
		return []string{t.Name}, nil
	}
	return nil, err
}

// checkSchema rejects a schema other than the one in the URL. It only logs a warning if that schema
// is in use, because earlier releases did not check.
func (s *Store) checkSchema(ctx context.Context, inUse bool) error {
	err := s.pool.with(ctx, func(c *pgx.Conn) error { return s.pool.settings.CheckSchema(ctx, c) })
	switch {
	case !errors.Is(err, pgserver.ErrPathIgnored) && !errors.Is(err, pgserver.ErrNoSchema):
		return err
	case inUse:
		s.options.Logger.Warn("the tables are not in the schema that database_url names: " +
			"remove search_path from the URL")
		return nil
	}
	return fmt.Errorf("%w: %w", errUnusable, err)
}

// logExposure reports tables that are open to the public. It leaves the privileges of existing
// tables unchanged, because other programs may depend on them.
func (s *Store) logExposure(ctx context.Context) error {
	err := s.checkPrivate(ctx)
	if e, is := errors.AsType[*pgserver.Exposure](err); is {
		s.options.Logger.Error("strangers may be able to read or change players' data", "error", e)
		return nil
	}
	return err
}

func (s *Store) checkPrivate(ctx context.Context) error {
	return s.pool.with(ctx,
		func(c *pgx.Conn) error { return serverOf(c).CheckPrivate(ctx, c, s.tableNames()...) })
}

func (s *Store) tableNames() (all []string) {
	for _, t := range s.baseTables() {
		all = append(all, t.name)
	}
	for _, t := range s.options.Tables {
		all = append(all, t.Name)
	}
	return all
}

// checkEncoding rejects a database whose encoding would misread UTF-8. If the database already has
// our tables, checkEncoding only logs a warning. Our data is still read back unchanged in that
// case, because we never set client_encoding.
func (s *Store) checkEncoding(ctx context.Context, inUse bool) error {
	var server, client string
	err := s.pool.QueryRow(ctx, "SELECT current_setting('server_encoding'), "+
		"current_setting('client_encoding')").Scan(&server, &client)
	safe := []string{"UTF8", "UNICODE", "SQL_ASCII"} // SQL_ASCII stores bytes without conversion
	switch {
	case err != nil || slices.Contains(safe, server) && slices.Contains(safe, client):
		return err
	case inUse:
		s.options.Logger.Warn("the database does not use UTF8, so other programs see garbled "+
			"text and some text may be rejected; "+
			manual.Page("operate/database.md")+" shows how to convert it",
			"server_encoding", server, "client_encoding", client)
		return nil
	case slices.Contains(safe, server):
		return fmt.Errorf("%w: client_encoding is %s; add client_encoding=UTF8 to the URL",
			errUnusable, client)
	}
	return fmt.Errorf("%w: its encoding is %s, and Throng needs UTF8; create a database with "+
		"createdb --encoding UTF8 --locale C --template template0", errUnusable, server)
}

// withRemedy adds advice to a migration error that is caused by a missing privilege.
func withRemedy(err error) error {
	if codeOf(err) == "42501" && classify(err) == permanent {
		return fmt.Errorf("%w; run 'throng migrate up' as a role that may create tables, and "+
			"grant this role SELECT, INSERT, UPDATE and DELETE on all of them", err)
	}
	return err
}
