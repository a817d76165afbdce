package database

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/durable/transfer"
)

const recordsCopyHelp = `Copy a single node's record tables, such as profiles, storage objects
and chat history, into a database.

The node must be stopped. The database must not contain these tables, unless
they come from an interrupted copy, which is then resumed. The copy is read back
and compared, and the data directory is not modified.

Afterwards, start the node with the same URL as database_url. Its leaderboards,
rooms and sessions stay in the data directory. Add --bootstrap to let other
nodes join it.

Other users of this machine can see command lines. To keep the password private,
omit --to and set ` + URLVariable + "."

type recordsCopy struct {
	from, to, output string
}

// NewRecords returns the records command.
func NewRecords() *cobra.Command {
	group := cli.Group("records", "Copy stored player data to a database",
		"Copy the record tables, which hold long-lived player data such as profiles, storage "+
			"objects and chat history.")
	group.Example = "  throng records copy --from ./data --to postgres://throng@db.example/throng"
	var f recordsCopy
	cmd := &cobra.Command{
		Use:   "copy",
		Short: "Copy a single node's record tables into a database",
		Long:  recordsCopyHelp,
		Example: "  throng records copy --from ./data --to postgres://throng@db.example/throng\n" +
			"  throng serve --data-dir ./data --bootstrap --database-url " +
			"postgres://throng@db.example/throng",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.check(); err != nil {
				return err
			}
			return f.run(cmd)
		},
	}
	cmd.Flags().StringVar(&f.from, "from", "", "data `directory` of the stopped node")
	cmd.Flags().StringVar(&f.to, "to", "", "`URL` of the database")
	cli.AddOutput(cmd, &f.output)
	group.AddCommand(cmd)
	return group
}

func (f *recordsCopy) check() error {
	f.to = cmp.Or(f.to, os.Getenv(URLVariable))
	if f.from == "" || f.to == "" {
		return exit.Usagef("name the data directory with --from, and the database with --to")
	}
	if err := config.CheckDatabase(f.to); err != nil {
		return exit.Usagef("--to: %w", err)
	}
	return cli.CheckOutput(f.output)
}

func (f *recordsCopy) run(cmd *cobra.Command) error {
	was, err := offline.LogMarks(f.from)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not the data directory of a node: %w", f.from, err)
	}
	if err != nil {
		return datadir.WithOwnerAdvice(err)
	}
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	log := warnings(cmd)
	fatal := func(err error) { exit.DiskFailure(log, err, nil) }
	s, err := offline.Open(ctx, vfs.Default, f.from, fatal)
	if err != nil {
		return err
	}
	defer func() { _ = s.Close() }() // nothing was written, so a close error is harmless
	bar := progress.New(cmd.ErrOrStderr(), "copying")
	all, err := s.CopyRecords(ctx, f.to, log, func(table string, rows uint64, compared bool) {
		what := "copying"
		if compared {
			what = "comparing"
		}
		bar.Count(what+" "+table, rows)
	})
	bar.Clear()
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return err
	}
	if is, err := offline.LogMarks(f.from); err != nil || !bytes.Equal(was, is) {
		return errors.Join(err, fmt.Errorf("a node was started on %s during the copy, and its "+
			"writes are missing; stop it and copy into an empty database", f.from))
	}
	return printCopied(cmd.OutOrStdout(), f.output, all)
}

type copiedJSON struct {
	Table  string `json:"table"`
	Rows   uint64 `json:"rows"`
	Digest string `json:"digest"`
}

func printCopied(stdout io.Writer, output string, all []transfer.Copied) error {
	var rows []copiedJSON
	for _, c := range all {
		rows = append(rows, copiedJSON{c.Table, c.Rows, fmt.Sprintf("%x", c.Digest)})
	}
	if output == "json" {
		return cli.PrintJSON(stdout, map[string]any{"tables": rows})
	}
	t := cli.NewTable(stdout)
	fmt.Fprintln(t, "table\trows\tdigest")
	for _, r := range rows {
		fmt.Fprintf(t, "%s\t%d\t%s\n", r.Table, r.Rows, r.Digest)
	}
	return t.Flush()
}
