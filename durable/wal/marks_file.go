package wal

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// marksName is the name of the high-water marks file, which records where each Raft log ends.
const marksName = "log.facts"

// marksBytesMax limits the size of the high-water marks file. It is ten times what 4,096 groups
// need.
const marksBytesMax = 16 << 20

// marksFile writes the high-water marks file, which records where each Raft log ends so that lost
// entries can be detected.
type marksFile struct {
	db *DB
	// writing is the write lock. It is a channel because the fake clock in tests (testing/synctest)
	// does not advance while a goroutine waits for a mutex.
	writing chan struct{}
	claimed map[uint32]uint64 // each group's last index in the file
	final   bool              // Close has written the file for the last time
	due     atomic.Bool       // a write of the file is already scheduled
}

// marksEvery is the maximum delay between a commit and the update of the high-water marks file.
// After a crash, a loss within that time goes undetected. Each update costs two syncs.
const marksEvery = time.Second

func newMarksFile(db *DB) *marksFile {
	return &marksFile{db: db, writing: make(chan struct{}, 1), claimed: map[uint32]uint64{}}
}

// lower must be called before deleting a group's entries above the index last. It rewrites the
// high-water marks file if needed, so that those entries are not later reported as lost. The caller
// must first set Log.claim to the log's new end.
func (w *marksFile) lower(group uint32, last uint64) error {
	w.writing <- struct{}{}
	defer func() { <-w.writing }()
	if w.claimed[group] <= last {
		return w.db.latch.Err()
	}
	return w.writeLocked(false)
}

// soon schedules an update of the high-water marks file after marksEvery, unless one is already
// scheduled. It is called after each commit, and usually costs only an atomic load.
func (w *marksFile) soon() {
	if w.due.Load() || !w.due.CompareAndSwap(false, true) {
		return
	}
	w.db.options.Clock.AfterFunc(marksEvery, func() {
		w.due.Store(false) // first, so that a commit during the write schedules another
		// The error can be ignored: a disk failure has already been recorded, and after Close there
		// is nothing to write.
		_ = w.write(false)
	})
}

// write saves the current end of each log to the high-water marks file. Pass clean only at Close,
// when the values are final.
func (w *marksFile) write(clean bool) error {
	w.writing <- struct{}{}
	defer func() { <-w.writing }()
	return w.writeLocked(clean)
}

func (w *marksFile) writeLocked(clean bool) error {
	if w.final {
		return ErrClosed
	}
	if err := w.db.latch.Err(); err != nil {
		return err
	}
	w.final = clean
	f := w.db.marks(clean)
	if err := w.replace(f.encode()); err != nil {
		return w.db.latch.Fail(fmt.Errorf("write %s: %w", marksName, err))
	}
	clear(w.claimed)
	for _, g := range f.groups {
		w.claimed[g.group] = g.last
	}
	return w.db.latch.Err()
}

// replace atomically and durably replaces the contents of the high-water marks file with b.
func (w *marksFile) replace(b []byte) error {
	fs := w.db.fs
	dir := w.db.options.Dir
	path := fs.PathJoin(dir, marksName)
	f, err := fs.Create(path+".tmp", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	// Sync before the rename, or a power loss could leave a partial file, which Open rejects.
	err = errors.Join(err, f.Sync(), f.Close())
	if err != nil {
		return err
	}
	if err := fs.Rename(path+".tmp", path); err != nil {
		return err
	}
	return disk.SyncDir(fs, dir)
}

// readMarks reads the high-water marks file. It returns false if the file does not exist.
func readMarks(fsys vfs.FS, dir string) (f marks, ok bool, err error) {
	path := fsys.PathJoin(dir, marksName)
	file, err := fsys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, false, nil
	}
	if err != nil {
		return f, false, fmt.Errorf("open %s: %w", path, err)
	}
	b, err := io.ReadAll(io.LimitReader(file, marksBytesMax))
	if err = errors.Join(err, file.Close()); err != nil {
		return f, false, fmt.Errorf("read %s: %w", path, err)
	}
	n := len(marksMagic)
	// Check the version before decoding, or a newer format would be reported as corruption.
	hasHeader := len(b) > n && string(b[:n]) == marksMagic
	if hasHeader && b[n] > formatVersion {
		return f, false, fmt.Errorf("%s was written by a newer version of throng "+
			"(log format %d, this one reads %d): start the newer version", dir, b[n], formatVersion)
	}
	f, reason := decodeMarks(b)
	if reason != "" {
		return f, false, disk.Corrupt(path, reason)
	}
	return f, true, nil
}

// marks returns the current high-water marks: each log's index range, and the sequence number of
// each vote and setting.
func (db *DB) marks(clean bool) marks {
	f := marks{clean: clean, settings: db.settings.marks()}
	for _, l := range db.allLogs() {
		l.mu.RLock()
		g := groupMarks{group: l.group, first: l.first, last: l.claim}
		if clean {
			g.last = l.last // the claim is lower if Close has rejected a deletion
		}
		l.mu.RUnlock()
		g.stable = l.stable.marks()
		f.groups = append(f.groups, g)
	}
	slices.SortFunc(f.groups, func(a, b groupMarks) int { return cmp.Compare(a.group, b.group) })
	return f
}

// check returns a corruption error if the data loaded from Pebble does not agree with the
// high-water marks in f.
func (db *DB) check(f marks) error {
	if err := db.settings.check(f.settings, f.clean); err != nil {
		return err
	}
	for _, g := range f.groups {
		l := db.logFor(g.group)
		if err := g.check(l.first, l.last, l.stable, f.clean); err != nil {
			return err
		}
	}
	if n := len(db.allLogs()); f.clean && n != len(f.groups) {
		return disk.Corrupt("the log", fmt.Sprintf(
			"%d groups found, %d were there when it was closed", n, len(f.groups)))
	}
	return nil
}

// check returns a corruption error if a log ends before its recorded last index, or if a write of
// its Raft term or vote was lost. After a clean shutdown, the first and last indexes must both
// match exactly.
func (g *groupMarks) check(first, last uint64, votes *stable, clean bool) error {
	what := fmt.Sprintf("the log of group %d", g.group)
	if last < g.last {
		return disk.Corrupt(what, fmt.Sprintf(
			"it ends at entry %d, entries up to %d were acknowledged", last, g.last))
	}
	isSameRange := first == g.first && last == g.last
	if clean && !isSameRange {
		return disk.Corrupt(what, fmt.Sprintf(
			"it holds entries %d to %d, it held %d to %d when it was closed",
			first, last, g.first, g.last))
	}
	return votes.check(g.stable, clean)
}
