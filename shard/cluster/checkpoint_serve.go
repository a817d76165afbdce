package cluster

import (
	"context"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// CheckpointWriter writes a node's part of a checkpoint. See checkpoint.Writer.
type CheckpointWriter interface {
	Write(
		ctx context.Context, j checkpoint.Job, node uint32, slots map[grid.Slot]checkpoint.State,
	) (*checkpoint.Part, error)
}

// partResult is the outcome of writing this node's part of a checkpoint.
type partResult struct {
	part *checkpoint.Part
	err  error
}

// offerCopies moves the slots of the cloned shards to x.copies. It returns an encoded array with
// each slot's rank (see shard.DetachedSlots.Rank), which the coordinator uses to choose between
// copies on different nodes.
func (x *cutShards) offerCopies() []byte {
	x.SkipTrim()
	x.copies = new(shard.DetachedSlots)
	for _, s := range x.all {
		x.copies.AddMachine(s.Machine)
	}
	x.all = nil
	b := pack.AppendArray(nil, grid.Slots)
	for at := range grid.Slot(grid.Slots) {
		b = pack.AppendUint(b, x.copies.Rank(at))
	}
	return b
}

// startWriting starts a goroutine that writes this node's assigned slots to the checkpoint.
// Cancelling x.ctx stops it.
func (x *cutShards) startWriting(argument []byte) error {
	var j slotsJob
	switch err := parse("a checkpoint job", argument, j.decode); {
	case err != nil:
		return err
	case x.copies == nil:
		return errNoCut
	case x.options.Checkpoints == nil:
		return fault.New(fault.FailedPrecondition, "the node has no database: set database_url")
	}
	slots := map[grid.Slot]checkpoint.State{}
	written := make(chan partResult, 1)
	for _, at := range j.slots {
		slots[at] = takeState(x.copies, at)
	}
	x.copies = nil
	x.written = written
	x.running.Go(func() {
		part, err := x.options.Checkpoints.Write(x.ctx, j.Job, x.Number(), slots)
		written <- partResult{part, err}
	})
	return nil
}

// takeState removes a slot from copies, and returns it with its gaps, or nil if it is unused.
func takeState(copies *shard.DetachedSlots, at grid.Slot) checkpoint.State {
	if copies.Rank(at) == 0 {
		return nil
	}
	s := copies.Take(at)
	var gaps []string
	for _, gap := range s.Closed().Gaps(nil) {
		gaps = append(gaps, slot.Describe(gap.ID))
	}
	if len(gaps) == 0 {
		return s
	}
	return checkpoint.Incomplete{State: s, Gaps: gaps}
}

// writtenPart returns the result of startWriting as an encoded checkpoint.Part, or nil if writing
// is still in progress. The result can be collected only once.
func (x *cutShards) writtenPart() ([]byte, error) {
	if x.written == nil {
		return nil, errNoCut
	}
	select {
	case r := <-x.written:
		x.written = nil
		if r.err != nil {
			return nil, fault.New(fault.Unavailable, "%v", r.err)
		}
		return r.part.Encode(), nil
	default:
		return nil, nil
	}
}
