package migrate

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// Migrating slots stop serving (are frozen) once at most changesFew of their recorded commands
	// remain to be sent. Client requests wait while these last commands are transferred.
	changesFew = 64
	// They are never frozen while more than frozenBytesMax remain, because a few commands may be
	// large. Lower values of both shorten the freeze, but a busy slot needs more rounds.
	frozenBytesMax = 2 << 20
	// An attempt fails once stalledRoundsMax rounds of changes have not brought that within reach.
	// More rounds outlast a longer burst of writes, but load the target for longer in vain.
	stalledRoundsMax = 32
	// The source shard drops a slot's recorded changes once the sender has taken keptBytesMax. Each
	// drop costs a log entry, so small ones are not worth it.
	keptBytesMax = 1 << 20
)

var (
	errOtherLeader = fault.New(fault.Aborted, "the migration was started by another leader")
	errOutrun      = fault.New(fault.ResourceExhausted, "changes arrive as fast as they are sent")
	errCancelled   = fault.New(fault.Aborted, "the slot's migration was cancelled or restarted")
)

// batch is a set of slots that migrate from a shard together, so that their migration commands
// share log entries.
type batch struct {
	*Mover
	*sender
	from        int
	moves       []shard.Move
	slots       []leaving
	state       *shard.Machine // the source shard
	partBytes   int            // bytes of all parts that have been sent
	unconfirmed int            // bytes sent since all parts were last confirmed
	unflushed   int            // bytes of parts that wait in the client's buffer
	// hurries is set once the rate limit no longer applies, because changes would pile up.
	hurries bool
	brake   brake
	froze   int64 // when the slots stopped serving requests, in µs, or 0

	files map[grid.Slot]slotFiles // what the targets were last offered

	unchecked  int  // bytes sent since the target's disks were last checked
	overflowed bool // the target ran out of disk space during this attempt
	overflows  int  // how many earlier attempts ended that way
}

// leaving tracks the transfer of one slot in a batch.
type leaving struct {
	shard.Move
	parts shard.Parts
	size  int64  // when its copy began; see slot.Slot.Bytes
	sent  uint64 // number of changes sent
	kept  int    // bytes of them that the source still keeps
}

// move runs the batch's migrations to completion.
func (b *batch) move() error {
	defer b.thawed()
	defer b.end()
	err := b.send()
	b.urgent = false
	if err != nil {
		return cmp.Or(b.restart(), err)
	}
	allSwitched, err := b.Switch(b.ctx, b.moves)
	if err != nil {
		return err
	}
	// This node's table may be behind, so some of the moves may have restarted, and their slots
	// stay on the source. In that case, the targets activate the others when they see the table.
	if allSwitched {
		err = b.activate()
	}
	// Propose the table switch a second time. Raft followers learn that an entry is committed when
	// they receive the next one, so the duplicate makes the other nodes see the new table sooner.
	return cmp.Or(b.Propose(b.ctx, &meta.Switch{Moves: b.moves}), err)
}

// restart gives the moves a new epoch, so that the targets ignore all data from this attempt,
// including data still in flight.
func (b *batch) restart() error {
	if b.Host.Machine(b.from) == nil || b.ctx.Err() != nil {
		return nil // the next leader restarts them
	}
	err := b.Propose(b.ctx, &meta.Restart{Moves: b.moves})
	if fault.CodeOf(err) == fault.Aborted {
		return nil // they have already restarted or ended
	}
	return err
}

// send transfers the slots to their target shards. The slots then reject requests until they are
// activated.
func (b *batch) send() error {
	if err := b.sendFilesFirst(); err != nil {
		return err
	}
	// The source copies a slot and starts to record its changes in one step, so that each command
	// is in exactly one of the two.
	if err := b.steps(slot.KindMoveBegin); err != nil {
		return err
	}
	b.state = b.Host.Machine(b.from)
	if b.state == nil {
		return errOtherLeader
	}
	if b.brake.strength > 0 {
		defer b.startBraking()()
	}
	if err := b.copy(); err != nil {
		return err
	}
	if err := b.paySmallSlots(); err != nil {
		return err
	}
	// This waits for the target's disks, so it precedes the freeze (invariant I7 in doc.go).
	if err := b.confirmFiles(); err != nil {
		return err
	}
	b.brake.limitTo(1)
	if err := b.catchUp(); err != nil {
		return err
	}
	b.froze = b.Clock.Micros()
	if err := b.steps(slot.KindMoveFreeze); err != nil {
		return err
	}
	b.urgent = true
	// Only now are the recorded changes complete, because a frozen slot rejects new commands.
	if _, err := b.sendChanges(); err != nil {
		return err
	}
	for i := range b.slots {
		x := &b.slots[i]
		err := b.write(x.Slot, slot.KindMoveInstall,
			&slot.Move{Epoch: x.Epoch, Number: x.parts.Number, Sum: x.parts.Sum})
		if err != nil {
			return err
		}
	}
	// The table may switch only after the target has confirmed that it has the whole slot.
	return b.wait(0)
}

