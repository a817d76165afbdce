package host

import (
	"context"
	"fmt"
	"io"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
)

// HasPeriod reports whether this node's replica has a closed period in which no damage has been
// found, and whether that replica is up to date.
func (h *Host) HasPeriod(number int, id closed.ID) (intact, current bool) {
	g := h.Group(number)
	if g == nil || g.machine == nil {
		return false, false
	}
	current = !g.halted.Load() && h.CaughtUp(number) && h.Leader(number) != 0
	return g.files.HasPeriod(id), current
}

// PutBackFromCheckpoint is like files.Node.PutBack, with the last version of the period's slot that
// a checkpoint stored before the gap appeared.
func (h *Host) PutBackFromCheckpoint(
	ctx context.Context, from record.Store, number int, id closed.ID, acceptOlder bool,
) error {
	r, err := checkpoint.Open(ctx, from)
	if err != nil {
		return err
	}
	at := grid.SlotOf(id.Key)
	r = r.Before(at, slot.Describe(id))
	if !r.Has(at) {
		return files.ErrNoPeriod
	}
	segments := h.Scratch(fmt.Sprint("period-", h.clock.Micros())).Open() // one for each caller
	defer segments.Remove()
	slots := &shard.DetachedSlots{Segments: segments}
	err = pipe(func(w io.Writer) error { return r.CopySlot(ctx, w, at) },
		func(encoded io.Reader) error { return slots.AddSlot(encoded, at, r.Level) })
	if err != nil {
		return err
	}
	s := slots.Slot(at)
	return pipe(func(w io.Writer) error { return files.WritePeriod(w, s, id, r.Source.Made) },
		func(encoded io.Reader) error { return h.files.PutBack(number, id, encoded, acceptOlder) })
}
