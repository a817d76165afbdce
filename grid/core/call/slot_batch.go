package call

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// KindSlotBatch is a query for several slots, which is addressed to the first of them. The node
// answers it with AnswerSlotBatch, so no slot ever sees it.
//
//	request  [kind, body, [slot, …]]
//	reply    [reply or nil, …], in the same order; the first is never nil, and it may end early
const KindSlotBatch grid.Kind = 0x00F7

const (
	// A node leaves the other slots to the next request once it has reached one of these limits.
	slotBatchBytes = 64 << 10
	slotBatchTime  = 100 * time.Millisecond
)

var errSlotBatch = fault.New(fault.Internal,
	"a query for several slots, or its reply, is malformed")

// slotBatch is the body of KindSlotBatch.
type slotBatch struct {
	kind  grid.Kind
	body  []byte
	slots []grid.Slot
}

// ask returns the reply of the first slot, and of any others that the same node could answer.
func (b *slotBatch) ask(ctx context.Context, calls grid.Calls) (map[grid.Slot][]byte, error) {
	if len(b.slots) == 1 {
		reply, err := calls.Query(ctx, b.slots[0], b.kind, b.body)
		return map[grid.Slot][]byte{b.slots[0]: reply}, err
	}
	reply, err := calls.Query(ctx, b.slots[0], KindSlotBatch, b.encode())
	if err != nil {
		return nil, err
	}
	return b.decodeReplies(reply)
}

func (b *slotBatch) encode() []byte {
	out := pack.AppendArray(nil, 3)
	out = pack.AppendUint(out, uint64(b.kind))
	out = pack.AppendBytes(out, b.body)
	out = pack.AppendArray(out, len(b.slots))
	for _, slot := range b.slots {
		out = pack.AppendUint(out, uint64(slot))
	}
	return out
}

func decodeSlotBatch(body []byte) (b slotBatch, _ error) {
	in := pack.NewCursor(body)
	more := in.Fields(3)
	b.kind = grid.Kind(in.Uint())
	b.body = in.Bytes()
	count := in.Array()
	if count == 0 || count > grid.Slots || b.kind == KindSlotBatch {
		return b, errSlotBatch
	}
	for range count {
		b.slots = append(b.slots, grid.Slot(in.Uint()))
	}
	return b, in.End(more)
}

func (b *slotBatch) decodeReplies(reply []byte) (map[grid.Slot][]byte, error) {
	in := pack.NewCursor(reply)
	count := in.Array()
	if count == 0 || count > len(b.slots) || in.Nil() {
		return nil, errSlotBatch
	}
	replies := make(map[grid.Slot][]byte, count)
	for _, slot := range b.slots[:count] {
		if !in.Nil() {
			replies[slot] = in.Bytes()
		}
	}
	return replies, in.Err()
}

// AnswerSlotBatch appends the reply to a KindSlotBatch. It leaves out a later slot that fails, for
// example because it has moved. The next request begins with that slot, and is routed or fails like
// any other query.
func AnswerSlotBatch(local grid.ShardClient, c clock.Clock, body, out []byte) ([]byte, error) {
	b, err := decodeSlotBatch(body)
	if err != nil {
		return out, err
	}
	deadline := c.Micros() + slotBatchTime.Microseconds()
	var reply, replies []byte
	count := 0
	for _, slot := range b.slots {
		reply, err = local.Read(slot, grid.Leader, b.kind, b.body, reply[:0])
		switch {
		case err == nil:
			replies = pack.AppendBytes(replies, reply)
		case count == 0:
			return out, err
		default:
			replies = pack.AppendNil(replies)
		}
		count++
		if len(replies) >= slotBatchBytes || c.Micros() >= deadline {
			break
		}
	}
	return append(pack.AppendArray(out, count), replies...), nil
}
