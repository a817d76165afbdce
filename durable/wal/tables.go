package wal

import (
	"math"

	"github.com/cockroachdb/pebble/v2"
)

// This file decides which entries share an sstable. See Sstables in doc.go.

const (
	// An sstable is small if it holds less than 1/smallShare of a memtable. A higher value would
	// allow more files. A lower one would rewrite the logs of 48 equally busy groups, which is
	// three replicas for each of 16 cores.
	smallShare = 64
	// runTables is how many small sstables are merged at once. A higher value would allow more
	// files. With a lower one, the result would more often be small, and be merged again.
	runTables = 32
	// nodeBytes is about what a memtable needs for an entry, besides its key and value.
	nodeBytes = 48
)

// tableEnd is Pebble's SpanPolicyFunc. It returns the key before which an sstable must end.
func (db *DB) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	// The deletion of change.spanFrom starts at an entry's key plus one byte.
	group, index, isEntry := parseEntryKey(first[:min(len(first), entryKeyBytes)])
	switch {
	case isEntry:
		end = db.entriesEnd(group, index)
	case len(first) == 0 || first[0] < entryPrefix:
		end = []byte{entryPrefix}
	case first[0] == entryPrefix:
		end = []byte{entryPrefix + 1}
	}
	return pebble.SpanPolicy{}, end, nil
}

// entriesEnd returns the end of an sstable that starts at an entry.
func (db *DB) entriesEnd(group uint32, index uint64) []byte {
	// One sstable with both a truncation and new entries would span the retained entries.
	first := db.firstIndex(group)
	if index < first {
		return appendEntryKey(nil, group, first)
	}
	if group == math.MaxUint32 {
		return []byte{entryPrefix + 1}
	}
	return appendEntryKey(nil, group+1, 0)
}

// firstIndex returns a group's first index, or 0 if its log is empty or not yet loaded.
func (db *DB) firstIndex(group uint32) uint64 {
	db.logs.Lock()
	l := db.logs.of[group]
	db.logs.Unlock()
	if l == nil {
		return 0
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.readable.first
}

// A run counts a group's newest sstables, to find out when they need merging. It is an estimate,
// on which only the number of files depends. The log's write lock guards it.
type run struct {
	smallBytes int64 // sstables below this size are small

	memTable uint64 // the last memtable that the group wrote to
	first    uint64 // index of the run's first entry; 0 until the next memtable starts a run
	tables   int    // one for each memtable
	bytes    int64  // as in the memtables
}

// add counts a change whose entries were stored in a memtable, starting at an index.
func (r *run) add(memTable, index uint64, c *change) {
	if memTable != r.memTable {
		r.memTable = memTable
		largeEnough := r.bytes >= int64(r.tables)*r.smallBytes
		if r.first == 0 || largeEnough {
			r.first = index
			r.tables = 0
			r.bytes = 0
		}
		r.tables++
	}
	r.bytes += int64(len(c.buf) + c.sets()*nodeBytes)
}

// needsMerge reports whether the run has enough small sstables to merge them.
func (r *run) needsMerge() bool { return r.first != 0 && r.tables >= runTables }

// merged records that the run's sstables will become one. If that is still small, it takes part in
// the next merge too.
func (r *run) merged() {
	r.tables = 1
	if r.bytes >= r.smallBytes {
		r.first = 0
	}
}

// mergeSmallTables extends the pending change so that Pebble merges the log's newest sstables, if
// they are many and small. The change must only append to the log.
func (l *Log) mergeSmallTables() {
	if !l.run.needsMerge() {
		return
	}
	// Truncation may have removed either end of the run.
	before := min(max(l.run.first-1, l.first), l.last)
	l.change.spanFrom(l.group, before)
	l.run.merged()
}
