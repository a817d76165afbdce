package backup

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid/core/clock"
)

// openAll opens the log, snapshots and record tables, as a starting node does.
func openAll(fs vfs.FS, shards int) error {
	if err := CheckFinished(fs, "data"); err != nil {
		return err
	}
	var said error // errors passed to Fatal by Pebble's goroutines
	quiet := slog.New(slog.DiscardHandler)
	fatal := func(err error) { said = errors.Join(said, err) }
	log, err := wal.Open(wal.Options{FS: fs, Dir: "data", Clock: clock.Real(), Fatal: fatal, Logger: quiet})
	if err != nil {
		return err
	}
	for i := range shards {
		s, openErr := snapshot.Open(snapshot.Options{FS: fs, Dir: "data", Group: uint32(i), Clock: clock.Real(),
			Fatal: fatal, Logger: quiet})
		if openErr == nil {
			_, openErr = s.List()
		}
		err = errors.Join(err, openErr)
	}
	tables, openErr := records.Open(records.Options{FS: fs, Dir: "data", Clock: clock.Real(), Fatal: fatal,
		Logger: quiet})
	if openErr == nil {
		openErr = tables.Close()
	}
	return errors.Join(err, openErr, log.Close(), said)
}

// paths returns the given path and all files and directories below it.
func paths(t *testing.T, fs vfs.FS, path string) []string {
	t.Helper()
	all := []string{path}
	info, err := fs.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if info.IsDir() {
		names, err := fs.List(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			all = append(all, paths(t, fs, fs.PathJoin(path, name))...)
		}
	}
	return all
}

// An I/O error while reading the data directory must not be reported as missing or corrupt data. Once the error clears,
// the data must be intact.
func TestWhatCannotBeReadIsStillThere(t *testing.T) {
	b, sum := written(t, nil)
	disk := vfs.NewMem()
	if _, _, err := restore(disk, b); err != nil {
		t.Fatal(err)
	}
	shards := len(sum.Parts) - 2 // the backup has one part per shard, plus the node's settings and the record tables
	for _, errno := range []error{syscall.EACCES, syscall.EIO, syscall.EMFILE} {
		for _, path := range append(paths(t, disk, "data"), "data/"+Unfinished) {
			denied := errorfs.InjectorFunc(func(op errorfs.Op) error {
				if (op.Path == path || strings.HasPrefix(op.Path, path+"/")) && op.Kind != errorfs.OpFileClose &&
					op.Kind.ReadOrWrite() == errorfs.OpIsRead {
					return errno
				}
				return nil
			})
			err := openAll(errorfs.Wrap(disk, denied), shards)
			said := fmt.Sprint(err)
			if err != nil && !errors.Is(err, errno) || strings.Contains(said, "corrupt") ||
				strings.Contains(said, "remove") {
				t.Errorf("%s, %v: %v", path, errno, err)
			}
			if err := openAll(disk, shards); err != nil {
				t.Fatalf("after %s, %v: %v", path, errno, err)
			}
		}
	}
}

// strew adds files that operating systems create, such as lost+found, to every directory in a tree.
func strew(t *testing.T, fs vfs.FS, dir string) {
	t.Helper()
	for _, path := range paths(t, fs, dir) {
		if info, err := fs.Stat(path); err != nil || !info.IsDir() {
			continue
		}
		for _, name := range []string{"lost+found", ".snapshot", "System Volume Information", ".Trash-1000"} {
			if err := fs.MkdirAll(fs.PathJoin(path, name), 0); err != nil {
				t.Fatal(err)
			}
		}
		for _, name := range []string{".DS_Store", "._MANIFEST-000001", ".nfs000012", "desktop.ini"} {
			f, err := fs.Create(fs.PathJoin(path, name), vfs.WriteCategoryUnspecified)
			if err := errors.Join(err, f.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// Restores and starts must work in the root of a volume, which contains system files such as lost+found.
func TestTheRootOfAVolume(t *testing.T) {
	b, sum := written(t, nil)
	for what, c := range map[string]struct {
		has   string // a directory that exists beforehand
		begin func(vfs.FS) error
	}{
		"a restore":     {"data", func(fs vfs.FS) error { _, _, err := restore(fs, b); return err }},
		"a first start": {"data/log", func(fs vfs.FS) error { return openAll(fs, 1) }},
	} {
		disk := vfs.NewMem()
		if err := disk.MkdirAll(c.has, 0o700); err != nil {
			t.Fatal(err)
		}
		strew(t, disk, "data")
		if err := c.begin(disk); err != nil {
			t.Errorf("%s: %v", what, err)
		}
		strew(t, disk, "data")
		if err := errors.Join(openAll(disk, len(sum.Parts)-2), snapshot.Remove(disk, "data", 0)); err != nil {
			t.Errorf("after %s: %v", what, err)
		}
	}
	disk := vfs.NewMem()
	if err := disk.MkdirAll("data/photos", 0o700); err != nil {
		t.Fatal(err)
	}
	if _, _, err := restore(disk, b); err == nil || !strings.Contains(err.Error(), "found photos") {
		t.Errorf("a directory with something else in it: %v", err)
	}
}
