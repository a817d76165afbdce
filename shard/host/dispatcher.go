package host

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/shard"
)

// A dispatcher is a goroutine that proposes internal commands for some groups that this node leads.
// It delivers outbox messages (deliveries.go), fires slot timers (slot_timers.go) and sweeps the
// sessions of dead incarnations (sweep.go). Other goroutines post events to its inbox. Its commands
// are idempotent and have no request IDs.
//
// It discards its state for a group when a term ends. The next leader rebuilds it from the slots.
type dispatcher struct {
	host     *Host
	client   grid.ShardClient
	in       inbox
	events   events // the events being handled, taken from the inbox
	timer    timer
	archiver *archiver // nil without an archive

	terms [shard.ShardsMax]groupTerm
	led   []*Group     // this dispatcher's groups that the node leads
	table *shard.Table // the slot table in use; nil until one is set
	last  uint32       // last value assigned to groupTerm.number
	deliveries
	ticking  grid.SlotSet // slots with a timer command (KindDue) in flight
	lookAt   int64        // earliest time for the next timer scan, in µs
	firstDue atomic.Int64 // earliest known slot timer in the shards led here, in µs

	slots    []grid.Slot // reusable buffer
	body     []byte      // reusable buffer
	refusing bool        // a slot rejected the last command; suppresses repeated logging
}

// groupTerm is the dispatcher's state for one group during one term as leader.
type groupTerm struct {
	group  *Group // nil if this node is not the leader
	number uint32 // the dispatcher's own term counter, not Raft's; 0 if not leading
	// sweepAt is the time, in µs, of the next check for dead nodes whose sessions need cleanup. It
	// is neverAt while a cleanup is in flight, or if none is needed.
	sweepAt    int64
	sweepPause time.Duration // backoff after a failed cleanup command
	sweeps     int           // number of cleanup commands in flight
	unswept    bool          // a cleanup command failed and must be retried
	tickFrom   grid.Slot     // slot at which the next timer scan starts, so that all get their turn
}

// Bounds of the retry backoff.
const (
	pauseMin = 5 * time.Millisecond
	pauseMax = time.Second
)

func newDispatcher(h *Host) *dispatcher {
	d := &dispatcher{host: h}
	d.in.wake = make(chan struct{}, 1)
	d.timer = timer{clock: h.clock, wake: d.in.kick, at: neverAt}
	d.deliveries = newDeliveries()
	d.want = d.wants
	d.each = d.offer
	return d
}

// run handles events until the stop channel is closed.
func (d *dispatcher) run(stop <-chan struct{}) {
	d.client = d.host.openCluster(d.in.answer)
	defer d.in.close()
	defer d.timer.stop()
	for {
		select {
		case <-d.in.wake:
			d.round()
		case <-stop:
			return
		}
	}
}

// round handles the queued events, then proposes the session cleanups, timer commands and outbox
// deliveries that are due.
func (d *dispatcher) round() {
	d.in.take(&d.events)
	if t := d.host.table.Load(); t != d.table {
		d.follow(t)
	}
	for _, n := range d.events.changes {
		d.changeLeader(n)
	}
	if d.events.fences {
		for _, g := range d.led {
			d.scheduleSweep(&d.terms[g.number])
		}
	}
	d.notePending()
	for _, o := range d.events.outcomes {
		d.handle(o)
		o.Release()
	}
	now := d.host.clock.Micros()
	next := min(d.sweepAll(now), d.tickAll(now), d.deliverAll(now))
	// Flush first, so that the acknowledgements of this round are queued when they are hurried.
	d.client.Flush()
	d.hurryAcks()
	d.updateGauges()
	d.timer.set(next)
}

func (d *dispatcher) changeLeader(n leaderChange) {
	d.end(n.group)
	if n.owner == d {
		d.begin(n.group)
	}
	if n.owner != nil { // the messages that wait for a leader may be for this group
		d.dirty.Merge(&d.waiting)
		d.waiting = grid.SlotSet{}
	}
}

// begin is called when this node becomes the leader of g. It finds the group's slots that have
// outbox messages to deliver or chat messages to archive.
func (d *dispatcher) begin(g *Group) {
	if d.host.options.Offline {
		d.allSwept(g) // leave the cleanup of old sessions to the next normal start
		return
	}
	d.last++
	d.terms[g.number] = groupTerm{group: g, number: d.last}
	d.led = append(d.led, g)
	d.lookAt = 0
	d.slots = g.machine.Pending(d.slots[:0])
	for _, s := range d.slots {
		d.events.pending.Add(s)
	}
}

