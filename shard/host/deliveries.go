package host

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

const (
	// deliveriesMax and deliveryBytesMax limit the number and total size of a dispatcher's
	// deliveries in flight, so that client commands do not wait long behind them.
	deliveriesMax    = 4096
	deliveryBytesMax = 1 << 20
	// A slot's outbox is not scanned for new messages while the slot has more than rescanMax
	// deliveries in flight, because each scan reads the whole outbox.
	rescanMax = 16
)

// deliveries tracks outbox messages in flight. A delivery is a KindDeliver command to the receiver
// followed by a KindAcknowledged command to the sender. Each pair of slots has at most one in
// flight, so a retry cannot race with a later delivery.
type deliveries struct {
	dirty grid.SlotSet // slots that may have unsent messages
	next  grid.Slot    // slot at which the next scan starts
	// waiting holds the slots with outbox messages for a shard that this node does not lead.
	waiting    grid.SlotSet
	active     map[pair]delivery
	serial     int64  // serial number of the last delivery
	backingOff []pair // slot pairs waiting to retry; may include abandoned pairs
	retryAt    int64  // earliest retry time in µs, or neverAt
	bytes      int    // total bytes in flight
	sources    []source

	gauges struct{ active, backingOff, bytes atomic.Int64 } // copies for the metrics

	// stalled is set if messages may be waiting for an acknowledgement that the batcher defers.
	stalled bool

	asked grid.Slot // the slot whose outbox is being read
	want  func(to grid.Slot, newest uint64) bool
	each  func(to grid.Slot, last uint64, body []byte)
}

// pair identifies the slot that sends outbox messages and the slot that receives them.
type pair struct{ from, to grid.Slot }

// delivery tracks outbox messages from one slot to another while they are in flight or await a
// retry.
type delivery struct {
	serial int64  // unique ID, used to match a result to this delivery
	term   uint32 // the leadership (groupTerm.number) in which the delivery started
	last   uint64 // number of the last outbox message that is in progress
	bytes  int
	until  int64 // end of the backoff in µs; 0 while in flight
}

// source tracks the outbox deliveries of one sending slot.
type source struct {
	inFlight int32         // deliveries in progress
	pause    time.Duration // current backoff; 0 after a success
	until    int64         // retry time in µs; further failures do not extend it
}

func newDeliveries() deliveries {
	return deliveries{active: make(map[pair]delivery), sources: make([]source, grid.Slots),
		retryAt: neverAt}
}

func (d *deliveries) updateGauges() {
	d.gauges.active.Store(int64(len(d.active)))
	d.gauges.backingOff.Store(int64(len(d.backingOff)))
	d.gauges.bytes.Store(int64(d.bytes))
}

// deliverAll sends pending outbox messages until the in-flight limit is reached. It returns when to
// call it again, in µs.
func (d *dispatcher) deliverAll(now int64) int64 {
	if now >= d.retryAt {
		d.retry(now)
	}
	for range grid.Slots {
		s, some := d.dirty.After(d.next)
		if !some {
			break
		}
		if d.full() {
			d.stalled = true
			break
		}
		d.next = (s + 1) % grid.Slots
		d.dirty.Remove(s)
		if d.sources[s].inFlight > rescanMax {
			d.stalled = true
			continue // the slot is rescanned when one of its deliveries completes
		}
		d.asked = s
		if g := d.term(s).group; g != nil {
			g.machine.Deliveries(s, d.want, d.each)
		}
	}
	return d.retryAt
}

// full reports whether the dispatcher has reached its limit on outbox deliveries in progress.
func (d *dispatcher) full() bool {
	return len(d.active) >= deliveriesMax || d.bytes >= deliveryBytesMax
}

