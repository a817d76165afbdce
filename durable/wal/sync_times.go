package wal

import (
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// probeName is the file that Probe syncs. Its contents mean nothing.
	probeName = "log.probe"
	// idleAfter is how long after a commit the log counts as idle.
	idleAfter = 250 * time.Millisecond
)

// SyncTimes describes how fast the log's disk is.
type SyncTimes struct {
	Shortest time.Duration // of the last three syncs
	Longest  time.Duration // of the last three syncs and the running one
	Latest   time.Duration // the longer of the last sync and the running one
	Running  time.Duration // age of the oldest unfinished commit or probe, or 0
	Idle     time.Duration // time since the last sync ended
}

// recentSyncs records the last syncs, in µs. It is safe for concurrent use.
type recentSyncs struct {
	took    [3]atomic.Int64 // newest first
	ended   atomic.Int64    // when the newest ended
	probing atomic.Int64    // when the running probe began, or 0
}

func (r *recentSyncs) add(began, took int64) {
	r.ended.Store(began + took)
	for i := range r.took {
		took = r.took[i].Swap(took)
	}
}

// Stalled returns how long the current write or sync of the log has been running, or 0 if there is
// none. It takes no lock.
func (db *DB) Stalled() time.Duration { return db.since(db.commits.since.Load()) }

// since returns the age of a time in µs, or 0 if the time is 0.
func (db *DB) since(at int64) time.Duration {
	if at == 0 {
		return 0
	}
	return time.Duration(max(0, db.options.Clock.Micros()-at)) * time.Microsecond
}

// SyncTimes returns the durations of the recent syncs. It takes no lock.
func (db *DB) SyncTimes() SyncTimes {
	recent := &db.commits.recent
	running := max(db.Stalled(), db.since(recent.probing.Load()))
	s := SyncTimes{Shortest: math.MaxInt64, Longest: running, Running: running,
		Idle: db.since(recent.ended.Load())}
	for i := range recent.took {
		took := time.Duration(recent.took[i].Load()) * time.Microsecond
		if i == 0 {
			s.Latest = max(took, running)
		}
		s.Shortest = min(s.Shortest, took)
		s.Longest = max(s.Longest, took)
	}
	return s
}

// Probe measures one sync, which keeps SyncTimes current while the log is idle. It uses a separate
// file, so that no commit waits for it. Calls must not overlap.
func (db *DB) Probe() (time.Duration, error) {
	recent := &db.commits.recent
	began := db.options.Clock.Micros()
	recent.probing.Store(began)
	defer recent.probing.Store(0)
	if err := db.syncProbeFile(); err != nil {
		return 0, err
	}
	took := db.since(began)
	if db.Stalled() == 0 && db.since(recent.ended.Load()) >= idleAfter { // commits measure better
		recent.add(began, took.Microseconds())
	}
	return took, nil
}

func (db *DB) syncProbeFile() error {
	fs := db.options.FS // not db.fs, which would wait for space on a full disk
	path := fs.PathJoin(db.options.Dir, probeName)
	f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.WriteAt([]byte{0}, 0)
	return errors.Join(err, f.SyncData(), f.Close())
}
