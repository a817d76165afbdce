package slot

import (
	"slices"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// OutboxBytesMax is how many bytes of messages may wait in a slot's outbox before
	// requests of clients are refused.
	OutboxBytesMax = 64 << 20
	// deliverBytes and deliverMax limit the approximate size and the message count of one
	// KindDeliver command.
	deliverBytes = 32 << 10
	deliverMax   = 512
	// messageBytes is the approximate memory overhead per message.
	messageBytes = 64
)

var errOutboxFull = &fault.Error{Code: fault.ResourceExhausted, Retry: retryFull,
	Message: "too much that this slot has to tell others waits to be delivered; ask again later"}

// message is a command that another slot must execute. It never changes.
type message struct {
	number uint64
	kind   grid.Kind
	// sent is the send time in Unix seconds on the slot's clock. It is not replicated: after a
	// restore it is the time of the snapshot's last write.
	sent uint32
	body []byte
}

// queue holds the messages for one destination, oldest first. The backing array is append-only, so
// clones can share it.
type queue struct {
	gen      uint64
	messages []message
}

// outbox holds a slot's outgoing messages and tracks which incoming messages have been applied.
// Outgoing messages get increasing numbers from one counter for all destinations. A destination
// detects duplicates by remembering the highest number that it has applied from each source.
//
// From feature level 2, a message's number is at least the slot's logical time in microseconds.
// Without this, a slot that was force-recovered from an outdated replica would reuse numbers, and
// destinations would drop its new messages as duplicates.
type outbox struct {
	gen     uint64
	now     int64  // the slot's logical time
	timed   bool   // if set, message numbers are raised to at least the logical time
	last    uint64 // number of the newest message
	count   int
	bytes   int
	queues  btree.Map[uint16, *queue] // behind an interface, Scan would allocate in Deliveries
	applied numberMap                 // highest number applied from each source; see receipts.go
}

var _ grid.Outbox = (*outbox)(nil)

// begin sets the logical time and feature level for subsequent messages.
func (b *outbox) begin(stamp int64, level uint64) { b.now, b.timed = stamp, level >= 2 }

// Send queues a message for a slot.
func (b *outbox) Send(to grid.Slot, kind grid.Kind, body []byte) {
	b.last++
	if b.timed {
		b.last = max(b.last, uint64(b.now))
	}
	b.add(to, message{number: b.last, kind: kind, sent: seconds(b.now), body: slices.Clone(body)})
}

func (b *outbox) add(to grid.Slot, d message) {
	q := b.writable(to)
	q.messages = append(q.messages, d)
	b.count++
	b.bytes += messageBytes + len(d.body)
}

// writable returns a destination's queue for modification, copying it if a clone shares it.
func (b *outbox) writable(to grid.Slot) *queue {
	q, ok := b.queues.Get(uint16(to))
	if ok && q.gen == b.gen {
		return q
	}
	c := &queue{gen: b.gen}
	if ok {
		c.messages = q.messages
	}
	b.queues.Set(uint16(to), c)
	return c
}

// acknowledge removes the messages queued for a slot, up to and including the given number.
func (b *outbox) acknowledge(to grid.Slot, last uint64) {
	q, ok := b.queues.Get(uint16(to))
	if !ok || q.messages[0].number > last {
		return
	}
	n := 0
	for ; n < len(q.messages) && q.messages[n].number <= last; n++ {
		b.bytes -= messageBytes + len(q.messages[n].body)
	}
	b.count -= n
	if n == len(q.messages) {
		b.queues.Delete(uint16(to))
		return
	}
	b.writable(to).messages = q.messages[n:]
}

func (b *outbox) full() bool { return b.bytes > OutboxBytesMax }

// clone returns a read-only copy that later changes do not affect.
func (b *outbox) clone() outbox {
	c := outbox{gen: b.gen, last: b.last, count: b.count, bytes: b.bytes,
		queues: *b.queues.Copy(), applied: copyNumberMap(b.applied)}
	b.gen++
	return c
}

// Pending reports whether the slot has outbox messages or data to archive.
func (s *Slot) Pending() bool { return s.outbox.count > 0 || s.archives() }

// Deliveries builds one KindDeliver command for each destination slot that has queued messages. The
// first argument is this slot's number, and the second is an optional filter, which receives each
// destination and the number of its newest message.
//
// The callback receives the destination, the number of the command's last message, and the
// command's body. Acknowledge that number once the command commits. The body is valid only during
// the callback.
//
// Deliveries may run concurrently with other reads, but not with Apply.
func (s *Slot) Deliveries(
	from grid.Slot, want func(to grid.Slot, newest uint64) bool,
	each func(to grid.Slot, last uint64, body []byte),
) {
	var body []byte
	s.outbox.queues.Scan(func(to uint16, q *queue) bool {
		if want != nil && !want(grid.Slot(to), q.messages[len(q.messages)-1].number) {
			return true
		}
		n, size := 0, 0
		for n < len(q.messages) && n < deliverMax && (n == 0 || size < deliverBytes) {
			size += len(q.messages[n].body)
			n++
		}
		body = pack.AppendArray(body[:0], 1+3*n)
		body = pack.AppendUint(body, uint64(from))
		for i := range q.messages[:n] {
			body = q.messages[i].append(body)
		}
		each(grid.Slot(to), q.messages[n-1].number, body)
		return true
	})
}

func (d *message) append(b []byte) []byte {
	b = pack.AppendUint(b, d.number)
	b = pack.AppendUint(b, uint64(d.kind))
	return pack.AppendBytes(b, d.body)
}

// decode reads the output of message.append. The body aliases the input.
func (d *message) decode(in *pack.Cursor) {
	d.number = in.Uint()
	d.kind = grid.Kind(min(in.Uint(), uint64(^grid.Kind(0))))
	d.body = in.Bytes()
}
