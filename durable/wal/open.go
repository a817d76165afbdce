package wal

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// Open opens or creates the log of a data directory. It reads and verifies all stored data. See
// doc.go for the recovery steps.
func Open(o Options) (*DB, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	if err := disk.MakeDir(o.FS, o.Dir); err != nil {
		return nil, err
	}
	lock, err := LockDir(o.FS, o.Dir)
	if err != nil {
		return nil, err
	}
	db := &DB{
		options:  o,
		lock:     lock,
		latch:    disk.NewLatch(o.Fatal),
		settings: newStable([]byte{settingPrefix}, "the node's settings"),
		writing:  make(chan struct{}, 1),
	}
	db.logs.of = map[uint32]*Log{}
	db.fs = disk.NewGuard(o.FS, db.latch, o.Space, db.beforeReuse)
	db.marksFile = newMarksFile(db)
	if err := db.open(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	db.latch.Arm()
	return db, nil
}

func (db *DB) open() error {
	o := db.options
	old, found, err := readMarks(o.FS, o.Dir)
	if err != nil {
		return err
	}
	if !found {
		has, err := holdsLog(o.FS, o.Dir)
		if err != nil {
			return err
		}
		if has {
			return disk.Corrupt(o.Dir, "it holds a log but no file "+marksName)
		}
		// Before Pebble creates its files, or a crash would leave a log without marks.
		if err := db.marksFile.write(false); err != nil {
			return err
		}
	}
	// Before Pebble opens the files, because it takes some damage for the end of its WAL.
	if err := verifyFiles(o.FS, o.FS.PathJoin(o.Dir, logName)); err != nil {
		return err
	}
	options, stalls := db.pebbleOptions()
	db.stalls = stalls
	dir := o.FS.PathJoin(o.Dir, logName)
	if db.pebble, err = pebble.Open(dir, options); err != nil {
		return fmt.Errorf("open the log in %s: %w", o.Dir, disk.Damage(dir, db.latch, err))
	}
	db.commits = newCommitter(db.pebble, db.latch, db.marksFile, o)
	err = db.load()
	if err == nil {
		err = db.check(old)
	}
	if err == nil { // only after the check, because new marks would hide a loss
		err = db.marksFile.write(false)
	}
	if err = disk.Damage(dir, db.latch, err); err != nil {
		return errors.Join(err, db.pebble.Close())
	}
	db.fs.Pace(o.Clock, db.pebble)
	return nil
}

// beforeReuse updates the high-water marks file before a WAL file is deleted or reused, so that a
// later loss of the WAL file's data is detected. It does nothing during Open, because the logs have
// not been fully loaded yet.
func (db *DB) beforeReuse(name string) error {
	if !db.latch.Armed() || !isWAL(name) {
		return nil
	}
	return db.marksFile.write(false)
}

// load reads and verifies every key in Pebble.
func (db *DB) load() error {
	firsts := firstIndexes{}
	load := func(key, value []byte) error { return db.loadKey(key, value, firsts) }
	if err := disk.Scan(db.pebble, nil, nil, load); err != nil {
		return fmt.Errorf("load the log: %w", err)
	}
	for _, l := range db.allLogs() {
		l.claim = l.last
		if err := firsts.check(l.group, l.first, l.last); err != nil {
			return err
		}
	}
	return nil
}

func (db *DB) loadKey(key, value []byte, firsts firstIndexes) error {
	switch {
	case len(key) > 0 && key[0] == settingPrefix:
		return db.settings.load(key, value)
	case len(key) < 5: // too short for a prefix and a group number
	case key[0] == firstPrefix:
		return firsts.load(key, value)
	case key[0] == entryPrefix:
		return db.logFor(groupOf(key)).loadEntry(key, value)
	case key[0] == stablePrefix:
		return db.logFor(groupOf(key)).stable.load(key, value)
	}
	return unknownKey(key)
}

func unknownKey(key []byte) error {
	return disk.Corrupt(fmt.Sprintf("key %x of the log", key), "unknown key format")
}

// firstIndexes holds the index at which each Raft group's log should begin, according to the
// group's F key (see doc.go).
type firstIndexes map[uint32]uint64

func (f firstIndexes) load(key, value []byte) error {
	isWellFormed := len(value) == disk.SealBytes+8 && value[0] == entryVersion
	if !isWellFormed || !disk.Sealed(key, value) {
		return disk.Corrupt(fmt.Sprintf("the first index of group %d", groupOf(key)),
			"its checksum does not match")
	}
	f[groupOf(key)] = binary.LittleEndian.Uint64(value[disk.SealBytes:])
	return nil
}

// check returns a corruption error if a non-empty log does not begin at its recorded first index.
func (f firstIndexes) check(group uint32, first, last uint64) error {
	if last == 0 {
		return nil
	}
	if want, ok := f[group]; !ok || want != first {
		return disk.Corrupt(fmt.Sprintf("the log of group %d", group),
			fmt.Sprintf("it begins at entry %d instead of %d", first, want))
	}
	return nil
}

const (
	logName  = "log"  // Pebble's subdirectory in the data directory
	lockName = "LOCK" // held while a process has the data directory open
)

// LockDir keeps other processes out of the data directory.
func LockDir(fs vfs.FS, dir string) (io.Closer, error) {
	lock, err := fs.Lock(fs.PathJoin(dir, lockName))
	if err != nil {
		return nil, disk.LockError("the data directory "+dir, err)
	}
	return lock, nil
}

// holdsLog reports whether Pebble has ever been opened in the data directory.
func holdsLog(fsys vfs.FS, dir string) (bool, error) {
	names, err := fsys.List(fsys.PathJoin(dir, logName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("look for a log in %s: %w", dir, err)
	}
	names = disk.WithoutForeign(names)
	return slices.ContainsFunc(names, func(n string) bool { return n != lockName }), nil
}
