package offline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/shard/host"
)

// BackupOptions configures Backup.
type BackupOptions struct {
	Version        string // the program's version
	Keys           bool   // include the node's key files
	WithoutRecords bool   // leave out the records if they are in a database
	// DatabaseURL returns the URL of the node's database, or "" if it is unknown. It is called only
	// if the backup needs a database.
	DatabaseURL func() (string, error)
	Fatal       func(error) // called on an unrecoverable storage error
}

// Backup streams a backup of a stopped node. It does not write to the data directory, which may be
// read-only or belong to another user.
func Backup(ctx context.Context, dataDir string, o BackupOptions) (io.ReadCloser, error) {
	was, err := LogMarks(dataDir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s is not the data directory of a node: %w", dataDir, err)
	case err == nil:
		err = backup.CheckFinished(vfs.Default, dataDir)
	}
	if err != nil {
		return nil, datadir.WithOwnerAdvice(err)
	}
	out, in := io.Pipe()
	go func() {
		err := writeBackup(ctx, in, dataDir, o)
		if is, marksErr := LogMarks(dataDir); marksErr != nil {
			err = marksErr
		} else if !bytes.Equal(was, is) {
			err = fmt.Errorf("a node was started on %s during the backup: retry", dataDir)
		}
		in.CloseWithError(err)
	}()
	return out, nil
}

// LogMarks returns the contents of the log.facts file, or an error if a node is running. Every
// start changes this file, so callers can compare two results to detect that a node ran in between.
func LogMarks(dataDir string) ([]byte, error) {
	process, runs, err := datadir.Running(dataDir)
	if err == nil && runs {
		err = fmt.Errorf("a node is running on %s%s: back it up without --data-dir, or stop it",
			dataDir, process)
	}
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dataDir, datadir.LogMarks))
}

func writeBackup(ctx context.Context, w io.Writer, dataDir string, o BackupOptions) (err error) {
	contents := host.BackupOptions{Version: o.Version}
	if o.Keys {
		if contents.Secrets, err = secret.ReadForBackup(dataDir); err != nil {
			return err
		}
	}
	n, err := Open(ctx, vfs.Default, dataDir, o.Fatal)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	contents.Records = n.Records
	if !o.WithoutRecords {
		done, err := n.addDatabase(ctx, &contents, o.DatabaseURL)
		if err != nil {
			return err
		}
		defer done()
	}
	_, err = n.Shards.Backup(ctx, w, contents)
	return err
}
