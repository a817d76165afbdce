package host

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// SetTable installs a slot table if it is newer than the current one. Call it before starting the
// first shard.
func (h *Host) SetTable(t *shard.Table) {
	for {
		was := h.table.Load()
		if was != nil && was.Version >= t.Version {
			return
		}
		if h.table.CompareAndSwap(was, t) {
			h.dispatchers.kick()
			return
		}
	}
}

// Table returns the current slot table, or nil before SetTable. The caller must not modify it.
func (h *Host) Table() *shard.Table { return h.table.Load() }

// SessionGrace returns how long a session can be resumed after its gateway dies.
func (h *Host) SessionGrace() time.Duration { return h.options.SessionGrace }

// SetFences sets each node's lowest live incarnation. Shard leaders then detach the sessions of
// older incarnations. The values never decrease.
func (h *Host) SetFences(f grid.Fences) {
	h.fences.Store(&f)
	for _, d := range h.dispatchers {
		d.in.fencesRaised()
	}
}

// SetLevel sets the feature level of future entries, initially 1. It also enables the log file
// format of that level. Below shard.ServedLevel, commands for shards wait in their queues.
func (h *Host) SetLevel(level uint64) {
	if h.level.Swap(level) != level {
		h.batcher.kick()
	}
	if err := h.db.Raise(level); err != nil && !errors.Is(err, wal.ErrClosed) {
		h.options.Logger.Error("failed to upgrade the log's file format", "error", err)
	}
}

// onlyReplays reports whether the shards' data has yet to be migrated, or this node has yet to
// learn of that. The data then stays as its release has left it, so that a backup can be taken and
// that release can still start, and no new command gets old rules.
func (h *Host) onlyReplays() bool { return h.level.Load() < shard.ServedLevel }

// ErrRunning is the error of Start for a replica that runs, as it does once a Restart has finished.
var ErrRunning = errors.New("already running")

// Start starts the local replica of a group and returns once its log and snapshot are loaded. It
// fails if the replica is running.
//
// To create a new group, list its initial voters in founders, and pass the same list on each of
// those nodes. The list is ignored if the replica has stored state or was dropped before. An empty
// replica that does not create the group waits until the leader adds it.
func (h *Host) Start(number int, founders []uint32) error {
	if err := h.begin(); err != nil {
		return err
	}
	defer h.end()
	return h.start(number, founders)
}

// Restart stops a running replica, and starts it from its snapshot and its log.
func (h *Host) Restart(number int) error {
	if err := h.begin(); err != nil {
		return err
	}
	defer h.end()
	if h.Group(number) == nil {
		return nil
	}
	defer h.changed()
	if err := h.stopReplica(number); err != nil {
		return err
	}
	return h.start(number, nil)
}

// start implements Start. The caller holds Host.changing.
func (h *Host) start(number int, founders []uint32) error {
	switch {
	case number < 0 || number > MetaGroup:
		return fmt.Errorf("start group %d: the number must be 0 to %d", number, MetaGroup)
	case h.groups[number].Load() != nil:
		return fmt.Errorf("start %s: %w", groupName(number), ErrRunning)
	case h.node == 0:
		return fmt.Errorf("start %s: this node has no number yet", groupName(number))
	case number == MetaGroup && h.options.Meta == nil:
		return errors.New("start the meta group: it has no machine")
	case number != MetaGroup && h.table.Load() == nil:
		return fmt.Errorf("start %s: there is no slot table yet", groupName(number))
	}
	h.startWorkers()
	g, err := h.openGroup(number, founders)
	if err != nil {
		return fmt.Errorf("open %s: %w", groupName(number), err)
	}
	h.groups[number].Store(g)
	all := append(slices.Clone(*h.roster.Load()), g)
	slices.SortFunc(all, func(a, b *Group) int { return cmp.Compare(a.number, b.number) })
	h.roster.Store(&all)
	g.run()
	h.files.AskRepair() // Damages has not listed what the replica found while it loaded
	return nil
}

// begin acquires the semaphore for starting and dropping replicas.
func (h *Host) begin() error {
	select {
	case h.changing <- struct{}{}:
	case <-h.stop:
		return errStopping
	}
	// If both cases were ready, the select above chose at random.
	select {
	case <-h.stop:
		<-h.changing
		return errStopping
	default:
		return nil
	}
}

func (h *Host) end() { <-h.changing }

