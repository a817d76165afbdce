package sql

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Status describes a database's owner and schema versions.
type Status struct {
	Cluster grid.ID // the cluster that owns the database, or zero
	// ID is the database's random ID, which a dump and restore preserves. It is zero if no node has
	// used the database.
	ID       grid.ID
	Versions []int // schema version of each table in Options.Tables; 0 if missing
}

// Status reads the database's owner and schema versions without changing anything.
func (s *Store) Status(ctx context.Context) (*Status, error) {
	is := &Status{Versions: make([]int, len(s.options.Tables))}
	if err := s.find(ctx, &is.Cluster, "SELECT cluster FROM throng_owner"); err != nil {
		return nil, fmt.Errorf("read the owner of the database: %w", err)
	}
	if err := s.find(ctx, &is.ID, "SELECT id FROM throng_owner"); err != nil {
		return nil, fmt.Errorf("read the id of the database: %w", err)
	}
	if is.ID == (grid.ID{}) { // the database may only look empty
		if err := s.checkSchema(ctx, false); err != nil {
			return nil, err
		}
	}
	for i, t := range s.options.Tables {
		var described []byte
		err := s.find(ctx, &described, "SELECT described FROM throng_tables WHERE name = $1",
			t.Name)
		if err == nil && described != nil {
			is.Versions[i], err = schema.VersionOf(t, described)
		}
		if err != nil {
			return nil, fmt.Errorf("look for the table %s: %w", t.Name, err)
		}
	}
	return is, nil
}

// find reads a single value. It leaves value unchanged if the row or table does not exist.
func (s *Store) find(ctx context.Context, value any, query string, arguments ...any) error {
	err := s.pool.QueryRow(ctx, query, arguments...).Scan(value)
	if errors.Is(err, pgx.ErrNoRows) || codeOf(err) == "42P01" {
		return nil
	}
	return err
}

// Prepare creates and migrates tables like Raise, but does not take ownership of the database. An
// unused database gets the newest level. One that a cluster owns gets the lowest level at which
// that cluster can serve, or a higher one if the stored table versions imply it.
func (s *Store) Prepare(ctx context.Context, lowest, newest uint64) error {
	return s.retryMigration(ctx, func() error { return s.prepare(ctx, lowest, newest) })
}

func (s *Store) prepare(ctx context.Context, lowest, newest uint64) error {
	if err := s.makeBase(ctx); err != nil {
		return err
	}
	is, err := s.Status(ctx)
	if err != nil {
		return err
	}
	level := newest
	if is.Cluster != (grid.ID{}) {
		level = max(lowest, is.level(s.options.Tables))
	}
	for _, t := range s.options.Tables {
		if _, err := s.migrate(ctx, t, t.VersionAt(level)); err != nil {
			return fmt.Errorf("the table %s: %w", t.Name, err)
		}
	}
	return s.logExposure(ctx)
}

// level returns the highest feature level that any stored table version requires.
func (is *Status) level(tables []*record.Table) uint64 {
	levels := []uint64{1}
	for i, version := range is.Versions {
		if version > 1 {
			levels = append(levels, tables[i].Versions[version-2].Level)
		}
	}
	return slices.Max(levels)
}

// Connections returns the number of connections in use and the pool's current limit.
func (s *Store) Connections() (used, most int) {
	return int(s.pool.conns.Stat().AcquiredConns()), s.pool.size()
}

// Heartbeat records that the cluster is using the database. It fails if the database is
// unavailable, read-only or owned by another cluster. It occasionally starts a background cleanup.
func (s *Store) Heartbeat(ctx context.Context) error {
	us := s.owner.Load()
	if us == nil {
		return nil // SetOwner has not been called yet
	}
	var done pgconn.CommandTag
	err := s.pool.with(ctx, func(c *pgx.Conn) (err error) {
		began := s.options.Clock.Micros()
		done, err = c.Exec(ctx, "INSERT INTO throng_seen SELECT TRUE, now() FROM throng_owner "+
			"WHERE cluster = $1 ON CONFLICT (one) DO UPDATE SET at = excluded.at", *us)
		if err == nil && c.PgConn().TxStatus() == 'I' { // otherwise the commit is yet to come
			s.pool.observe(began)
		}
		return err
	})
	switch {
	case err == nil && done.RowsAffected() == 0:
		// Another cluster has taken over the database.
		return errUnusable
	case err != nil && classify(err) != conflict: // ignore a conflict with another node's heartbeat
		return err
	}
	s.waitUntil.Store(0)
	s.sweepIfDue()
	return nil
}

// LastHeartbeat returns when the cluster last called Heartbeat, or the zero time if it never has.
func (s *Store) LastHeartbeat(ctx context.Context) (at time.Time, err error) {
	err = s.find(ctx, &at, "SELECT at FROM throng_seen")
	return at, err
}

// Unavailable reports whether the database was unavailable for the last transaction.
func (s *Store) Unavailable() bool { return s.away.Load() }

// Ping checks that the database is reachable.
func (s *Store) Ping(ctx context.Context) error {
	conn, err := s.pool.acquire(ctx)
	if err != nil {
		return err
	}
	defer s.pool.release(conn)
	return conn.Ping(ctx)
}
