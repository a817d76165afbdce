package wal

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Scrub verifies the log's files, and returns the first damage. It reads them past Pebble, whose
// cache would hide damage, and which would stop the node for it. It calls pause after each table,
// and stops if that fails.
func (db *DB) Scrub(pause func() error) error {
	fsys := db.options.FS
	dir := fsys.PathJoin(db.options.Dir, logName)
	names, err := db.tableNames()
	if err != nil {
		return err
	}
	for _, name := range names {
		path := fsys.PathJoin(dir, name)
		err := verifyTable(fsys, path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("verify %s: %w", path, err)
		}
		if err := pause(); err != nil {
			return err
		}
	}
	// A file that is written or deleted meanwhile can look damaged, but not twice in one way.
	first := verifyFiles(fsys, dir)
	if first == nil {
		return nil
	}
	if second := verifyFiles(fsys, dir); second != nil && second.Error() == first.Error() {
		return second
	}
	return nil
}

// tableNames lists the sstables that are complete and in use.
func (db *DB) tableNames() (names []string, _ error) {
	db.life.RLock()
	defer db.life.RUnlock()
	if db.life.closed {
		return nil, ErrClosed
	}
	levels, err := db.pebble.SSTables()
	for _, tables := range levels {
		for _, t := range tables {
			names = append(names, fmt.Sprintf("%s.sst", t.BackingSSTNum))
		}
	}
	return names, err
}

func verifyTable(fsys vfs.FS, path string) error {
	file, err := fsys.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	r, err := sstable.NewReader(context.Background(), readable, sstable.ReaderOptions{})
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