// startWorkers starts the host's own goroutines, once.
func (h *Host) startWorkers() {
	if h.running {
		return
	}
	h.running = true
	h.batching.Go(func() { h.batcher.run(h.stop) })
	for _, d := range h.dispatchers {
		h.working.Go(func() { d.run(h.stop) })
		if d.archiver != nil {
			h.archiving.Go(func() { d.archiver.run(h.stop) })
		}
	}
	h.working.Go(func() { h.membership.run(h.stop) })
	h.working.Go(func() { h.watchLeaders(h.stop) })
	if !h.options.Offline {
		h.working.Go(h.swapIdle)
		h.working.Go(h.dropReceipts)
	}
	if e := h.evictor; e != nil && h.options.EvictAfter != nil {
		h.archiving.Go(func() { e.run(h.stop) })
	}
}

// Drop stops the local replica of a group, if it is running, and deletes its log and snapshots. The
// group must no longer depend on it. Its term, vote and last log position are kept so that it votes
// safely if it is added again. An interrupted Drop can be repeated.
func (h *Host) Drop(number int) error {
	if err := h.begin(); err != nil {
		return err
	}
	defer h.end()
	if number < 0 || number > MetaGroup {
		return fmt.Errorf("drop group %d: the number must be 0 to %d", number, MetaGroup)
	}
	if err := h.stopReplica(number); err != nil {
		return err
	}
	// Store the log's end before erasing it. Otherwise, after a crash, the replica could vote for a
	// candidate that is missing committed entries.
	err := h.noteDropped(number)
	if err == nil {
		err = h.erase(number)
	}
	if err != nil {
		return fmt.Errorf("drop %s: %w", groupName(number), err)
	}
	if number == MetaGroup && h.options.Meta != nil {
		h.options.Meta.Reset()
	}
	h.options.Trim() // the garbage collector releases the replica's part of the swap files
	h.changed()
	return nil
}

// stopReplica stops a group's replica, if it is running. The caller holds Host.changing.
func (h *Host) stopReplica(number int) error {
	g := h.Group(number)
	if g == nil {
		return nil
	}
	h.groups[number].Store(nil)
	rest := slices.DeleteFunc(slices.Clone(*h.roster.Load()), func(o *Group) bool { return o == g })
	h.roster.Store(&rest)
	return h.retire([]*Group{g})
}

// erase deletes a group's log, its segments and then its snapshots. After a crash in between, the
// replica starts from its snapshot, as it could not from a truncated log, and is dropped again.
func (h *Host) erase(number int) error {
	log, err := h.db.Log(uint32(number))
	if err != nil {
		return err
	}
	if err := log.Delete(); err != nil {
		return fmt.Errorf("delete the log: %w", err)
	}
	if err := h.files.Remove(number); err != nil {
		return fmt.Errorf("delete the segments: %w", err)
	}
	return snapshot.Remove(h.options.FS, h.options.Dir, uint32(number))
}

// retire stops replicas without leaving requests unanswered. Raft never completes a proposal that
// is pending at shutdown, so retire first stops proposing and waits for the pending proposals. The
// wait ends even without a quorum, because the leader then steps down and fails them.
func (h *Host) retire(groups []*Group) error {
	for _, g := range groups {
		g.refuseAll()
	}
	for _, g := range groups {
		for _, b := range g.queue.drain() {
			g.fail(b, errNotServing)
		}
	}
	h.batcher.awaitProposed()
	for _, g := range groups {
		g.checkFlights()
		g.goroutines.wait()
		if g.files != nil {
			g.files.AwaitRepair()
		}
	}
	for _, g := range groups {
		for _, b := range g.pending.drain() { // batches that a fatal error left unapplied
			h.batcher.unsettled.Add(-int64(b.count))
			g.fail(b, errUnknown)
		}
	}
	var errs []error
	for _, g := range groups {
		errs = append(errs, g.shutDown())
	}
	for _, g := range groups {
		<-g.led
		if g.machine != nil {
			g.machine.Close()
			g.files.Close()
		}
	}
	return errors.Join(errs...)
}

// Close stops all replicas and closes the log. Commands that were not
// acknowledged get an outcome: failed or unknown. If Options.Archive is storing
// something, Close waits for it.
func (h *Host) Close() error {
	h.closed.Do(func() { h.err = h.close() })
	return h.err
}

func (h *Host) close() error {
	close(h.stop)
	h.changing <- struct{}{} // never released, so no replica can start or be dropped
	err := h.retire(*h.roster.Load())
	h.batching.Wait()
	h.working.Wait()
	h.archiving.Wait()
	// The log closes last, because the goroutines above may use it until they end.
	return errors.Join(err, h.db.Close())
}

// groupName returns a group's name for logs and errors.
func groupName(number int) string {
	if number == MetaGroup {
		return "the meta group"
	}
	return fmt.Sprintf("shard %d", number)
}
