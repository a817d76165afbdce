// Package backup implements "throng backup" and "throng restore".
package backup

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin"
)

const backupHelp = `Back up a running cluster or single node to a file.

The backup is a consistent snapshot of all shards, and includes every write
acknowledged before the command started. It is downloaded from the HTTP port of
any node, using the admin token. The nodes keep serving. To leave CPU time for
clients, each node pauses its backup work for two thirds of the time.

` + adminclient.Help + `

The file contains the whole game, including the records in the database, unless
you leave those out with --with-records=false.

Use --data-dir to back up a stopped node. This opens no ports and does not
modify the directory, which may be read-only. If the node has a database, name
it with --database-url, unless the configuration does.

FILE appears only after the backup is complete, synced and verified;
--verify=false skips recomputing the digests. The command prints each shard's
log position (term and index) and state digest. A leaderboard period whose file
is damaged is left out, and the verification names it.

No backup contains keys, so keep a copy of them. --with-keys adds server.key and
token.keys if they are in the data directory; protect that file like a password.

For scheduled backups to a directory or to S3, set backup_url on the nodes.`

// backupExample is a format string; %[1]s is the parent command's path.
const backupExample = `  %[1]s backup --admin-token-file data/admin.token today.throng
  %[1]s backup --http-addr 127.0.0.1:7401 --with-keys today.throng
  %[1]s backup --data-dir data today.throng
  %[1]s backup verify today.throng
  %[1]s restore --data-dir restored today.throng`

type backupFlags struct {
	node        adminclient.Client
	dataDir     string
	databaseURL string
	keys        bool
	records     bool
	verify      bool
	output      string
}

// New returns the backup command. The parent argument, such as "throng admin", prefixes the
// examples in its help.
func New(parent string) *cobra.Command {
	var f backupFlags
	cmd := &cobra.Command{
		Use:     "backup FILE",
		Short:   "Back up a running cluster or single node",
		Long:    backupHelp,
		Example: fmt.Sprintf(backupExample, parent),
		Args:    cli.OneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(cmd); err != nil {
				return err
			}
			return f.run(cmd, args[0])
		},
	}
	flags := cmd.Flags()
	f.node.AddFlags(flags)
	flags.StringVar(&f.dataDir, "data-dir", "",
		"back up the data `directory` of a stopped node")
	flags.StringVar(&f.databaseURL, "database-url", "",
		"with --data-dir: `URL` of the node's database (default: the configured database_url)")
	flags.BoolVar(&f.records, "with-records", true, "include the records in the node's database")
	flags.BoolVar(&f.keys, "with-keys", false, "include the keys in the node's data directory")
	flags.BoolVar(&f.verify, "verify", true, "read the file back and recompute all digests")
	cli.AddOutput(cmd, &f.output)
	cmd.AddCommand(newBackupVerify(parent), newBackupList(parent))
	return cmd
}

func (f *backupFlags) check(cmd *cobra.Command) error {
	for _, flag := range []string{"http-addr", "admin-token-file"} {
		if f.dataDir != "" && cmd.Flags().Changed(flag) {
			return exit.Usagef(
				"--data-dir is for a stopped node and --%s for a running one: use only one", flag)
		}
	}
	if f.databaseURL != "" {
		if f.dataDir == "" {
			return exit.Usagef("--database-url needs --data-dir: a running node reads its own")
		}
		if err := config.CheckDatabase(f.databaseURL); err != nil {
			return exit.Usagef("--database-url: %w", err)
		}
	}
	if f.dataDir == "" {
		if err := f.node.Find(); err != nil {
			return err
		}
	} else if err := config.CheckDir(f.dataDir); err != nil {
		return exit.Usagef("--data-dir %s: %w", f.dataDir, err)
	}
	return cli.CheckOutput(f.output)
}

func (f *backupFlags) run(cmd *cobra.Command, file string) error {
	if err := checkNew(file); err != nil {
		return err
	}
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	sum, err := f.save(ctx, cmd, file)
	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("back up to %s: %w", file, context.Cause(ctx))
	}
	if err != nil {
		return err
	}
	hasKeys := func(p backup.Part) bool { return p.Kind == backup.KindKeys }
	if f.keys && !slices.ContainsFunc(sum.Parts, hasKeys) {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: the backup contains no keys, because the node "+
			"keeps them outside its data directory; copy the key files yourself")
	}
	return printBackup(cmd.OutOrStdout(), f.output, file, &sum)
}

// save takes a backup, and writes it to a file.
func (f *backupFlags) save(
	ctx context.Context, cmd *cobra.Command, file string,
) (sum backup.Summary, err error) {
	from, room, err := f.open(ctx, cmd.Root().Version)
	if err != nil {
		return sum, err
	}
	defer from.Close()
	bar := progress.New(cmd.ErrOrStderr(), "backing up")
	defer bar.Clear()
	if sum, err = writeFile(file, from, room, f.verify, bar); err != nil {
		err = fmt.Errorf("back up to %s: %w", file, err)
	}
	return sum, err
}

