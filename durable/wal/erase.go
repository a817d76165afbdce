package wal

import (
	"context"
	"fmt"
	"math"
	"slices"
)

// Erase removes the bytes of deleted entries from Pebble's files, where they would otherwise stay
// until enough new entries are written. It must not overlap with Close or another Erase.
func (db *DB) Erase(ctx context.Context) error {
	if err := db.refusal(); err != nil {
		return err
	}
	if err := db.fs.EraseWALs(ctx, db.pebble, db.commits.startFlush); err != nil {
		return fmt.Errorf("flush the log: %w", err)
	}
	for _, group := range slices.Sorted(slices.Values(db.Groups())) {
		if err := db.logFor(group).compactDeleted(ctx); err != nil {
			return fmt.Errorf("compact the log of group %d: %w", group, err)
		}
	}
	return db.latch.Err()
}

// compactDeleted rewrites only the sstables that have entries before the log's first.
func (l *Log) compactDeleted(ctx context.Context) error {
	l.mu.RLock()
	first := l.first
	l.mu.RUnlock()
	if first == 1 {
		return nil
	}
	lastDeleted := uint64(math.MaxUint64)
	if first > 0 {
		lastDeleted = first - 1
	}
	start := appendEntryKey(nil, l.group, 0)
	end := appendEntryKey(nil, l.group, lastDeleted)
	return l.db.pebble.Compact(ctx, start, end, false)
}

// startFlush calls Pebble's AsyncFlush between two commits. A commit would otherwise wait for a
// mutex of Pebble during I/O, which stops the fake clock of tests.
func (c *committer) startFlush() (done <-chan struct{}, err error) {
	c.mu.Lock()
	for c.mu.committing || c.mu.gathering {
		c.changed.Wait()
	}
	c.mu.committing = true
	c.mu.Unlock()

	done, err = c.db.AsyncFlush()

	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.committing = false
	c.changed.Broadcast()
	return done, err
}