// wants reports whether the slot whose outbox is being scanned may send messages to the given slot
// now. The scan calls wants before encoding the messages, to avoid needless work under the state
// machine's read lock.
func (d *dispatcher) wants(to grid.Slot, newest uint64) bool {
	if c, busy := d.active[pair{d.asked, to}]; busy || d.full() {
		waitsForAck := newest > c.last && c.until == 0 // it has newer messages, and no backoff
		d.stalled = d.stalled || waitsForAck
		return false // the slot is rescanned after a completion or retry
	}
	if d.host.clients == nil && d.host.leader(to) == nil {
		d.waiting.Add(d.asked)
		return false
	}
	return true
}

// offer sends outbox messages from the slot that is being scanned to one receiving slot. The body
// holds the messages up to number last. The caller holds the machine's read lock.
func (d *dispatcher) offer(to grid.Slot, last uint64, body []byte) {
	p := pair{d.asked, to}
	d.serial++
	d.active[p] = delivery{serial: d.serial, term: d.term(p.from).number, last: last,
		bytes: len(body)}
	d.bytes += len(body)
	d.sources[p.from].inFlight++
	if err := d.write(p, to, slot.KindDeliver, body); err != nil {
		d.backOff(p)
	}
}

// delivered handles the receiving slot's result. On success it acknowledges the messages to the
// sending slot.
func (d *dispatcher) delivered(p pair, err error) {
	if err == nil {
		d.body = slot.AppendAcknowledged(d.body[:0], p.to, d.active[p].last)
		err = d.write(p, p.from, slot.KindAcknowledged, d.body)
		d.dirty.Add(p.from) // find out whether more messages wait for this acknowledgement
	}
	if err != nil {
		d.backOff(p)
	}
}

// hurryAcks has deferred acknowledgements proposed at once if messages are waiting for them.
func (d *dispatcher) hurryAcks() {
	if !d.stalled {
		return
	}
	d.stalled = false
	for _, g := range d.led {
		g.hurryAcks()
	}
}

// acknowledged completes a delivery once the sending slot has applied the acknowledgement. On error
// it schedules a retry.
func (d *dispatcher) acknowledged(p pair, err error) {
	if err != nil {
		d.backOff(p)
		return
	}
	d.settle(p)
	delete(d.active, p)
	d.sources[p.from].pause = 0
	d.dirty.Add(p.from)
}

// settle removes a slot pair's delivery from the in-flight totals.
func (d *dispatcher) settle(p pair) {
	d.bytes -= d.active[p].bytes
	d.sources[p.from].inFlight--
}

// backOff schedules a retry for a failed delivery between two slots. The messages may or may not
// have arrived, so the retry starts from the first unacknowledged message.
func (d *dispatcher) backOff(p pair) {
	d.host.count.failedDeliveries.Add(1)
	d.settle(p)
	s := &d.sources[p.from]
	if now := d.host.clock.Micros(); now >= s.until {
		s.pause = nextBackoff(s.pause, pauseMin, pauseMax)
		s.until = now + s.pause.Microseconds()
	}
	d.active[p] = delivery{until: s.until, term: d.term(p.from).number}
	d.backingOff = append(d.backingOff, p)
	d.retryAt = min(d.retryAt, s.until)
}

// retry schedules an outbox scan for each slot whose backoff has expired.
func (d *dispatcher) retry(now int64) {
	kept := d.backingOff[:0]
	next := int64(neverAt)
	for _, p := range d.backingOff {
		c, known := d.active[p]
		switch {
		case !known || c.until == 0: // the delivery was abandoned or has already restarted
		case c.until > now:
			kept = append(kept, p)
			next = min(next, c.until)
		default:
			delete(d.active, p)
			d.dirty.Add(p.from)
		}
	}
	d.backingOff = kept
	d.retryAt = next
}

// abandon stops tracking the outbox deliveries that the callback selects. Their results will be
// ignored.
func (d *dispatcher) abandon(which func(from grid.Slot, term uint32) bool) {
	for p, c := range d.active {
		if !which(p.from, c.term) {
			continue
		}
		if c.until == 0 {
			d.settle(p)
		}
		delete(d.active, p)
	}
}
