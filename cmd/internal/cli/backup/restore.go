package backup

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
)

const restoreHelp = `Restore a backup into a data directory for 'throng serve'.

` + sourceHelp + `

The directory must be empty or not exist. The restored data is read back, and
its digests are compared with the backup's and printed. Until then the directory
contains the file restore.unfinished, and 'throng serve' rejects it. If a
restore is interrupted, remove the directory and restore again.

Restored files belong to the owner of the directory, or of its parent if it does
not exist yet, so root can restore on behalf of a service.

A backup has no keys, unless it was taken with --with-keys. Give the node your
copy of them, or it generates new ones: players then log in again, and backends
need the new server key.

The restored node holds all shards. To rebuild a cluster, start it with
--bootstrap and start the other nodes with --join. If the game does not fit into
one node's memory, also give the first node --restore-nodes with the size of the
cluster. Each node then loads only its share, through the database.

If the cluster had a database, set database_url. At its first start, the node
fills an empty database with the backup's records, if the backup has them. Or it
takes over the cluster's database or a copy of it, with the data that is there,
once no other node uses it. It refuses any other database.

The node continues from the time of the backup. Sessions can be resumed within
the grace period, as after a restart. Stop the original node or cluster before
players use the restored one.

With --dry-run the backup is only checked, as by 'throng backup verify'.`

// NewRestore returns the restore command. The parent argument, such as "throng admin", prefixes the
// examples in its help.
func NewRestore(parent string) *cobra.Command {
	var dataDir, output string
	var dry bool
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore a backup into a data directory",
		Long:  restoreHelp,
		Example: fmt.Sprintf(`  %[1]s restore --data-dir restored today.throng
  throng serve --data-dir restored
  %[1]s restore --data-dir restored s3://my-bucket/game
  %[1]s restore --dry-run today.throng`, parent),
		Args: cli.OneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			if dry {
				return runVerify(cmd, args[0], output)
			}
			if dataDir == "" {
				return exit.Usagef("--data-dir is missing: give the directory to restore into")
			}
			if err := config.CheckDir(dataDir); err != nil {
				return exit.Usagef("--data-dir %s: %w", dataDir, err)
			}
			return restore(cmd, args[0], dataDir, output)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&dataDir, "data-dir", "", "`directory` to restore into")
	flags.BoolVar(&dry, "dry-run", false, "only check the backup")
	cli.AddOutput(cmd, &output)
	return cmd
}

func restore(cmd *cobra.Command, file, dataDir, output string) error {
	bar := progress.New(cmd.ErrOrStderr(), "restoring")
	var sum backup.Summary
	var keys []string
	file, err := OpenSource(cmd, file, bar, func(r *backup.Reader) (err error) {
		sum, err = host.Restore(r, host.RestoreOptions{
			FS: disk.Owned(vfs.Default, dataDir), Dir: dataDir, Clock: clock.Real(),
			Logger: slog.New(slog.DiscardHandler),
			Secret: func(s backup.Secret) error {
				keys = append(keys, s.Name)
				return secret.Restore(dataDir, s)
			},
		})
		return err
	})
	bar.Clear()
	if err != nil {
		return datadir.WithOwnerAdvice(err)
	}
	if only, err := disk.OnlyRootWrites(dataDir); err == nil && only {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s belongs to root, like its parent directory: a service "+
			"that runs as another user needs chown -R\n", dataDir)
	}
	if err := printBackup(cmd.OutOrStdout(), output, file, &sum); err != nil {
		return err
	}
	if OmitsRecords(&sum.Node) {
		fmt.Fprint(cmd.ErrOrStderr(), "\nThe backup has no wallets, saves or other records. "+
			"Start the node with its database, or with a dump of it.\n")
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "\nStart the node with 'throng serve --data-dir %s'.\n"+
		"The game is open or closed as it was in the backup; add --closed to keep players out.\n"+
		"For a cluster or a database, see 'throng restore --help'.\n%s",
		dataDir, keyAdvice(dataDir, keys))
	return nil
}

// keyAdvice explains which keys the node will use, given the names of the restored key files.
func keyAdvice(dataDir string, restored []string) (text string) {
	for _, key := range []struct{ file, setting, effect string }{
		{secret.Server.Base, "server_key_file", "your backends need the new one"},
		{secret.TokenKeys, "token_keys_file", "all players have to log in again"},
	} {
		if slices.Contains(restored, key.file) {
			text += "\n" + key.file + " was restored from the backup.\n"
			continue
		}
		text += fmt.Sprintf("\n%s is not in the backup. The node generates it, and %s.\n"+
			"To keep your old file, copy it to %s before the start, or set %s.\n",
			key.file, key.effect, filepath.Join(dataDir, key.file), key.setting)
	}
	return text
}
