package slot

import (
	"math"

	"github.com/thronggrid/throng/grid"
)

const (
	// expiryLevel is the feature level from which a full request table evicts its oldest row, and
	// KindDue removes expired request ids.
	expiryLevel = 3

	// A write removes at most expiresMax expired clients from the request table, and a KindDue
	// command at most expiresDueMax. This bounds the latency when many clients leave at once.
	expiresMax, expiresDueMax = 4, 1024
	// expiryDelay postpones the KindDue command that removes expired clients, so that one command
	// can remove many. In a busy slot, ordinary writes remove them first. It is in microseconds.
	expiryDelay = 30 * 1_000_000
	// A request table is rebuilt when fewer than one in sparseRatio of its allocated rows are used.
	sparseRatio = 8
)

// ExpiryDue returns the logical time at which the slot needs a KindDue command to free expired
// request ids, or math.MaxInt64 if it has none.
func (s *Slot) ExpiryDue() int64 { return min(s.requests.due(), s.lasting.due(), s.steps.due()) }

func (t *requests) due() int64 {
	due := int64(math.MaxInt64)
	if t.hasExpiringRows() {
		due = t.at(t.oldest-1).used + t.life() + expiryDelay
	}
	if t.evicted.count > 0 {
		due = min(due, t.evicted.buckets[0].expiry)
	}
	return due
}

func (t *requests) hasExpiringRows() bool { return t.oldest != 0 && t.holds != grid.OfStep }

// expire removes up to limit clients that have been idle for t.life from the request table. It
// also drops all expired entries of t.evicted.
func (t *requests) expire(stamp int64, limit int) {
	t.evicted.expire(stamp)
	for ; limit > 0 && t.hasExpiringRows() && stamp-t.at(t.oldest-1).used >= t.life(); limit-- {
		t.remove(t.oldest - 1)
	}
	if t.live*sparseRatio < int(t.count) {
		t.shrink()
	}
}

// remove removes the row at index o.
func (t *requests) remove(o uint32) {
	r := t.at(o)
	r.each(func(_ uint64, _ uint32, result []byte) { t.bytes -= len(result) })
	delete(t.index, r.client)
	t.unlink(o)
	*t.writable(o) = row{}
	t.free = append(t.free, o)
	t.live--
}

// shrink moves the rows to new pages and a new index, because neither releases memory by itself. It
// does not change the table's encoding.
func (t *requests) shrink() {
	old := *t
	*t = requests{holds: old.holds, gen: old.gen, tableGen: old.gen, bytes: old.bytes,
		evicted: old.evicted}
	for o := old.oldest; o != 0; o = old.at(o - 1).next {
		from := old.at(o - 1)
		to := t.writable(t.insert(from.client, from.low, from.used))
		to.done, to.kept, to.count, to.shared = from.done, from.kept[from.head:], from.count, true
	}
}
