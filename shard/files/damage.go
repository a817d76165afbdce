package files

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Damage describes a replica that cannot read some closed periods.
type Damage struct {
	Group int
	Err   error        // the first fault that was found
	Gaps  []closed.Gap // the periods that are affected
	// Halted is set if a command could not do without one, so the replica applies nothing more.
	Halted bool
	// RepairErr is why the last repair failed, or nil if none has finished.
	RepairErr error
}

// damage is what a replica knows of its damage, as of the last Replica.updateDamage.
type damage struct {
	// repairing is a lock for a whole repair. It is a channel because it is held during I/O.
	repairing chan struct{}
	nodes     []uint32 // the other nodes of the cluster, during a repair
	// haltedAt is the index of the log entry that has halted the replica.
	haltedAt atomic.Uint64

	mu        sync.Mutex
	first     error // nil if there is no damage
	gaps      []closed.Gap
	repairErr error
}

// Damages returns the damaged replicas in order. It is safe for concurrent use.
func (n *Node) Damages() (all []Damage) {
	for _, r := range n.options.Replicas() {
		d := &r.damage
		d.mu.Lock()
		if d.first != nil {
			all = append(all, Damage{Group: r.number, Err: d.first, Gaps: d.gaps,
				Halted: r.group.Halted(), RepairErr: d.repairErr})
		}
		d.mu.Unlock()
	}
	return all
}

// DamageFound returns a channel that receives when there is new damage to repair.
func (n *Node) DamageFound() <-chan struct{} { return n.damageFound }

// AskRepair signals DamageFound.
func (n *Node) AskRepair() { chans.Wake(n.damageFound) }

// NoteHalt records that the log entry at an index could not read a file.
func (r *Replica) NoteHalt(index uint64, err error) {
	r.damage.haltedAt.Store(index)
	r.noteDamage(err)
}

// noteDamage records that one of the replica's segments cannot be read. It may be called under the
// machine's lock.
func (r *Replica) noteDamage(err error) {
	r.damage.mu.Lock()
	defer r.damage.mu.Unlock()
	if r.damage.first == nil {
		r.damage.first = err
		r.node.options.Logger.Error("a replica is damaged", "shard", r.number, "error", err)
	}
	chans.Wake(r.node.damageFound)
}

// findGaps notes gaps that no read has reported, because they came with a snapshot or a slot.
func (r *Replica) findGaps() {
	gaps := r.machine.Gaps()
	r.damage.mu.Lock()
	known := len(r.damage.gaps)
	r.damage.mu.Unlock()
	if len(gaps) > known {
		r.noteDamage(fmt.Errorf("the file of %v is damaged or missing", slot.Describe(gaps[0].ID)))
	}
}

// updateDamage suspends the periods whose files are damaged, and returns all gaps.
func (r *Replica) updateDamage() []closed.Gap {
	r.machine.Suspend(r.segments.IsDamaged)
	gaps := r.machine.Gaps()
	r.damage.mu.Lock()
	defer r.damage.mu.Unlock()
	r.damage.gaps = gaps
	return gaps
}

// endRepair records the result of a repair.
func (r *Replica) endRepair(err error) {
	r.damage.mu.Lock()
	wasDamaged := r.damage.first != nil
	r.damage.repairErr = err
	if err == nil {
		r.damage.first = nil
	}
	r.damage.mu.Unlock()
	r.machine.SetRepairFailed(err != nil)

	// Damage that was noted during the repair must not be forgotten.
	gaps := r.updateDamage()
	switch {
	case err != nil:
	case len(gaps) > 0 || r.group.Halted():
		r.noteDamage(errors.New("another file is damaged"))
	case wasDamaged:
		r.node.options.Logger.Info("the replica is repaired", "shard", r.number)
	}
}

// damagedOf returns the damage that has been found in some files.
func (s *segments) damagedOf(files []segment.File) (all []segmentfile.Damage) {
	for _, f := range files {
		if d := s.Damage(f.Info().Name); d.Err != nil {
			all = append(all, d)
		}
	}
	return all
}

// hasUnsavedDamage reports whether a damaged file is newer than the newest snapshot. Its records
// can still be rebuilt, until another snapshot replaces that one and the log.
func (r *Replica) hasUnsavedDamage() bool {
	isUnsaved := func(d segmentfile.Damage) bool { return d.Unsaved }
	return slices.ContainsFunc(r.segments.damagedOf(r.machine.Segments()), isUnsaved)
}

// prepareGaps returns an error unless a clone with its gaps may become the replica's snapshot.
func (r *Replica) prepareGaps(clone *shard.Machine) error {
	for _, gap := range clone.Gaps() {
		// The snapshot that this one would replace, or the log, still has the period's records.
		if d := r.segments.Damage(gap.File.Name); d.Unsaved && d.Err != nil {
			return d.Err
		}
	}
	// The previous release must be able to start, unless a restored backup has already ended that.
	if clone.Level() < shard.GapLevel && len(r.segments.newest().gaps) == 0 {
		return clone.RemoveGaps()
	}
	return nil
}

// SuspendDamaged verifies the files of a clone, and turns its damaged periods into gaps. Encoding
// the clone can then not fail halfway through a period. For up to wait, it lets a repair replace
// the files.
func (r *Replica) SuspendDamaged(
	clone *shard.Machine, wait time.Duration, pause func() error,
) error {
	damaged := map[segment.Name]bool{}
	for _, f := range clone.Segments() {
		name := f.Info().Name
		err := r.segments.Verify(f, pause)
		if err == nil {
			continue
		}
		if stopped := pause(); stopped != nil {
			return stopped
		}
		damaged[name] = true
	}
	for ; wait > 0 && len(damaged) > 0 && !r.hasRepairFailed(); wait -= catchUpEvery {
		clock.Wait(r.node.options.Clock, catchUpEvery, r.stop)
		maps.DeleteFunc(damaged, func(name segment.Name, _ bool) bool {
			return !r.segments.IsDamaged(name)
		})
	}
	clone.Suspend(func(name segment.Name) bool { return damaged[name] })
	return nil
}

func (r *Replica) isDamaged() bool {
	r.damage.mu.Lock()
	defer r.damage.mu.Unlock()
	return r.damage.first != nil
}

func (r *Replica) hasRepairFailed() bool {
	r.damage.mu.Lock()
	defer r.damage.mu.Unlock()
	return r.damage.repairErr != nil
}
