package checkpoint

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/record"
)

// An index chunk lists the hashes of other chunks. These are the average and maximum numbers of
// hashes in one index chunk.
const indexSums, indexSumsLongest = 64, 1024

// root identifies a slot's tree of chunks. The leaves hold the slot's encoding, and each other
// chunk lists the hashes of its children. The zero value stands for an unused slot.
type root struct {
	sum    sum
	height uint8 // number of levels, including the leaves
}

// slotSum hashes a chunk together with its slot's number. Slots therefore share no chunks, and the
// node that writes a slot can tell by itself which chunks the slot no longer needs.
func slotSum(at grid.Slot, chunk []byte) sum { return segment.Sum(uint16(at), chunk) }

// buildIndex builds the tree over the given leaves. The callback stores an index chunk and returns
// its hash. Index chunks end at content-defined points, so a changed leaf changes few of them.
func buildIndex(level []sum, put func(chunk []byte) sum) root {
	if len(level) == 0 {
		return root{}
	}
	height := uint8(1)
	for ; len(level) > 1; height++ {
		var parents []sum
		from := 0
		for i, k := range level {
			n := i + 1 - from
			if n > 1 && k[0]%indexSums == 0 || n == indexSumsLongest || i == len(level)-1 {
				parents = append(parents, put(joinSums(level[from:i+1])))
				from = i + 1
			}
		}
		level = parents
	}
	return root{level[0], height}
}

// expand reads a slot's index chunks. It returns their hashes, and the leaves' hashes in order.
func (r root) expand(
	ctx context.Context, store record.Store, at grid.Slot,
) (index, leaves []sum, err error) {
	if r.height == 0 {
		return nil, nil, nil
	}
	level := []sum{r.sum}
	for range r.height - 1 {
		var children []sum
		if err := slotChunks(ctx, store, at, level, func(chunk []byte) (err error) {
			children, err = splitSums(children, chunk)
			return err
		}); err != nil {
			return nil, nil, err
		}
		index, level = append(index, level...), children
	}
	return index, level, nil
}

// slotChunks reads and verifies chunks of one slot, and passes them to the callback in order.
func slotChunks(
	ctx context.Context, store record.Store, at grid.Slot, sums []sum, each func([]byte) error,
) error {
	return chunks(ctx, store, sums, func(b []byte) sum { return slotSum(at, b) }, each)
}