// follow switches to a new slot table. It abandons deliveries from slots that moved away and
// schedules a scan of slots that arrived.
func (d *dispatcher) follow(t *shard.Table) {
	was := d.table
	d.table = t
	d.abandon(func(at grid.Slot, term uint32) bool { return d.term(at).number != term })
	for s := range t.MovedSince(was).All() {
		d.ticking.Remove(s)
		d.events.pending.Add(s)
	}
}

// notePending queues the slots that have new work for outbox delivery and for archiving. It skips
// slots that this node does not lead.
func (d *dispatcher) notePending() {
	for s := range d.events.pending.All() {
		if d.term(s).number == 0 {
			d.events.pending.Remove(s)
		}
	}
	d.dirty.Merge(&d.events.pending)
	if d.archiver != nil {
		d.archiver.in.note(&d.events.pending, d.events.bytes)
	}
}

// end discards the dispatcher's state for a group, if any.
func (d *dispatcher) end(g *Group) {
	if d.terms[g.number].group != g {
		return
	}
	d.abandon(func(at grid.Slot, _ uint32) bool { return d.term(at).group == g })
	for s := range d.sources {
		if at := grid.Slot(s); d.term(at).group == g {
			d.sources[s] = source{}
			d.dirty.Remove(at)
			d.waiting.Remove(at)
		}
	}
	for s := range d.ticking.All() {
		if d.term(s).group == g {
			d.ticking.Remove(s)
		}
	}
	d.terms[g.number] = groupTerm{}
	d.led = slices.DeleteFunc(d.led, func(o *Group) bool { return o == g })
}

func (d *dispatcher) term(s grid.Slot) *groupTerm { return &d.terms[d.table.Shard(s)] }

// write buffers an internal command addressed to the slot to, on behalf of slot p.from. The result
// is ignored if this node stops leading p.from before it arrives.
func (d *dispatcher) write(p pair, to grid.Slot, kind grid.Kind, body []byte) error {
	ref := grid.Ref{Conn: uint64(p.from)<<16 | uint64(p.to), ID: d.term(p.from).number, Kind: kind,
		Came: d.active[p].serial}
	return d.client.Write(to, kind, grid.RequestID{}, body, ref)
}

// handle dispatches the results of internal commands by command kind.
func (d *dispatcher) handle(o *grid.Outcomes) {
	for i, ref := range o.Refs {
		if ref.Kind == slot.KindSweep || ref.Kind == session.KindDetach {
			if t := &d.terms[ref.Conn]; t.number == ref.ID {
				d.swept(t, d.outcome(o, i))
			}
			continue
		}
		p := pair{from: grid.Slot(ref.Conn >> 16), to: grid.Slot(ref.Conn)}
		if d.term(p.from).number != ref.ID {
			continue // the command is from an earlier leadership term
		}
		err := d.outcome(o, i)
		switch ref.Kind {
		case slot.KindDeliver, slot.KindAcknowledged:
			if d.active[p].serial != ref.Came {
				continue // the delivery was abandoned because the slot migrated
			}
			if ref.Kind == slot.KindDeliver {
				d.delivered(p, err)
			} else {
				d.acknowledged(p, err)
			}
		case slot.KindDue:
			d.ticked(p.from, err)
		}
	}
}

// outcome returns a command's error. A slot should never reject an internal command, so that case
// is logged, but only once for consecutive rejections.
func (d *dispatcher) outcome(o *grid.Outcomes, i int) error {
	if o.Err != nil {
		return o.Err
	}
	err := outcomeOf(o, i)
	if err != nil && !d.refusing {
		d.host.options.Logger.Error("a slot rejected an internal command; retrying",
			"kind", o.Refs[i].Kind, "error", err)
	}
	d.refusing = err != nil
	return err
}

// outcomeOf returns the error of one command.
func outcomeOf(o *grid.Outcomes, i int) error {
	status, body := o.Body(i)
	if fault.Code(status) == fault.OK {
		return nil
	}
	c := pack.NewCursor(body)
	return fault.Read(&c)
}
