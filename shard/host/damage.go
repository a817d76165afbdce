package host

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Damage describes a replica that cannot read some closed periods.
type Damage struct {
	Group int
	Err   error             // the first fault that was found
	Gaps  []leaderboard.Gap // the periods that are affected
	// Halted is set if a command could not do without one, so the replica applies nothing more.
	Halted bool
	// RepairErr is why the last repair failed, or nil if none has finished.
	RepairErr error
}

// damage is what a replica knows of its damage, as of the last Group.updateDamage.
type damage struct {
	// repairing is a lock for a whole repair. It is a channel because it is held during I/O.
	repairing chan struct{}
	nodes     []uint32 // the other nodes of the cluster, during a repair

	mu        sync.Mutex
	first     error // nil if there is no damage
	gaps      []leaderboard.Gap
	repairErr error
}

// Damages returns the damaged replicas in order. It is safe for concurrent use.
func (h *Host) Damages() (all []Damage) {
	for _, g := range h.Groups() {
		d := &g.damage
		d.mu.Lock()
		if d.first != nil {
			all = append(all, Damage{Group: g.number, Err: d.first, Gaps: d.gaps,
				Halted: g.halted.Load(), RepairErr: d.repairErr})
		}
		d.mu.Unlock()
	}
	return all
}

// DamageFound returns a channel that receives when there is new damage to repair.
func (h *Host) DamageFound() <-chan struct{} { return h.damageFound }

// noteDamage records that one of the replica's segments cannot be read. It may be called under the
// machine's lock.
func (g *Group) noteDamage(err error) {
	g.damage.mu.Lock()
	defer g.damage.mu.Unlock()
	if g.damage.first == nil {
		g.damage.first = err
		g.host.options.Logger.Error("a replica is damaged", "shard", g.number, "error", err)
	}
	chans.Wake(g.host.damageFound)
}

// findGaps notes gaps that no read has reported, because they came with a snapshot or a slot.
func (g *Group) findGaps() {
	gaps := g.machine.Gaps()
	g.damage.mu.Lock()
	known := len(g.damage.gaps)
	g.damage.mu.Unlock()
	if len(gaps) > known {
		g.noteDamage(fmt.Errorf("the file of %v is damaged or missing", gaps[0].PeriodID))
	}
}

// updateDamage suspends the periods whose files are damaged, and returns all gaps.
func (g *Group) updateDamage() []leaderboard.Gap {
	g.machine.Suspend(g.segments.IsDamaged)
	gaps := g.machine.Gaps()
	g.damage.mu.Lock()
	defer g.damage.mu.Unlock()
	g.damage.gaps = gaps
	return gaps
}

// endRepair records the result of a repair.
func (g *Group) endRepair(err error) {
	g.damage.mu.Lock()
	wasDamaged := g.damage.first != nil
	g.damage.repairErr = err
	if err == nil {
		g.damage.first = nil
	}
	g.damage.mu.Unlock()
	g.machine.SetRepairFailed(err != nil)

	// Damage that was noted during the repair must not be forgotten.
	gaps := g.updateDamage()
	switch {
	case err != nil:
	case len(gaps) > 0 || g.halted.Load():
		g.noteDamage(errors.New("another file is damaged"))
	case wasDamaged:
		g.host.options.Logger.Info("the replica is repaired", "shard", g.number)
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
func (g *Group) hasUnsavedDamage() bool {
	isUnsaved := func(d segmentfile.Damage) bool { return d.Unsaved }
	return slices.ContainsFunc(g.segments.damagedOf(g.machine.Segments()), isUnsaved)
}

// prepareGaps returns an error unless a clone with its gaps may become the replica's snapshot.
func (g *Group) prepareGaps(clone *shard.Machine) error {
	for _, gap := range clone.Gaps() {
		// The snapshot that this one would replace, or the log, still has the period's records.
		if d := g.segments.Damage(gap.File.Name); d.Unsaved && d.Err != nil {
			return d.Err
		}
	}
	// The previous release must be able to start, unless a restored backup has already ended that.
	if clone.Level() < shard.GapLevel && len(g.segments.newest().gaps) == 0 {
		return clone.RemoveGaps()
	}
	return nil
}

// suspendDamaged verifies the files of a clone, and turns its damaged periods into gaps. Encoding
// the clone can then not fail halfway through a period. For up to wait, it lets a repair replace
// the files.
func (g *Group) suspendDamaged(clone *shard.Machine, wait time.Duration, pause func() error) error {
	damaged := map[segment.Name]bool{}
	for _, f := range clone.Segments() {
		name := f.Info().Name
		err := g.segments.Verify(f, pause)
		if err == nil {
			continue
		}
		if stopped := pause(); stopped != nil {
			return stopped
		}
		damaged[name] = true
	}
	for ; wait > 0 && len(damaged) > 0 && !g.hasRepairFailed(); wait -= catchUpEvery {
		clock.Wait(g.host.clock, catchUpEvery, g.stop)
		maps.DeleteFunc(damaged, func(name segment.Name, _ bool) bool {
			return !g.segments.IsDamaged(name)
		})
	}
	clone.Suspend(func(name segment.Name) bool { return damaged[name] })
	return nil
}

func (g *Group) isDamaged() bool {
	g.damage.mu.Lock()
	defer g.damage.mu.Unlock()
	return g.damage.first != nil
}

func (g *Group) hasRepairFailed() bool {
	g.damage.mu.Lock()
	defer g.damage.mu.Unlock()
	return g.damage.repairErr != nil
}

// halt handles a log entry that cannot do without a damaged segment. The replica keeps its log and
// its vote, but gives up leadership. Without another replica, the node stops.
func (g *Group) halt(index uint64, err error) {
	if slices.Equal(g.voters(), []raft.ServerID{g.lease.self}) {
		g.fsm.fatal(index, fmt.Errorf(
			"%w; put the period back or abandon it with 'throng admin period --data-dir'", err))
		return
	}
	g.haltedAt.Store(index)
	g.noteDamage(err)
	g.host.membership.kick()
}

// skip answers the clients of an entry that a halted replica cannot apply.
func (f *fsm) skip(data []byte) {
	var e shard.Entry
	if e.Decode(data) != nil || e.Origin != uint64(f.g.host.origin) {
		return
	}
	if b := f.g.pending.take(e.Number); b != nil {
		f.g.host.batcher.settled(f.g, b)
		f.g.fail(b, errUnknown)
	}
}
