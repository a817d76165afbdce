package cluster

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

//codec:generate request read=.read kind=aboutSlots
type slotsRequest struct {
	shard int `codec:"size"`
}

// takeSlots replies with the per-slot digests of this node's replica of a shard.
func (n *Node) takeSlots(r slotsRequest, answer func([]byte)) {
	answer(done(appendSlotDigests(nil, cmp.Or(n.host.SlotDigests(r.shard), &host.SlotDigests{}))))
}

// appendSlotDigests encodes the digests as one array: the log index, followed by each slot's number
// and digest.
func appendSlotDigests(b []byte, d *host.SlotDigests) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 1+2*len(d.All)), d.Index)
	for _, s := range d.All {
		b = pack.AppendUint(pack.AppendUint(b, uint64(s.Slot)), s.Sum)
	}
	return b
}

// decodeSlotDigests reads what appendSlotDigests appended.
func decodeSlotDigests(b []byte) (d host.SlotDigests, err error) {
	in := pack.NewCursor(b)
	slots := (in.Array() - 1) / 2
	d.Index = in.Uint()
	for range slots {
		s := shard.SlotDigest{Slot: grid.Slot(min(in.Uint(), grid.Slots)), Sum: in.Uint()}
		if in.Err() != nil {
			break
		}
		d.All = append(d.All, s)
	}
	return d, in.Done()
}

// SlotDigests fetches the per-slot digests from every voter of a shard. Call Survey with mark set
// first, which makes the replicas compute them, normally at the same log index. An unresponsive
// node has an empty entry.
func (n *Node) SlotDigests(ctx context.Context, number int) (map[uint32]host.SlotDigests, error) {
	t := n.meta.Topology()
	if number >= len(t.Shards) || t.Shards[number].Retired() {
		return nil, fault.New(fault.NotFound, "there is no shard %d", number)
	}
	nodes, all := t.Shards[number].Voters, map[uint32]host.SlotDigests{}
	errs := n.collect(ctx, len(nodes), surveyTimeout, func(i int, answered peer.Done) {
		n.call(nodes[i], encode(&slotsRequest{number}), answered)
	}, func(i int, body []byte) (err error) {
		all[nodes[i]], err = decodeSlotDigests(body)
		return err
	})
	for i, err := range errs {
		if err != nil {
			all[nodes[i]] = host.SlotDigests{}
		}
	}
	return all, ctx.Err()
}
