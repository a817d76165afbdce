package wal

import (
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
)

// Log is the Raft log and the stable store of one group. It is safe for concurrent use, and
// serializes writes.
type Log struct {
	db       *DB
	group    uint32
	announce announcer
	stable   *stable

	// writing is the write lock. It is a channel because it is held during disk writes, and the
	// fake clock in tests (testing/synctest) does not advance while a goroutine waits for a mutex.
	writing chan struct{}
	change  change // reusable write buffer; guarded by the write lock
	run     run    // guarded by the write lock

	mu          sync.RWMutex
	first, last uint64 // durable index range; both 0 if empty
	claim       uint64 // last index to record in the marks file; never above l.last
	ring        ring
	sizes       sizeIndex
	truncations uint64

	// readable is the durable index range, without the entries that are being deleted; see
	// hideAllExcept.
	readable  span
	deletions uint64 // how many deletions have begun
}

// A span is an inclusive range of indexes. The zero value is empty, because no entry has index 0.
type span struct{ first, last uint64 }

func (s span) contains(index uint64) bool {
	return index != 0 && s.first <= index && index <= s.last
}

var (
	_ raft.LogStore          = (*Log)(nil)
	_ raft.StableStore       = (*Log)(nil)
	_ raft.MonotonicLogStore = (*Log)(nil)
)

func newLog(db *DB, group uint32) *Log {
	l := &Log{
		db:      db,
		group:   group,
		stable:  newVotes(group),
		writing: make(chan struct{}, 1),
	}
	l.ring.limit = db.options.RingBytes
	l.run.smallBytes = int64(db.options.MemTableBytes / smallShare)
	l.sizes.stepBytes = max(1, min(sizeStepBytesMax, db.options.RetainBytes/sizeStepsMin))
	return l
}

// newVotes returns an empty stable store for a Raft group's term and vote.
func newVotes(group uint32) *stable {
	return newStable(appendStablePrefix(nil, group), fmt.Sprint("the votes of group ", group))
}

// IsMonotonic returns false, because indexes may jump: the first entry after an installed snapshot
// replaces the whole log.
func (l *Log) IsMonotonic() bool { return false }

// FirstIndex returns the index of the oldest stored entry, or 0 if the log is empty.
func (l *Log) FirstIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.readable.first, l.db.refusal()
}

// LastIndex returns the index of the newest entry, or 0 if the log is empty.
func (l *Log) LastIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.readable.last, l.db.refusal()
}

// GetLog copies the entry at index into e. It returns raft.ErrLogNotFound if the entry is not
// stored.
func (l *Log) GetLog(index uint64, e *raft.Log) error {
	if err := l.db.refusal(); err != nil {
		return err
	}
	var room [entryKeyBytes]byte
	key := appendEntryKey(room[:0], l.group, index)
	l.mu.RLock()
	if !l.readable.contains(index) {
		l.mu.RUnlock()
		return raft.ErrLogNotFound
	}
	if value, ok := l.ring.get(index); ok {
		reason := decodeEntry(key, value, e)
		l.mu.RUnlock()
		return l.latchCorrupt(index, reason)
	}
	deletions := l.deletions
	l.mu.RUnlock()
	return l.read(key, index, e, deletions)
}

// read loads an entry from Pebble. The entry was readable when Log.deletions had the given value.
// If no deletion has begun since then, a missing entry is corruption.
func (l *Log) read(key []byte, index uint64, e *raft.Log, deletions uint64) error {
	var reason string
	err := l.db.read(key, func(value []byte) { reason = decodeEntry(key, value, e) })
	missing := errors.Is(err, pebble.ErrNotFound)
	if err != nil && !missing {
		return err
	}
	if reason != "" {
		return l.latchCorrupt(index, reason)
	}
	l.mu.RLock()
	overtaken := l.deletions != deletions
	l.mu.RUnlock()
	if overtaken {
		// Checking the range again would not do: a new entry may already have the same index.
		// Pebble may even have returned that entry before it was synced.
		return l.GetLog(index, e)
	}
	if missing {
		return l.latchCorrupt(index, "it is missing")
	}
	return nil
}

