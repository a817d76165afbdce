package record

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// syncer implements group commit.
//
// A transaction is applied without syncing and then waits for a sync. Pebble's log is sequential,
// so a sync covers every transaction applied before the sync starts. Transactions that arrive
// during a sync share the next sync, and the first to arrive performs it.
//
// Pebble's own group commit would not help, because each transaction would hold the write lock
// until its sync finished.
type syncer struct {
	db      *pebble.DB
	latch   *disk.Latch
	mark    *mark
	count   *atomic.Uint64 // completed syncs
	begun   atomic.Uint64  // number of the last transaction that may be visible
	durable atomic.Uint64  // number of the last transaction on disk; written under mu
	views   snapshots

	key, number []byte // encoding buffers, owned by the syncing goroutine

	mu struct {
		sync.Mutex
		applied uint64 // last transaction in Pebble's log
		covered uint64 // last transaction covered by the running sync
		now     *round // the running sync, or nil
		next    *round // the next sync; nil if it has no waiters
	}
}

// A round is one fsync shared by several transactions. Each round has its own channel, so that the
// end of an fsync wakes only the transactions that it made durable.
type round struct {
	led  bool          // a goroutine has taken responsibility for this sync
	over bool          // the sync has finished or failed
	done chan struct{} // closed when the sync has finished or failed
}

// newSyncer returns a syncer, given the number of the last transaction on disk.
func newSyncer(
	db *pebble.DB, l *disk.Latch, m *mark, count *atomic.Uint64, last uint64,
) *syncer {
	y := &syncer{db: db, latch: l, mark: m, count: count, key: numberKey()}
	y.begun.Store(last)
	y.durable.Store(last)
	y.mu.applied = last
	return y
}

// apply makes a transaction visible, and returns its number. The caller holds the write lock.
func (y *syncer) apply(b *pebble.Batch) (uint64, error) {
	n := y.begun.Add(1)
	if err := errors.Join(b.Commit(pebble.NoSync), y.views.expire()); err != nil {
		_ = y.latch.Fail(fmt.Errorf("write to the record tables: %w", err))
	}
	y.mu.Lock()
	defer y.mu.Unlock()
	y.mu.applied = n
	return n, y.failure()
}

// failure returns the recorded disk failure and, if there is one, wakes all waiters. This check is
// needed because Pebble reports failed commits only to its logger. The caller holds mu.
func (y *syncer) failure() error {
	err := y.latch.Err()
	if err != nil {
		y.mu.now.end()
		y.mu.next.end()
	}
	return err
}

func (r *round) end() {
	if r != nil && !r.over {
		r.over = true
		close(r.done)
	}
}

// sync blocks until transaction n is on disk. The transaction must already be applied.
func (y *syncer) sync(n uint64) error {
	y.mu.Lock() // released while syncing or waiting
	defer y.mu.Unlock()
	for y.durable.Load() < n && y.latch.Err() == nil {
		r := y.roundOf(n)
		if r.led {
			y.sleep(r)
			continue
		}
		r.led = true
		if y.mu.now != nil {
			y.sleep(y.mu.now)
		}
		if y.latch.Err() == nil {
			y.lead(r)
		}
	}
	return y.failure()
}

// roundOf returns the running or next fsync, whichever first makes transaction n durable. The
// caller holds mu.
func (y *syncer) roundOf(n uint64) *round {
	if y.mu.now != nil && y.mu.covered >= n {
		return y.mu.now
	}
	if y.mu.next == nil {
		y.mu.next = &round{done: make(chan struct{})}
	}
	return y.mu.next
}

// lead performs one fsync for all the transactions that wait on r. The caller holds mu, which is
// released during the I/O.
func (y *syncer) lead(r *round) {
	covered := y.mu.applied
	y.mu.now, y.mu.next, y.mu.covered = r, nil, covered
	y.mu.Unlock()
	err := y.syncLog(covered)
	y.mu.Lock()
	if err != nil {
		_ = y.latch.Fail(err)
	} else if y.latch.Err() == nil {
		y.durable.Store(covered)
	}
	y.mu.now = nil
	r.end()
}

// syncLog stores the transaction number n in Pebble with an fsync, which makes all transactions up
// to n durable. It then writes n to the high-water mark file.
func (y *syncer) syncLog(n uint64) error {
	y.number = appendNumber(y.number[:0], y.key, n)
	if err := y.db.Set(y.key, y.number, pebble.Sync); err != nil {
		return fmt.Errorf("sync the record tables: %w", err)
	}
	if err := y.latch.Err(); err != nil {
		return err
	}
	y.count.Add(1)
	return y.mark.write(n)
}

// wait blocks until another goroutine has synced transaction n.
func (y *syncer) wait(n uint64) error {
	if y.durable.Load() >= n {
		return y.latch.Err()
	}
	y.mu.Lock()
	defer y.mu.Unlock()
	for y.durable.Load() < n && y.latch.Err() == nil {
		y.sleep(y.roundOf(n))
	}
	return y.latch.Err()
}

// sleep waits for a sync to end. The caller holds mu, which is released during the wait.
func (y *syncer) sleep(r *round) {
	y.mu.Unlock()
	<-r.done
	y.mu.Lock()
}
