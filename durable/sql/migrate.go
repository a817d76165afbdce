package sql

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// tables is the statement that creates the catalog, which holds each table's schema.
const tables = `CREATE TABLE IF NOT EXISTS throng_tables (name TEXT PRIMARY KEY, ` +
	`described BYTEA NOT NULL)`

// owner is the statement that creates throng_owner. The table holds the ID of the cluster that owns
// the database. It also holds a random database ID, so that a dropped and recreated database can be
// detected.
const owner = `CREATE TABLE IF NOT EXISTS throng_owner (one BOOLEAN PRIMARY KEY, ` +
	`cluster UUID NOT NULL, id UUID NOT NULL DEFAULT gen_random_uuid())`

// seen is the statement that creates throng_seen, which records when the cluster last used the
// database.
const seen = `CREATE TABLE IF NOT EXISTS throng_seen (one BOOLEAN PRIMARY KEY, ` +
	`at TIMESTAMPTZ NOT NULL)`

var errEmpty = fmt.Errorf("%w: it is empty, and this cluster has its records in another one",
	errUnusable)

// baseTable is a table for the store's own bookkeeping.
type baseTable struct{ name, create string }

func (s *Store) baseTables() []baseTable {
	base := []baseTable{{"throng_commits", commits}, {"throng_marks", marks},
		{"throng_tables", tables}, {"throng_owner", owner}, {"throng_seen", seen}}
	if s.pool.cockroach.Load() {
		base = append(base, baseTable{"throng_owner_copies", ownerCopies})
	}
	return base
}

// makeBase checks the database and creates the bookkeeping tables that are missing.
func (s *Store) makeBase(ctx context.Context) error {
	existing, err := s.preflight(ctx)
	if err != nil {
		return err
	}
	if s.expectedID() != (grid.ID{}) && !slices.Contains(existing, "throng_owner") {
		return errEmpty
	}
	for _, t := range s.baseTables() {
		if slices.Contains(existing, t.name) {
			continue // even CREATE TABLE IF NOT EXISTS requires the CREATE privilege
		}
		if err := s.createTable(ctx, t.name, t.create); err != nil {
			return err
		}
	}
	return nil
}

// createTable runs a CREATE TABLE statement, and closes the table to public roles.
func (s *Store) createTable(ctx context.Context, name, statement string) error {
	return s.pool.with(ctx, func(c *pgx.Conn) error {
		create := func(pgx.Tx) error {
			if _, err := c.Exec(ctx, statement); err != nil {
				return err
			}
			return serverOf(c).MakePrivate(ctx, c, name)
		}
		if serverOf(c).Cockroach || c.PgConn().TxStatus() != 'I' {
			return create(nil)
		}
		return pgx.BeginFunc(ctx, c, create) // a retry would skip a table that exists
	})
}

// Raise migrates all tables to their schema versions for a feature level. If the database is
// unavailable, the migration happens once it is reachable again. Several nodes may call Raise
// concurrently.
func (s *Store) Raise(ctx context.Context, level uint64) error {
	s.level.Store(max(level, s.level.Load()))
	_, err := s.shapes(ctx)
	if err != nil && classify(err) != permanent {
		s.options.Logger.Warn("the database does not answer; requests that need it fail until it "+
			"is available", "error", err)
		return nil
	}
	return err
}

// Remigrate repeats any migration that the database has lost.
func (s *Store) Remigrate(ctx context.Context) error {
	s.stored.Store(nil)
	_, err := s.shapes(ctx)
	return err
}