// activate tells the target shards to start serving the migrated slots. Their leaders would do so
// anyway on seeing the new slot table, but a direct command is faster.
func (b *batch) activate() error {
	for _, x := range b.moves {
		err := b.write(x.Slot, slot.KindMoveActivate,
			&slot.Move{Epoch: x.Epoch, Grace: b.Host.SessionGrace().Microseconds()})
		if err != nil {
			return err
		}
	}
	b.client.Flush()
	return nil
}

// thawed records how long the batch's slots were unavailable.
func (b *batch) thawed() {
	if b.froze == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.freeze = max(b.freeze, b.Clock.Micros()-b.froze)
}

// copy sends the slots as they were when their moves began.
func (b *batch) copy() error {
	b.slots = make([]leaving, len(b.moves))
	for i, x := range b.moves {
		// A clone does not keep its sizes.
		b.slots[i] = leaving{Move: x, size: b.state.SlotBytes(x.Slot)}
	}
	if err := b.checkRoomFirst(); err != nil {
		return err
	}
	for i := range b.slots {
		x := &b.slots[i]
		copied, fences := b.state.TakeCopy(x.Slot, x.Epoch)
		if copied == nil {
			return errOtherLeader
		}
		if err := shard.CheckWhole(copied); err != nil {
			return blame(x.Slot, err)
		}
		if err := b.sendLateFiles(x.Slot, copied); err != nil {
			return err
		}
		x.parts.Send = func(number uint64, data []byte) error { return b.sendPart(x, number, data) }
		if err := x.parts.Copy(copied, fences); err != nil {
			return blame(x.Slot, err)
		}
		b.noteCopied(x, x.size)
	}
	return nil
}

// sendPart sends one part of a slot, once the rate and the target's disks allow it.
func (b *batch) sendPart(x *leaving, number uint64, data []byte) error {
	if err := b.pace(x.Move, len(data)); err != nil {
		return err
	}
	if err := b.checkRoomAgain(len(data)); err != nil {
		return err
	}
	err := b.write(x.Slot, slot.KindMovePart,
		&slot.Move{Epoch: x.Epoch, Number: number, Data: data})
	b.noteCopied(x, int64(len(data)))
	b.brake.noteSent(len(data))
	b.partBytes += len(data)
	b.unflushed += len(data)
	if b.unflushed >= flushBytes {
		b.client.Flush()
		b.unflushed = 0
	}
	return err
}

// catchUp sends changes until few remain, or their number no longer shrinks. If they arrive
// faster than they can be sent, it fails.
func (b *batch) catchUp() error {
	last := math.MaxInt
	leastUnsent := math.MaxInt
	for stalled := 0; stalled < stalledRoundsMax; stalled++ {
		n, err := b.sendChanges()
		if err != nil {
			return err
		}
		if err := b.wait(0); err != nil {
			return err
		}
		unsent := b.unsentBytes()
		isConverged := n <= changesFew || n >= last // another round would not shorten the freeze
		if isConverged && unsent <= frozenBytesMax {
			return nil
		}
		if unsent < leastUnsent {
			leastUnsent = unsent
			stalled = 0
		}
		last = n
		b.hurries = true // only the first round, with all changes since the copy began, is paced
	}
	return errOutrun
}

func (b *batch) unsentBytes() (bytes int) {
	for i := range b.slots {
		x := &b.slots[i]
		changes, _ := b.state.Changes(x.Slot, x.Epoch, x.sent) // the next step fails too
		bytes += sizeOf(changes)
	}
	return bytes
}

func sizeOf(changes [][]byte) (bytes int) {
	for _, c := range changes {
		bytes += len(c)
	}
	return bytes
}

// sendChanges sends the changes that have not been sent, and returns how many there were.
func (b *batch) sendChanges() (n int, err error) {
	for i := range b.slots {
		x := &b.slots[i]
		changes, err := b.takeChanges(x)
		if err != nil {
			return n, err
		}
		if err := x.parts.Changes(changes); err != nil {
			return n, err
		}
		n += len(changes)
	}
	return n, nil
}

// takeChanges returns a slot's next changes, and makes room for more in the source's buffer. The
// source need not keep them until they have arrived, because any failure restarts the move.
func (b *batch) takeChanges(x *leaving) ([][]byte, error) {
	changes, err := b.state.Changes(x.Slot, x.Epoch, x.sent)
	if err != nil {
		return nil, err
	}
	x.sent += uint64(len(changes))
	x.kept += sizeOf(changes)
	if x.kept < keptBytesMax || b.urgent {
		return changes, nil
	}
	x.kept = 0
	taken := slot.Move{Epoch: x.Epoch, Number: x.sent}
	sent := step{shard: b.from, slot: x.Slot, kind: slot.KindMoveSent, body: taken}
	return changes, b.proposeAll([]step{sent})
}

// steps executes a migration command of the given kind on the source shard, for every slot in the
// batch.
func (b *batch) steps(kind grid.Kind) error {
	all := make([]step, len(b.moves))
	for i, x := range b.moves {
		all[i] = step{shard: b.from, slot: x.Slot, kind: kind, body: slot.Move{Epoch: x.Epoch}}
	}
	return b.proposeAll(all)
}
