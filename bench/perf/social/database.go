package social

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/runner"
)

const dropTimeout = 30 * time.Second

// useDatabase makes the run's server use the database, and empties the database when the run ends.
// It rejects a database that already has tables, because they belong to someone else and would
// affect the results.
func useDatabase(ctx context.Context, r *runner.Runner, url string) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return fmt.Errorf("--database: %w", err) // the error omits the password
	}
	defer conn.Close(ctx)
	var version string
	var tables int
	err = conn.QueryRow(ctx, "SELECT version(), (SELECT count(*) FROM information_schema.tables "+
		"WHERE table_schema = current_schema())").Scan(&version, &tables)
	if err != nil {
		return fmt.Errorf("--database: %w", err)
	}
	if tables > 0 {
		return fmt.Errorf("--database is not empty: it has %d tables; nothing was changed; "+
			"use a new one from CREATE DATABASE", tables)
	}
	r.Env.Versions["database"], _, _ = strings.Cut(version, " (")
	r.Config.Args = append(r.Config.Args, "--database-url", url)
	r.Cleanup(func() error {
		if r.Server == nil { // the server never started, so any tables may not be ours
			return nil
		}
		if err := dropTables(url); err != nil {
			return fmt.Errorf("--database: drop the benchmark's tables: %w", err)
		}
		return nil
	})
	return nil
}

func dropTables(url string) error {
	ctx, cancel := context.WithTimeout(context.Background(), dropTimeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	rows, err := conn.Query(ctx, "SELECT name FROM throng_tables")
	if err != nil {
		return err
	}
	tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return err
	}
	// throng_owner_copies exists only in CockroachDB.
	for _, name := range append(tables, "throng_commits", "throng_owner", "throng_owner_copies",
		"throng_seen", "throng_marks", "throng_tables") {
		_, err := conn.Exec(ctx, "DROP TABLE IF EXISTS "+pgx.Identifier{name}.Sanitize())
		if err != nil {
			return err
		}
	}
	return nil
}
