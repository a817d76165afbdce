package files

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// bytesNotIn returns the size of the files that others does not have.
func bytesNotIn(files, others []segment.File) (bytes int64) {
	names := namesOf(others)
	for _, f := range files {
		if info := f.Info(); !names[info.Name] {
			bytes += info.Size
		}
	}
	return bytes
}

// OutdatedSnapshotAge is how long a snapshot may refer to other segments than the state does. It
// bounds how long replaced files, which may have the records of deleted players, stay on disk.
const OutdatedSnapshotAge = 12 * time.Hour

// needsSnapshot reports whether the state's segments differ enough from the newest snapshot's. A
// restart would have to write the new ones again, and the old ones cannot be deleted.
func (s *segments) needsSnapshot(used []segment.File, snapshotCost, now int64) bool {
	newest := s.newest()
	kept := newest.files
	isOld := now-newest.at >= OutdatedSnapshotAge.Microseconds()
	changed := bytesNotIn(used, kept) + bytesNotIn(kept, used)
	isWorthIt := changed >= snapshotCost
	isDue := isWorthIt || isOld
	return changed > 0 && isDue
}

// Sweep does the replica's periodic work. One goroutine must make the calls for all replicas.
func (r *Replica) Sweep() error {
	r.findGaps()
	_ = r.checkRepairsSaved(r.segments.newest()) // a repair's request may have been ignored
	return r.maintainSegments()
}

// maintainSegments writes the replica's finished data to segments, verifies some, and deletes those
// that are unused.
func (r *Replica) maintainSegments() error {
	pause := r.group.Pacer()
	r.releaseOffered()
	collectErr := r.Collect() // first, since it makes room for rewrites
	s := sealing{replica: r, tried: map[string]bool{}}
	sealErr := s.sealAll(pause)
	used := r.machine.Segments()
	r.maintainHeld(used)
	if s.waiting {
		r.releaseReplaced(used)
	} else if s.hasReplaced {
		r.releaseLingering(used)
	}
	if r.machine.Level() >= shard.SegmentLevel &&
		r.segments.needsSnapshot(used, r.group.SnapshotCost(), r.node.options.Clock.Micros()) {
		r.group.AskSnapshot()
	}
	scrubErr := r.segments.Scrub(append(used, r.held.offeredFiles()...), pause)
	return errors.Join(collectErr, sealErr, scrubErr)
}

// releaseReplaced lets the next sweep delete the files that the state no longer uses.
func (r *Replica) releaseReplaced(used []segment.File) {
	if r.segments.snapshotHasReplaced(used) {
		r.group.AskSnapshot() // which ends with Trim
		return
	}
	r.node.options.Trim()
}

// snapshotHasReplaced reports whether the newest snapshot refers to files that the state does not.
func (s *segments) snapshotHasReplaced(used []segment.File) bool {
	return bytesNotIn(s.newest().files, used) > 0
}

// ReleaseEvery limits releaseLingering while a backup or a move still reads the files. Go's runtime
// collects garbage that often anyway.
const ReleaseEvery = 2 * time.Minute

// releaseLingering collects garbage for replaced files that have outlasted their last snapshot.
//
// The sweep must do that itself. It reads a weak pointer to each file, which keeps the file alive
// through any collection that is running, and on a busy node all other collections overlap a sweep.
func (r *Replica) releaseLingering(used []segment.File) {
	if r.group.IsSnapshotting() || r.segments.snapshotHasReplaced(used) {
		return
	}
	n := r.node
	now := n.options.Clock.Micros()
	waited := time.Duration(now-n.releasedAt) * time.Microsecond
	if waited.Abs() < ReleaseEvery { // negative if the clock was set back
		return
	}
	n.releasedAt = now
	n.options.Trim()
}

// ReplacedShare bounds the extra space of rewrites. None starts while the files that are replaced
// but not yet deleted take 1/ReplacedShare of the size of those in use.
const ReplacedShare = 16

