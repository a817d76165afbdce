// Package database implements "throng migrate" and "throng records", which set up the record
// tables in an SQL database.
package database

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	mathrand "math/rand/v2"
	"os"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
)

const migrateHelp = `Inspect or create the record tables in a cluster's database.

Nodes create the tables when they start, so you only need this if their database
role may not create tables, or to test a database URL.

Other users of this machine can see command lines. To keep the password private,
omit --database-url and set ` + URLVariable + "."

const migrateStatusHelp = `List the record tables with their version in the database and the
newest version that this program supports. Nothing is changed.

The exit code is 0 if all tables exist, and 1 otherwise. An older version is not
an error: the table is migrated when the feature level is raised (see 'throng
admin finalise').`

const migrateUpHelp = `Create any missing record tables, and migrate those of older releases, as
the first node does when it starts.

A database belongs to the first cluster that uses it; this command does not
claim it. It is safe to repeat, even while nodes of this release or the last one
are running. With an older release, stop the nodes and back up the database first.`

// Flag is the --database-url flag.
type Flag struct{ URL string }

// URLVariable is the environment variable that holds the database URL.
const URLVariable = "THRONG_DATABASE_URL"

// Add registers --database-url on cmd.
func (f *Flag) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.URL, "database-url", "",
		"`URL` of the database (default $"+URLVariable+")")
}

// Resolve validates the URL, taking it from the environment if the flag is unset.
func (f *Flag) Resolve() error {
	f.URL = cmp.Or(f.URL, os.Getenv(URLVariable))
	if f.URL == "" {
		return nil
	}
	if err := config.CheckDatabase(f.URL); err != nil {
		return exit.Usagef("--database-url: %w", err)
	}
	return nil
}

// NewMigrate returns the migrate command.
func NewMigrate() *cobra.Command {
	group := cli.Group("migrate", "Inspect or create the record tables in a database",
		migrateHelp)
	group.Example = `  throng migrate status --database-url postgres://throng@db.example/throng
  throng migrate up`
	group.AddCommand(
		migrateCommand("status", "List the record tables in a database", migrateStatusHelp, nil),
		migrateCommand("up", "Create the record tables in a database", migrateUpHelp,
			func(ctx context.Context, db *sql.Store) error {
				return db.Prepare(ctx, shard.ServedLevel, shard.Level())
			}))
	return group
}

// migrateCommand returns a command that runs the optional callback and then lists the tables.
func migrateCommand(
	use, short, long string, do func(context.Context, *sql.Store) error,
) *cobra.Command {
	var f Flag
	var output string
	cmd := &cobra.Command{
		Use: use, Short: short, Long: long, Args: cli.NoArgs,
		Example: fmt.Sprintf("  throng migrate %s -o json\n"+
			"  throng migrate %[1]s --database-url postgres://throng@db.example/throng", use),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			if err := f.Resolve(); err != nil {
				return err
			}
			if f.URL == "" {
				return exit.Usagef("name the database with --database-url, or in %s",
					URLVariable)
			}
			ctx, stop := cli.UntilSignal(cmd.Context())
			defer stop()
			return migrate(ctx, cmd, f.URL, output, do)
		},
	}
	f.Add(cmd)
	cli.AddOutput(cmd, &output)
	return cmd
}

func migrate(
	ctx context.Context, cmd *cobra.Command, url, output string,
	do func(context.Context, *sql.Store) error,
) error {
	db, err := sql.Open(ctx, sql.Options{URL: url, Tables: node.DatabaseTables(),
		Clock: clock.Real(), Random: mathrand.Int64N, Logger: warnings(cmd),
		AllowStandby: do == nil})
	if err != nil {
		return err
	}
	defer db.Close()
	if do != nil {
		if err := do(ctx, db); err != nil {
			return fmt.Errorf("create the record tables: %w", err)
		}
	}
	is, err := db.Status(ctx)
	if err != nil {
		return err
	}
	return printTables(cmd.OutOrStdout(), output, is)
}

// warnings returns a logger that writes warnings and errors to the command's stderr.
func warnings(cmd *cobra.Command) *slog.Logger {
	return slog.New(slog.NewTextHandler(cmd.ErrOrStderr(),
		&slog.HandlerOptions{Level: slog.LevelWarn}))
}

// tablesJSON is the output of the migrate commands. The JSON names are stable.
type tablesJSON struct {
	Cluster string      `json:"cluster"` // empty if no cluster owns the database yet
	Tables  []tableJSON `json:"tables"`
}

type tableJSON struct {
	Table   string `json:"table"`
	Version int    `json:"version"` // 0 if the table is missing
	Newest  int    `json:"newest"`
}

// printTables lists the record tables, and returns an error if any are missing.
func printTables(stdout io.Writer, output string, is *sql.Status) (err error) {
	all, missing := tablesJSON{}, 0
	if is.Cluster != (grid.ID{}) {
		all.Cluster = is.Cluster.String()
	}
	for i, t := range node.DatabaseTables() {
		all.Tables = append(all.Tables, tableJSON{t.Name, is.Versions[i], t.Latest()})
		if is.Versions[i] == 0 {
			missing++
		}
	}
	if output == "json" {
		err = cli.PrintJSON(stdout, all)
	} else {
		fmt.Fprintf(stdout, "cluster %s\n\n", cmp.Or(all.Cluster, "none yet"))
		t := cli.NewTable(stdout)
		fmt.Fprintln(t, "table\tversion\tnewest")
		for _, r := range all.Tables {
			version := fmt.Sprint(r.Version)
			if r.Version == 0 {
				version = "missing"
			}
			fmt.Fprintf(t, "%s\t%s\t%d\n", r.Table, version, r.Newest)
		}
		err = t.Flush()
	}
	if err == nil && missing > 0 {
		err = fmt.Errorf("%d of %d record tables are missing: start a node or run 'throng "+
			"migrate up' to create them", missing, len(all.Tables))
	}
	return err
}
