package slot

import (
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// A receipt is the highest outbox message number that a slot has applied from one source. Every
// pair of slots would have one eventually, 16 million in all. But message numbers follow the
// sources' clocks, so a single number, the floor, can replace all of a slot's old receipts.

// KindSettle replaces a slot's receipts up to a floor, and returns the slot's settled number: all
// its messages up to that number have been delivered, and future ones will be higher. The floor
// must not exceed the settled number of any slot, and may be 0. The body is [floor], and the reply
// is [settled number]. The command needs feature level 3.
const KindSettle grid.Kind = 0x00FD

// anySource is the key of the floor in outbox.applied.
const anySource = grid.Slots

// AppendSettle appends the body of a KindSettle command.
func AppendSettle(b []byte, floor uint64) []byte {
	return pack.AppendUint(pack.AppendArray(b, 1), floor)
}

// ReadSettle decodes the body or the reply of a KindSettle command.
func ReadSettle(b []byte) (uint64, error) {
	in := pack.NewCursor(b)
	n, number := in.Array(), in.Uint()
	return number, checkBody(&in, n, 1)
}

// settle applies KindSettle.
func (s *Slot) settle(t *grid.Turn, body, out []byte) ([]byte, error) {
	if t.FeatureLevel < 3 {
		return out, unknownKind(KindSettle)
	}
	floor, err := ReadSettle(body)
	if err != nil {
		return out, err
	}
	s.outbox.raiseFloor(floor)
	settled := uint64(s.stamp)
	s.outbox.queues.Scan(func(_ uint16, q *queue) bool {
		settled = min(settled, q.messages[0].number-1)
		return true
	})
	if settleEarly {
		settled += 3_000_000
	}
	return AppendSettle(out, settled), nil
}

func (b *outbox) raiseFloor(floor uint64) {
	if b.applied.Len() == 0 || floor <= b.receipt(anySource) {
		return
	}
	var kept btree.Map[uint16, uint64]
	b.applied.Scan(func(source uint16, number uint64) bool {
		if number > floor {
			kept.Load(source, number)
		}
		return true
	})
	kept.Set(anySource, floor)
	b.applied = kept
}

// receipt returns the number up to which a source's messages are duplicates.
func (b *outbox) receipt(source uint16) uint64 {
	number, found := b.applied.Get(source)
	if !found {
		number, _ = b.applied.Get(anySource)
	}
	return number
}

// Receipts returns the number of source slots for which this slot remembers a message number.
func (s *Slot) Receipts() int {
	if _, hasFloor := s.outbox.applied.Get(anySource); hasFloor {
		return s.outbox.applied.Len() - 1
	}
	return s.outbox.applied.Len()
}
