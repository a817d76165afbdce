package wal

import (
	"fmt"
	"math"
)

// DeleteRange deletes an inclusive range of entries, which must be a prefix or suffix of the log.
//
// A suffix is deleted exactly. A prefix is deleted lazily, in large steps, and about RetainBytes
// are kept for lagging followers; see FirstIndex.
func (l *Log) DeleteRange(from, to uint64) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	if err := l.db.refusal(); err != nil {
		return err
	}
	isEmpty := l.last == 0 || from > to
	isOutside := to < l.first || from > l.last
	switch {
	case isEmpty || isOutside:
		return nil
	case to >= l.last:
		return l.dropEnd(max(from, l.first))
	case from <= l.first:
		return l.dropFront(to)
	default:
		return fmt.Errorf("delete entries %d to %d of group %d: they lie in the middle of %d to %d",
			from, to, l.group, l.first, l.last)
	}
}

// Delete deletes all log entries but keeps the stable store. A crash during Delete leaves either
// all entries or none.
func (l *Log) Delete() error { return l.DeleteRange(0, math.MaxUint64) }

// hideAllExcept must be called before committing a deletion, with the entries that will remain.
// Pebble's readers see a batch as soon as it is in the memtable, a whole sync before the commit
// returns. Until then, GetLog would take the deleted entries for lost ones.
//
// A failed commit needs no undoing, because the DB then rejects all calls.
func (l *Log) hideAllExcept(kept span) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.readable = kept
	l.deletions++
}

// dropFront waits until it can delete 1/truncationShare of RetainBytes. Smaller steps would keep
// the log shorter, but each costs a commit and leaves a range deletion in Pebble.
const truncationShare = 4

// dropFront deletes old entries up to the given index, but keeps at least RetainBytes of the log.
func (l *Log) dropFront(limit uint64) error {
	retain := l.db.options.RetainBytes
	l.mu.RLock()
	to, bytes := l.sizes.cut(limit, retain)
	l.mu.RUnlock()
	if to < l.first || bytes < retain/truncationShare {
		return nil
	}
	if err := l.dropThrough(to); err != nil {
		return err
	}
	l.db.freeSoon(bytes)
	return nil
}

// DeleteThrough deletes the entries up to an index, without keeping RetainBytes. It does nothing
// unless a later entry exists.
func (l *Log) DeleteThrough(to uint64) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	if err := l.db.refusal(); err != nil {
		return err
	}
	if to < l.first || to >= l.last {
		return nil
	}
	return l.dropThrough(to)
}

func (l *Log) dropThrough(to uint64) error {
	l.change.reset()
	l.change.dropEntries(l.group, l.first, to)
	l.change.setFirst(l.group, to+1)
	l.hideAllExcept(span{first: to + 1, last: l.last})
	if err := l.db.commits.commit(&l.announce, 0, &l.change); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.first = to + 1
	l.truncations++
	l.ring.dropTo(to)
	l.sizes.dropTo(to)
	return nil
}

// freeSoon starts a flush after a large deletion. Pebble frees the space only once it has flushed
// the deletion, and a node that refuses writes may never fill its memtable.
func (db *DB) freeSoon(deletedBytes int64) {
	if deletedBytes >= int64(db.options.MemTableBytes) {
		_, _ = db.commits.startFlush() // the next flush frees the space too
	}
}

// dropEnd deletes the entries from the given index onward. It first records the log's new end in
// the high-water marks file, so that the next start does not report the entries as lost.
func (l *Log) dropEnd(from uint64) error {
	var kept span
	if from > l.first {
		kept = span{first: l.first, last: from - 1}
	}
	l.mu.Lock()
	l.claim = kept.last
	l.mu.Unlock()
	if err := l.db.marksFile.lower(l.group, kept.last); err != nil {
		return err
	}
	l.change.reset()
	l.change.dropEntries(l.group, from, l.last)
	l.hideAllExcept(kept)
	if err := l.db.commits.commit(&l.announce, 0, &l.change); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.first = kept.first
	l.last = kept.last
	l.truncations++
	l.ring.dropFrom(from)
	l.sizes.dropFrom(from)
	return nil
}
