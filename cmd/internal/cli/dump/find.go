package dump

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/snapshot"
)

// find detects the kind of data at path. It opens files read-only.
func find(path string) (*dumpable, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return findDir(path)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is neither a file nor a directory", path)
	}
	return findFile(path, info)
}

// findFile identifies a file by its name or its first bytes.
func findFile(path string, info fs.FileInfo) (*dumpable, error) {
	head, err := headOf(path)
	if err != nil {
		return nil, err
	}
	name, dir := filepath.Base(path), filepath.Dir(path)
	switch {
	case name == datadir.LogMarks:
		return &dumpable{"a facts file", path, nil,
			func(d *dumper) error { return d.marks(dir) }}, nil
	case name == datadir.RecordsMark:
		return &dumpable{"a facts file", path, nil,
			func(d *dumper) error { return d.recordMark(dir) }}, nil
	case knownFiles[name] != "":
		return &dumpable{"a file of a node", path, nil,
			func(d *dumper) error { d.file(path, info); return nil }}, nil
	case backup.HasMagic(head), strings.HasSuffix(path, ".throng"):
		return &dumpable{"a backup", path, []string{"slot", "shard"},
			func(d *dumper) error { return d.backup(path, info) }}, nil
	case snapshot.HasMagic(head), strings.HasSuffix(path, snapshotSuffix):
		return &dumpable{"a snapshot", path, []string{"slot"},
			func(d *dumper) error { return d.snapshot(path, info) }}, nil
	case isPebbleFile(name):
		return nil, fmt.Errorf("%s is part of a database: dump its directory, %s",
			path, dir)
	case len(head) == 0:
		return nil, fmt.Errorf("%s is empty", path)
	}
	return nil, fmt.Errorf(
		"%s is not a recognized file: want a data directory, a snapshot or a backup", path)
}

// findDir identifies a directory by its contents.
func findDir(path string) (*dumpable, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return disk.Foreign(e.Name()) })
	if len(entries) == 0 {
		return nil, fmt.Errorf("the directory %s is empty: no node has been started on it", path)
	}
	name, dir := filepath.Base(path), filepath.Dir(path)
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == name })
	}
	pebble := slices.ContainsFunc(entries,
		func(e fs.DirEntry) bool { return isPebbleFile(e.Name()) })
	switch {
	case has(datadir.LogMarks), has(datadir.Log), has(datadir.RecordsMark), has(backup.Unfinished):
		return &dumpable{"a data directory", path, []string{"shard", "slot", "entries", "table"},
			func(d *dumper) error { return d.directory(path) }}, nil
	case name == datadir.Log && pebble:
		return &dumpable{"a log", path, []string{"shard", "slot", "entries"},
			func(d *dumper) error { return d.log(dir, nil) }}, nil
	case name == datadir.Records && pebble:
		return &dumpable{"record tables", path, []string{"table"},
			func(d *dumper) error { return d.records(dir) }}, nil
	case name == datadir.Snapshots:
		return &dumpable{"the snapshots of a node", path, nil,
			func(d *dumper) error { return d.snapshotsOf(path) }}, nil
	}
	var files []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), snapshotSuffix) {
			files = append(files, filepath.Join(path, e.Name()))
		}
	}
	if len(files) > 0 {
		return &dumpable{"the snapshots of a shard", path, []string{"slot"},
			func(d *dumper) error { return d.snapshots(files) }}, nil
	}
	return nil, fmt.Errorf(
		"%s is not a recognized directory: want a data directory or a directory of snapshots", path)
}

// isPebbleFile reports whether name is a file of Pebble, which stores the log and the record
// tables.
func isPebbleFile(name string) bool {
	for _, prefix := range []string{"marker.", "MANIFEST-", "OPTIONS-"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return slices.Contains([]string{".sst", ".log", ".blob"}, filepath.Ext(name))
}
