package host

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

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
func (d *dispatcher) sweep(t *groupTerm) {
	t.sweepAt, t.unswept = neverAt, false
	var missing []grid.Origin
	if want := d.host.fences.Load(); want != nil {
		missing = t.group.machine.Fences().Below(*want)
	}
	firstSlot, some := d.host.firstSlot(t.group.number)
	if len(missing) == 0 || !some { // slots that migrate here are cleaned up on arrival
		d.allSwept(t.group)
		return
	}
	for _, o := range missing {
		t.sweeps++
		w := slot.Sweep{Origin: o, Grace: d.host.options.SessionGrace.Microseconds()}
		d.body = w.Append(d.body[:0])
		err := d.write(pair{firstSlot, firstSlot}, firstSlot, slot.KindSweep, d.body)
		if err != nil {
			d.swept(t, err)
		}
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
		t.sweepPause, t.sweepAt = 0, 0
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
