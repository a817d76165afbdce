package host

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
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

// outdatedSnapshotAge is how long a snapshot may refer to other segments than the state does.
const outdatedSnapshotAge = 24 * time.Hour

// needsSnapshot reports whether the state's segments differ enough from the newest snapshot's. A
// restart would have to write the new ones again, and the old ones cannot be deleted.
func (s *segments) needsSnapshot(used []segment.File, snapshotBytes, now int64) bool {
	s.mu.Lock()
	kept := s.files
	isOld := now-s.at >= outdatedSnapshotAge.Microseconds()
	s.mu.Unlock()
	changed := bytesNotIn(used, kept) + bytesNotIn(kept, used)
	return changed > 0 && (changed >= snapshotBytes/LogPerState || isOld)
}

// maintainSegments writes the replica's finished data to segments, verifies some, and deletes those
// that are unused.
func (g *Group) maintainSegments() error {
	h := g.host
	pause := newTimeSlices(h.clock, g.stop).pause
	sealErr := g.sealAll(pause)
	used := g.machine.Segments()
	if g.machine.Level() >= shard.SegmentLevel &&
		g.segments.needsSnapshot(used, g.fsm.stateBytes.Load(), h.clock.Micros()) {
		g.fsm.askSnapshot()
	}
	return errors.Join(sealErr, g.segments.Scrub(used, pause), g.segments.Collect())
}

func (g *Group) sealAll(pause func() error) error {
	now := g.host.clock.Micros() / 1e6
	for _, s := range g.machine.Slots() {
		// A period that changes during its job is due again, so this loop needs a bound.
		for range sealJobsMax {
			if !g.host.maySwap() {
				return nil
			}
			more, err := g.machine.Seal(s, now, pause)
			if err != nil {
				return err
			}
			if !more {
				break
			}
		}
	}
	return nil
}

// sealJobsMax limits the jobs for one slot in one sweep.
const sealJobsMax = 256
