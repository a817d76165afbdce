package wal

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
)

// committer implements group commit across all Raft groups, with one Pebble batch and one fsync at
// a time. Changes that arrive during a write join the next batch. The first caller to join a batch
// is its leader. The leader waits for the previous write, then waits up to GatherWait for groups
// that called Log.Announce, and commits the batch. If the last of those groups arrives in time, it
// commits the batch itself, so that the write does not wait for the leader to be scheduled.
//
// With one write at a time, a crash can tear only the last WAL record. Recovery relies on that to
// tell a torn write from corruption (invariant I1 in doc.go).
type committer struct {
	db    *pebble.DB
	latch *disk.Latch
	// marksFile records where each log ends. It is updated within a second of each commit.
	marksFile *marksFile
	clock     clock.Clock
	wait      time.Duration
	since     atomic.Int64 // start time of the commit being written, in µs, or 0 if none
	recent    recentSyncs

	mu struct {
		sync.Mutex
		open       *groupCommit // the batch that new changes join, or nil
		committing bool         // a commit is being written
		gathering  bool         // the next commit is waiting for other groups' entries
		late       bool         // the wait for other groups' entries has timed out
		awaited    int          // groups that called Announce but have not joined the batch
		announced  []*announcer // groups that may have outstanding Announce calls
		closed     bool
		timer      clock.Timer // enforces GatherWait; created on first use
		counts     Counts
	}
	changed sync.Cond // uses mu; wakes goroutines waiting to commit or to close
	meters  meters
}

// A groupCommit is a batch of changes from several callers that share one fsync.
type groupCommit struct {
	batch    *pebble.Batch
	members  []*announcer
	callers  int
	gathered bool
	done     chan struct{} // closed when the commit ends; created when a second caller joins
	err      error
}

func newCommitter(db *pebble.DB, l *disk.Latch, w *marksFile, o Options) *committer {
	c := &committer{db: db, latch: l, marksFile: w, clock: o.Clock, wait: o.GatherWait}
	c.changed.L = &c.mu
	return c
}

// commit writes ch and blocks until the write is durable or the disk has failed. The entries
// argument is the number of Raft entries in ch. It is subtracted from the entries that the group
// promised with Log.Announce.
func (c *committer) commit(a *announcer, entries int, ch *change) error {
	c.mu.Lock()
	if err := c.refusal(); err != nil {
		c.mu.Unlock()
		return err
	}
	r, leads := c.mu.open, c.mu.open == nil
	if leads {
		r = &groupCommit{batch: c.db.NewBatch()}
		c.mu.open = r
	} else if r.done == nil {
		r.done = make(chan struct{})
	}
	if err := ch.addTo(r.batch); err != nil {
		// The batch exceeds Pebble's 4 GiB limit and may hold a partial change, so all its callers
		// must fail.
		r.err = c.latch.Fail(fmt.Errorf("gather a commit: %w", err))
	}
	c.join(r, a, entries)
	if leads {
		for c.mu.committing {
			c.changed.Wait()
		}
		c.gather(r)
	}
	if leads && c.mu.open == r || !leads && r.gathered && c.mu.awaited == 0 {
		c.flush(r)
	} else {
		c.mu.Unlock()
		<-r.done
	}
	return r.err
}

func (c *committer) refusal() error {
	if err := c.latch.Err(); err != nil {
		return err
	}
	if c.mu.closed {
		return ErrClosed
	}
	return nil
}

// flush writes the open batch r on behalf of all its callers. It is called with mu held and no
// commit in progress, and releases mu.
func (c *committer) flush(r *groupCommit) {
	if r.gathered {
		c.endGather()
	}
	c.mu.open, c.mu.committing = nil, true
	for _, a := range r.members {
		a.inOpen = false
		if a.coming > 0 {
			c.mu.awaited++
		}
	}
	c.mu.Unlock()

	bytes := r.batch.Len()
	c.meters.groups.Record(uint64(len(r.members)))
	c.meters.bytes.Record(uint64(bytes))
	if r.err == nil {
		r.err = c.write(r.batch)
	}

	c.mu.Lock()
	c.mu.committing = false
	c.mu.counts.count(r, bytes)
	c.changed.Broadcast()
	c.mu.Unlock()
	if r.done != nil {
		close(r.done)
	}
}

// write commits one batch. It also checks for a recorded disk failure, because Pebble reports a
// failed commit only to its logger.
func (c *committer) write(b *pebble.Batch) error {
	began := max(1, c.clock.Micros())
	c.since.Store(began)
	err := b.Commit(pebble.Sync)
	c.since.Store(0)
	took := max(0, c.clock.Micros()-began)
	c.meters.sync.Record(uint64(took))
	c.recent.add(began, took)
	if err != nil {
		return c.latch.Fail(fmt.Errorf("commit to the log: %w", err))
	}
	if err := c.latch.Err(); err != nil {
		return err
	}
	if err := b.Close(); err != nil {
		return c.latch.Fail(fmt.Errorf("release a commit: %w", err))
	}
	c.marksFile.soon()
	return nil
}

// close waits for the commits being written and refuses all later ones.
func (c *committer) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.closed = true
	for c.mu.open != nil || c.mu.committing {
		c.changed.Wait()
	}
	if c.mu.timer != nil {
		c.mu.timer.Stop()
	}
}