// shapes returns the table layouts, first migrating to the current feature level if necessary.
func (s *Store) shapes(ctx context.Context) (*shapes, error) {
	if all := s.stored.Load(); all != nil && all.level >= s.level.Load() {
		return all, nil
	}
	select {
	case s.migrating <- struct{}{}:
		defer func() { <-s.migrating }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	level := s.level.Load()
	if all := s.stored.Load(); all != nil && all.level >= level {
		return all, nil
	}
	var all *shapes
	err := s.retryMigration(ctx, func() (err error) {
		all, err = s.define(ctx, level)
		return err
	})
	if err == nil {
		s.stored.Store(all)
	}
	return all, err
}

// tries is the maximum number of attempts at a migration.
const tries = 20

// retryMigration runs f and retries it after transient errors. It also retries if another node
// concurrently created the same table, column or index.
func (s *Store) retryMigration(ctx context.Context, f func() error) (err error) {
	for range tries {
		if err = f(); err == nil {
			return nil
		}
		kind := classify(err)
		raced := slices.Contains([]string{"23505", "42P07", "42701", "42710", "XX000"}, codeOf(err))
		noConnection := kind == unreachable || kind == misdirected || kind == full
		if noConnection || kind == permanent && !raced {
			break
		}
		s.rest(ctx, pauseMax)
	}
	return withRemedy(err)
}

// define creates missing tables and migrates all tables to a feature level. It is idempotent.
func (s *Store) define(ctx context.Context, level uint64) (*shapes, error) {
	catalog := "throng_tables"
	if !s.options.Reads {
		if err := s.makeBase(ctx); err != nil {
			return nil, err
		}
		if err := s.own(ctx); err != nil {
			return nil, err
		}
	}
	if !s.options.Reads && !s.pool.cockroach.Load() {
		err := s.pool.QueryRow(ctx, "SELECT relnamespace::REGNAMESPACE || '.throng_tables' "+
			"FROM pg_class WHERE oid = 'throng_tables'::REGCLASS").Scan(&catalog)
		if err != nil {
			return nil, err
		}
	}
	all := &shapes{level, map[*record.Table]*shape{}, openings(catalog)}
	for _, t := range s.options.Tables {
		version, err := s.migrate(ctx, t, t.VersionAt(level))
		if err != nil {
			return nil, fmt.Errorf("the table %s: %w", t.Name, err)
		}
		if version > 0 { // version 0 means that the table is missing and the store is read-only
			all.of[t] = newShape(t, version)
		}
	}
	return all, s.logExposure(ctx)
}

// own records this cluster as the owner of the database. It fails if another cluster is the owner,
// or if the database's ID differs from the one passed to Expect.
func (s *Store) own(ctx context.Context) error {
	us := s.owner.Load()
	if us == nil {
		return errors.New("the cluster ID is not known yet")
	}
	var has, id grid.ID
	read := func() error {
		return s.pool.QueryRow(ctx, "SELECT cluster, id FROM throng_owner").Scan(&has, &id)
	}
	err := read()
	takes, empty := s.takes.Load(), errors.Is(err, pgx.ErrNoRows)
	if empty && s.expectedID() != (grid.ID{}) {
		return errEmpty
	}
	if empty || err == nil && takes {
		conflict := "NOTHING"
		if takes {
			conflict = "UPDATE SET cluster = excluded.cluster"
		}
		_, err = s.pool.Exec(ctx, "INSERT INTO throng_owner (one, cluster) VALUES (TRUE, $1) "+
			"ON CONFLICT (one) DO "+conflict, *us)
		if err == nil {
			err = read()
		}
	}
	switch {
	case err != nil:
		return err
	case has != *us:
		return fmt.Errorf("%w: it has the records of the cluster %v, but this is cluster %v; "+
			"each cluster needs its own database or schema; if all nodes of that cluster are "+
			"lost, run throng serve --restore with an empty data directory", errUnusable, has, *us)
	case s.expectedID() != grid.ID{} && s.expectedID() != id:
		return fmt.Errorf("%w: its ID is %v, but this cluster has its records in %v", errUnusable,
			id, s.expectedID())
	}
	if err := s.copyOwner(ctx); err != nil {
		return err
	}
	s.id.Store(&id)
	s.takes.Store(false) // take over only once
	return nil
}

// migrate upgrades a table to at least the given version, and returns the stored version.
func (s *Store) migrate(ctx context.Context, t *record.Table, to int) (version int, err error) {
	var described []byte
	err = s.pool.QueryRow(ctx, "SELECT described FROM throng_tables WHERE name = $1", t.Name).
		Scan(&described)
	if err == nil {
		if version, err = schema.VersionOf(t, described); err != nil {
			err = fmt.Errorf("%w: %w", errUnusable, err)
		}
	} else if errors.Is(err, pgx.ErrNoRows) {
		err = nil
	}
	if s.options.Reads && codeOf(err) == "42P01" {
		err = fmt.Errorf("%w: it has no record tables", errUnusable)
	}
	if err != nil || version >= to || s.options.Reads {
		return version, err
	}
	s.options.Logger.Info("migrating a record table to a new schema version", "table", t.Name,
		"version", to)
	for i, statement := range create(t, version, to) {
		if version == 0 && i == 0 {
			err = s.createTable(ctx, t.Name, statement)
		} else {
			err = s.pool.alterTable(ctx, statement)
		}
		if err != nil {
			return 0, err
		}
	}
	// Update the stored schema only if it is still the one that we read, so that a slower node
	// cannot overwrite a newer schema.
	_, err = s.pool.Exec(ctx, "INSERT INTO throng_tables VALUES ($1, $2) ON CONFLICT (name) "+
		"DO UPDATE SET described = excluded.described WHERE throng_tables.described = $3",
		t.Name, schema.Encode(t.At(to)), described)
	if err != nil {
		return 0, err
	}
	return s.migrate(ctx, t, to)
}
