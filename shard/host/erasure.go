package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard"
)

// A deleted player's data stays in the newest snapshot and in the log until both are replaced,
// which depends on the volume of writes. So commands also expire by age: once one is commandAgeMax
// old, the replica takes a snapshot, and deletes the commands that are older than commandAgeMin.
// The ages are in the log, so a restart postpones nothing.
const (
	commandAgeMax = 2 * 24 * time.Hour
	commandAgeMin = 24 * time.Hour

	// barrierEvery is how often a leader appends an empty entry. An idle replica needs one to
	// delete its last command, and to take a snapshot after a restart.
	barrierEvery = 6 * time.Hour

	// The log's files are erased after commands have expired. Entries are also deleted for other
	// reasons, so that happens eraseLogFirst after a start too, and then at least every
	// eraseLogEvery.
	eraseLogFirst = time.Hour
	eraseLogEvery = 24 * time.Hour
)

// eraser removes deleted data from the node's logs, snapshots and swap files. The goroutine of
// Host.swapIdle owns it.
type eraser struct {
	h         *Host
	barrierAt int64 // when the next barriers are due, in µs
	eraseAt   int64 // when the log's files are next erased, in µs
}

func newEraser(h *Host) *eraser {
	now := h.clock.Micros()
	return &eraser{h: h, barrierAt: now + barrierEvery.Microseconds(),
		eraseAt: now + eraseLogFirst.Microseconds()}
}

// sweep takes the next step for each replica. It continues after a failure.
func (e *eraser) sweep(ctx context.Context) (failures error) {
	now := e.h.clock.Micros()
	if now >= e.barrierAt {
		e.barrierAt = now + barrierEvery.Microseconds()
		e.appendBarriers()
	}
	if !e.h.maySwap() {
		return nil // snapshots and compactions need space before they free any
	}
	failures = errors.Join(e.h.swap.EraseFreed(), e.h.partsSwap.EraseFreed())
	for _, g := range e.h.Groups() {
		deleted, err := g.expireCommands(now)
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", groupName(g.number), err))
		}
		if deleted {
			e.eraseAt = now
		}
	}
	if now < e.eraseAt {
		return failures
	}
	if err := e.h.db.Erase(ctx); err != nil {
		return errors.Join(failures, err)
	}
	e.eraseAt = now + eraseLogEvery.Microseconds()
	return failures
}

func (e *eraser) appendBarriers() {
	for _, g := range e.h.Groups() {
		if g.Serving() {
			// If this fails, the next leader starts with a barrier.
			g.goroutines.start(func() { _ = g.barrier() })
		}
	}
}

// expireCommands deletes the old commands from the log, or asks for the snapshot that must replace
// them first. The replica cannot be dropped meanwhile, because its successor gets the same log.
func (g *Group) expireCommands(now int64) (deleted bool, err error) {
	done := make(chan struct{})
	running := g.goroutines.start(func() {
		defer close(done)
		deleted, err = g.deleteOrSnapshot(now)
	})
	if running {
		<-done
	}
	return deleted, err
}

func (g *Group) deleteOrSnapshot(now int64) (deleted bool, err error) {
	keep, err := g.firstToKeep(now)
	if errors.Is(err, raft.ErrLogNotFound) {
		return false, nil // Raft has just truncated the log
	}
	if err != nil || keep == 0 || g.halted.Load() {
		return false, err
	}
	newest, err := g.snapshots.List()
	if err != nil {
		return false, err
	}
	if len(newest) == 0 || newest[0].Index < keep {
		g.fsm.askSnapshot()
		return false, nil
	}
	return true, g.log.DeleteThrough(keep - 1)
}

// firstToKeep returns the first applied entry after the expired commands, or 0 if nothing can be
// deleted yet. One committed entry has to stay, since a new leader looks for an entry on which both
// logs agree.
func (g *Group) firstToKeep(now int64) (keep uint64, err error) {
	first, err := g.log.FirstIndex()
	if err != nil || first == 0 {
		return 0, err
	}
	applied := g.raft.Load().AppliedIndex()
	expired := false // a command has reached commandAgeMax
	follows := false // the previous command is to be deleted, and no entry to keep follows it yet
	for index := first; index <= applied; index++ {
		var l raft.Log
		if err := g.log.GetLog(index, &l); err != nil {
			return 0, err
		}
		if follows && l.Type != raft.LogNoop { // no snapshot ends at a no-op
			keep = index
			follows = false
		}
		age := ageOf(&l, now)
		if age < 0 {
			continue
		}
		expired = expired || age >= commandAgeMax
		if !expired || age < commandAgeMin {
			break
		}
		follows = true
	}
	return keep, nil
}

// ageOf returns the age of a command. It is negative for other entries, and for a command that a
// wrong clock has dated in the future. These expire with the next command.
func ageOf(l *raft.Log, now int64) time.Duration {
	var e shard.Entry
	if l.Type != raft.LogCommand || e.Decode(l.Data) != nil {
		return -1
	}
	return time.Duration(now-e.At) * time.Microsecond
}
