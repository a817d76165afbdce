package migrate

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// The closed periods of a slot travel as files, and its parts have only their names. The files go
// first, before the source records changes, so a long history cannot make those overflow.

// Files connects a Mover to the replicas' files.
type Files interface {
	// Seal writes the closed periods that a slot of this node still has in memory.
	Seal(number int, s grid.Slot) error
	// SealCopy does the same for the copy of a leaving slot.
	SealCopy(number int, copied *slot.Slot) error
	// Offer sets the offer's sources, and sends it to the target's replicas. It returns the answers
	// by node, and the target's voters.
	Offer(context.Context, shard.FileOffer) (map[uint32]shard.FileStatus, []uint32)
}

const (
	// listingsMax limits how often a batch sends the files that appeared while it sent the last. A
	// slot that keeps getting new files must still begin to move; sendLateFiles sends the rest.
	listingsMax = 3
	// keepEvery is how often the targets learn which files of the waiting slots are current. It
	// must be well below the hour for which a restarted replica keeps unknown files.
	keepEvery = 10 * time.Minute
)

// slotFiles holds the files of a leaving slot, which keeps the source from deleting them.
type slotFiles struct {
	files   []segment.File
	bytes   int64 // their periods' share of the slot's size
	counted int64 // how much of that counts as copied
}

func infosOf(files []segment.File) []segment.Info {
	infos := make([]segment.Info, len(files))
	for i, f := range files {
		infos[i] = f.Info()
	}
	return infos
}

// sendFilesFirst gives the targets the slots' current files, before the moves begin.
func (b *batch) sendFilesFirst() error {
	b.files = map[grid.Slot]slotFiles{}
	state := b.Host.Machine(b.from)
	if state == nil {
		return nil
	}
	// An earlier attempt may have left a slot frozen, and only the next step ends that.
	if slices.ContainsFunc(b.moves, func(x shard.Move) bool { return state.IsLeaving(x.Slot) }) {
		return nil
	}
	for range listingsMax {
		changed, err := b.listFiles(state)
		if err != nil || !changed {
			return err
		}
		if err := b.offerFiles(isComplete); err != nil {
			return err
		}
	}
	return nil
}

// listFiles updates b.files, and reports whether any have changed.
func (b *batch) listFiles(state *shard.Machine) (changed bool, err error) {
	for _, x := range b.moves {
		if err := b.Files.Seal(b.from, x.Slot); err != nil {
			return false, blameSealing(x.Slot, err)
		}
		files, err := state.SlotSegments(x.Slot)
		if err != nil {
			return false, blame(x.Slot, err)
		}
		if b.setFiles(state, x.Slot, files) {
			changed = true
		}
	}
	return changed, nil
}

// setFiles records the files of a slot, and reports whether they have changed.
func (b *batch) setFiles(state *shard.Machine, s grid.Slot, files []segment.File) bool {
	if slices.Equal(files, b.files[s].files) {
		return false
	}
	b.files[s] = slotFiles{files: files, bytes: state.SlotHistory(s).Bytes,
		counted: b.files[s].counted}
	return true
}

// sendLateFiles gives the targets the files of a slot's copy, if a period has closed or was written
// again since they were listed.
func (b *batch) sendLateFiles(s grid.Slot, copied *slot.Slot) error {
	if err := b.Files.SealCopy(b.from, copied); err != nil {
		return blameSealing(s, err)
	}
	if !b.setFiles(b.state, s, copied.Segments(nil)) {
		return nil
	}
	return b.offerFiles(isComplete)
}

// blameSealing is like blame, for a period that could not be written. If the source is short of
// space, the other slots should leave, which frees some.
func blameSealing(s grid.Slot, err error) error {
	if disk.IsFull(err) {
		return &slotError{err, s}
	}
	return blame(s, err)
}

// confirmFiles waits until most of each target's voters have the files, and have applied the parts
// that name them. From then on, their logs keep the files on disk.
func (b *batch) confirmFiles() error {
	if len(b.files) == 0 {
		return nil
	}
	if err := b.wait(0); err != nil {
		return err
	}
	return b.offerFiles(isDecoded)
}

func isComplete(s shard.FileStatus) bool { return s.Complete }

func isDecoded(s shard.FileStatus) bool { return s.Decoded }

// offerFiles offers b.files to each target, until its replicas are done.
func (b *batch) offerFiles(isDone func(shard.FileStatus) bool) error {
	table := b.Host.Table()
	byTarget := map[int][]shard.SlotFiles{}
	for _, x := range b.moves {
		files := b.files[x.Slot].files
		if len(files) == 0 {
			continue
		}
		at, isPending := table.Migration(x.Slot)
		if !isPending || at.Epoch != x.Epoch {
			return errCancelled
		}
		byTarget[at.To] = append(byTarget[at.To], shard.SlotFiles{Move: x, Files: infosOf(files)})
	}
	for _, to := range slices.Sorted(maps.Keys(byTarget)) {
		o := offering{batch: b, to: to, slots: byTarget[to], isDone: isDone,
			seen: map[uint32]seenWork{}}
		if err := o.run(); err != nil {
			return err
		}
	}
	return nil
}

// keepFilesCurrent lists the files of the slots that are waiting to move, as during a pause. The
// targets delete any others, which may have the records of deleted players. A restarted replica
// also needs the list, or it would delete the files that have arrived.
func (m *Mover) keepFilesCurrent() {
	for clock.Wait(m.Clock, keepEvery, m.ctx.Done()) {
		table := m.Host.Table()
		if table == nil {
			continue
		}
		for to, slots := range m.waitingFiles(table) {
			if len(slots) > 0 {
				m.Files.Offer(m.ctx, shard.FileOffer{To: to, Slots: slots, OnlyKeep: true})
			}
		}
	}
}

// waitingFiles lists the files of the slots that this node will send later, by target shard.
func (m *Mover) waitingFiles(table *shard.Table) [][]shard.SlotFiles {
	byTarget := make([][]shard.SlotFiles, table.Shards())
	for _, x := range table.Migrations() {
		state := m.Host.Machine(table.Shard(x.Slot))
		m.mu.Lock()
		isBeingSent := m.moving[x.Slot]
		m.mu.Unlock()
		if state == nil || isBeingSent {
			continue
		}
		files, _ := state.SlotSegments(x.Slot) // a gap does not affect the other files
		attempt := shard.Move{Slot: x.Slot, Epoch: x.Epoch}
		current := shard.SlotFiles{Move: attempt, Files: infosOf(files)}
		byTarget[x.To] = append(byTarget[x.To], current)
	}
	return byTarget
}
