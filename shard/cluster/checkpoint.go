package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/peer"
)

// writtenPoll is how often a checkpoint's coordinator asks the nodes for their results.
const writtenPoll = 50 * time.Millisecond

// CutSlots takes a consistent copy of the cluster's state for a checkpoint, and calls f. It does
// not transfer the state to this node: each node writes its slots to the database.
func (n *Node) CutSlots(ctx context.Context, f func(*checkpoint.Cut) error) error {
	b := &clusterBackup{Node: n, ctx: ctx}
	return b.run(func(source *backup.Source) error {
		return f(&checkpoint.Cut{Made: source.Made, Node: source.Node,
			Level: n.meta.Topology().Level, Write: b.writeSlots})
	})
}

// askEach asks the given nodes to perform one step of a checkpoint. It sends arguments[node] to
// each node, and passes each reply to take.
func (b *clusterBackup) askEach(
	nodes []uint32, step cutStep, arguments map[uint32][]byte,
	take func(node uint32, body []byte) error,
) error {
	errs := b.collect(b.ctx, len(nodes), pieceTimeout, func(i int, answered peer.Done) {
		r := cutRequest{stepRequest: stepRequest{b.id, step, 0}, argument: arguments[nodes[i]]}
		b.call(nodes[i], encode(&r), answered)
	}, func(i int, body []byte) error { return take(nodes[i], body) })
	for i, err := range errs {
		if err != nil {
			return fmt.Errorf("node %d: %w", nodes[i], cmp.Or(b.ctx.Err(), err))
		}
	}
	return nil
}

// assignSlots chooses the node that writes each slot to the checkpoint. If a migrating slot is on
// two nodes, the copy with the higher rank wins. Unused slots are assigned to the first node, which
// removes them from the checkpoint.
func (b *clusterBackup) assignSlots() (map[uint32][]grid.Slot, error) {
	var ranks [grid.Slots]uint64
	var writers [grid.Slots]uint32
	err := b.askEach(b.nodes, cutCopies, nil, func(node uint32, body []byte) error {
		in := pack.NewCursor(body)
		in.Array()
		for at := range ranks {
			if rank := in.Uint(); rank > ranks[at] {
				ranks[at], writers[at] = rank, node
			}
		}
		return in.Done()
	})
	assigned := map[uint32][]grid.Slot{}
	for at, node := range writers {
		node = cmp.Or(node, b.nodes[0])
		assigned[node] = append(assigned[node], grid.Slot(at))
	}
	return assigned, err
}

// writeSlots has the nodes write their slots, and waits until all have finished.
func (b *clusterBackup) writeSlots(j checkpoint.Job) (*checkpoint.Part, error) {
	assigned, err := b.assignSlots()
	if err != nil {
		return nil, err
	}
	jobs, all := map[uint32][]byte{}, new(checkpoint.Part)
	for node, slots := range assigned {
		jobs[node] = (&slotsJob{j, slots}).append(nil)
	}
	err = b.askEach(slices.Sorted(maps.Keys(jobs)), cutWrite, jobs, nothing)
	for err == nil && len(jobs) > 0 {
		if err := clock.Sleep(b.ctx, b.clock, writtenPoll); err != nil {
			return nil, err
		}
		err = b.askEach(slices.Sorted(maps.Keys(jobs)), cutWritten, nil,
			func(node uint32, part []byte) error {
				if len(part) == 0 {
					return nil
				}
				delete(jobs, node)
				return all.Merge(part)
			})
	}
	return all, err
}

// slotsJob is the argument of cutWrite.
//
//codec:generate append=.append decode=.decode
type slotsJob struct {
	checkpoint.Job `codec:"inline"`
	slots          []grid.Slot
}

func (j *slotsJob) validate() error {
	j.Rate = max(j.Rate, 1)
	if len(j.slots) > 0 && slices.Max(j.slots) >= grid.Slots {
		return fmt.Errorf("invalid slot %d", slices.Max(j.slots))
	}
	return nil
}
