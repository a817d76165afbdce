// Package importer implements "throng import", which moves a game from Nakama, and "throng export".
package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/importer/configcmd"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/grid/manual"
)

// addressVariable is the environment variable that can replace --from.
const addressVariable = "NAKAMA_DATABASE_ADDRESS"

// patience is the default for --retry-for. It covers a node's restart or a failover.
const patience = 2 * time.Minute

// Command returns the "import" command group.
func Command() *cobra.Command {
	cmd := cli.Group("import", "Move a game from Nakama",
		"Move a game's data and configuration from Nakama.\n\n"+
			"This guide goes from the first dry run to the switch:\n"+
			manual.Page("operate/migrate.md"))
	cmd.Example = "  throng import nakama --from postgres@localhost:5432/nakama --dry-run"
	cmd.AddCommand(newNakama(), newResets(), newFinish(), configcmd.New())
	return cmd
}

const nakamaHelp = `Copy a game from Nakama's database into a running node or cluster.

Nakama's database is only read, and Nakama may keep running. Every row is
checked before anything is written. The import ends by reading everything back
from Throng and comparing counts and checksums. Players must not use Throng
while it runs.

Run the same command again to resume an interrupted import, or to bring over
what has changed or been deleted in Nakama since the last run. Data that was
created or changed on Throng is replaced only with --overwrite.

To keep the password off the command line, put it in PGPASSWORD, or put the
whole address in ` + addressVariable + "."

// nakamaCommand holds the flags of "throng import nakama".
type nakamaCommand struct {
	adminclient.Command
	options importer.Options
	dryRun  bool
}

func newNakama() *cobra.Command {
	cmd := &cobra.Command{
		Use: "nakama --from URL", Short: "Copy a game's data from Nakama's database",
		Long: nakamaHelp,
		// Unlike cli.NoArgs, this does not print the argument, which may contain a password.
		Args: cli.Args(0, "pass the database's address with --from"),
		Example: `  throng import nakama --from postgres@localhost:5432/nakama --dry-run
  throng import nakama --from postgres://postgres@localhost:5432/nakama`,
	}
	var c nakamaCommand
	f, o := cmd.Flags(), &c.options
	f.StringVar(&o.From, "from", "", "`URL` of Nakama's database, or Nakama's database.address")
	f.BoolVar(&c.dryRun, "dry-run", false, "only count and check the rows; needs no running node")
	f.BoolVar(&o.VerifyOnly, "verify-only", false, "compare Throng with Nakama, and write nothing")
	f.BoolVar(&o.Overwrite, "overwrite", false, "replace conflicting data on Throng")
	addSharedFlags(f, o)
	cmd.MarkFlagsMutuallyExclusive("dry-run", "verify-only")
	c.Join(cmd, c.run)
	return cmd
}

// addSharedFlags adds the flags that an import and an export have in common.
func addSharedFlags(f *pflag.FlagSet, o *importer.Options) {
	f.BoolVar(&o.SkipMisfits, "skip-misfits", false, "leave out the rows that do not fit")
	f.StringSliceVar(&o.IgnoreMigrations, "ignore-migration", nil,
		"accept the unknown migration with this `name`; can be repeated")
	f.StringSliceVar(&o.IgnoreColumns, "ignore-column", nil,
		"confirm that the unknown `table.column` does not affect logins; can be repeated")
	f.IntVar(&o.Examples, "examples", 20, "`number` of rows to list for each problem")
	f.StringVar(&o.TempDir, "temp-dir", "", "`directory` for the temporary copy of the data")
	f.DurationVar(&o.Patience, "retry-for", patience, "how long to wait for an unavailable node")
}

func (c *nakamaCommand) run(cmd *cobra.Command, _ []string) error {
	o := c.options
	if o.From = cmp.Or(o.From, os.Getenv(addressVariable)); o.From == "" {
		return exit.Usagef("--from is required: the address of Nakama's database")
	}
	if o.Progress = cmd.ErrOrStderr(); !c.dryRun {
		o.Server = c.Import
	}
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	report, err := importer.Run(ctx, o)
	switch {
	case errors.Is(err, importer.ErrAddress):
		return exit.AsUsage(err)
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("%w; run the same command again to resume", context.Cause(ctx))
	case report == nil:
		return err
	}
	return errors.Join(err, c.Print(cmd, report, func(w io.Writer) error {
		return printReport(w, report, c.dryRun)
	}))
}

func newFinish() *cobra.Command {
	cmd := &cobra.Command{
		Use: "finish", Short: "End the move, and refuse further imports", Args: cli.NoArgs,
		Long: `End the move, and refuse further imports.

This deletes the list of imported rows, which contains usernames and login ids.
The imported data stays. Without the list, an import cannot tell what has
changed or been deleted in Nakama, so run this only after the switch.

From then on, passwords get Argon2id hashes at their next use. Nakama cannot
check those, so finish only once you are sure that you will not go back.`,
		Example: "  throng import finish",
	}
	var c adminclient.Command
	yes := cmd.Flags().Bool("yes", false, "do not ask for confirmation")
	c.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		if !*yes {
			const consequence = "Later changes in Nakama cannot be imported, and passwords will " +
				"stop working on Nakama."
			if err := cli.Confirm(cmd, consequence); err != nil {
				return err
			}
		}
		err := importer.Finish(cmd.Context(),
			importer.Options{Server: c.Import, Patience: patience, Progress: cmd.ErrOrStderr()})
		if err != nil {
			return err
		}
		return c.Print(cmd, map[string]bool{"finished": true}, func(w io.Writer) error {
			_, err := fmt.Fprintln(w, "The move is finished. Further imports will be refused.")
			return err
		})
	})
	return cmd
}
