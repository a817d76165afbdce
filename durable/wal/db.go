package wal

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// DB stores the logs of all of a node's Raft groups. It is safe for concurrent use.
type DB struct {
	options   Options
	latch     *disk.Latch
	fs        *disk.Guard
	lock      io.Closer
	pebble    *pebble.DB
	stalls    *disk.Stalls
	commits   *committer
	marksFile *marksFile
	memTables atomic.Uint64 // how many memtables Pebble has started

	settings *stable
	writing  chan struct{} // serializes writes to the node settings
	change   change        // buffer for writing a setting; guarded by the lock above
	// nobody stands in for a Raft group when node settings are committed, because settings belong
	// to no group.
	nobody announcer

	life struct {
		sync.RWMutex // held for reading while Pebble is read
		closed       bool
	}
	logs struct {
		sync.Mutex
		of map[uint32]*Log
	}
}

// Log returns the log and stable store of a Raft group. Repeated calls return the same *Log.
func (db *DB) Log(group uint32) (*Log, error) {
	if err := db.refusal(); err != nil {
		return nil, err
	}
	return db.logFor(group), nil
}

func (db *DB) logFor(group uint32) *Log {
	db.logs.Lock()
	defer db.logs.Unlock()
	l := db.logs.of[group]
	if l == nil {
		l = newLog(db, group)
		db.logs.of[group] = l
	}
	return l
}

func (db *DB) allLogs() []*Log {
	db.logs.Lock()
	defer db.logs.Unlock()
	return slices.Collect(maps.Values(db.logs.of))
}

// Groups returns the numbers of all Raft groups that have stored data or have been opened with
// DB.Log, in no particular order.
func (db *DB) Groups() []uint32 {
	db.logs.Lock()
	defer db.logs.Unlock()
	return slices.Collect(maps.Keys(db.logs.of))
}

// Get returns a copy of a node-level setting, or ErrNotFound.
func (db *DB) Get(key string) ([]byte, error) {
	if err := db.refusal(); err != nil {
		return nil, err
	}
	return db.settings.get(key)
}

// Put stores a node-level setting and returns once it is on disk. Keys are limited to KeyBytesMax
// bytes and values to ValueBytesMax bytes.
func (db *DB) Put(key string, value []byte) error {
	db.writing <- struct{}{}
	defer func() { <-db.writing }()
	return db.put(db.settings, &db.nobody, &db.change, Pair{[]byte(key), value})
}

// put durably writes node settings or values of Raft's stable store, in one commit. The caller
// holds the write lock that guards ch.
func (db *DB) put(s *stable, a *announcer, ch *change, pairs ...Pair) error {
	ch.reset()
	for _, p := range pairs {
		if err := s.put(ch, string(p.Key), p.Value); err != nil {
			return err
		}
	}
	if err := db.commits.commit(a, 0, ch); err != nil {
		return err
	}
	s.keep(pairs) // only now, so that nobody reads a vote that a crash could lose (I3)
	return nil
}

// read passes the value stored under key to the callback. A missing key returns pebble.ErrNotFound.
// Any other read error permanently fails the DB.
func (db *DB) read(key []byte, f func(value []byte)) error {
	db.life.RLock()
	defer db.life.RUnlock()
	if db.life.closed {
		return ErrClosed
	}
	value, closer, err := db.pebble.Get(key)
	if err != nil {
		if errors.Is(err, pebble.ErrNotFound) {
			return err
		}
		return db.latch.Fail(fmt.Errorf("read the log: %w", err))
	}
	f(value)
	return closer.Close()
}

// refusal returns the error that all calls must fail with: the first disk failure, or ErrClosed
// after Close. It returns nil if the DB is usable.
func (db *DB) refusal() error {
	if err := db.latch.Err(); err != nil {
		return err
	}
	db.life.RLock()
	defer db.life.RUnlock()
	if db.life.closed {
		return ErrClosed
	}
	return nil
}

// Raise irreversibly upgrades the log's file format to a feature level. See disk.Formats.
func (db *DB) Raise(level uint64) error {
	db.life.RLock()
	defer db.life.RUnlock()
	if db.life.closed {
		return ErrClosed
	}
	return db.options.Formats.Raise(db.pebble, level)
}

// Close waits for running writes and rejects later calls. It records the exact extent of each log,
// so that the next Open can detect any loss. After a disk failure it still releases everything, and
// returns that failure. A second Close returns ErrClosed.
func (db *DB) Close() error {
	db.life.Lock()
	if db.life.closed {
		db.life.Unlock()
		return ErrClosed
	}
	db.life.closed = true
	db.life.Unlock()
	// The clean marks must equal the data exactly, so they are written after everything that can
	// change it. The lock comes last, or another process could open the log without them.
	db.commits.close()
	err := db.closePebble()
	if err == nil {
		db.awaitWriters()
		err = db.marksFile.write(true)
	}
	return errors.Join(err, db.lock.Close())
}

// awaitWriters waits until the callers of the last commits have updated the state in memory, from
// which the high-water marks are taken.
func (db *DB) awaitWriters() {
	db.writing <- struct{}{}
	<-db.writing
	for _, l := range db.allLogs() {
		l.writing <- struct{}{}
		<-l.writing
	}
}

// closePebble closes Pebble. An earlier disk failure takes precedence over any error from closing.
func (db *DB) closePebble() error {
	db.fs.Hurry()
	if err := db.pebble.Close(); err != nil {
		return db.latch.Fail(fmt.Errorf("close the log: %w", err))
	}
	return db.latch.Err()
}

// Sentinel errors. Corruption is reported separately, as a *disk.CorruptionError.
var (
	// ErrClosed is returned by every call after Close.
	ErrClosed = errors.New("the log is closed")
	// ErrNotFound is returned by Get and GetUint64 for a key that was never
	// set. The Raft library recognizes this error by its text, so the text must not change.
	ErrNotFound = errors.New("not found")
)
