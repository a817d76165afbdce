package importer

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/grid/manual"
)

// targetVariable is the environment variable that can replace --to. It differs from
// addressVariable, so that a shell that was set up for an import cannot choose the target.
const targetVariable = "NAKAMA_EXPORT_ADDRESS"

const exportHelp = `Copy the running game into a PostgreSQL database with Nakama's schema.

The copy shows one moment, and is written in one transaction. Nakama can start
on it, and SQL reports can read it. Players are not interrupted. A later run
writes only what has changed.

The database must be empty, or one that this server has exported to or imported
from. If anything else has changed its data since, such as a running Nakama, the
export stops unless you pass --overwrite. Other tables are never changed.

To keep the password off the command line, put it in PGPASSWORD, or put the
whole address in ` + targetVariable + "."

// exportCommand holds the flags of "throng export nakama".
type exportCommand struct {
	adminclient.Command
	options importer.ExportOptions
	every   time.Duration
}

// ExportCommand returns the "export" command group.
func ExportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "nakama --to URL", Short: "Copy the game into a database with Nakama's schema",
		Long: exportHelp, Args: cli.Args(0, "pass the database's address with --to"),
		Example: `  throng export nakama --to postgres@localhost:5432/copy --dry-run
  throng export nakama --to postgres@localhost:5432/copy --every 10m`,
	}
	var c exportCommand
	f, o := cmd.Flags(), &c.options
	f.StringVar(&o.To, "to", "", "`URL` of the database to write")
	f.BoolVar(&o.DryRun, "dry-run", false, "only check the rows and count the changes")
	f.BoolVar(&o.Overwrite, "overwrite", false,
		"discard other changes to the database; with --every, only in the first run")
	f.DurationVar(&c.every, "every", 0,
		"start a run at this `interval` until interrupted; implies --skip-misfits")
	addSharedFlags(f, &o.Options)
	cmd.MarkFlagsMutuallyExclusive("dry-run", "every")
	c.Join(cmd, c.run)

	group := cli.Group("export", "Copy a game to Nakama's database",
		"Copy a game to Nakama's database, to go back or to run SQL reports.\n\n"+
			"See "+manual.Page("operate/export.md"))
	group.Example = "  throng export nakama --to postgres@localhost:5432/copy"
	group.AddCommand(cmd)
	return group
}

func (c *exportCommand) run(cmd *cobra.Command, _ []string) error {
	o := c.options
	if o.To = cmp.Or(o.To, os.Getenv(targetVariable)); o.To == "" {
		return exit.Usagef("--to is required: the address of the database to write")
	}
	if cmd.Flags().Changed("every") && c.every < time.Second {
		return exit.Usagef("--every must be at least 1s")
	}
	o.Progress, o.Server, o.Snapshot = cmd.ErrOrStderr(), c.Import, c.Export
	// Otherwise one player's data could keep the copy from being updated.
	o.SkipMisfits = o.SkipMisfits || c.every > 0
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	start := time.Now()
	if err := c.once(ctx, cmd, o); err != nil || c.every == 0 {
		return err
	}
	for o.Overwrite = false; ; {
		select {
		case <-time.After(c.every - time.Since(start)):
		case <-ctx.Done():
			return nil
		}
		start = time.Now()
		err := c.once(ctx, cmd, o)
		if _, refused := errors.AsType[importer.RefusedError](err); refused {
			return err
		} else if ctx.Err() != nil {
			return nil
		} else if err != nil {
			fmt.Fprintf(o.Progress, "this run failed, and the next will try again: %v\n", err)
		}
	}
}

// once runs one export, and prints its report.
func (c *exportCommand) once(
	ctx context.Context, cmd *cobra.Command, o importer.ExportOptions,
) error {
	report, err := importer.Export(ctx, o)
	switch {
	case errors.Is(err, importer.ErrAddress):
		return exit.AsUsage(err)
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("%w; run the same command again", context.Cause(ctx))
	case report == nil:
		return err
	}
	if n := importer.Count(report.Misfits); err == nil && o.DryRun && n > 0 && !o.SkipMisfits {
		err = fmt.Errorf("some rows do not fit (%d): apply the remedies in the report, or leave "+
			"these rows out with --skip-misfits", n)
	}
	return errors.Join(err, c.Print(cmd, report, func(w io.Writer) error {
		return printExport(w, report, o.DryRun)
	}))
}

// printExport prints the result of an export as text.
func printExport(out io.Writer, r *importer.Report, dryRun bool) error {
	w := bufio.NewWriter(out)
	fmt.Fprintf(w, "The game as of %s\n\n", r.SnapshotTime.Format(time.RFC3339))
	t := cli.NewTable(w)
	fmt.Fprintln(t, "TABLE\tROWS\tCHECKSUM\tWRITTEN\tDELETED\tIN THE DATABASE")
	for _, table := range r.Tables {
		s := table.Sets[0]
		fmt.Fprintf(t, "%s\t%d\t%016x\t%d\t%d\t%s\n",
			table.Name, table.Rows, s.Source.Checksum, s.Written, s.Deleted, verdict(s))
	}
	_ = t.Flush() // w keeps the error
	printFindings(w, "Note", r.Notes)
	printFindings(w, "Does not fit", r.Misfits)
	if dryRun {
		fmt.Fprintf(w, "\nDry run: of %d rows, %d would be written and %d deleted; %d do not fit. "+
			"Nothing was written.\n", r.Rows, r.Written, r.Deleted, importer.Count(r.Misfits))
	} else if r.Verified {
		printTotals(w, r, "rows")
	}
	return w.Flush()
}
