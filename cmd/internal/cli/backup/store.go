package backup

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid/core/clock"
)

const sourceHelp = `FILE may also be a node's backup_url, which selects its latest scheduled backup,
or the s3:// URL of one backup, as printed by 'throng backup list'.`

// OpenSource calls f with the reader of a backup file, of an object in S3, or of the latest backup
// in a store. It returns the path or URL of the backup that it chose.
func OpenSource(
	cmd *cobra.Command, source string, bar *progress.Bar, f func(*backup.Reader) error,
) (string, error) {
	if info, err := os.Stat(source); !store.IsURL(source) && (err != nil || !info.IsDir()) {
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

// entryJSON is one backup in the output of "backup list". The JSON names are stable.
type entryJSON struct {
	File     string    `json:"file"`
	Bytes    int64     `json:"bytes"`
	Created  time.Time `json:"created"`
	Cluster  string    `json:"cluster"`
	Verified bool      `json:"verified"`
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
	if len(entries) == 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s has no scheduled backups\n", from.Locate(""))
	}
	out := []entryJSON{}
	for _, e := range entries {
		out = append(out, entryJSON{File: from.Locate(e.Name), Bytes: e.Bytes, Created: e.Taken,
			Cluster: e.Cluster, Verified: !e.Unfinished})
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
	return t.Flush()
}
