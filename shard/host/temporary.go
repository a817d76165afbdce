package host

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/swapfile"
	"github.com/thronggrid/throng/durable/wal"
)

// RemoveTemporary deletes the swap files, and the unfinished snapshots and segments, that an
// earlier process has left in a data directory. Call it before anything else needs disk space. It
// does nothing if another process uses the directory, which Open then reports.
func RemoveTemporary(files vfs.FS, dir string) error {
	if _, err := files.Stat(swapfile.Dir(files, dir)); errors.Is(err, fs.ErrNotExist) {
		return nil // no node has run here, and the lock would make the directory look used
	}
	lock, err := wal.LockDir(files, dir)
	if err != nil {
		return nil
	}
	err = errors.Join(
		removeBelow(files, swapfile.Dir(files, dir), ""),
		removeBelow(files, files.PathJoin(dir, "snapshots"), ".tmp"),
		removeBelow(files, files.PathJoin(dir, "segments"), ".tmp"),
		lock.Close())
	if err != nil {
		return fmt.Errorf("delete temporary files: %w", err)
	}
	return nil
}

// removeBelow deletes the files with a suffix from a directory and its subdirectories.
func removeBelow(files vfs.FS, dir, suffix string) error {
	names, err := files.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, name := range names {
		path := files.PathJoin(dir, name)
		info, err := files.Stat(path)
		switch {
		case err != nil: // the file's owner reports that, if it needs the file
			continue
		case info.IsDir():
			err = removeBelow(files, path, suffix)
		case strings.HasSuffix(name, suffix):
			err = files.Remove(path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
