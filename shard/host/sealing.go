package host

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

// outdatedSnapshotAge is how long a snapshot may refer to other segments than the state does. It
// bounds how long replaced files, which may have the records of deleted players, stay on disk.
const outdatedSnapshotAge = 12 * time.Hour

// needsSnapshot reports whether the state's segments differ enough from the newest snapshot's. A
// restart would have to write the new ones again, and the old ones cannot be deleted.
func (s *segments) needsSnapshot(used []segment.File, snapshotBytes, now int64) bool {
	newest := s.newest()
	kept := newest.files
	isOld := now-newest.at >= outdatedSnapshotAge.Microseconds()
	changed := bytesNotIn(used, kept) + bytesNotIn(kept, used)
	isWorthIt := changed >= snapshotBytes/LogPerState // a snapshot rewrites the whole state
	isDue := isWorthIt || isOld
	return changed > 0 && isDue
}

// maintainSegments writes the replica's finished data to segments, verifies some, and deletes those
// that are unused.
func (g *Group) maintainSegments() error {
	h := g.host
	pause := newTimeSlices(h.clock, g.stop).pause
	g.releaseOffered()
	collectErr := g.collect() // first, since it makes room for rewrites
	s := sealing{g: g, tried: map[string]bool{}}
	sealErr := s.sealAll(pause)
	used := g.machine.Segments()
	g.maintainHeld(used)
	if s.waiting {
		g.releaseReplaced(used)
	} else if s.hasReplaced {
		g.releaseLingering(used)
	}
	if g.machine.Level() >= shard.SegmentLevel &&
		g.segments.needsSnapshot(used, g.fsm.stateBytes.Load(), h.clock.Micros()) {
		g.fsm.askSnapshot()
	}
	scrubErr := g.segments.Scrub(append(used, g.held.offeredFiles()...), pause)
	return errors.Join(collectErr, sealErr, scrubErr)
}

// releaseReplaced lets the next sweep delete the files that the state no longer uses.
func (g *Group) releaseReplaced(used []segment.File) {
	if g.segments.snapshotHasReplaced(used) {
		g.fsm.askSnapshot() // which ends with Trim
		return
	}
	g.host.options.Trim() // the store learns from the garbage collector that a file is unused
}

// snapshotHasReplaced reports whether the newest snapshot refers to files that the state does not.
func (s *segments) snapshotHasReplaced(used []segment.File) bool {
	return bytesNotIn(s.newest().files, used) > 0
}

// releaseEvery limits releaseLingering while a backup or a move still reads the files. Go's runtime
// collects garbage that often anyway.
const releaseEvery = 2 * time.Minute

// releaseLingering collects garbage for replaced files that have outlasted their last snapshot.
//
// The sweep must do that itself. It reads a weak pointer to each file, which keeps the file alive
// through any collection that is running, and on a busy node all other collections overlap a sweep.
func (g *Group) releaseLingering(used []segment.File) {
	if g.fsm.snapshotting.Load() || g.segments.snapshotHasReplaced(used) {
		return
	}
	h := g.host
	now := h.clock.Micros()
	waited := time.Duration(now-h.releasedAt) * time.Microsecond
	if waited.Abs() < releaseEvery { // negative if the clock was set back
		return
	}
	h.releasedAt = now
	h.options.Trim()
}

// replacedShare bounds the extra space of rewrites. None starts while the files that are replaced
// but not yet deleted take 1/replacedShare of the size of those in use.
const replacedShare = 16

// sealing is one sweep's pass over the segments that a replica has to write.
type sealing struct {
	g *Group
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
func (h *Host) SealNew(number int, at grid.Slot) error {
	g := h.Group(number)
	if g == nil {
		return errStopping
	}
	return g.sealNew(at, g.pacer())
}

// SealCopy is like SealNew, for the copy of a leaving slot.
func (h *Host) SealCopy(number int, copied *slot.Slot) error {
	g := h.Group(number)
	if g == nil {
		return errStopping
	}
	s := g.sealingForMove()
	pause := g.pacer()
	err := s.runJobs(func() (bool, error) { return g.machine.SealCopy(copied, s.admit, pause) })
	return cmp.Or(err, s.noRoom)
}

func (g *Group) sealNew(at grid.Slot, pause func() error) error {
	s := g.sealingForMove()
	err := s.sealSlot(at, pause)
	return cmp.Or(err, s.noRoom)
}

// sealingForMove returns a pass that has no budget for rewrites.
func (g *Group) sealingForMove() *sealing {
	return &sealing{g: g, tried: map[string]bool{}, room: g.host.Room()}
}

// sealAll continues after a failure, and returns the first.
func (s *sealing) sealAll(pause func() error) (failure error) {
	if err := s.measure(); err != nil {
		return err
	}
	for _, at := range s.g.machine.Slots() {
		if !s.g.host.maySwap() {
			break
		}
		failure = cmp.Or(failure, s.sealSlot(at, pause))
	}
	return cmp.Or(failure, s.noRoom)
}

func (s *sealing) sealSlot(at grid.Slot, pause func() error) error {
	return s.runJobs(func() (bool, error) {
		now := s.g.host.clock.Micros() / 1e6
		return s.g.machine.Seal(at, now, s.admit, pause)
	})
}

// runJobs calls sealSome until nothing is left, and returns the first failure.
func (s *sealing) runJobs(sealSome func() (more bool, err error)) (failure error) {
	for !chans.Closed(s.g.stop) {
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
	used := s.g.machine.Segments()
	replaced, err := s.g.segments.BytesBesides(append(s.g.held.offeredFiles(), used...))
	if err != nil {
		return fmt.Errorf("measure the replaced files: %w", err)
	}
	s.budget = bytesNotIn(used, nil)/replacedShare - replaced
	s.hasReplaced = replaced > 0
	s.room = s.g.host.Room()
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
