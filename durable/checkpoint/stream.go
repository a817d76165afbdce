package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
)

// WriteStream stores all slots of a checkpoint as they arrive, and retains none of them. The stream
// function must call write once for each used slot, in any order. Unlike Write, it is the only
// writer of its job, and w must be new.
func (w *Writer) WriteStream(
	ctx context.Context, j Job, stream func(write func(grid.Slot, State) error) error,
) (*Part, error) {
	l, base, err := loadRoots(ctx, w.store)
	if err != nil && !errors.Is(err, errDamaged) { // a damaged checkpoint is simply replaced
		return nil, err
	}
	if l.run != j.Run {
		return nil, errOtherWriter
	}
	u := &upload{ctx: ctx, store: w.store, pause: throttle(w.clock, j.Rate), run: j.Run,
		number: l.number + 1, node: 1, base: base, baseMade: l.made}
	write := func(at grid.Slot, s State) error {
		now, err := w.writeSlot(u, at, s)
		if err != nil {
			return fmt.Errorf("slot %d: %w", at, err)
		}
		if now != nil {
			u.part.roots[at] = now.root
			u.part.Bytes += now.bytes
		}
		return nil
	}
	if err := stream(write); err != nil {
		return nil, err
	}
	for at := range grid.Slot(grid.Slots) {
		if u.part.roots[at].height > 0 {
			continue
		}
		err := write(at, nil) // drops the chunks that the previous checkpoint has for the slot
		if err != nil {
			return nil, err
		}
	}
	u.flush()
	return &u.part, u.err
}
