package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const sourceHelp = `FILE may also be a node's backup_url, which selects its latest scheduled backup,
or the s3:// URL of one backup, as printed by 'throng backup list'.`

// OpenSource calls f with the reader of a backup file, of an object in S3, or of the latest backup
// in a store. It returns the path or URL of the backup that it chose.
func OpenSource(
	cmd *cobra.Command, source string, bar *progress.Bar, f func(*backup.Reader) error,
) (string, error) {
	if isFile(source) {
		return source, openBackup(source, bar, f)
	}
	location, name := store.Split(source)
	from, err := store.Open(location, clock.Real())
	if err != nil {
		return "", exit.Usagef("%w", err)
	}
	if name == "" {
		latest, err := from.Latest(cmd.Context())
		if err != nil {
			return "", err
		}
		name, bar.Size = latest.Name, latest.Bytes
	}
	return from.Locate(name), from.Read(cmd.Context(), name, func(in io.Reader) error {
		r, err := backup.NewReader(bar.Reader(in), from.Locate(name))
		if err != nil {
			return err
		}
		return f(r)
	})
}

// ChooseSource returns the backup to take a period from. If source is a store, that is its latest
// backup without a gap for the period, or else its latest one.
func ChooseSource(ctx context.Context, source string, id leaderboard.PeriodID) (string, error) {
	location, name := store.Split(source)
	if isFile(source) || name != "" {
		return source, nil
	}
	from, err := store.Open(location, clock.Real())
	if err != nil {
		return "", exit.Usagef("%w", err)
	}
	latest, err := from.Latest(ctx)
	if err != nil {
		return "", err
	}
	entries, err := from.List(ctx)
	if err != nil {
		return "", err
	}
	slices.Reverse(entries)
	whole, err := from.FirstWithout(ctx, entries, []string{id.String()})
	if err != nil {
		return "", err
	}
	if len(whole) == 0 {
		return from.Locate(latest.Name), nil
	}
	return from.Locate(whole[0]), nil
}

// isFile reports whether source names neither a directory nor anything in S3.
func isFile(source string) bool {
	if store.IsURL(source) {
		return false
	}
	info, err := os.Stat(source)
	return err != nil || !info.IsDir()
}

// entryJSON is one backup in the output of "backup list". The JSON names are stable.
type entryJSON struct {
	File     string    `json:"file"`
	Bytes    int64     `json:"bytes"`
	Created  time.Time `json:"created"`
	Cluster  string    `json:"cluster"`
	Verified bool      `json:"verified"`
	Gaps     []string  `json:"missing,omitempty"` // the periods that were damaged
}

func newBackupList(parent string) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "list URL",
		Short: "List scheduled backups",
		Long: `List the scheduled backups in a directory or at an s3:// URL, oldest first. A
backup that is not verified is still being written, or was interrupted.`,
		Example: fmt.Sprintf("  %s backup list s3://my-bucket/game", parent),
		Args:    cli.OneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			return runList(cmd, args[0], output)
		},
	}
	cli.AddOutput(cmd, &output)
	return cmd
}

func runList(cmd *cobra.Command, location, output string) error {
	from, err := store.Open(location, clock.Real())
	if err != nil {
		return exit.Usagef("%w", err)
	}
	if _, err := os.Stat(location); err != nil && !store.IsURL(location) {
		return err
	}
	entries, err := from.List(cmd.Context())
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(entries, func(e store.Entry) bool { return !e.Unfinished }) {
		fmt.Fprintln(cmd.ErrOrStderr(), from.DescribeEmpty(cmd.Context()))
	}
	out := []entryJSON{}
	for _, e := range entries {
		gaps, err := from.Gaps(cmd.Context(), e)
		if err != nil {
			return err
		}
		out = append(out, entryJSON{File: from.Locate(e.Name), Bytes: e.Bytes, Created: e.Taken,
			Cluster: e.Cluster, Verified: !e.Unfinished, Gaps: gaps})
	}
	if output == "json" {
		return cli.PrintJSON(cmd.OutOrStdout(), out)
	}
	t := cli.NewTable(cmd.OutOrStdout())
	fmt.Fprintln(t, "taken\tbytes\tverified\tfile")
	for _, e := range out {
		fmt.Fprintf(t, "%s\t%d\t%t\t%s\n",
			e.Created.Format(time.RFC3339), e.Bytes, e.Verified, e.File)
	}
	for _, e := range out {
		for _, gap := range e.Gaps {
			fmt.Fprintf(t, "missing from %s: %s\n", e.File, cli.Plain(gap))
		}
	}
	return t.Flush()
}
