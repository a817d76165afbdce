package host

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

const (
	// dueEvery and dueIdle are the minimum and maximum intervals between scans for expired slot
	// timers. The maximum ensures that timers still fire promptly if the clock jumps forward.
	dueEvery = 100 * time.Millisecond
	dueIdle  = 2 * time.Second
	// dueAgain is the delay before rescanning after a slot has processed timers.
	dueAgain = 5 * time.Millisecond
	// dueBatch limits a shard's timer commands in flight. After a node has died, sessions expire in
	// all slots at once, and other commands must not wait for all of them.
	dueBatch = 64
)

// tickAll fires the expired slot timers in all shards that this node leads. It returns when to call
// it again, in µs.
func (d *dispatcher) tickAll(now int64) int64 {
	if len(d.led) == 0 {
		return neverAt
	}
	d.firstDue.Store(neverAt) // any timer added during the scan must wake the dispatcher
	first := now + dueIdle.Microseconds()
	looks := now >= d.lookAt
	for _, g := range d.led {
		if looks && g.machine.FirstDue() <= now {
			d.tick(g, now)
			d.lookAt = now + dueEvery.Microseconds()
		}
		first = min(first, g.machine.FirstDue())
	}
	d.firstDue.Store(first)
	return max(first, d.lookAt)
}

// expect wakes the dispatcher if a slot timer expires before the dispatcher's next planned scan. It
// is called after applying each entry that this node proposed.
func (d *dispatcher) expect(due int64) {
	if due < d.firstDue.Load() {
		d.in.kick()
	}
}

// tick proposes a KindDue command to a group's slots that have an expired timer, up to dueBatch.
func (d *dispatcher) tick(g *Group, now int64) {
	d.slots = g.machine.Due(now, d.slots[:0])
	d.body = slot.AppendDue(d.body[:0])
	room := dueBatch
	t := &d.terms[g.number]
	for _, s := range d.slots {
		if d.ticking.Has(s) {
			room--
		}
	}
	from, _ := slices.BinarySearch(d.slots, t.tickFrom)
	for i := 0; i < len(d.slots) && room > 0; i++ {
		s := d.slots[(from+i)%len(d.slots)]
		if d.ticking.Has(s) {
			continue
		}
		if d.write(pair{s, s}, s, slot.KindDue, d.body) != nil {
			return // retry in the next scan
		}
		d.ticking.Add(s)
		room--
		t.tickFrom = s + 1
	}
}

// ticked handles the result of the command that fires slot s's expired timers, and schedules
// another scan. Expired timers may remain, because a slot fires a limited number per command, and
// none while its outbox is full.
func (d *dispatcher) ticked(s grid.Slot, err error) {
	d.ticking.Remove(s)
	if err == nil {
		d.lookAt = min(d.lookAt, d.host.clock.Micros()+dueAgain.Microseconds())
	}
}