// sealing is one sweep's pass over the segments that a replica has to write.
type sealing struct {
	replica *Replica
	// tried names the segments that the pass has begun. One that fails, or changes during its job,
	// is still due, and must wait for the next pass.
	tried       map[string]bool
	budget      int64     // how many more bytes rewrites may replace
	room        disk.Room // without the space of the segments that the pass has begun
	hasReplaced bool      // replaced files were on disk at the last measurement
	waiting     bool      // a rewrite waits until replaced files are deleted
	noRoom      error     // why the first segment that does not fit was skipped
}

// SealNew writes the closed periods that a slot of this node's replica still has in memory, so that
// they can move as files.
func (n *Node) SealNew(number int, at grid.Slot) error {
	r := n.options.Replica(number)
	if r == nil {
		return errStopping
	}
	return r.sealNew(at, r.group.Pacer())
}

// SealCopy is like SealNew, for the copy of a leaving slot.
func (n *Node) SealCopy(number int, copied *slot.Slot) error {
	r := n.options.Replica(number)
	if r == nil {
		return errStopping
	}
	s := r.sealingForMove()
	pause := r.group.Pacer()
	err := s.runJobs(func() (bool, error) { return r.machine.SealCopy(copied, s.admit, pause) })
	return cmp.Or(err, s.noRoom)
}

func (r *Replica) sealNew(at grid.Slot, pause func() error) error {
	s := r.sealingForMove()
	err := s.sealSlot(at, pause)
	return cmp.Or(err, s.noRoom)
}

// sealingForMove returns a pass that has no budget for rewrites.
func (r *Replica) sealingForMove() *sealing {
	return &sealing{replica: r, tried: map[string]bool{}, room: r.node.options.Room()}
}

// sealAll continues after a failure, and returns the first.
func (s *sealing) sealAll(pause func() error) (failure error) {
	if err := s.measure(); err != nil {
		return err
	}
	for _, at := range s.replica.machine.Slots() {
		if !s.replica.node.options.MaySeal() {
			break
		}
		failure = cmp.Or(failure, s.sealSlot(at, pause))
	}
	return cmp.Or(failure, s.noRoom)
}

func (s *sealing) sealSlot(at grid.Slot, pause func() error) error {
	return s.runJobs(func() (bool, error) {
		now := s.replica.node.options.Clock.Micros() / 1e6
		return s.replica.machine.Seal(at, now, s.admit, pause)
	})
}

// runJobs calls sealSome until nothing is left, and returns the first failure.
func (s *sealing) runJobs(sealSome func() (more bool, err error)) (failure error) {
	for !chans.Closed(s.replica.stop) {
		more, err := sealSome()
		if err != nil {
			// The failed segment has replaced nothing, so the others get its share.
			failure = cmp.Or(failure, errors.Join(err, s.measure()))
		}
		if !more {
			return failure
		}
	}
	return cmp.Or(failure, errStopping)
}

func (s *sealing) measure() error {
	used := s.replica.machine.Segments()
	needed := append(s.replica.held.offeredFiles(), used...)
	replaced, err := s.replica.segments.BytesBesides(needed)
	if err != nil {
		return fmt.Errorf("measure the replaced files: %w", err)
	}
	s.budget = bytesNotIn(used, nil)/ReplacedShare - replaced
	s.hasReplaced = replaced > 0
	s.room = s.replica.node.options.Room()
	return nil
}

// admit implements slot.Admit.
func (s *sealing) admit(name string, writes, replaces int64) bool {
	if s.tried[name] {
		return false
	}
	if replaces > 0 && s.budget <= 0 {
		s.waiting = true
		return false
	}
	s.tried[name] = true
	if err := s.room.Check(writes); err != nil {
		s.waiting = s.waiting || s.hasReplaced
		s.noRoom = cmp.Or(s.noRoom, fmt.Errorf("write %s: %w", name, err))
		return false
	}
	s.room.Free -= writes
	s.budget -= replaces
	return true
}
