package shard

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// ChangesBytesMax limits the recorded changes of an outgoing slot. If it is exceeded, the
// migration must restart. Every replica of the source holds them in memory. The limit decides the
// outcome of a freeze, so changing it needs a feature level.
const ChangesBytesMax = 64 << 20

// ErrOverflow ends an attempt to move a slot.
var ErrOverflow = fault.New(fault.ResourceExhausted, "the slot has changed faster than its "+
	"changes were sent: more than %d bytes wait", ChangesBytesMax)

// outgoing is a slot that is migrating away. It is sent as a copy followed by all later commands.
type outgoing struct {
	// copy is the slot's state at the start of the migration. It is set only on the sending
	// replica, and TakeCopy clears it.
	copy   *slot.Slot
	fences grid.Fences // node incarnations known to be dead when the slot was copied
	held   *slot.Slot  // the slot, once it is taken out of service for the handover

	first      uint64   // sequence number of changes[0]
	changes    [][]byte // immutable encoded commands that the sender may still need
	bytes      int
	overflowed bool // ChangesBytesMax was exceeded and the changes were dropped
}

const changeFields = 4

// keep records a command that a departing slot is about to execute, so that the target shard can
// replay the command. The format is [log entry time, feature level, dead node incarnations,
// command].
func (o *outgoing) keep(at int64, level uint64, fences grid.Fences, c *slot.Command) {
	if o.overflowed {
		return
	}
	b := make([]byte, 0, 64+len(c.Body))
	b = pack.AppendInt(pack.AppendArray(b, changeFields), at)
	b = fences.Append(pack.AppendUint(b, level))
	o.add(c.Append(b))
}

func (o *outgoing) add(change []byte) {
	o.changes = append(o.changes, change)
	o.bytes += len(change)
	if o.bytes > ChangesBytesMax {
		o.changes = nil
		o.bytes = 0
		o.overflowed = true
	}
}

// forget drops the recorded changes whose sequence number is below the given one.
func (o *outgoing) forget(number uint64) {
	for len(o.changes) > 0 && o.first < number {
		o.bytes -= len(o.changes[0])
		o.changes = o.changes[1:]
		o.first++
	}
}

// clone copies the migration state of a departing slot, for use in a snapshot.
func (o *outgoing) clone() *outgoing {
	c := *o
	c.copy = nil
	c.fences = nil
	c.changes = slices.Clip(o.changes)
	if o.held != nil {
		c.held = o.held.Clone()
	}
	return &c
}

// TakeCopy returns the copy of slot s that was made when its migration started, and the node
// incarnations that were dead at that time. It returns nil if this replica has no copy or the copy
// was already taken. It is safe for concurrent use.
func (m *Machine) TakeCopy(s grid.Slot, epoch uint64) (*slot.Slot, grid.Fences) {
	m.mu.Lock()
	defer m.mu.Unlock()
	x := m.slots.move(s)
	if x == nil || x.epoch != epoch || x.out == nil {
		return nil, nil
	}
	c := x.out.copy
	x.out.copy = nil
	return c, x.out.fences
}

// Changes returns an outgoing slot's recorded commands, starting at the given sequence number. The
// caller must not modify them. An error means that the migration has ended or must restart. It is
// safe for concurrent use.
func (m *Machine) Changes(s grid.Slot, epoch, from uint64) ([][]byte, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	out, err := m.recording(Move{s, epoch})
	if err != nil {
		return nil, err
	}
	if from < out.first {
		return nil, errStaleMove
	}
	at := min(from-out.first, uint64(len(out.changes)))
	return slices.Clip(out.changes[at:]), nil
}

// Buffered returns the most bytes of changes that any of the outgoing slots has recorded. It fails
// like Changes, and is safe for concurrent use.
func (m *Machine) Buffered(moves []Move) (bytes int, _ error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, x := range moves {
		out, err := m.recording(x)
		if err != nil {
			return 0, err
		}
		bytes = max(bytes, out.bytes)
	}
	return bytes, nil
}

// recording returns an outgoing slot that has all of its changes. The caller holds mu.
func (m *Machine) recording(attempt Move) (*outgoing, error) {
	x := m.slots.move(attempt.Slot)
	switch {
	case x == nil || x.epoch != attempt.Epoch || x.out == nil:
		return nil, errStaleMove
	case x.out.overflowed:
		return nil, ErrOverflow
	}
	return x.out, nil
}

// SawMigration reports whether this replica has seen the slot's migration with the given epoch. It
// returns true for epoch 0, a slot that never moved. It is safe for concurrent use.
func (m *Machine) SawMigration(s grid.Slot, epoch uint64) bool {
	if epoch == 0 {
		return true
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	x := m.slots.move(s)
	return x != nil && x.epoch >= epoch
}
