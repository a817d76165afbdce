package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// DirMode is the mode for new directories. It gives access only to the owner, because a data
// directory holds the server key and player data.
const DirMode = 0o700

// MakeDir durably creates a directory and any missing parents. It syncs even if the directory
// exists, because its creator may have crashed before syncing.
func MakeDir(fsys vfs.FS, dir string) error {
	var missing []string
	for d := dir; ; d = fsys.PathDir(d) {
		if _, err := fsys.Stat(d); !errors.Is(err, fs.ErrNotExist) || d == fsys.PathDir(d) {
			break
		}
		missing = append(missing, d)
	}
	if err := fsys.MkdirAll(dir, DirMode); err != nil {
		return fmt.Errorf("make directory %s: %w", dir, err)
	}
	for _, d := range slices.Backward(missing) {
		if err := SyncDir(fsys, fsys.PathDir(d)); err != nil {
			return err
		}
	}
	if len(missing) == 0 {
		err := SyncDir(fsys, fsys.PathDir(dir))
		// Ignore a permission error. If we cannot open the parent, we did not create the directory,
		// so we have nothing to sync.
		if !errors.Is(err, fs.ErrPermission) {
			return err
		}
	}
	return nil
}

// SyncDir fsyncs a directory, which makes file creations, renames and removals in it durable.
func SyncDir(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return fmt.Errorf("open directory %s: %w", dir, err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}

// Foreign reports whether name is a file that operating systems or file managers create by
// themselves, such as lost+found. A directory with only such files counts as empty.
func Foreign(name string) bool {
	return strings.HasPrefix(name, ".") || // such as .snapshot, .Trash-1000, .DS_Store or .nfs0001
		slices.ContainsFunc([]string{
			"lost+found", "aquota.user", "aquota.group", "@eaDir", "#recycle", "#snapshot",
			"System Volume Information", "$RECYCLE.BIN", "desktop.ini", "Thumbs.db",
		}, func(known string) bool { return strings.EqualFold(known, name) })
}

// WithoutForeign removes the names of system-created files, such as lost+found. See Foreign.
func WithoutForeign(names []string) []string { return slices.DeleteFunc(names, Foreign) }

// LockError describes a failure to take a file lock. It mentions a competing process only if the
// lock file could be opened.
func LockError(what string, err error) error {
	if errors.As(err, new(*fs.PathError)) {
		return fmt.Errorf("lock %s: %w", what, err)
	}
	return fmt.Errorf("lock %s: %w; if another throng is running on it, stop that process or "+
		"give this one a directory of its own", what, err)
}

// Identity returns a number that stays the same when a directory is renamed or mounted elsewhere,
// and differs in a copy of its files. It is 0 if the file system has none.
func Identity(fsys vfs.FS, dir string) uint64 {
	info, err := fsys.Stat(dir)
	if err != nil {
		return 0
	}
	return identityOf(info)
}
