package shard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// move is a shard's state for a slot that is migrating or has migrated, in either direction.
type move struct {
	epoch uint64    // latest migration attempt seen; older attempts are rejected
	out   *outgoing // set while the slot is leaving
	in    *incoming // set while the slot is arriving
	gone  bool      // another shard serves the slot
}

var (
	errNotHere = fault.New(fault.FailedPrecondition, "the shard does not serve the slot")
	errHere    = fault.New(fault.FailedPrecondition, "the shard serves the slot")

	errStaleMove = fault.Define(fault.Aborted, "move.stale", "the move has ended or restarted")
	errPartGap   = fault.Define(fault.FailedPrecondition, "move.gap", "a part is out of order")
	errParts     = fault.Define(fault.FailedPrecondition, "move.mismatch",
		"the slot's data is incomplete or corrupt")
)

// ErrMoving is returned by queries for a slot that has moved, or is about to move, to another
// shard.
var ErrMoving = &fault.Error{Code: fault.Unavailable,
	Message: "the slot is being moved to another shard; retry"}

// StatusMoving is the outcome status of a command that was not executed because its slot is moving
// or has moved to another shard. It is not a fault.Code.
const StatusMoving = 0xfc

// place locates one slot in the paged array that holds a Machine's slots.
type place struct {
	*page
	slot grid.Slot
	at   int // index in the page
}

func (m *Machine) place(s grid.Slot) place {
	return place{page: m.slots.page(s), slot: s, at: int(s % slotsPerPage)}
}

func (p *place) serve(s *slot.Slot) { p.put(p.at, s) }

// withdraw takes the slot out of service.
func (p *place) withdraw() (s *slot.Slot) {
	s = p.page[p.at].slot
	p.put(p.at, nil)
	return s
}

// close stops the decoder of an incoming slot.
func (x *move) close() {
	if x.in != nil {
		x.in.close()
	}
}

// discard drops the data of an abandoned attempt to move a slot here, if there is any.
func (m *Machine) discard(x *move) {
	if x.in == nil {
		return
	}
	m.discarded.Add(x.in.bytes)
	x.in.close()
	x.in = nil
}

// DiscardedBytes returns how much data of arriving slots this replica has discarded since it
// started. It is safe for concurrent use.
func (m *Machine) DiscardedBytes() int64 { return m.discarded.Load() }

// elsewhere reports whether a migration keeps this shard from serving the slot.
func (x *move) elsewhere() bool {
	if x == nil {
		return false
	}
	isFrozen := x.out != nil && x.out.held != nil
	return x.gone || x.in != nil || isFrozen
}

// isActive reports whether this shard serves the slot, and no migration of it is in progress.
func (x *move) isActive() bool { return x.in == nil && x.out == nil && !x.gone }

// clone copies a slot's migration state, for use in a snapshot.
func (x *move) clone() *move {
	c := *x
	if x.out != nil {
		c.out = x.out.clone()
	}
	if x.in != nil {
		c.in = x.in.clone()
	}
	return &c
}

// applyMove executes a command that moves a slot.
func (m *Machine) applyMove(c *slot.Command, out []byte) []byte {
	p := m.place(c.Slot)
	x := p.page[p.at].move
	if x == nil {
		x = &move{}
		p.page[p.at].move = x
	}
	var b slot.Move
	err := b.Decode(c.Body)
	if err == nil {
		err = m.stepMove(c.Kind, &b, x, p)
	}
	if err != nil {
		e := fault.Of(err)
		out = e.Append(append(out, byte(e.Code)))
	} else {
		out = pack.AppendArray(append(out, byte(fault.OK)), 0)
	}
	if c.Kind == slot.KindMoveDrop {
		m.forgetLastSlot()
	}
	if x.epoch == 0 { // no migration was started
		p.page[p.at].move = nil
	}
	return out
}

// forgetLastSlot drops the turn's references to the slot of the last command. On an idle shard they
// would keep a slot that has left in memory, and its files on disk.
func (m *Machine) forgetLastSlot() {
	t := &m.turn
	*t = grid.Turn{Fences: t.Fences, FeatureLevel: t.FeatureLevel, Effects: t.Effects, Swap: t.Swap}
}

func (m *Machine) stepMove(kind grid.Kind, b *slot.Move, x *move, p place) error {
	if b.Epoch < x.epoch {
		return errStaleMove
	}
	switch kind {
	case slot.KindMoveBegin:
		return m.beginMove(b.Epoch, x, p)
	case slot.KindMovePart:
		return m.takePart(b, x, p)
	case slot.KindMoveLoad:
		return m.load(b, x)
	case slot.KindMoveDiscard:
		if x.in != nil {
			m.discard(x)
			x.gone = true
		}
		x.epoch = b.Epoch
		return nil
	}
	if b.Epoch != x.epoch {
		return errStaleMove // this migration attempt has not begun on this shard
	}
	switch kind {
	case slot.KindMoveSent, slot.KindMoveFreeze, slot.KindMoveCancel, slot.KindMoveDrop:
		return x.leave(&m.turn, kind, b, p)
	case slot.KindMoveInstall:
		return m.install(b, x, p)
	case slot.KindMoveActivate:
		return m.activate(b, x, p)
	}
	return fault.New(fault.Unimplemented, "slots have no step %#04x of a move", uint16(kind))
}

