package backup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/shard/host"
)

// checkNew returns an error if file already exists, is "-" or a URL, or has no directory.
func checkNew(file string) error {
	if file == "-" {
		return exit.Usagef(
			"cannot write a backup to stdout, because it is read back: give a file name")
	}
	if store.IsURL(file) {
		return exit.Usagef("give a file name; to back up to S3, set backup_url on the nodes")
	}
	_, err := os.Lstat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		dir := filepath.Dir(file)
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("back up to %s: the directory %s does not exist", file, dir)
		}
		return nil
	case err != nil:
		return fmt.Errorf("stat %s: %w", file, err)
	}
	return fmt.Errorf("%s already exists: choose another file or remove it", file)
}

// writeFile writes a backup to a temporary file, syncs it, optionally verifies its digests, and
// only then gives it the final name. On the node's own disk, it leaves the room that players need.
func writeFile(
	file string, from io.Reader, node disk.Room, verify bool, to *progress.Bar,
) (backup.Summary, error) {
	dir := filepath.Dir(file)
	reserve := node.ReserveFor(vfs.Default, dir)
	scratch := datadir.Scratch()
	scratch.Reserve = node.ReserveFor(vfs.Default, filepath.Dir(scratch.Dir))
	f, err := os.CreateTemp(dir, "."+filepath.Base(file)+"-*") // readable by its owner only
	if err != nil {
		return backup.Summary{}, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	sum, err := readParts(io.TeeReader(from, reserve.Writer(f)), file, to)
	if err == nil {
		err = f.Sync()
	}
	if err == nil && verify {
		to.Begin("verifying", int64(sum.Bytes))
		err = openBackup(f.Name(), to, verifyInto(&sum, scratch))
	}
	if err != nil {
		return sum, err
	}
	if err := os.Link(f.Name(), file); err != nil { // unlike a rename, never overwrites
		return sum, err
	}
	return sum, disk.SyncDir(vfs.Default, dir)
}

// readParts reads a backup to its end and returns a summary. It verifies the data as it reads, but
// does not recompute the state digests.
func readParts(from io.Reader, name string, to *progress.Bar) (sum backup.Summary, err error) {
	r, err := backup.NewReader(to.Reader(from), name)
	if err != nil {
		return sum, err
	}
	for err == nil {
		if err = r.Next(); err == nil {
			to.Part(r.Part().Name())
			if r.Part().Kind == backup.KindNode {
				sum.Node, err = r.Node()
			}
		}
	}
	if !errors.Is(err, io.EOF) {
		return sum, err
	}
	sum.Made, sum.Parts, sum.Bytes = r.Made(), r.Parts(), r.Bytes()
	return sum, nil
}

// verifyInto returns a function that reads a backup and recomputes all its digests.
func verifyInto(sum *backup.Summary, scratch host.Scratch) func(*backup.Reader) error {
	return func(r *backup.Reader) (err error) {
		*sum, err = host.VerifyBackup(r, scratch)
		return err
	}
}

// openBackup opens a backup file and calls f with its reader.
func openBackup(file string, to *progress.Bar, f func(*backup.Reader) error) error {
	in, err := os.Open(file)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	to.Size = info.Size()
	r, err := backup.NewReader(to.Reader(in), file)
	if err != nil {
		return err
	}
	return f(r)
}

// OmitsRecords reports whether a backup's tables are empty because the records were in a database.
func OmitsRecords(n *backup.Node) bool {
	has := func(key string) bool {
		return slices.ContainsFunc(n.Settings, func(s backup.Setting) bool { return s.Key == key })
	}
	return has(host.DatabaseSetting) && !has(host.RecordsSetting)
}