// latchCorrupt permanently fails the DB with a corruption error for an entry. It does nothing if
// reason is empty.
func (l *Log) latchCorrupt(index uint64, reason string) error {
	if reason == "" {
		return nil
	}
	return l.db.latch.Fail(disk.Corrupt(entryName(l.group, index), reason))
}

func entryName(group uint32, index uint64) string {
	return fmt.Sprintf("entry %d of group %d", index, group)
}

// StoreLog stores one entry; see StoreLogs.
func (l *Log) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// StoreLogs copies entries to the log and returns once they are durable. Their indexes must be
// consecutive and above the last index. If they leave a gap, as after a snapshot is installed, all
// older entries are deleted in the same commit.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	from := entries[0].Index
	if from == 0 || from <= l.last {
		return fmt.Errorf("store %s: the log already ends at %d; delete the overlapping "+
			"entries first",
			entryName(l.group, from), l.last)
	}
	l.change.reset()
	jumps := l.last != 0 && from > l.last+1
	if jumps {
		l.change.dropEntries(l.group, l.first, l.last)
	}
	begins := jumps || l.last == 0
	for i, e := range entries {
		if e.Index != from+uint64(i) {
			return fmt.Errorf("store %s: it follows %d in one call; indexes must be consecutive",
				entryName(l.group, e.Index), from+uint64(i)-1)
		}
		begin := len(l.change.buf)
		l.change.buf = appendEntryKey(l.change.buf, l.group, e.Index)
		l.change.mark()
		l.change.buf = appendEntry(l.change.buf, l.change.buf[begin:], e)
		l.change.mark()
	}
	if begins {
		l.change.setFirst(l.group, from)
	} else {
		l.mergeSmallTables()
	}
	if jumps {
		l.hideAllExcept(span{})
	}
	if err := l.db.commits.commit(&l.announce, len(entries), &l.change); err != nil {
		return err
	}
	// The entries are on disk, so readers and the marks may now see them (I3, I4).
	l.run.add(l.db.memTables.Load(), from, &l.change)
	l.mu.Lock()
	defer l.mu.Unlock()
	if begins {
		l.first = from
		l.sizes.clear()
	}
	for i := range entries {
		_, value := l.change.set(i)
		l.remember(from+uint64(i), value)
	}
	l.claim = l.last
	return nil
}

// remember updates the index ranges, the cache of recent entries and the size index for a newly
// stored entry. The caller holds mu.
func (l *Log) remember(index uint64, value []byte) {
	l.last = index
	l.readable = span{first: l.first, last: index}
	l.ring.push(index, value)
	l.sizes.add(index, len(value))
}

// Announce signals that this Raft group is about to store an entry. Other groups then delay their
// commits by up to GatherWait, so that they can share an fsync with the entry. Call Announce once
// per entry.
func (l *Log) Announce() { l.db.commits.announce(&l.announce) }

// Retract cancels an earlier Announce call when the entry will not be stored after all. Without
// Retract, the next commit would wait GatherWait for that entry.
func (l *Log) Retract() { l.db.commits.retract(&l.announce) }

// Bytes returns the size of the stored entries. Sizes are only sampled, so the result may be too
// high by 64 KiB plus one entry.
func (l *Log) Bytes() int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.sizes.kept()
}

// BytesSince returns the total size of the entries after index. Sizes are only sampled, so the
// result may be too high by 64 KiB plus one entry.
func (l *Log) BytesSince(index uint64) int64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.sizes.since(index)
}

// loadEntry verifies and loads one entry during Open. Entries must be passed in index order.
func (l *Log) loadEntry(key, value []byte) error {
	_, index, ok := parseEntryKey(key)
	if !ok || index == 0 {
		return unknownKey(key)
	}
	if reason := verifyEntry(key, value); reason != "" {
		return disk.Corrupt(entryName(l.group, index), reason)
	}
	// Pebble is already open, and its compactions read the index range (DB.tableEnd).
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last == 0 {
		l.first = index
	} else if index != l.last+1 {
		return disk.Corrupt(entryName(l.group, l.last+1), fmt.Sprintf(
			"it is missing, though %d is there", index))
	}
	l.remember(index, value)
	return nil
}