// applyElsewhere rejects a command with StatusMoving, because its slot is migrating or has moved.
// The exception is KindSweep, the cleanup after a dead node. It is still applied to a frozen
// outgoing slot, which would be served here again if the migration were canceled.
func (m *Machine) applyElsewhere(at int64, c *slot.Command, x *move, out []byte) []byte {
	if c.Kind != slot.KindSweep {
		return pack.AppendArray(append(out, StatusMoving), 0)
	}
	if x.out != nil {
		silent := m.turn
		silent.Effects = nil
		x.out.held.Apply(&silent, at, c, nil)
	}
	return pack.AppendArray(append(out, byte(fault.OK)), 0)
}

// beginMove starts a migration attempt on the source shard, which records the slot's changes from
// then on. If an older attempt froze the slot, the shard resumes serving the slot.
func (m *Machine) beginMove(epoch uint64, x *move, p place) error {
	switch {
	case epoch == x.epoch && x.out == nil:
		return errStaleMove
	case epoch == x.epoch:
		return nil
	case x.gone || x.in != nil:
		return errNotHere
	}
	x.thaw(&m.turn, p)
	if p.page[p.at].slot == nil {
		p.serve(slot.New())
	}
	x.epoch = epoch
	x.out = &outgoing{}
	if m.turn.Effects != nil { // only the proposing node needs a copy to send to the target
		x.out.copy = p.page[p.at].slot.Clone()
		x.out.fences = m.fences
	}
	return nil
}

// thaw resumes serving a slot that was frozen for migration.
func (x *move) thaw(t *grid.Turn, p place) {
	if x.out != nil && x.out.held != nil {
		p.serve(x.out.held)
		p.checkOutbox(t)
		x.out.held = nil
	}
}

// checkOutbox schedules a check of the slot's outbox, which was ignored while the slot was not
// served here.
func (p *place) checkOutbox(t *grid.Turn) {
	if t.Effects != nil {
		t.Effects.Due = append(t.Effects.Due, p.slot)
	}
}

// leave executes a step of the current migration on the source shard.
func (x *move) leave(t *grid.Turn, kind grid.Kind, b *slot.Move, p place) error {
	if x.out == nil {
		// A drop leaves the slot gone, and a cancellation leaves it here.
		isDone := x.gone == (kind == slot.KindMoveDrop)
		if isDone && x.in == nil {
			return nil // this step was already applied
		}
		return errStaleMove
	}
	switch kind {
	case slot.KindMoveSent:
		x.out.forget(b.Number)
	case slot.KindMoveFreeze:
		if x.out.overflowed {
			return ErrOverflow
		}
		if x.out.held == nil {
			x.out.held = p.withdraw()
		}
	case slot.KindMoveCancel:
		x.thaw(t, p)
		x.out = nil
	case slot.KindMoveDrop:
		if x.out.held == nil {
			return errHere
		}
		x.out = nil
		x.gone = true
	}
	return nil
}

// takePart receives one chunk of a slot that is migrating to this shard. The first chunk of a new
// attempt (a higher epoch) discards the data of any earlier attempt.
func (m *Machine) takePart(b *slot.Move, x *move, p place) error {
	if b.Epoch > x.epoch {
		switch {
		case b.Number != 0:
			return errPartGap
		case x.out != nil || p.page[p.at].slot != nil:
			return errHere
		}
		m.discard(x)
		x.epoch = b.Epoch
		x.in = newIncoming(m.disks())
		x.gone = false
		if m.turn.Effects != nil {
			m.turn.Effects.Comes = true
		}
	}
	if x.in == nil {
		return errStaleMove
	}
	return x.in.add(b.Number, b.Data)
}

func (m *Machine) install(b *slot.Move, x *move, p place) error {
	switch {
	case x.isActive():
		return nil
	case x.in == nil:
		return errStaleMove
	case x.in.slot == nil || x.in.next != b.Number || x.in.sum != b.Sum:
		return errParts
	}
	x.in.whole = true
	return nil
}

// activate starts serving a fully received slot. If this shard knows of dead gateways that the
// source shard did not, the slot first cleans up their sessions.
func (m *Machine) activate(b *slot.Move, x *move, p place) error {
	switch {
	case x.isActive():
		return nil
	case x.in == nil || !x.in.whole:
		return errParts
	}
	s := x.in.slot
	fences := x.in.fences
	x.in.close()
	x.in = nil
	at := s.Stamp()
	if x.epoch == RestoreEpoch {
		at = int64(b.Number) // the grace period of restored sessions starts now
	}
	for _, o := range fences.Below(m.fences) {
		w := slot.Sweep{Origin: o, Grace: b.Grace}
		c := slot.Command{Slot: p.slot, Kind: slot.KindSweep, Body: w.Append(nil)}
		s.Apply(&m.turn, at, &c, nil)
	}
	p.serve(s)
	p.checkOutbox(&m.turn)
	if m.turn.Effects != nil {
		m.turn.Effects.Arrived = append(m.turn.Effects.Arrived, p.slot)
	}
	return nil
}