// open starts a backup and returns it as a stream, with the state of a running node's disk.
func (f *backupFlags) open(ctx context.Context, version string) (io.ReadCloser, disk.Room, error) {
	if f.dataDir != "" {
		from, err := offline.Backup(ctx, f.dataDir, offline.BackupOptions{
			Version: version, Keys: f.keys, WithoutRecords: !f.records, DatabaseURL: f.findDatabase,
			Fatal: func(err error) { exit.DiskFailure(slog.Default(), err, nil) },
		})
		return from, disk.Room{}, err
	}
	// Always ask for the records, because a node of 0.7.0 leaves them out by default.
	query := url.Values{"records": {"1"}}
	if !f.records {
		query.Set("records", "0")
	}
	if f.keys {
		query.Set("keys", "1")
	}
	r, err := f.node.Response(ctx, http.MethodPost, "/admin/backup?"+query.Encode(), nil)
	if err != nil {
		return nil, disk.Room{}, err
	}
	return r.Body, disk.Room(admin.DiskRoomOf(r.Header)), nil
}

// findDatabase returns the URL of a stopped node's database, or "" if nothing names it.
func (f *backupFlags) findDatabase() (string, error) {
	if f.databaseURL != "" {
		return f.databaseURL, nil
	}
	c, err := config.Load(new(config.Flags).Sources(os.Environ()))
	if err != nil {
		return "", err
	}
	return c.Node.DatabaseURL, nil
}

// backupJSON is the output of the backup and restore commands. The JSON names are stable.
type backupJSON struct {
	File    string     `json:"file"`
	Bytes   uint64     `json:"bytes"`
	Created time.Time  `json:"created"` // when the snapshot was taken
	Version string     `json:"version"` // the program version that wrote the backup
	Parts   []partJSON `json:"parts"`
	Gaps    []gapJSON  `json:"missing_periods,omitempty"`
}

// gapJSON is a period, or one stripe of it, that was damaged when the backup was taken.
type gapJSON struct {
	Board   string    `json:"board"`
	End     time.Time `json:"end"`
	Records int       `json:"records"`
}

type partJSON struct {
	Part   string `json:"part"`
	Term   uint64 `json:"term,omitempty"`
	Index  uint64 `json:"index,omitempty"` // Raft log index
	Bytes  uint64 `json:"bytes"`
	Rows   uint64 `json:"rows,omitempty"`
	Digest string `json:"digest,omitempty"`
}

func printBackup(stdout io.Writer, output, file string, sum *backup.Summary) error {
	created := time.UnixMicro(sum.Made).UTC()
	out := backupJSON{File: file, Bytes: sum.Bytes, Created: created, Version: sum.Node.Version}
	for _, p := range sum.Parts {
		row := partJSON{Part: p.Name(), Term: p.Term, Index: p.Index,
			Bytes: p.Bytes, Rows: p.Rows}
		if p.Kind == backup.KindShard || p.Kind == backup.KindRecords {
			row.Digest = fmt.Sprintf("%016x", p.Digest)
		}
		out.Parts = append(out.Parts, row)
	}
	for _, g := range sum.Gaps {
		id := leaderboard.PeriodID(g.ID)
		out.Gaps = append(out.Gaps, gapJSON{id.Board(), time.Unix(id.End, 0).UTC(), g.Records})
	}
	if output == "json" {
		return cli.PrintJSON(stdout, out)
	}
	fmt.Fprintf(stdout, "%s: %d bytes, taken %s, by throng %s\n",
		out.File, out.Bytes, created.Format(time.RFC3339Nano), out.Version)
	t := cli.NewTable(stdout)
	fmt.Fprintln(t, "part\tterm\tindex\tbytes\trows\tdigest")
	for _, p := range out.Parts {
		fmt.Fprintf(t, "%s\t%d\t%d\t%d\t%d\t%s\n",
			p.Part, p.Term, p.Index, p.Bytes, p.Rows, p.Digest)
	}
	for _, g := range sum.Gaps {
		fmt.Fprintf(t, "missing: %v, with %s, was damaged; see 'throng admin period'\n",
			leaderboard.PeriodID(g.ID), cli.Plural(g.Records, "record"))
	}
	return t.Flush()
}

func newBackupVerify(parent string) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Check a backup",
		Long: `Read a backup, verify every checksum and value, and recompute all digests. The
command writes nothing and holds one slot in memory at a time.

` + sourceHelp,
		Example: fmt.Sprintf("  %[1]s backup verify today.throng\n"+
			"  %[1]s backup verify -o json today.throng", parent),
		Args: cli.OneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			return runVerify(cmd, args[0], output)
		},
	}
	cli.AddOutput(cmd, &output)
	return cmd
}

func runVerify(cmd *cobra.Command, file, output string) error {
	bar := progress.New(cmd.ErrOrStderr(), "verifying")
	var sum backup.Summary
	file, err := OpenSource(cmd, file, bar, verifyInto(&sum, datadir.Scratch()))
	bar.Clear()
	if err != nil {
		return err
	}
	return printBackup(cmd.OutOrStdout(), output, file, &sum)
}
