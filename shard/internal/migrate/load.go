package migrate

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// A restore waits for its proposals after about loadBytes bytes or loadParts commands, whichever
// comes first.
const loadBytes, loadParts = 1 << 20, 256

// Load writes restored slots to the log of a shard that this node leads. It calls take to get each
// slot's state. After an error, retry with the slots that shard.Machine.Awaited returns.
func (m *Mover) Load(
	ctx context.Context, number int, slots []grid.Slot, take func(grid.Slot) *slot.Slot,
) error {
	var steps []step
	size := 0
	flush := func() error {
		err := m.proposeAll(steps)
		steps, size = nil, 0
		return cmp.Or(err, ctx.Err())
	}
	for _, at := range slots {
		parts := shard.Parts{EmbedsSegments: true}
		var before uint64 // checksum of the slot's earlier parts
		parts.Send = func(part uint64, data []byte) error {
			steps = append(steps, step{number, at, slot.KindMoveLoad,
				slot.Move{Epoch: shard.RestoreEpoch, Number: part, Sum: before, Data: data}})
			before, size = parts.Sum, size+len(data)
			if size < loadBytes && len(steps) < loadParts {
				return nil
			}
			return flush()
		}
		if err := parts.Copy(take(at), nil); err != nil {
			return err
		}
	}
	return flush()
}
