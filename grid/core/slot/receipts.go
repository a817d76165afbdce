package slot

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
)

// To detect duplicate outbox messages, a slot keeps a receipt for each source slot: the highest
// message number that it has applied. With one receipt per pair of slots, a cluster would
// eventually hold 16 million. But message numbers are based on timestamps, so a slot can replace
// all its old receipts with one number, the floor. Any message up to the floor is a duplicate.

// KindSettle frees the receipts with which a slot detects duplicate outbox messages. It needs
// feature level 3.
//
// The reply is [settled number]. All messages that this slot has sent up to that number have been
// delivered, and its future messages will have higher numbers.
//
// The body is [floor]. The slot drops its receipts up to the floor, and treats any message up to
// the floor as a duplicate. The floor may be 0, and must not exceed any slot's settled number.
const KindSettle grid.Kind = 0x00FD

// anySource is the key in outbox.applied of the default entry, which applies to every source slot
// without an entry of its own.
const anySource = grid.Slots

// settlement is the body and the reply of KindSettle.
//
//codec:generate command
type settlement struct{ number uint64 }

// AppendSettle appends the body of a KindSettle command.
func AppendSettle(b []byte, floor uint64) []byte { return appendSettlement(b, settlement{floor}) }

// ReadSettle decodes the body or the reply of a KindSettle command.
func ReadSettle(b []byte) (uint64, error) {
	r, err := settlement{}.Codec().Parse(b)
	return r.number, cmp.Or(err, checkEnd(b))
}

// settle applies KindSettle.
func (s *Slot) settle(t *grid.Turn, floor settlement) (settlement, error) {
	if t.FeatureLevel < 3 {
		return settlement{}, unknownKind(KindSettle)
	}
	s.outbox.raiseFloor(floor.number)
	settled := uint64(s.stamp)
	s.outbox.queues.Scan(func(_ uint16, q *queue) bool {
		settled = min(settled, q.messages[0].number-1)
		return true
	})
	return settlement{settled}, nil
}

func (b *outbox) raiseFloor(floor uint64) {
	if b.applied.Len() == 0 || floor <= b.receipt(anySource) {
		return
	}
	kept := newNumberMap()
	b.applied.Scan(func(source, number uint64) bool {
		if number > floor {
			kept.Load(source, number)
		}
		return true
	})
	kept.Set(anySource, floor)
	b.applied = kept
}

// receipt returns the highest message number from the source slot that counts as already applied.
func (b *outbox) receipt(source uint64) uint64 {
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
