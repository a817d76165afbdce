package host

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// sweepBatch is how many sessions of dead nodes a shard detaches before it serves other commands.
const sweepBatch = 1024

// sweepAll proposes commands that detach the sessions of dead node incarnations (see SetFences), in
// each shard that this node leads. It returns the time of the next check, in µs.
func (d *dispatcher) sweepAll(now int64) int64 {
	next := int64(neverAt)
	for _, g := range d.led {
		t := &d.terms[g.number]
		if t.sweepAt <= now {
			d.sweep(t)
		}
		next = min(next, t.sweepAt)
	}
	return next
}

// sweep proposes a KindSweep command for each dead node whose sessions the shard has not detached
// yet. Such a command affects all of the shard's slots, but is addressed to the first.
//
// The applier executes that command in one piece. So while the shard has sweepBatch such sessions
// or more, sweep instead detaches a batch of them with ordinary commands, and then runs again.
func (d *dispatcher) sweep(t *groupTerm) {
	t.sweepAt = neverAt
	t.unswept = false
	var missing []grid.Origin
	if want := d.host.fences.Load(); want != nil {
		missing = t.group.machine.Fences().Below(*want)
	}
	// Every change of the topology leads here, so search the table only if a node has died.
	if len(missing) == 0 {
		d.allSwept(t.group)
		return
	}
	firstSlot, some := d.host.firstSlot(t.group.number)
	if !some { // slots that migrate here are cleaned up on arrival
		d.allSwept(t.group)
		return
	}
	write := func(to grid.Slot, kind grid.Kind) {
		// The result belongs to the group, even if the slot migrates meanwhile.
		ref := grid.Ref{Conn: uint64(t.group.number), ID: t.number, Kind: kind}
		if err := d.client.Write(to, kind, grid.RequestID{}, d.body, ref); err != nil {
			d.swept(t, err)
		}
	}
	grace := d.host.options.SessionGrace.Microseconds()
	if batch := t.group.machine.Stranded(missing, sweepBatch); len(batch) == sweepBatch {
		t.sweeps += len(batch)
		for _, s := range batch {
			r := session.DetachRequest{User: s.User, Origin: s.Origin, Conn: s.Conn, Grace: grace}
			d.body = r.Append(pack.AppendArray(d.body[:0], r.Fields()))
			write(s.Slot, session.KindDetach)
		}
		return
	}
	t.sweeps += len(missing)
	for _, o := range missing {
		w := slot.Sweep{Origin: o, Grace: grace}
		d.body = w.Append(d.body[:0])
		write(firstSlot, slot.KindSweep)
	}
}

// firstSlot returns the first slot of a shard; false if it has none.
func (h *Host) firstSlot(number int) (grid.Slot, bool) {
	t := h.table.Load()
	for s := range grid.Slot(grid.Slots) {
		if t.Shard(s) == number {
			return s, true
		}
	}
	return 0, false
}

// swept handles the result of a command that detaches a dead node's sessions. After the last such
// result, it schedules another check for dead nodes, with a backoff if any command failed.
func (d *dispatcher) swept(t *groupTerm, err error) {
	t.sweeps--
	t.unswept = t.unswept || err != nil
	switch {
	case t.sweeps > 0:
	case t.unswept:
		t.sweepPause = nextBackoff(t.sweepPause, pauseMin, pauseMax)
		t.sweepAt = d.host.clock.Micros() + t.sweepPause.Microseconds()
	default:
		t.sweepPause = 0
		t.sweepAt = 0
	}
}

// scheduleSweep schedules a check for dead nodes whose sessions need cleanup. If a cleanup is
// running, the check follows it.
func (d *dispatcher) scheduleSweep(t *groupTerm) {
	if t.sweeps == 0 {
		t.sweepAt = 0
	}
}

// allSwept records that a group has detached the sessions of all dead nodes, and wakes Ready.
func (d *dispatcher) allSwept(g *Group) {
	if g.swept.CompareAndSwap(false, true) {
		d.host.changed()
	}
}
